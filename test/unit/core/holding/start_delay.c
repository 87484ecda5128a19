// SPDX-License-Identifier: MIT
/* preempt_delay counts from the first results of a VIP's checks, and no reload restarts it [SPEC
 * R53]. The tested node is preferred, and starts beside a holder. */
#include "core_support.h"

#define MS(count) ((uint64_t)(count) * NS_PER_MS)
#define STEP_MS   10U
#define DELAY_MS  2000U
#define SLOW_MS   3000U /* outlasts the delay */
#define SILENT_MS 8000U /* a check without a result fails after this time */
#define LONG_MS   20000U
#define HOLDER    1

static struct core *core;
static struct core_config config;
static struct record holder;
static bool is_holder_alive;

/* Configures two nodes, and two VIPs that share one check. */
static int configure(void **)
{
    config = default_config();
    config.node_count = 2;
    config.vip_count = 2;
    config.vips[0].preempt_delay_ns = MS(DELAY_MS);
    config.vips[1] = config.vips[0];
    config.vips[1].id = VIP_ID + 1;
    config.first_result_ns = MS(SILENT_MS);
    config.check_count = 1;
    config.checks[0] = (struct core_check){.rise = 1, .fall = 1, .vips = 3, .id = 7};
    holder = record_of(HOLDER, 1, VIP_HOLDING);
    holder.next_ms = 100;
    holder.vip_count = 2;
    holder.vips[0].priority = 100;
    holder.vips[1] = holder.vips[0];
    holder.vips[1].vip = VIP_ID + 1;
    is_holder_alive = true;
    return 0;
}

static int end(void **)
{
    free(core);
    core = nullptr;
    return 0;
}

static void report(uint8_t check, bool passed)
{
    step(core, 0, (struct event){.type = EVENT_CHECK, .check = {.check = check, .passed = passed}});
}

/* A check is rerun before some claims [SPEC R79]. The result is the same as before. */
static void answer_reruns(void)
{
    for (uint8_t check = 0; check < config.check_count; check++) {
        const struct health *health = &core->health[check];
        if (health->rechecked.ns != 0 && !mono_before(health->rechecked, health->heard)) {
            report(check, health->state == CHECK_OK);
        }
    }
}

static void wait_ms(unsigned span_ms)
{
    for (unsigned ms = 0; ms < span_ms; ms += STEP_MS) {
        holder.seq++;
        if (is_holder_alive) {
            hear(core, HOLDER, &holder);
        }
        run(core, MS(STEP_MS));
        answer_reruns();
    }
}

/* Starts the node, and lets more than the delay pass without a result. */
static void start(void)
{
    free(core);
    core = start_core(&config);
    wait_ms(SLOW_MS);
}

static void reload(uint64_t changed_checks)
{
    tick(core, 0);
    core_reconfigure(core, &config, &(struct core_reload){.checks = changed_checks});
    tick(core, 0);
}

static void add_check(void)
{
    config.checks[1] = config.checks[0];
    config.checks[1].id = 8;
    config.check_count = 2;
}

/* Returns the time until the node claims the VIP, or LONG_MS. */
static unsigned time_claim_ms(uint8_t vip)
{
    unsigned ms = 0;
    for (; ms < LONG_MS && core->arbiters[vip].state == VIP_STANDBY; ms += STEP_MS) {
        wait_ms(STEP_MS);
    }
    return ms;
}

#define ASSERT_CLAIMS_AFTER(vip, ms) assert_in_range(time_claim_ms(vip), ms, (ms) + 2 * STEP_MS)

static void test_the_delay_begins_with_the_first_result(void **)
{
    start();
    assert_int_equal(core->arbiters[0].readiness.reason, REASON_CHECK_PENDING);
    report(0, true);
    assert_int_equal(core->arbiters[0].readiness.reason, REASON_DELAYED);
    wait_ms(DELAY_MS / 2);
    report(0, true);
    ASSERT_CLAIMS_AFTER(0, DELAY_MS / 2);
}

