// SPDX-License-Identifier: MIT
#include "common/number.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

static void assert_scans(const char *text, unsigned base, size_t length, uint64_t value)
{
    uint64_t number = 99;

    assert_int_equal(number_scan(text, base, &number), length);
    assert_int_equal(number, value);
}

static void test_scan_stops_at_the_first_character_that_is_no_digit_of_the_base(void **)
{
    assert_scans("250ms", 10, 3, 250);
    assert_scans("007", 10, 3, 7);
    assert_scans("12af", 10, 2, 12);
    assert_scans("12aFg", 16, 4, 0x12af);
    assert_scans("178", 8, 2, 017);
    assert_scans("0x10", 16, 1, 0);
}

static void test_scan_accepts_neither_blanks_nor_signs(void **)
{
    assert_scans("", 10, 0, 0);
    assert_scans(" 1", 10, 0, 0);
    assert_scans("+1", 10, 0, 0);
    assert_scans("-1", 10, 0, 0);
    assert_scans("\xb9", 16, 0, 0);
}

static void test_a_number_that_is_too_large_does_not_wrap_around(void **)
{
    const char *text = "18446744073709551617";
    uint64_t number;

    assert_scans("18446744073709551614", 10, 20, UINT64_MAX - 1);
    assert_scans(text, 10, 20, UINT64_MAX);
    assert_scans("100000000000000000001", 16, 21, UINT64_MAX);
    assert_false(number_parse(text, UINT16_MAX, &number));
    assert_int_equal(number_leading(text, 10), INT64_MAX);
    assert_true(number_next(&text, 10, &number));
    assert_int_equal(number, UINT64_MAX);
}

static void test_parse_requires_a_whole_number_within_the_limit(void **)
{
    uint64_t number = 0;

    assert_true(number_parse("65535", UINT16_MAX, &number));
    assert_false(number_parse("65536", UINT16_MAX, &number));
    assert_false(number_parse("", UINT16_MAX, &number));
    assert_false(number_parse("80\n", UINT16_MAX, &number));
    assert_false(number_parse("-0", UINT16_MAX, &number));
    assert_int_equal(number, 65535);
}

static void test_next_walks_through_the_columns_of_a_line(void **)
{
    const char *text = " 32768\t0x1F -2 end";
    uint64_t number;

    assert_true(number_next(&text, 10, &number));
    assert_int_equal(number, 32768);
    assert_true(number_next(&text, 16, &number));
    assert_int_equal(number, 31);
    assert_true(number_next(&text, 10, &number));
    assert_int_equal((int64_t)number, -2);
    assert_false(number_next(&text, 10, &number));
    assert_int_equal(number, 0);
    assert_string_equal(text, " end");
}

static void test_leading_ignores_what_surrounds_the_number(void **)
{
    assert_int_equal(number_leading(" 120\r\n", 10), 120);
    assert_int_equal(number_leading("+3", 10), 3);
    assert_int_equal(number_leading("-1", 10), -1);
    assert_int_equal(number_leading("\t00ff", 16), 255);
    assert_int_equal(number_leading("unlimited", 10), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_scan_stops_at_the_first_character_that_is_no_digit_of_the_base),
        cmocka_unit_test(test_scan_accepts_neither_blanks_nor_signs),
        cmocka_unit_test(test_a_number_that_is_too_large_does_not_wrap_around),
        cmocka_unit_test(test_parse_requires_a_whole_number_within_the_limit),
        cmocka_unit_test(test_next_walks_through_the_columns_of_a_line),
        cmocka_unit_test(test_leading_ignores_what_surrounds_the_number),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
