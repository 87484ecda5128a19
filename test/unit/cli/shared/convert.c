// SPDX-License-Identifier: MIT
#include "shared/convert.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

/* Bytes of msgpack, and the JSON that they mean; nullptr: refused. */
struct convert_case {
    const char *bytes;
    size_t length;
    const char *json;
};

#define BYTES(text) (text), sizeof(text) - 1

static const struct convert_case cases[] = {
    {BYTES("\xc0"), "null"},
    {BYTES("\xc2"), "false"},
    {BYTES("\xc3"), "true"},
    {BYTES("\x07"), "7"},
    {BYTES("\xff"), "-1"},
    {BYTES("\x93\xcc\xff\xcd\xff\xfe\xce\xff\xff\xff\xfd"), "[255,65534,4294967293]"},
    {BYTES("\x94\xd0\x7f\xd0\x80\xd1\xff\xfe\xd2\xff\xff\xff\xfd"), "[127,-128,-2,-3]"},
    {BYTES("\xdc\0\3\xd9\1x\xda\0\1y\xdb\0\0\0\1z"), "[\"x\",\"y\",\"z\"]"},
    {BYTES("\xde\0\1\xa1x\xdf\0\0\0\1\xa1y\xdd\0\0\0\1\7"), "{\"x\":{\"y\":[7]}}"},
    {BYTES("\xd3\x80\x00\x00\x00\x00\x00\x00\x00"), "-9223372036854775808"},
    {BYTES("\xcf\x7f\xff\xff\xff\xff\xff\xff\xff"), "9223372036854775807"},
    {BYTES("\xcf\xff\xff\xff\xff\xff\xff\xff\xff"), "1.8446744073709552e19"},
    {BYTES("\xcb\x3f\xe0\x00\x00\x00\x00\x00\x00"), "0.5"},
    {BYTES("\xca\x3f\x00\x00\x00"), "0.5"},
    {BYTES("\xcb\x7f\xf8\x00\x00\x00\x00\x00\x00"), "null"},
    {BYTES("\xcb\x7f\xf0\x00\x00\x00\x00\x00\x00"), "null"},
    {BYTES("\xa3"
           "abc"),
     "\"abc\""},
    {BYTES("\xa2\xc3\xb6"), "\"\xc3\xb6\""},
    {BYTES("\xa2\xc3"
           "a"),
     "\"?a\""},
    {BYTES("\x90"), "[]"},
    {BYTES("\x93\x01\xc0\x91\xc3"), "[1,null,[true]]"},
    {BYTES("\x80"), "{}"},
    {BYTES("\x82\xa1"
           "b\x01\xa1"
           "a\x81\xa1"
           "c\x02"),
     "{\"b\":1,\"a\":{\"c\":2}}"},
    /* a key that is no string */
    {BYTES("\x81\x01\x02"), nullptr},
    /* a key used twice */
    {BYTES("\x82\xa1"
           "a\x01\xa1"
           "a\x02"),
     nullptr},
    /* a key with a NUL in it */
    {BYTES("\x81\xa2"
           "a\0\x01"),
     nullptr},
    /* a key that is not UTF-8 */
    {BYTES("\x81\xa1\xff\x01"), "{\"?\":1}"},
    {BYTES("\x81\xa0\xa0"), "{\"\":\"\"}"},
    /* the byte that msgpack does not use */
    {BYTES("\x92\x01\xc1"), nullptr},
    /* binary data, an extension, also further down */
    {BYTES("\xc4\x01\x00"), nullptr},
    {BYTES("\xd4\x01\x00"), nullptr},
    {BYTES("\x91\xc4\x01\x00"), nullptr},
    {BYTES("\x81\xa1"
           "a\xd4\x01\x00"),
     nullptr},
    /* 16 arrays inside each other, and 17 */
    {BYTES("\x91\x91\x91\x91\x91\x91\x91\x91\x91\x91\x91\x91\x91\x91\x91\x90"),
     "[[[[[[[[[[[[[[[[]]]]]]]]]]]]]]]]"},
    {BYTES("\x91\x91\x91\x91\x91\x91\x91\x91\x91\x91\x91\x91\x91\x91\x91\x91\x90"), nullptr},
};

static void test_every_kind_of_value_becomes_its_json_or_is_refused(void **)
{
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        json_t *json = nullptr;
        size_t taken = 0;
        assert_int_equal(convert_value(cases[i].bytes, cases[i].length, &taken, &json),
                         cases[i].json != nullptr ? 1 : -1);
        if (cases[i].json == nullptr) {
            assert_null(json);
        } else {
            char *text = json_dumps(json, JSON_ENCODE_ANY | JSON_COMPACT);
            assert_non_null(text);
            assert_string_equal(text, cases[i].json);
            assert_int_equal(taken, cases[i].length);
            free(text);
        }
        json_decref(json);
    }
}

static void test_every_beginning_of_a_value_needs_more_bytes(void **)
{
    json_t *json = nullptr;
    size_t taken = 0;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        for (size_t length = 0; cases[i].json != nullptr && length < cases[i].length; length++)
            assert_int_equal(convert_value(cases[i].bytes, length, &taken, &json), 0);
    assert_null(json);
}

static void *allocate_little(size_t size)
{
    assert_in_range(size, 1, 1024);
    return malloc(size);
}

static void test_what_a_header_announces_is_not_allocated(void **)
{
    static const char *const headers[] = {"\xdd\xff\xff\xff\xff\x01", "\xdf\xff\xff\xff\xff\xa0",
                                          "\xdb\xff\xff\xff\xff\x01"};
    json_t *json = nullptr;
    size_t taken = 0;

    json_set_alloc_funcs(allocate_little, free);
    for (size_t i = 0; i < sizeof(headers) / sizeof(headers[0]); i++)
        assert_int_equal(convert_value(headers[i], 6, &taken, &json), 0);
    json_set_alloc_funcs(malloc, free);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_every_kind_of_value_becomes_its_json_or_is_refused),
        cmocka_unit_test(test_every_beginning_of_a_value_needs_more_bytes),
        cmocka_unit_test(test_what_a_header_announces_is_not_allocated),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