static void test_the_delay_waits_for_the_slowest_check(void **)
{
    add_check();
    start();
    report(1, true);
    wait_ms(SLOW_MS);
    report(0, true);
    ASSERT_CLAIMS_AFTER(0, DELAY_MS);
}

static void test_the_delay_waits_for_rise_only_with_rise_at_start(void **)
{
    config.checks[0].rise = 2;
    for (config.rise_at_once = 0; config.rise_at_once <= 1; config.rise_at_once++) {
        start();
        report(0, true);
        wait_ms(DELAY_MS / 2);
        report(0, true);
        const unsigned left_ms = config.rise_at_once != 0 ? DELAY_MS / 2 : DELAY_MS;
        ASSERT_CLAIMS_AFTER(0, left_ms);
    }
}

static void test_any_first_result_of_a_weighted_check_begins_the_delay(void **)
{
    for (unsigned variant = 0; variant < 4; variant++) {
        config.checks[0].weight = variant < 2 ? -20 : 20;
        start();
        report(0, variant % 2 == 0);
        ASSERT_CLAIMS_AFTER(0, DELAY_MS);
    }
}

static void test_the_delay_begins_when_a_weighted_check_times_out(void **)
{
    config.checks[0].weight = -20;
    core = start_core(&config);
    ASSERT_CLAIMS_AFTER(0, SILENT_MS + DELAY_MS - STEP_MS);
}

static void test_after_a_first_failure_the_delay_begins_with_the_recovery(void **)
{
    start();
    report(0, false);
    wait_ms(SLOW_MS);
    report(0, true);
    ASSERT_CLAIMS_AFTER(0, DELAY_MS);
}

static void test_a_role_check_begins_the_delay_only_with_its_first_result(void **)
{
    config.roles = 1;
    start();
    report(0, false);
    wait_ms(DELAY_MS / 2);
    report(0, true);
    ASSERT_CLAIMS_AFTER(0, DELAY_MS / 2);
}

static void test_the_check_of_another_vip_counts_only_in_a_group(void **)
{
    config.checks[0].vips = 2;
    config.vips[1].preempt_delay_ns = 0;
    core = start_core(&config);
    assert_in_range(time_claim_ms(0), DELAY_MS, DELAY_MS + 500); /* after the startup probes */

    config.vips[0].group = config.vips[1].group = 1;
    start();
    report(0, true);
    ASSERT_CLAIMS_AFTER(0, DELAY_MS);
}

static void test_a_holder_only_check_does_not_postpone_the_delay(void **)
{
    add_check();
    config.holder_only = 2;
    start();
    report(0, true);
    ASSERT_CLAIMS_AFTER(0, DELAY_MS);
}

static void test_no_delay_and_never_are_unaffected(void **)
{
    config.vips[0].preempt_delay_ns = 0;
    config.vips[1].preempt_delay_ns = DELAY_NEVER_NS;
    start();
    report(0, true);
    assert_int_equal(core->arbiters[0].readiness.ready, VIP_READY_YES);
    ASSERT_CLAIMS_AFTER(0, 0);
    assert_int_equal(time_claim_ms(1), LONG_MS);
}

static void test_the_delay_postpones_no_claim_of_a_vacant_vip(void **)
{
    is_holder_alive = false;
    start();
    report(0, true);
    ASSERT_CLAIMS_AFTER(0, 0);
}

static void test_the_delay_postpones_no_failover_from_a_dead_holder(void **)
{
    start();
    report(0, true);
    is_holder_alive = false;
    assert_in_range(time_claim_ms(0), 0, DELAY_MS / 4);
}

static void test_the_delay_postpones_no_failover_from_an_unhealthy_holder(void **)
{
    holder.vips[0].unhealthy = 1;
    start();
    report(0, true);
    ASSERT_CLAIMS_AFTER(0, 0);
}

enum edit {
    EDIT_NONE,
    EDIT_CHANGE, /* to the core, a renamed check is the same as a changed one */
    EDIT_ADD,
    EDIT_COUNT,
};

