// SPDX-License-Identifier: MIT
/* When a standby with an old holder_only failure tries again, and when it must not [SPEC R166]. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdlib.h>

#include "recovery_site.h"

#define FAILOVER_S 4
#define DAY_S      (24 * 60 * 60)

/* In order of priority. */
enum {
    A,
    B,
    C
};

static int begin(void **state)
{
    struct site *site = calloc(1, sizeof *site);

    if (site == nullptr) {
        return -1;
    }
    site->config = (struct cluster_config){
        .node_count = 2, .preempt = true, .fail_open = true, .priority = {200, 150, 100}};
    *state = site;
    return 0;
}

static int end(void **state)
{
    struct site *site = *state;

    cluster_free(site->cluster);
    free(site);
    return 0;
}

static void break_service(struct site *site, uint8_t node)
{
    site->nodes[node].service = HANGS;
    site_run(site, FAILOVER_S);
}

/* The service breaks on every node but the last, which then serves for a minute. */
static void start_with_failed_standbys(struct site *site)
{
    site_start(site);
    for (uint8_t node = 0; node + 1 < site->config.node_count; node++) {
        break_service(site, node);
    }
    site_run(site, GOOD_MINUTE_S);
    assert_true(site_is_served(site));
    site->moves[0] = site->moves[1] = 0;
}

static void expect_no_move(struct site *site)
{
    site_run(site, GOOD_MINUTE_S);
    assert_int_equal(site->moves[site->vip], 0);
    assert_true(site_warns_of(site, A));
}

static void expect_server(const struct site *site, uint8_t node)
{
    assert_int_equal(site_holder(site), node);
    assert_true(site_is_served(site));
}

static void test_only_the_standby_that_gets_the_vip_loses_its_warning(void **state)
{
    struct site *site = *state;

    site->config.node_count = 3;
    start_with_failed_standbys(site);
    site->nodes[A].service = site->nodes[B].service = WORKS;
    expect_no_move(site);
    /* A is preferred, although B hears of the failure first. */
    cluster_set_path(site->cluster, C, A,
                     &(struct cluster_conditions){.delay_ns = 5 * NS_PER_MS, .delay_spread_ns = 1});
    break_service(site, C);
    expect_server(site, A);
    assert_false(site_warns_of(site, A));
    assert_true(site_warns_of(site, B));
}

static void test_a_healthy_standby_goes_first(void **state)
{
    struct site *site = *state;

    site->config.node_count = 3;
    site->config.preempt_delay_ns = 60 * NS_PER_M;
    site_start(site);
    break_service(site, A);
    site_run(site, GOOD_MINUTE_S);
    break_service(site, B);
    expect_server(site, C);
    assert_int_equal(site->moves[0], 2);
}

static void test_a_healthy_standby_that_is_drained_prevents_no_try(void **state)
{
    struct site *site = *state;

    site->config.node_count = 3;
    site_start(site);
    cluster_drain_vips(site->cluster, C, 1);
    break_service(site, A);
    site->nodes[A].service = WORKS;
    site_run(site, GOOD_MINUTE_S);
    break_service(site, B);
    expect_server(site, A);
}

static void test_a_drained_node_does_not_try(void **state)
{
    struct site *site = *state;

    start_with_failed_standbys(site);
    cluster_drain_vips(site->cluster, A, 1);
    break_service(site, B);
    expect_no_move(site);
}

static void test_a_node_tries_only_once_its_other_checks_pass(void **state)
{
    struct site *site = *state;

    start_with_failed_standbys(site);
    site->nodes[A] = (struct site_node){.service = WORKS, .fails_ordinary_check = true};
    break_service(site, B);
    expect_no_move(site);
    site->nodes[A].fails_ordinary_check = false;
    site_run(site, FAILOVER_S);
    expect_server(site, A);
}

