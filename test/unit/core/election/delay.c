// SPDX-License-Identifier: MIT
/* Whole clusters: the waits after a boot and after any other start [SPEC R53]. A is the preferred
 * node, and returns to a cluster in which B has the VIPs. */
#include "cluster_private.h"
#include "core_steer.h"

#include <string.h>

enum {
    A,
    B,
    C,
};

#define SECONDS(count) ((uint64_t)(count) * NS_PER_S)
#define STARTUP_S      20U
#define UNCHECKED_S    60U

static struct cluster *cluster;
static struct cluster_config config;
static struct mono booted[C + 1];
static uint64_t startup_delay_ns;
static uint64_t pause_tolerance_ns;
static bool is_unchecked;

/* The first check has a weight, and applies to the first VIP. */
static void configure(void *, uint8_t self, struct core_config *ret)
{
    ret->check_count = 1;
    ret->first_result_ns = NS_PER_M;
    ret->checks[0] = (struct core_check){.rise = 1, .fall = 1, .weight = -10, .vips = 1, .id = 7};
    ret->pause_tolerance_ns = pause_tolerance_ns;
    if (self != A && booted[self].ns == 0)
        return;
    ret->booted = booted[self];
    ret->is_booting = booted[self].ns != 0;
    ret->startup_delay_ns = startup_delay_ns;
    ret->vips[0].is_unchecked = is_unchecked;
}

/* The second check applies to the second VIP. */
static void configure_two_checks(void *arg, uint8_t self, struct core_config *ret)
{
    configure(arg, self, ret);
    ret->check_count = 2;
    ret->checks[0].fall = 2;
    ret->checks[1] = (struct core_check){.rise = 1, .fall = 1, .weight = -10, .vips = 2, .id = 8};
}

static int set_up(void **)
{
    config = ranked(1);
    config.node_count = 2;
    config.configure = configure;
    memset(booted, 0, sizeof booted);
    startup_delay_ns = SECONDS(STARTUP_S);
    pause_tolerance_ns = 0;
    is_unchecked = false;
    return 0;
}

static int tear_down(void **)
{
    cluster_free(cluster);
    return 0;
}

static void run(unsigned seconds)
{
    cluster_run(cluster, SECONDS(seconds));
}

static void report(uint8_t node, uint8_t check, bool passed)
{
    const struct event event = {.type = EVENT_CHECK, .check = {.check = check, .passed = passed}};

    cluster_observe(cluster);
    cluster_deliver(cluster, node, event, nullptr);
}

static void start_node(uint8_t node)
{
    cluster_start(cluster, node);
    for (uint8_t check = 0; check < config.vip_count; check++)
        report(node, check, true);
}

/* Starts the other nodes, and then A, and runs for two seconds. */
static void start_preferred_last(bool is_boot)
{
    cluster = cluster_new(&config);
    for (uint8_t node = B; node < config.node_count; node++)
        start_node(node);
    run(12);
    booted[A] = (struct mono){is_boot ? cluster_local(cluster, A) : 0};
    start_node(A);
    run(2);
}

static bool holds(uint8_t node)
{
    return cluster_has_address(cluster, node, 0);
}

static void assert_holds_only_after(unsigned seconds)
{
    run(seconds - 1);
    assert_false(holds(A));
    run(2);
    assert_true(holds(A));
}

/* Returns A's delay for the first VIP, as B knows it. */
static struct record_delay published_delay(void)
{
    struct node_view view;

    cluster_view_node(cluster, B, A, &view);
    return view.record->vips[0].delay;
}

static void assert_published(enum delay_kind kind, unsigned seconds)
{
    assert_int_equal(published_delay().kind, kind);
    assert_in_range(published_delay().seconds, seconds, seconds + 2);
}

static struct finding verdict_on(uint8_t node)
{
    return cluster_verdict(cluster, node, 0);
}

static void test_a_booted_node_claims_no_vacant_vip(void **)
{
    start_preferred_last(true);
    cluster_stop(cluster, B);
    run(1);
    assert_int_equal(verdict_on(A).value, VERDICT_DOWN);
    assert_holds_only_after(STARTUP_S - 3);
}

static void test_a_booted_node_is_no_standby_and_every_node_knows_why(void **)
{
    start_preferred_last(true);
    for (unsigned left = STARTUP_S - 2; left > 5; left -= 5) {
        assert_published(DELAY_BOOTED, left);
        run(5);
    }
    for (unsigned node = A; node <= B; node++) {
        assert_int_equal(verdict_on((uint8_t)node).value, VERDICT_UNPROTECTED);
        assert_int_equal(verdict_on((uint8_t)node).cause, CAUSE_STARTUP_DELAY);
    }
    run(5);
    assert_int_equal(published_delay().kind, DELAY_NONE);
    assert_int_equal(verdict_on(B).value, VERDICT_SERVED);
}

static void test_a_booted_node_votes(void **)
{
    config.node_count = 3;
    config.mode = VIP_QUORUM;
    start_preferred_last(true);
    run(10);
    cluster_stop(cluster, B);
    run(2);
    assert_true(holds(C));
}