/* Reloads, and reports a success of each check after `first_result_ms`. */
static void reload_with(enum edit edit, unsigned first_result_ms)
{
    static const uint64_t changed[] = {[EDIT_CHANGE] = 1, [EDIT_ADD] = 2};
    if (edit == EDIT_ADD) {
        add_check();
    }
    reload(changed[edit]);
    wait_ms(first_result_ms);
    for (uint8_t check = 0; check < config.check_count; check++) {
        report(check, true);
    }
}

static void test_a_reload_does_not_restart_a_running_delay(void **state)
{
    for (enum edit edit = 0; edit < EDIT_COUNT; edit++) {
        configure(state);
        start();
        report(0, true);
        wait_ms(DELAY_MS / 4);
        reload_with(edit, DELAY_MS / 4);
        ASSERT_CLAIMS_AFTER(0, DELAY_MS / 2);
    }
}

static void test_a_reload_does_not_restart_a_delay_that_has_ended(void **state)
{
    for (enum edit edit = 0; edit < EDIT_COUNT; edit++) {
        configure(state);
        holder.vips[0].priority = holder.vips[1].priority = 250;
        start();
        report(0, true);
        wait_ms(SLOW_MS);
        reload_with(edit, SLOW_MS);
        holder.vips[0].priority = 100;
        ASSERT_CLAIMS_AFTER(0, 0);
    }
}

static void test_a_reload_begins_no_delay_on_a_holder(void **state)
{
    for (enum edit edit = 0; edit < EDIT_COUNT; edit++) {
        configure(state);
        holder.vips[0].state = VIP_STANDBY;
        holder.vips[1].priority = 250;
        start();
        report(0, true);
        for (unsigned ms = 0; ms < SLOW_MS && !core->arbiters[0].adding; ms += STEP_MS) {
            wait_ms(STEP_MS);
        }
        kernel_says(core, ADDRESS_ADDED, 0);
        wait_ms(SLOW_MS);
        reload_with(edit, SLOW_MS);
        assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
        assert_int_equal(core->arbiters[0].readiness.ready, VIP_READY_YES);
        assert_int_equal(core->arbiters[1].readiness.ready, VIP_READY_YES);
    }
}

static void test_a_reload_before_the_first_results_does_not_skip_the_delay(void **state)
{
    for (enum edit edit = 0; edit < EDIT_COUNT; edit++) {
        configure(state);
        start();
        reload_with(edit, SLOW_MS);
        ASSERT_CLAIMS_AFTER(0, DELAY_MS);
    }
}

static void test_the_delay_begins_when_a_reload_removes_the_awaited_check(void **)
{
    start();
    config.checks[0] = (struct core_check){};
    reload(1);
    ASSERT_CLAIMS_AFTER(0, DELAY_MS);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, configure, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_the_delay_begins_with_the_first_result),
        TEST(test_the_delay_waits_for_the_slowest_check),
        TEST(test_the_delay_waits_for_rise_only_with_rise_at_start),
        TEST(test_any_first_result_of_a_weighted_check_begins_the_delay),
        TEST(test_the_delay_begins_when_a_weighted_check_times_out),
        TEST(test_after_a_first_failure_the_delay_begins_with_the_recovery),
        TEST(test_a_role_check_begins_the_delay_only_with_its_first_result),
        TEST(test_the_check_of_another_vip_counts_only_in_a_group),
        TEST(test_a_holder_only_check_does_not_postpone_the_delay),
        TEST(test_no_delay_and_never_are_unaffected),
        TEST(test_the_delay_postpones_no_claim_of_a_vacant_vip),
        TEST(test_the_delay_postpones_no_failover_from_a_dead_holder),
        TEST(test_the_delay_postpones_no_failover_from_an_unhealthy_holder),
        TEST(test_a_reload_does_not_restart_a_running_delay),
        TEST(test_a_reload_does_not_restart_a_delay_that_has_ended),
        TEST(test_a_reload_begins_no_delay_on_a_holder),
        TEST(test_a_reload_before_the_first_results_does_not_skip_the_delay),
        TEST(test_the_delay_begins_when_a_reload_removes_the_awaited_check),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