static void test_a_node_tries_only_once_its_checker_runs(void **state)
{
    struct site *site = *state;

    start_with_failed_standbys(site);
    site_stall_checker(site, A, true);
    break_service(site, B);
    expect_no_move(site);
    site_stall_checker(site, A, false);
    site_run(site, 1);
    assert_int_equal(site_holder(site), A);
    site_stall_checker(site, A, true);
    site_stall_checker(site, A, false);
    assert_true(site_warns_of(site, A));
}

static void test_a_shared_backend_that_recovers_first_on_the_standby_moves_nothing(void **state)
{
    struct site *site = *state;

    start_with_failed_standbys(site);
    site->nodes[B].fails_ordinary_check = true;
    site_run(site, 1);
    site->nodes[A].fails_ordinary_check = true;
    site_run(site, 10);
    site->nodes[A].fails_ordinary_check = site->nodes[B].fails_ordinary_check = false;
    expect_no_move(site);
}

static void test_without_fail_open_nobody_tries(void **state)
{
    struct site *site = *state;

    site->config.fail_open = false;
    start_with_failed_standbys(site);
    break_service(site, B);
    expect_no_move(site);
    assert_int_equal(cluster_holders(site->cluster, 0), 0);
}

static void cut_off(struct site *site, uint8_t node, bool is_cut)
{
    cluster_block_port(site->cluster, node, CLUSTER_ALL_VIPS, is_cut);
    site_run(site, 5);
}

static void test_a_failed_node_takes_nothing_after_it_was_cut_off(void **state)
{
    struct site *site = *state;

    start_with_failed_standbys(site);
    cut_off(site, A, true);
    cut_off(site, A, false);
    expect_server(site, B);
    assert_true(site_warns_of(site, A));
}

static void test_the_failure_returns_if_a_try_is_interrupted(void **state)
{
    struct site *site = *state;

    start_with_failed_standbys(site);
    break_service(site, B);
    assert_int_equal(site_holder(site), A);
    site->nodes[B].service = WORKS;
    cluster_link(site->cluster, A, false);
    site_run(site, 5);
    expect_server(site, B);
    site->moves[0] = 0;
    cluster_link(site->cluster, A, true);
    expect_no_move(site);
}

static void test_a_node_that_is_cut_off_during_its_try_yields_to_a_working_one(void **state)
{
    struct site *site = *state;

    start_with_failed_standbys(site);
    break_service(site, B);
    site->nodes[B].service = WORKS;
    cut_off(site, A, true);
    cut_off(site, A, false);
    expect_server(site, B);
    assert_true(site_warns_of(site, A));
}

static void test_a_successor_may_repeat_a_failed_start(void **state)
{
    struct site *site = *state;

    site_start(site);
    site->nodes[B].service = FAILS_TO_START;
    break_service(site, A);
    site_run(site, 15);
    site->nodes[B].service = WORKS;
    site_run(site, GOOD_MINUTE_S);
    expect_server(site, B);
    assert_int_equal(site->moves[0], 1);
}

static void test_the_successor_of_a_dead_holder_gets_time_to_start(void **state)
{
    struct site *site = *state;

    site->config.node_count = 3;
    start_with_failed_standbys(site);
    site->nodes[A].service = STARTS_SLOWLY;
    cluster_crash(site->cluster, C);
    site_run(site, GOOD_MINUTE_S);
    expect_server(site, A);
    assert_int_equal(site->moves[0], 1);
}

static void test_a_broken_successor_of_a_dead_holder_is_replaced(void **state)
{
    struct site *site = *state;

    site->config.node_count = 3;
    start_with_failed_standbys(site);
    site->nodes[B].service = WORKS;
    cluster_crash(site->cluster, C);
    site_run(site, TRY_S);
    expect_server(site, B);
}

static void test_a_try_leaves_another_vip_of_the_check_with_its_working_holder(void **state)
{
    struct site *site = *state;

    site->layout = SHARED_CHECK;
    start_with_failed_standbys(site);
    site->nodes[B].fails_ordinary_check = true;
    site_run(site, GOOD_MINUTE_S);
    assert_int_equal(site->moves[1], 1);
    assert_int_equal(site->moves[0], 0);
}