static void test_a_restart_continues_the_wait(void **)
{
    start_preferred_last(true);
    cluster_stop(cluster, B);
    cluster_stop(cluster, A);
    run(8);
    start_node(A);
    assert_holds_only_after(STARTUP_S - 10);
}

static void test_a_take_ends_the_wait(void **)
{
    start_preferred_last(true);
    assert_int_equal(cluster_take_obstacle(cluster, A, 0), REASON_NONE);
    cluster_take(cluster, A, 1, false);
    run(1);
    cluster_take(cluster, A, 1, true);
    run(1);
    assert_true(holds(A));
}

static void test_only_a_drain_of_all_other_candidates_ends_the_wait(void **)
{
    config.node_count = 3;
    start_preferred_last(true);
    cluster_drain_vips(cluster, B, 1);
    run(1);
    assert_true(holds(C));
    cluster_drain_vips(cluster, C, 1);
    run(1);
    assert_true(holds(A));
    cluster_drain_vips(cluster, C, 0);
    run(1);
    assert_true(holds(A));
}

static void test_a_silent_holder_beside_a_drained_node_does_not_end_the_wait(void **)
{
    config.node_count = 3;
    config.fail_open = false;
    start_preferred_last(true);
    cluster_drain_vips(cluster, C, 1);
    cluster_crash(cluster, B);
    assert_holds_only_after(STARTUP_S - 2);
}

static void test_a_node_that_is_alone_after_the_wait_listens_once_more(void **)
{
    pause_tolerance_ns = SECONDS(3);
    start_preferred_last(true);
    cluster_crash(cluster, B);
    run(10);
    assert_int_equal(verdict_on(A).value, VERDICT_UNKNOWN);
    assert_holds_only_after(STARTUP_S - 12 + 4);
}

static void test_it_does_not_listen_for_a_peer_that_has_shut_down(void **)
{
    pause_tolerance_ns = SECONDS(3);
    start_preferred_last(true);
    cluster_stop(cluster, B);
    assert_holds_only_after(STARTUP_S - 2);
}

static void test_after_another_start_only_preemption_waits(void **)
{
    start_preferred_last(false);
    assert_published(DELAY_STARTED, STARTUP_S - 2);
    assert_int_equal(verdict_on(B).value, VERDICT_SERVED);
    cluster_stop(cluster, B);
    run(1);
    assert_true(holds(A));
}

static void test_preempt_delay_follows_startup_delay(void **)
{
    config.preempt_delay_ns = SECONDS(10);
    start_preferred_last(true);
    run(STARTUP_S);
    assert_published(DELAY_PREEMPT, 8);
    assert_holds_only_after(8);
}

static void test_a_reload_shortens_the_wait_but_does_not_lengthen_it(void **)
{
    start_preferred_last(true);
    startup_delay_ns = SECONDS(10);
    cluster_reload(cluster, A);
    run(1);
    startup_delay_ns = SECONDS(100);
    cluster_reload(cluster, A);
    cluster_stop(cluster, B);
    assert_holds_only_after(7);
}

static void test_a_node_that_would_not_preempt_publishes_no_delay(void **)
{
    config.priority[A] = 1;
    start_preferred_last(false);
    assert_int_equal(published_delay().kind, DELAY_NONE);
}

static void test_the_delay_never_is_no_wait(void **)
{
    config.preempt_delay_ns = DELAY_NEVER_NS;
    start_preferred_last(false);
    assert_int_equal(published_delay().kind, DELAY_NONE);
}

static void start_unchecked(bool is_boot)
{
    startup_delay_ns = 0;
    is_unchecked = true;
    start_preferred_last(is_boot);
}

static void test_an_unchecked_vip_is_not_preempted_for_a_minute_after_a_boot(void **)
{
    start_unchecked(true);
    assert_published(DELAY_UNCHECKED, UNCHECKED_S - 2);
    assert_int_equal(verdict_on(B).value, VERDICT_SERVED);
    assert_holds_only_after(UNCHECKED_S - 2);
}

static void test_an_unchecked_vip_returns_at_once_after_a_restart(void **)
{
    start_unchecked(false);
    assert_true(holds(A));
}

static void test_the_minute_holds_back_no_failover_drain_or_take(void **state)
{
    for (unsigned way = 0; way < 4; way++) {
        if (way > 0)
            (void)tear_down(state);
        start_unchecked(true);
        assert_false(holds(A));
        if (way == 0)
            cluster_crash(cluster, B);
        else if (way == 1)
            cluster_check(cluster, B, false);
        else if (way == 2)
            cluster_drain_vips(cluster, B, 1);
        else
            cluster_take(cluster, A, 1, false);
        run(1);
        cluster_check(cluster, A, true);
        run(2);
        assert_true(holds(A));
    }
}

static void boot(uint8_t node, unsigned then_seconds)
{
    booted[node] = (struct mono){cluster_local(cluster, node)};
    start_node(node);
    run(then_seconds);
}

