// SPDX-License-Identifier: MIT
#include "text/buffer.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

static void test_a_list_may_fill_the_array_exactly(void **)
{
    char text[8] = "";

    for (int i = 1; i <= 3; i++)
        assert_true(buffer_append(text, sizeof(text), "%s%d", buffer_separator(text, ", "), i));
    assert_string_equal(text, "1, 2, 3");
    assert_true(buffer_append_or_mark(text, sizeof(text), "%s", ""));
    assert_string_equal(text, "1, 2, 3");
}

static void test_append_keeps_what_fits(void **)
{
    char text[8] = "abcd";

    assert_false(buffer_append(text, sizeof(text), "efgh"));
    assert_string_equal(text, "abcdefg");
    assert_false(buffer_append(text, sizeof(text), "i"));
    assert_string_equal(text, "abcdefg");
}

static void test_a_truncated_string_is_marked_if_the_mark_fits(void **)
{
    char text[8] = "abc";
    char tiny[3] = "";

    assert_false(buffer_append_or_mark(text, sizeof(text), "defgh"));
    assert_string_equal(text, "abcd...");
    assert_false(buffer_append_or_mark(text, sizeof(text), "i"));
    assert_string_equal(text, "abcd...");
    assert_false(buffer_append_or_mark(tiny, sizeof(tiny), "abc"));
    assert_string_equal(tiny, "ab");
}

static void test_append_whole_leaves_no_fragment(void **)
{
    char text[8] = "abcd";

    assert_false(buffer_append_whole(text, sizeof(text), "efgh"));
    assert_string_equal(text, "abcd");
    assert_true(buffer_append_whole(text, sizeof(text), "xyz"));
    assert_string_equal(text, "abcdxyz");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_list_may_fill_the_array_exactly),
        cmocka_unit_test(test_append_keeps_what_fits),
        cmocka_unit_test(test_a_truncated_string_is_marked_if_the_mark_fits),
        cmocka_unit_test(test_append_whole_leaves_no_fragment),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