static void test_a_try_takes_no_other_vip_that_lacks_fail_open(void **state)
{
    struct site *site = *state;

    site->layout = SHARED_CHECK;
    site->is_first_vip_closed = true;
    start_with_failed_standbys(site);
    break_service(site, B);
    assert_int_equal(site_holder(site), A);
    assert_int_equal(cluster_holders(site->cluster, 0), 0);
}

/* --- later rounds --- */

static void start_broken(struct site *site)
{
    site_start(site);
    for (uint8_t node = 0; node < site->config.node_count; node++) {
        site->nodes[node].service = HANGS;
    }
}

/* Returns the seconds until the VIP has moved that many times in all. */
static unsigned run_until_move(struct site *site, unsigned count)
{
    unsigned seconds = 0;

    for (; site->moves[0] < count; seconds++) {
        assert_in_range(seconds, 0, DAY_S);
        site_run(site, 1);
    }
    return seconds;
}

static void expect_verdict(const struct site *site, enum verdict verdict)
{
    for (uint8_t node = 0; node < site->config.node_count; node++) {
        assert_int_equal(cluster_verdict(site->cluster, node, 0).value, verdict);
    }
}

static void expect_down_for(struct site *site, unsigned seconds)
{
    for (unsigned second = 0; second < seconds; second++) {
        site_run(site, 1);
        expect_verdict(site, VERDICT_DOWN);
    }
}

static void test_a_day_of_failures_moves_the_vip_22_times_and_later_days_twice(void **state)
{
    struct site *site = *state;

    site->config.interval_ns = NS_PER_S;
    start_broken(site);
    site_run(site, DAY_S);
    assert_int_equal(site->moves[0], 22);
    site_run(site, 3 * DAY_S);
    assert_int_equal(site->moves[0], 28);
    assert_int_equal(site_holder(site), A);
}

static void test_good_health_resets_the_pause_and_the_time_to_start(void **state)
{
    struct site *site = *state;

    start_broken(site);
    run_until_move(site, 6);
    site->nodes[A].service = WORKS;
    site_run(site, GOOD_MINUTE_S);
    site->nodes[A].service = HANGS;
    assert_in_range(run_until_move(site, 8), START_PERIOD_S, FAILOVER_S + TRY_S);
    assert_in_range(run_until_move(site, 9), FIRST_PAUSE_S, FIRST_PAUSE_S + 1);
}

static void test_an_outage_of_another_kind_uses_up_no_round(void **state)
{
    struct site *site = *state;

    site_start(site);
    site->nodes[A].fails_ordinary_check = site->nodes[B].fails_ordinary_check = true;
    site_run(site, 10 * FIRST_PAUSE_S);
    site->nodes[A] = site->nodes[B] = (struct site_node){.service = HANGS};
    site->moves[0] = 0;
    assert_in_range(run_until_move(site, 3), FIRST_PAUSE_S, 3 * TRY_S + FIRST_PAUSE_S);
}

static void test_broken_peers_that_keep_taking_the_vip_do_not_put_off_the_next_round(void **state)
{
    struct site *site = *state;

    site->config.node_count = 3;
    site->config.preempt = false;
    start_broken(site);
    run_until_move(site, 3);
    site->nodes[C].service = WORKS;
    for (unsigned restart = 0; restart < 4 && !site_is_served(site); restart++) {
        const uint8_t standby = site_holder(site) == A ? B : A;

        site_run(site, GOOD_MINUTE_S);
        cluster_kill(site->cluster, standby);
        cluster_start(site->cluster, standby);
        site_run(site, 2);
    }
    expect_server(site, C);
}

static void test_the_verdict_stays_down_through_later_rounds_until_good_health(void **state)
{
    struct site *site = *state;

    start_broken(site);
    run_until_move(site, 2);
    site_run(site, TRY_S);
    site->nodes[A].service = CRASHES;
    expect_down_for(site, 3 * FIRST_PAUSE_S);
    site->nodes[B].service = WORKS;
    run_until_move(site, 5);
    expect_server(site, B);
    expect_down_for(site, REACTION_S);
    site_run(site, 6);
    expect_verdict(site, VERDICT_UNPROTECTED);
}

