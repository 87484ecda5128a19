// SPDX-License-Identifier: MIT
/* Which states of systemd units are reported. The texts are those of systemd 252. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "common/array.h"
#include "programs/unit_state.h"

#define SHOWN(type, remains, active, job) \
    "Type=" type "\nRemainAfterExit=" remains "\nNRestarts=0\nActiveState=" active "\nJob=" job "\n"

static void test_only_a_unit_that_has_ended_without_a_successor_is_down(void **)
{
    static const struct {
        const char *output;
        enum unit_condition condition;
    } cases[] = {
        {SHOWN("forking", "no", "active", ""), UNIT_UP},
        {SHOWN("forking", "no", "inactive", ""), UNIT_STOPPED},
        {SHOWN("forking", "no", "failed", ""), UNIT_FAILED},
        {SHOWN("forking", "no", "inactive", "412"), UNIT_UNDECIDED},
        {SHOWN("forking", "no", "failed", "412"), UNIT_UNDECIDED},
        {SHOWN("notify", "no", "activating", ""), UNIT_UNDECIDED},
        {SHOWN("notify", "no", "deactivating", "412"), UNIT_UNDECIDED},
        {SHOWN("notify", "no", "reloading", "412"), UNIT_UNDECIDED},
        {SHOWN("oneshot", "no", "inactive", ""), UNIT_UP},
        {SHOWN("oneshot", "no", "failed", ""), UNIT_FAILED},
        {SHOWN("oneshot", "yes", "active", ""), UNIT_UP},
        {SHOWN("oneshot", "yes", "inactive", ""), UNIT_STOPPED},
        {"ActiveState=inactive\nJob=\n", UNIT_STOPPED}, /* a target */
        {"ActiveState=inactive", UNIT_STOPPED},
        {"ActiveStates=inactive\nActiveState\n", UNIT_UNDECIDED},
        {"", UNIT_UNDECIDED},
    };

    for (size_t i = 0; i < ARRAY_SIZE(cases); i++)
        assert_int_equal(unit_state_read(cases[i].output, 0).condition, cases[i].condition);
}

static void test_each_unit_has_its_own_properties(void **)
{
    static const char output[] = "ActiveState=inactive\n\n"
                                 "Type=oneshot\nNRestarts=7\nActiveState=active\n\n"
                                 "ActiveState=failed\n";

    assert_int_equal(unit_state_read(output, 0).condition, UNIT_STOPPED);
    assert_int_equal(unit_state_read(output, 0).restarts, 0);
    assert_int_equal(unit_state_read(output, 1).restarts, 7);
    assert_int_equal(unit_state_read(output, 2).condition, UNIT_FAILED);
    assert_int_equal(unit_state_read(output, 3).condition, UNIT_UNDECIDED);
}

struct poll {
    struct unit_state units;
    enum unit_condition report;
};

static void expect_reports(const struct poll *polls, size_t count)
{
    struct unit_history history = {};

    for (size_t i = 0; i < count; i++)
        assert_int_equal(unit_history_judge(&history, polls[i].units), polls[i].report);
}

static void test_a_stop_is_reported_at_the_second_poll_in_a_row(void **)
{
    static const struct poll polls[] = {
        {{UNIT_STOPPED, 0}, UNIT_UNDECIDED}, {{UNIT_UP, 0}, UNIT_UP},
        {{UNIT_STOPPED, 0}, UNIT_UNDECIDED}, {{UNIT_UNDECIDED, 0}, UNIT_UNDECIDED},
        {{UNIT_STOPPED, 0}, UNIT_UNDECIDED}, {{UNIT_STOPPED, 0}, UNIT_STOPPED},
        {{UNIT_FAILED, 0}, UNIT_FAILED},     {{UNIT_UP, 0}, UNIT_UP},
    };

    expect_reports(polls, ARRAY_SIZE(polls));
}

static void test_restarts_between_steady_runs_are_no_crash_loop(void **)
{
    static const struct poll polls[] = {
        {{UNIT_UNDECIDED, 40}, UNIT_UNDECIDED}, {{UNIT_UNDECIDED, 40}, UNIT_UNDECIDED},
        {{UNIT_UP, 42}, UNIT_UNDECIDED},        {{UNIT_UP, 42}, UNIT_UP},
        {{UNIT_UNDECIDED, 44}, UNIT_UNDECIDED}, {{UNIT_UNDECIDED, 44}, UNIT_UNDECIDED},
        {{UNIT_UNDECIDED, 0}, UNIT_UNDECIDED},  {{UNIT_UNDECIDED, 0}, UNIT_UNDECIDED},
    };

    expect_reports(polls, ARRAY_SIZE(polls));
}

static void test_a_crash_loop_lasts_until_a_steady_run(void **)
{
    static const struct poll polls[] = {
        {{UNIT_UP, 0}, UNIT_UP},        {{UNIT_UNDECIDED, 2}, UNIT_UNDECIDED},
        {{UNIT_UP, 3}, UNIT_UNDECIDED}, {{UNIT_UNDECIDED, 4}, UNIT_LOOPING},
        {{UNIT_UP, 5}, UNIT_LOOPING},   {{UNIT_UP, 5}, UNIT_UP},
    };

    expect_reports(polls, ARRAY_SIZE(polls));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_only_a_unit_that_has_ended_without_a_successor_is_down),
        cmocka_unit_test(test_each_unit_has_its_own_properties),
        cmocka_unit_test(test_a_stop_is_reported_at_the_second_poll_in_a_row),
        cmocka_unit_test(test_restarts_between_steady_runs_are_no_crash_loop),
        cmocka_unit_test(test_a_crash_loop_lasts_until_a_steady_run),
    };
    return cmocka_run_group_tests_name("checker_unit_state", tests, nullptr, nullptr);
}
