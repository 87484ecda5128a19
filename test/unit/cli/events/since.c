// SPDX-License-Identifier: MIT
#include "events/since.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <time.h>

#include <cmocka.h>

/* 2026-11-22 09:00:00 in UTC, 10:00 where the clock is an hour ahead. */
#define NOW_MS INT64_C(1795338000000)
#define H_MS   INT64_C(3600000)

static void test_spans_hours_and_dates_are_points_in_time(void **)
{
    static const struct {
        const char *text;
        int64_t ms;
    } cases[] = {
        {"1h", NOW_MS - H_MS},
        {"90m", NOW_MS - 90 * H_MS / 60},
        {"5min", NOW_MS - 5 * H_MS / 60},
        {"30s", NOW_MS - 30000},
        {"05m", NOW_MS - 5 * H_MS / 60},
        {"2w", NOW_MS - 14 * 24 * H_MS},
        {"500ms", NOW_MS - 500},
        {"36h", NOW_MS - 36 * H_MS},
        {"7d", NOW_MS - 7 * 24 * H_MS},
        {"03:00", NOW_MS - 7 * H_MS},
        {"3:00", NOW_MS - 7 * H_MS},
        {"03:00:30", NOW_MS - 7 * H_MS + 30000},
        {"23:00", NOW_MS - 11 * H_MS}, /* yesterday */
        {"2026-11-22", NOW_MS - 10 * H_MS},
        {"2026-11-22 03:00", NOW_MS - 7 * H_MS},
        {"2026-11-22T03:00:00", NOW_MS - 7 * H_MS},
        {"2026-11-22T03:00:00Z", NOW_MS - 6 * H_MS},
        {"2026-11-22T03:00:00.25Z", NOW_MS - 6 * H_MS + 250},
        {"2026-11-22T03:00:00+02:00", NOW_MS - 8 * H_MS},
        {"2026-11-22T03:00:00-01:30", NOW_MS - 6 * H_MS + 90 * H_MS / 60},
        {"2099-01-01", INT64_C(4070905200000)},
    };

    setenv("TZ", "CET-1", 1);
    tzset();
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        if (since_parse_ms(cases[i].text, NOW_MS) != cases[i].ms)
            fail_msg("'%s' is %lld", cases[i].text,
                     (long long)since_parse_ms(cases[i].text, NOW_MS));
}

static void test_what_is_no_time_is_refused(void **)
{
    static const char *const cases[] = {
        "",      "h",     "1",          "1y",         "-1h",    "1 h",         "99999999999d",
        "25:00", "03:61", "03:00:00:0", "2026-13-01", "monday", "2026-11-22x", "2026-11-22T03:00+",
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        if (since_parse_ms(cases[i], NOW_MS) >= 0)
            fail_msg("'%s' is taken", cases[i]);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_spans_hours_and_dates_are_points_in_time),
        cmocka_unit_test(test_what_is_no_time_is_refused),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