static void test_a_holder_that_recovers_in_place_ends_the_outage_at_once(void **state)
{
    struct site *site = *state;

    start_broken(site);
    run_until_move(site, 4);
    expect_down_for(site, TRY_S);
    site->nodes[A].service = WORKS;
    site_run(site, 2);
    expect_verdict(site, VERDICT_UNPROTECTED);
}

static void test_a_failed_start_in_the_first_round_does_not_end_the_outage(void **state)
{
    struct site *site = *state;

    site_start(site);
    site->nodes[A].service = site->nodes[B].service = FAILS_TO_START;
    site_run(site, 2 * FAILOVER_S);
    expect_down_for(site, GOOD_MINUTE_S);
    assert_int_equal(site->moves[0], 2);
}

static void test_a_node_counts_no_rounds_while_it_is_cut_off(void **state)
{
    struct site *site = *state;

    start_with_failed_standbys(site);
    cluster_link(site->cluster, A, false);
    site_run(site, 20 * FIRST_PAUSE_S);
    cluster_link(site->cluster, A, true);
    break_service(site, B);
    run_until_move(site, 2);
    site->nodes[A].service = WORKS;
    site_run(site, 2 * FIRST_PAUSE_S + 2); /* one pause has ended just after its return */
    expect_server(site, A);
}

static void test_a_try_after_a_cut_does_not_end_the_outage(void **state)
{
    struct site *site = *state;

    start_broken(site);
    run_until_move(site, 2);
    site_run(site, TRY_S);
    cluster_link(site->cluster, B, false);
    site_run(site, 2 * FIRST_PAUSE_S);
    cluster_link(site->cluster, B, true);
    site->moves[0] = 0;
    site_run(site, FAILOVER_S);
    expect_down_for(site, 3 * FIRST_PAUSE_S);
    assert_in_range(site->moves[0], 2, 4);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_only_the_standby_that_gets_the_vip_loses_its_warning),
        TEST(test_a_healthy_standby_goes_first),
        TEST(test_a_healthy_standby_that_is_drained_prevents_no_try),
        TEST(test_a_drained_node_does_not_try),
        TEST(test_a_node_tries_only_once_its_other_checks_pass),
        TEST(test_a_node_tries_only_once_its_checker_runs),
        TEST(test_a_shared_backend_that_recovers_first_on_the_standby_moves_nothing),
        TEST(test_without_fail_open_nobody_tries),
        TEST(test_a_failed_node_takes_nothing_after_it_was_cut_off),
        TEST(test_the_failure_returns_if_a_try_is_interrupted),
        TEST(test_a_node_that_is_cut_off_during_its_try_yields_to_a_working_one),
        TEST(test_a_successor_may_repeat_a_failed_start),
        TEST(test_the_successor_of_a_dead_holder_gets_time_to_start),
        TEST(test_a_broken_successor_of_a_dead_holder_is_replaced),
        TEST(test_a_try_leaves_another_vip_of_the_check_with_its_working_holder),
        TEST(test_a_try_takes_no_other_vip_that_lacks_fail_open),
        TEST(test_a_day_of_failures_moves_the_vip_22_times_and_later_days_twice),
        TEST(test_good_health_resets_the_pause_and_the_time_to_start),
        TEST(test_an_outage_of_another_kind_uses_up_no_round),
        TEST(test_broken_peers_that_keep_taking_the_vip_do_not_put_off_the_next_round),
        TEST(test_the_verdict_stays_down_through_later_rounds_until_good_health),
        TEST(test_a_holder_that_recovers_in_place_ends_the_outage_at_once),
        TEST(test_a_failed_start_in_the_first_round_does_not_end_the_outage),
        TEST(test_a_node_counts_no_rounds_while_it_is_cut_off),
        TEST(test_a_try_after_a_cut_does_not_end_the_outage),
    };
    return cmocka_run_group_tests_name("core_recovery", tests, nullptr, nullptr);
}
