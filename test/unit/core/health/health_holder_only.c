// SPDX-License-Identifier: MIT
/* A check that runs only on the holder [SPEC R165]. Node 1 is a standby of lower priority. */
#include "core_support.h"

#include "core/view.h"

#define RISE 2
#define FALL 3

static uint64_t seq;

static int begin(void **state)
{
    struct core_config config = default_config();

    config.node_count = 2;
    config.check_count = 1;
    config.checks[0] = (struct core_check){.rise = RISE, .fall = FALL, .is_general = true, .id = 9};
    config.holder_only = BIT(0);
    config.first_result_ns = NS_PER_S;
    seq = 0;
    *state = serve_core(&config);
    return 0;
}

static int end(void **state)
{
    free(*state);
    return 0;
}

static void report(struct core *core, bool passed, unsigned times)
{
    for (unsigned i = 0; i < times; i++)
        step(core, 1000, (struct event){.type = EVENT_CHECK, .check.passed = passed});
}

static void drain(struct core *core)
{
    step(core, 1000, (struct event){.type = EVENT_DRAIN, .drain = {.all = true}});
}

static void undrain(struct core *core, uint64_t vips)
{
    step(core, 1000, (struct event){.type = EVENT_DRAIN, .drain.undrained = vips});
}

static void hear_peer(struct core *core, enum vip_state state, uint8_t flags)
{
    struct record record = record_of(1, ++seq, state);

    record.flags = flags;
    hear(core, 1, &record);
}

static bool is_healthy(const struct core *core)
{
    return (core_record(core)->flags & RECORD_HEALTHY) != 0;
}

static void hand_over(struct core *core)
{
    hear_peer(core, VIP_CLAIMING, RECORD_HEALTHY);
    let_election_settle(core);
    assert_int_equal(core->arbiters[0].state, VIP_RELEASING);
    kernel_says(core, ADDRESS_REMOVED, 0);
    hear_peer(core, VIP_HOLDING, RECORD_HEALTHY);
    assert_int_equal(core->arbiters[0].state, VIP_STANDBY);
}

static void fail_and_hand_over(struct core *core)
{
    hold(core);
    report(core, false, FALL - 1);
    assert_true(is_healthy(core));
    report(core, false, 1);
    assert_false(is_healthy(core));
    hand_over(core);
}

/* The peer shuts down, so this node takes the VIP even if it is unhealthy. */
static void take_from_leaving_peer(struct core *core)
{
    hear_peer(core, VIP_STANDBY, RECORD_HEALTHY | RECORD_LEAVING);
    for (unsigned i = 0; i < 100 && !core->arbiters[0].adding; i++)
        tick(core, mono_elapsed(core_deadline(core), core->now));
    kernel_says(core, ADDRESS_ADDED, 0);
    assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
}

static void test_a_standby_is_ready_without_a_result(void **state)
{
    struct core *core = *state;
    struct check_view view;

    core->config.vips[0].priority = 1;
    hear_peer(core, VIP_HOLDING, RECORD_HEALTHY);
    report(core, false, FALL);
    run(core, 2 * core->config.first_result_ns);
    core_view_check(core, 0, core->now, &view);
    assert_false(view.runs);
    assert_true(is_healthy(core));
    assert_string_equal(reason_code(core->arbiters[0].readiness.reason), "none");
}

static void test_a_standby_replaces_an_unhealthy_holder_without_a_rerun(void **state)
{
    struct core *core = *state;

    hear_peer(core, VIP_HOLDING, 0);
    assert_int_equal(count(ACTION_RECHECK), 0);
    let_election_settle(core);
    assert_int_equal(core->arbiters[0].state, VIP_CLAIMING);
}

static void test_a_failure_outlasts_the_move_until_an_undrain_of_its_vip(void **state)
{
    struct core *core = *state;

    fail_and_hand_over(core);
    report(core, true, RISE);
    run(core, NS_PER_S);
    drain(core);
    undrain(core, BIT(1));
    assert_false(is_healthy(core));
    assert_int_equal(core->arbiters[0].state, VIP_STANDBY);
    undrain(core, BIT(0));
    assert_true(is_healthy(core));
}

static void test_an_undrain_begins_preempt_delay(void **state)
{
    struct core *core = *state;

    core->config.vips[0].preempt_delay_ns = 60 * NS_PER_S;
    fail_and_hand_over(core);
    core->delays[0].ready_at = core->now;
    undrain(core, UINT64_MAX);
    assert_int_equal(core_record(core)->vips[0].ready, VIP_READY_VACANT);
}

static void test_a_failure_ends_when_the_check_passes_on_the_holder_again(void **state)
{
    struct core *core = *state;

    fail_and_hand_over(core);
    take_from_leaving_peer(core);
    report(core, false, 1);
    assert_false(is_healthy(core));
    report(core, true, 1);
    assert_true(is_healthy(core));
}

static void test_an_undrain_does_not_hide_a_failure_on_the_holder(void **state)
{
    struct core *core = *state;

    hold(core);
    report(core, false, FALL);
    undrain(core, UINT64_MAX);
    report(core, true, RISE - 1);
    assert_false(is_healthy(core));
    report(core, true, 1);
    assert_true(is_healthy(core));
}

static void test_failures_before_a_planned_move_do_not_count_after_it(void **state)
{
    struct core *core = *state;

    hold(core);
    report(core, false, FALL - 1);
    drain(core);
    hand_over(core);
    report(core, false, 1);
    assert_int_equal(core_record(core)->vips[0].ready, VIP_READY_YES);
    take_from_leaving_peer(core);
    report(core, false, FALL - 1);
    assert_true(is_healthy(core));
}

static void stall(struct core *core, bool is_stalled)
{
    step(core, 1000,
         (struct event){.type = EVENT_CHECK, .check = {.passed = !is_stalled, .is_stall = true}});
}

static void test_a_stalled_checker_fails_the_check_only_while_it_stalls(void **state)
{
    struct core *core = *state;

    hold(core);
    stall(core, true);
    hand_over(core);
    stall(core, false);
    assert_true(is_healthy(core));
    stall(core, true);
    assert_false(is_healthy(core));
}

static void test_the_end_of_a_stall_clears_no_other_failure(void **state)
{
    struct core *core = *state;

    fail_and_hand_over(core);
    stall(core, true);
    stall(core, false);
    assert_false(is_healthy(core));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_a_standby_is_ready_without_a_result),
        TEST(test_a_standby_replaces_an_unhealthy_holder_without_a_rerun),
        TEST(test_a_failure_outlasts_the_move_until_an_undrain_of_its_vip),
        TEST(test_an_undrain_begins_preempt_delay),
        TEST(test_a_failure_ends_when_the_check_passes_on_the_holder_again),
        TEST(test_an_undrain_does_not_hide_a_failure_on_the_holder),
        TEST(test_failures_before_a_planned_move_do_not_count_after_it),
        TEST(test_a_stalled_checker_fails_the_check_only_while_it_stalls),
        TEST(test_the_end_of_a_stall_clears_no_other_failure),
    };
    return cmocka_run_group_tests_name("core_health_holder_only", tests, nullptr, nullptr);
}
