// SPDX-License-Identifier: MIT
/* Whole clusters: a running preempt_delay needs unbroken success of the checks with a weight [SPEC
 * R53]. A is the preferred node, and returns to a cluster in which B has the VIPs. */
#include "core_steer.h"

enum {
    A,
    B,
    C,
};

#define MS(count) ((uint64_t)(count) * NS_PER_MS)
#define STEP_MS   10U
#define DELAY_MS  2000U
#define LATE_MS   150U /* a claim and the switchover take less than this */
#define LONG_MS   10000U

static struct cluster *cluster;
static struct cluster_config config;
static struct core_check check;
static bool is_role;
static bool is_grouped;
static uint64_t undelayed; /* the VIPs without a preempt_delay */

static void configure(void *arg, uint8_t self, struct core_config *ret)
{
    ret->check_count = 1;
    ret->first_result_ns = NS_PER_M;
    ret->checks[0] = check;
    ret->roles = is_role ? 1 : 0;
    if (is_grouped) {
        group_two_vips(arg, self, ret);
    }
    for (uint8_t vip = 0; vip < ret->vip_count; vip++) {
        if ((undelayed & BIT(vip)) != 0) {
            ret->vips[vip].preempt_delay_ns = 0;
        }
    }
}

static int set_up(void **)
{
    config = ranked(1);
    config.node_count = 2;
    config.preempt_delay_ns = MS(DELAY_MS);
    config.configure = configure;
    check = (struct core_check){.rise = 1, .fall = 3, .weight = -100, .vips = ALL, .id = 7};
    is_role = is_grouped = false;
    undelayed = 0;
    return 0;
}

static int end(void **)
{
    cluster_free(cluster);
    cluster = nullptr;
    return 0;
}

/* Reports one result, and then lets the time pass. */
static void report(uint8_t node, bool passed, unsigned span_ms)
{
    cluster_check(cluster, node, passed);
    cluster_run(cluster, MS(span_ms));
}

static void fail_check(uint8_t node)
{
    for (unsigned run = 0; run < check.fall; run++) {
        report(node, false, STEP_MS);
    }
}

/* Starts the other nodes, and then A. Half of A's delay is left afterwards. */
static void start_preferred_last(void)
{
    if (cluster != nullptr) {
        cluster_free(cluster);
    }
    cluster = cluster_new(&config);
    for (uint8_t node = B; node < config.node_count; node++) {
        cluster_start(cluster, node);
        cluster_check(cluster, node, true);
    }
    settle(cluster);
    settle(cluster);
    cluster_start(cluster, A);
    report(A, true, DELAY_MS / 2);
    assert_int_equal(vips_on(cluster, A), 0);
}

/* One run on A fails, and the next one passes. */
static void hiccup(void)
{
    report(A, false, DELAY_MS / 4);
    report(A, true, 0);
}

/* Returns the time until A has one of the VIPs, or LONG_MS. */
static unsigned time_return_ms(uint64_t vips)
{
    unsigned ms = 0;
    for (; ms < LONG_MS && (vips_on(cluster, A) & vips) == 0; ms += STEP_MS) {
        cluster_run(cluster, MS(STEP_MS));
    }
    return ms;
}

#define ASSERT_RETURNS_AFTER(vips, ms) assert_in_range(time_return_ms(vips), ms, (ms) + LATE_MS)

static void test_a_crash_loop_does_not_get_the_vip_back(void **)
{
    for (config.seed = 1; config.seed <= 2; config.seed++) {
        config.mode = config.seed == 1 ? VIP_AVAILABLE : VIP_QUORUM;
        config.node_count = NODES;
        start_preferred_last();
        cluster_mark(cluster);
        for (unsigned crash = 0; crash < 10; crash++) {
            report(A, false, DELAY_MS / 2);
            report(A, true, DELAY_MS / 2);
        }
        assert_int_equal(cluster_takeovers(cluster), 0);
        ASSERT_RETURNS_AFTER(ALL, DELAY_MS / 2);
    }
}

/* The streak outlasts the delay that its first run has started. */
static void test_each_failed_run_and_the_next_success_restart_the_delay(void **)
{
    start_preferred_last();
    report(A, false, DELAY_MS * 3 / 4);
    report(A, false, DELAY_MS * 3 / 4);
    report(A, true, DELAY_MS / 2);
    report(A, true, 0);
    ASSERT_RETURNS_AFTER(ALL, DELAY_MS / 2);
}

static void test_a_failed_run_restarts_the_delay_of_a_node_that_wins_anyway(void **)
{
    for (check.weight = -10; check.weight <= 10; check.weight += 20) {
        start_preferred_last();
        report(A, false, 0);
        ASSERT_RETURNS_AFTER(ALL, DELAY_MS);
    }
}

static void test_the_run_that_fails_the_check_does_not_restart_the_delay(void **)
{
    check.weight = -10;
    check.fall = 1;
    start_preferred_last();
    report(A, false, 0);
    ASSERT_RETURNS_AFTER(ALL, DELAY_MS / 2);
}

static void test_a_delay_that_has_ended_does_not_start_again(void **)
{
    start_preferred_last();
    report(A, false, DELAY_MS * 2);
    assert_int_equal(vips_on(cluster, A), 0); /* its check is falling [SPEC R79] */
    report(A, true, 0);
    ASSERT_RETURNS_AFTER(ALL, 0);
}

static void test_a_role_check_and_one_without_a_weight_restart_nothing(void **)
{
    for (unsigned variant = 0; variant < 3; variant++) {
        is_role = variant > 0;
        check.weight = variant == 2 ? -100 : 0;
        start_preferred_last();
        hiccup();
        ASSERT_RETURNS_AFTER(ALL, DELAY_MS / 4);
    }
}

