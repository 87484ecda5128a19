// SPDX-License-Identifier: MIT
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#include "ipc/control.h"
#include "links/control.h"

static void test_a_line_is_the_request_it_spells(void **)
{
    static const struct {
        const char *bytes;
        enum request request;
        const char *name;
    } cases[] = {
        {"status\n", REQUEST_STATUS, ""},
        {"events\n", REQUEST_EVENTS, ""},
        {"events follow\n", REQUEST_EVENTS_FOLLOW, ""},
        {"status\nmore", REQUEST_STATUS, ""},
        {"", REQUEST_PARTIAL, ""},
        {"status", REQUEST_PARTIAL, ""},
        {"events follo", REQUEST_PARTIAL, ""},
        {"\n", REQUEST_UNKNOWN, ""},
        {"Status\n", REQUEST_UNKNOWN, ""},
        {"status \n", REQUEST_UNKNOWN, ""},
        {" status\n", REQUEST_UNKNOWN, ""},
        {"status\r\n", REQUEST_UNKNOWN, ""},
        {"events  follow\n", REQUEST_UNKNOWN, ""},
        {"statuss\n", REQUEST_UNKNOWN, ""},
        {"statu\n", REQUEST_UNKNOWN, ""},
        {"drain\n", REQUEST_DRAIN, ""},
        {"reload\n", REQUEST_RELOAD, ""},
        {"reload web\n", REQUEST_UNKNOWN, ""},
        {"undrain\n", REQUEST_UNDRAIN, ""},
        {"drain web\n", REQUEST_DRAIN, "web"},
        {"undrain web 2\nmore", REQUEST_UNDRAIN, "web 2"},
        {"take\n", REQUEST_TAKE, ""},
        {"take web\n", REQUEST_TAKE, "web"},
        {"take-release web\n", REQUEST_TAKE_RELEASE, "web"},
        {"keys\n", REQUEST_KEYS, ""},
        {"keys second\n", REQUEST_KEYS, "second"},
        {"drain \n", REQUEST_UNKNOWN, ""},
        {"drain", REQUEST_PARTIAL, ""},
        {"drainweb\n", REQUEST_UNKNOWN, ""},
    };

    char name[CONTROL_REQUEST_MAX];
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        assert_int_equal(request_parse(cases[i].bytes, strlen(cases[i].bytes), name),
                         cases[i].request);
        assert_string_equal(name, cases[i].name);
    }
}

static void test_a_line_longer_than_the_bound_is_refused(void **)
{
    char bytes[CONTROL_REQUEST_MAX + 8];

    char name[CONTROL_REQUEST_MAX];
    memset(bytes, 'a', sizeof bytes);
    assert_int_equal(request_parse(bytes, CONTROL_REQUEST_MAX - 1, name), REQUEST_PARTIAL);
    assert_int_equal(request_parse(bytes, CONTROL_REQUEST_MAX, name), REQUEST_UNKNOWN);
    bytes[CONTROL_REQUEST_MAX] = '\n';
    assert_int_equal(request_parse(bytes, sizeof bytes, name), REQUEST_UNKNOWN);
}

static void test_a_nul_is_no_end_of_a_line(void **)
{
    char name[CONTROL_REQUEST_MAX];
    assert_int_equal(request_parse("status\0\n", 8, name), REQUEST_UNKNOWN);
    assert_int_equal(request_parse("status\0", 7, name), REQUEST_PARTIAL);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_line_is_the_request_it_spells),
        cmocka_unit_test(test_a_line_longer_than_the_bound_is_refused),
        cmocka_unit_test(test_a_nul_is_no_end_of_a_line),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