static void cut_power(unsigned startup_delay_s)
{
    startup_delay_ns = SECONDS(startup_delay_s);
    is_unchecked = true;
    cluster = cluster_new(&config);
    run(1);
}

static void test_after_a_power_cut_the_preferred_node_does_not_wait_a_minute(void **)
{
    config.node_count = 3;
    cut_power(0);
    boot(C, 10);
    boot(B, 10);
    assert_true(holds(B));
    boot(A, 0);
    assert_holds_only_after(4);
    run(UNCHECKED_S);
    assert_true(holds(A));
    assert_int_equal(published_delay().kind, DELAY_NONE);
}

static void test_the_minute_applies_beside_a_holder_that_booted_long_ago(void **)
{
    cut_power(0);
    boot(B, UNCHECKED_S + 1);
    boot(A, 0);
    assert_holds_only_after(UNCHECKED_S);
}

static void test_the_minute_applies_in_a_quick_rolling_reboot(void **)
{
    cut_power(0);
    start_node(A);
    run(5);
    boot(B, 5);
    cluster_stop(cluster, A);
    run(5);
    boot(A, 0);
    assert_holds_only_after(UNCHECKED_S);
}

static void test_after_a_power_cut_the_first_node_waits_for_a_preferred_one(void **)
{
    config.preempt_delay_ns = DELAY_NEVER_NS;
    cut_power(STARTUP_S);
    boot(B, 2);
    boot(A, 0);
    assert_holds_only_after(STARTUP_S);
}

static void test_it_waits_for_that_node_only_briefly(void **)
{
    cut_power(STARTUP_S);
    boot(B, 10);
    boot(A, STARTUP_S - 10 + 3);
    assert_false(holds(B));
    run(2);
    assert_true(holds(B));
}

static void test_the_preferred_node_waits_for_no_other(void **)
{
    cut_power(STARTUP_S);
    boot(A, 2);
    boot(B, 0);
    assert_holds_only_after(STARTUP_S - 2);
}

/* One run of A's first check fails every two seconds, which is below `fall`. */
static void hiccup(unsigned seconds)
{
    for (unsigned second = 0; second < seconds; second++) {
        report(A, 0, second % 2 != 0);
        run(1);
    }
}

static void start_with_two_checks(void)
{
    startup_delay_ns = 0;
    config.vip_count = 2;
    config.preempt_delay_ns = SECONDS(5);
    config.configure = configure_two_checks;
    start_preferred_last(false);
}

static void test_another_vips_failed_check_does_not_let_a_crash_loop_through(void **)
{
    start_with_two_checks();
    report(B, 1, false);
    hiccup(20);
    assert_false(holds(A));
    assert_published(DELAY_UNSTEADY, 4);
    assert_holds_only_after(4);
}

static void test_another_vips_newer_failure_does_not_hold_back_a_failover(void **)
{
    start_with_two_checks();
    hiccup(10);
    report(B, 0, false);
    report(B, 0, false);
    report(B, 1, false);
    hiccup(2);
    assert_true(holds(A));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_a_booted_node_claims_no_vacant_vip),
        TEST(test_a_booted_node_is_no_standby_and_every_node_knows_why),
        TEST(test_a_booted_node_votes),
        TEST(test_a_restart_continues_the_wait),
        TEST(test_a_take_ends_the_wait),
        TEST(test_only_a_drain_of_all_other_candidates_ends_the_wait),
        TEST(test_a_silent_holder_beside_a_drained_node_does_not_end_the_wait),
        TEST(test_a_node_that_is_alone_after_the_wait_listens_once_more),
        TEST(test_it_does_not_listen_for_a_peer_that_has_shut_down),
        TEST(test_after_another_start_only_preemption_waits),
        TEST(test_preempt_delay_follows_startup_delay),
        TEST(test_a_reload_shortens_the_wait_but_does_not_lengthen_it),
        TEST(test_a_node_that_would_not_preempt_publishes_no_delay),
        TEST(test_the_delay_never_is_no_wait),
        TEST(test_an_unchecked_vip_is_not_preempted_for_a_minute_after_a_boot),
        TEST(test_an_unchecked_vip_returns_at_once_after_a_restart),
        TEST(test_the_minute_holds_back_no_failover_drain_or_take),
        TEST(test_after_a_power_cut_the_preferred_node_does_not_wait_a_minute),
        TEST(test_the_minute_applies_beside_a_holder_that_booted_long_ago),
        TEST(test_the_minute_applies_in_a_quick_rolling_reboot),
        TEST(test_after_a_power_cut_the_first_node_waits_for_a_preferred_one),
        TEST(test_it_waits_for_that_node_only_briefly),
        TEST(test_the_preferred_node_waits_for_no_other),
        TEST(test_another_vips_failed_check_does_not_let_a_crash_loop_through),
        TEST(test_another_vips_newer_failure_does_not_hold_back_a_failover),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