static void test_a_failed_check_on_the_holder_lets_the_delay_end(void **)
{
    start_preferred_last();
    fail_check(B);
    hiccup();
    ASSERT_RETURNS_AFTER(ALL, DELAY_MS / 4 - check.fall * STEP_MS);
}

/* The first delay has ended long ago, and only the restarts hold A back. */
static void prolong_delay(void)
{
    start_preferred_last();
    for (unsigned count = 0; count < 4; count++) {
        hiccup();
        cluster_run(cluster, MS(DELAY_MS / 4));
    }
    assert_int_equal(vips_on(cluster, A), 0);
}

static void test_earlier_restarts_do_not_count_once_a_check_fails_on_the_holder(void **)
{
    prolong_delay();
    fail_check(B);
    ASSERT_RETURNS_AFTER(ALL, 0);
}

static void test_a_reload_shortens_a_restarted_delay(void **)
{
    prolong_delay();
    undelayed = ALL;
    assert_true(cluster_reload(cluster, A));
    assert_in_range(time_return_ms(ALL), 0, DELAY_MS / 4);
}

static void test_a_failed_run_on_the_holder_itself_restarts_nothing(void **)
{
    start_preferred_last();
    cluster_condition(cluster, B, true, true);
    ASSERT_RETURNS_AFTER(ALL, 0);
    hiccup();
    cluster_condition(cluster, B, true, false);
    cluster_run(cluster, T_NS);
    cluster_take(cluster, B, BIT(0), false);
    cluster_run(cluster, T_NS);
    assert_int_equal(vips_on(cluster, A), 0);
    cluster_take(cluster, B, BIT(0), true);
    assert_in_range(time_return_ms(ALL), 0, DELAY_MS / 4);
}

static void test_a_restarted_delay_holds_back_no_failover_drain_or_take(void **)
{
    for (unsigned variant = 0; variant < 4; variant++) {
        start_preferred_last();
        hiccup();
        if (variant == 0) {
            cluster_kill(cluster, B);
        } else if (variant == 3) {
            cluster_take(cluster, A, BIT(0), false);
        } else {
            cluster_condition(cluster, B, variant == 2, variant == 2);
        }
        assert_in_range(time_return_ms(ALL), 0, DELAY_MS / 4);
    }
}

static void test_a_restarted_delay_holds_back_no_failover_by_weight(void **)
{
    config.priority[A] = 100; /* A outranks B only while B's check fails */
    start_preferred_last();
    hiccup();
    fail_check(B);
    ASSERT_RETURNS_AFTER(ALL, 0);
}

static void test_the_check_of_another_vip_restarts_nothing(void **)
{
    config.vip_count = 2;
    check.vips = BIT(1);
    start_preferred_last();
    hiccup();
    ASSERT_RETURNS_AFTER(BIT(0), DELAY_MS / 4);
    assert_int_equal(vips_on(cluster, A), BIT(0));
}

/* Either VIP may have the check, and either may be the only one with a delay. */
static void test_a_group_returns_together_after_a_check_of_any_of_its_vips(void **)
{
    config.vip_count = 2;
    is_grouped = true;
    for (check.vips = 1; check.vips <= 2; check.vips++) {
        for (undelayed = 0; undelayed <= 2; undelayed++) {
            start_preferred_last();
            hiccup();
            ASSERT_RETURNS_AFTER(ALL, DELAY_MS);
            cluster_run(cluster, MS(LATE_MS));
            assert_int_equal(vips_on(cluster, A), 3);
        }
    }
}

/* Returns the share that A gets, which must take one move for each VIP. */
static uint64_t await_share(void)
{
    cluster_run(cluster, MS(LONG_MS));
    assert_int_equal(cluster_takeovers(cluster), VIPS / NODES);
    return vips_on(cluster, A);
}

static void test_spreading_gives_the_node_the_same_share_later(void **)
{
    config.node_count = NODES;
    config.vip_count = VIPS;
    config.priority[A] = config.priority[B] = config.priority[C];
    config.spread = true;
    start_preferred_last();
    cluster_mark(cluster);
    const uint64_t share = await_share();
    const uint64_t checked[] = {ALL, share, ALL & ~share};
    for (size_t i = 0; i < sizeof checked / sizeof checked[0]; i++) {
        check.vips = (uint32_t)checked[i];
        start_preferred_last();
        cluster_mark(cluster);
        hiccup();
        assert_in_range(time_return_ms(ALL), DELAY_MS, DELAY_MS + LATE_MS);
        assert_int_equal(await_share(), share);
    }
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_a_crash_loop_does_not_get_the_vip_back),
        TEST(test_each_failed_run_and_the_next_success_restart_the_delay),
        TEST(test_a_failed_run_restarts_the_delay_of_a_node_that_wins_anyway),
        TEST(test_the_run_that_fails_the_check_does_not_restart_the_delay),
        TEST(test_a_delay_that_has_ended_does_not_start_again),
        TEST(test_a_role_check_and_one_without_a_weight_restart_nothing),
        TEST(test_a_failed_check_on_the_holder_lets_the_delay_end),
        TEST(test_earlier_restarts_do_not_count_once_a_check_fails_on_the_holder),
        TEST(test_a_reload_shortens_a_restarted_delay),
        TEST(test_a_failed_run_on_the_holder_itself_restarts_nothing),
        TEST(test_a_restarted_delay_holds_back_no_failover_drain_or_take),
        TEST(test_a_restarted_delay_holds_back_no_failover_by_weight),
        TEST(test_the_check_of_another_vip_restarts_nothing),
        TEST(test_a_group_returns_together_after_a_check_of_any_of_its_vips),
        TEST(test_spreading_gives_the_node_the_same_share_later),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
