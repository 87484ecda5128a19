// SPDX-License-Identifier: MIT
/* Whole clusters: A is the primary and the holder, and B gets the role too [SPEC R168]. */
#include "cluster_private.h"
#include "core_steer.h"

enum {
    A,
    B,
    C,
};

static struct cluster *cluster;
static struct cluster_config config;
static bool has_one_primary;
static bool has_weighted_check;
static bool is_grouped;
static uint8_t fall;
static int appearances[C + 1]; /* of second primaries, less their ends, as each node reports them */

static void configure(void *, uint8_t, struct core_config *ret)
{
    ret->check_count = has_weighted_check ? 2 : 1;
    ret->first_result_ns = NS_PER_M;
    ret->roles = 1;
    ret->checks[0] = (struct core_check){
        .rise = 1, .fall = fall, .is_general = true, .id = 7, .reaction_ns = NS_PER_M};
    if (has_weighted_check) {
        ret->checks[1] =
            (struct core_check){.rise = 1, .fall = 1, .weight = -10, .is_general = true, .id = 8};
    }
    for (uint8_t vip = 0; vip < ret->vip_count; vip++) {
        ret->vips[vip].has_one_primary = has_one_primary;
        ret->vips[vip].group = is_grouped ? 1 : ID_NONE;
    }
}

static void watch(void *, const struct cluster_news *news)
{
    if (news->type == NEWS_CHANGE && news->change->type == CHANGE_SECOND_PRIMARY &&
        news->change->vip == 0) {
        appearances[news->node] += news->change->to != NODE_NONE ? 1 : -1;
    }
}

static int set_up(void **)
{
    config = ranked(1);
    config.node_count = 2;
    config.stays = true;
    config.configure = configure;
    config.watch = watch;
    appearances[A] = appearances[B] = appearances[C] = 0;
    has_one_primary = true;
    has_weighted_check = false;
    is_grouped = true;
    fall = 1;
    return 0;
}

static int tear_down(void **)
{
    cluster_free(cluster);
    cluster = nullptr;
    return 0;
}

static void run(unsigned seconds)
{
    cluster_run(cluster, seconds * NS_PER_S);
}

static void deliver(uint8_t node, struct event event)
{
    cluster_observe(cluster);
    cluster_deliver(cluster, node, event, nullptr);
}

static void set_role(uint8_t node, bool has_role)
{
    deliver(node, (struct event){.type = EVENT_CHECK, .check = {.passed = has_role}});
}

/* Promotes B that many seconds ago. */
static void start_two_primaries(unsigned seconds)
{
    cluster = cluster_new(&config);
    for (uint8_t node = A; node < config.node_count; node++) {
        cluster_start(cluster, node);
        set_role(node, node == A);
        if (has_weighted_check) {
            deliver(node,
                    (struct event){.type = EVENT_CHECK, .check = {.check = 1, .passed = true}});
        }
    }
    run(20);
    set_role(B, true);
    run(seconds);
}

static void stop(uint8_t node)
{
    cluster_stop(cluster, node);
    run(2);
}

/* The first result of the role check takes two seconds. */
static void restart(uint8_t node, bool has_role)
{
    stop(node);
    cluster_start(cluster, node);
    run(2);
    set_role(node, has_role);
    run(2);
}

static void assert_holders(uint64_t nodes)
{
    assert_int_equal(cluster_holders(cluster, 0), nodes);
}

static uint64_t seconds_seen_by(uint8_t node)
{
    return core_view_primaries(cluster_core(cluster, node), 0).seconds;
}

static void drain(uint8_t node, bool all)
{
    deliver(node, (struct event){.type = EVENT_DRAIN, .drain = {.all = all}});
}

static void assert_verdict(uint8_t node, enum verdict value)
{
    const struct finding finding = cluster_verdict(cluster, node, 0);
    assert_int_equal(finding.value, value);
    assert_int_equal(finding.cause, CAUSE_SECOND_PRIMARY);
    assert_false(finding.is_intended);
}

static void test_both_nodes_report_a_second_primary_after_thirty_seconds(void **)
{
    start_two_primaries(29);
    assert_int_equal(seconds_seen_by(A) | seconds_seen_by(B), 0);
    run(2);
    for (uint8_t node = A; node <= B; node++) {
        assert_int_equal(seconds_seen_by(node), BIT(B));
        assert_int_equal(appearances[node], 1);
        assert_int_equal(core_view_standbys(cluster_core(cluster, node), 0).ready, 0);
        assert_verdict(node, VERDICT_UNPROTECTED);
    }
    set_role(B, false);
    run(1);
    assert_int_equal(seconds_seen_by(A) | seconds_seen_by(B), 0);
    assert_true(appearances[A] == 0 && appearances[B] == 0);
}

static void test_a_node_that_starts_with_the_role_is_a_second_primary_at_once(void **)
{
    start_two_primaries(0);
    restart(B, true);
    assert_int_equal(seconds_seen_by(A), BIT(B));
    stop(A);
    run(100);
    assert_holders(0);
    assert_verdict(B, VERDICT_DOWN);
}

static void test_a_drained_primary_counts_without_fail_open_too(void **)
{
    config.fail_open = false;
    start_two_primaries(0);
    drain(B, true);
    run(31);
    assert_int_equal(seconds_seen_by(A) & seconds_seen_by(B), BIT(B));
}

static void test_a_role_that_several_may_have_fails_over(void **)
{
    has_one_primary = false;
    start_two_primaries(31);
    assert_int_equal(seconds_seen_by(A) | seconds_seen_by(B), 0);
    stop(A);
    assert_holders(BIT(B));
}

/* Each fault lasts for a minute, and then A is as before. */
static void stumble(unsigned fault)
{
    switch (fault) {
    case 0:
        set_role(A, false);
        break;
    case 1:
        drain(A, true);
        break;
    case 2:
        cluster_stop(cluster, A);
        break;
    case 3:
        cluster_crash(cluster, A);
        break;
    case 4:
        cluster_stall(cluster, A, NS_PER_M);
        break;
    default:
        cluster_link(cluster, A, false);
        break;
    }
    run(60);
    if (!cluster_is_alive(cluster, A)) {
        cluster_start(cluster, A);
        set_role(A, false); /* its database starts later */
        run(5);
    }
    cluster_link(cluster, A, true);
    set_role(A, true);
    drain(A, false);
    run(5);
}

static void test_nothing_that_happens_to_the_holder_moves_the_vip(void **)
{
    for (unsigned variant = 0; variant < 4; variant++) {
        if (cluster != nullptr) {
            cluster_free(cluster);
        }
        config.preempt = variant != 1;
        config.mode = variant == 2 ? VIP_QUORUM : VIP_AVAILABLE;
        config.node_count = variant == 2 ? 3 : 2;
        config.vip_count = variant == 3 ? 2 : 1;
        start_two_primaries(31);
        for (unsigned fault = 0; fault < 6; fault++) {
            stumble(fault);
            assert_holders(BIT(A));
            assert_int_equal(cluster_announcements(cluster, B), 0);
        }
    }
}

static void test_a_switchover_that_promotes_first_needs_no_operator(void **)
{
    start_two_primaries(29);
    set_role(A, false);
    cluster_run(cluster, 2 * T_NS);
    assert_holders(BIT(B));
    assert_true(appearances[A] == 0 && appearances[B] == 0);
}

/* B's daemon restarts, and finds the role, after the first failed run of A's check. */
static void restart_b_beside_failing_holder(void)
{
    fall = 2;
    start_two_primaries(0);
    set_role(A, false);
    restart(B, true);
    assert_holders(BIT(A));
}

static void test_a_node_that_restarts_after_the_demotion_needs_no_operator(void **)
{
    restart_b_beside_failing_holder();
    set_role(A, false);
    run(1);
    assert_holders(BIT(B));
}

static void test_it_is_a_second_primary_as_soon_as_the_holder_passes_again(void **)
{
    restart_b_beside_failing_holder();
    set_role(A, true);
    run(1);
    assert_int_equal(seconds_seen_by(B), BIT(B));
}

static void test_a_slow_check_gets_the_time_to_fail_but_no_more(void **)
{
    fall = 2;
    start_two_primaries(0);
    set_role(A, false);
    run(89);
    assert_int_equal(seconds_seen_by(A) | seconds_seen_by(B), 0);
    run(2);
    assert_int_equal(seconds_seen_by(A) & seconds_seen_by(B), BIT(B));
}

static void test_a_holder_with_a_preempt_delay_does_not_look_demoted(void **)
{
    config.preempt_delay_ns = DELAY_NEVER_NS;
    start_two_primaries(0);
    restart(B, true);
    assert_int_equal(seconds_seen_by(B), BIT(B));
}

static void test_each_node_has_thirty_seconds_of_its_own(void **)
{
    config.node_count = 3;
    start_two_primaries(60);
    set_role(C, true);
    run(20);
    assert_int_equal(seconds_seen_by(A), BIT(B));
    set_role(A, false);
    run(1);
    assert_holders(BIT(C));
}

static void test_a_second_primary_that_was_rebuilt_can_be_promoted(void **)
{
    start_two_primaries(31);
    set_role(B, false);
    stop(A);
    set_role(B, true);
    run(1);
    assert_holders(BIT(B));
}

static void test_a_take_gives_a_second_primary_the_vip_for_good(void **)
{
    start_two_primaries(31);
    stop(A);
    assert_int_equal(cluster_take_obstacle(cluster, B, 0), REASON_NONE);
    cluster_take(cluster, B, 1, false);
    run(1);
    cluster_take(cluster, B, 1, true);
    run(1);
    assert_holders(BIT(B));
    assert_int_equal(appearances[B], 0);
}

static void test_an_old_take_does_not_bring_the_vip_back(void **)
{
    start_two_primaries(0);
    cluster_take(cluster, A, 1, false);
    cluster_stall(cluster, A, 5 * NS_PER_S);
    run(60);
    assert_holders(BIT(B));
    assert_int_equal(seconds_seen_by(B), BIT(A));
}

static void test_a_failed_check_with_a_weight_does_not_prevent_the_take(void **)
{
    has_weighted_check = true;
    start_two_primaries(31);
    deliver(B, (struct event){.type = EVENT_CHECK, .check = {.check = 1}});
    stop(A);
    assert_int_equal(cluster_take_obstacle(cluster, B, 0), REASON_NONE);
    cluster_take(cluster, B, 1, false);
    run(1);
    assert_holders(BIT(B));
}

static void test_a_vip_that_a_reload_adds_does_not_go_to_a_second_primary(void **)
{
    config.vip_count = 2;
    is_grouped = false;
    start_two_primaries(31);
    for (uint8_t count = 1; count <= 2; count++) {
        for (uint8_t node = A; node <= B; node++) {
            struct cluster_file file = *cluster_file(cluster, B - node);
            file.vip_count = count;
            cluster_write_file(cluster, B - node, &file);
            assert_true(cluster_reload(cluster, B - node));
            run(5);
        }
    }
    assert_int_equal(cluster_holders(cluster, 1), BIT(A));
    assert_int_equal(cluster_announcements(cluster, B), 0);
}

static void recall(uint8_t node, bool was_second)
{
    deliver(node, (struct event){.type = EVENT_RECALL, .recall = {.was_second = was_second}});
}

static void test_a_second_primary_remains_one_across_its_own_restart(void **)
{
    start_two_primaries(31);
    stop(A);
    stop(B);
    cluster_start(cluster, B);
    recall(B, true);
    run(2);
    set_role(B, true);
    run(10);
    assert_holders(0);
    assert_int_equal(appearances[B], 1);
}

static void test_a_later_stored_event_ends_what_an_earlier_one_began(void **)
{
    start_two_primaries(0);
    stop(B);
    stop(A);
    cluster_start(cluster, B);
    recall(B, true);
    recall(B, false);
    set_role(B, true);
    run(10);
    assert_holders(BIT(B));
    assert_int_equal(appearances[B], 0);
}

/* B was promoted five seconds ago. Its stored events say that these checks failed until then. */
static void restart_during_switchover(uint32_t failed_checks)
{
    start_two_primaries(5);
    stop(B);
    cluster_start(cluster, B);
    deliver(B, (struct event){.type = EVENT_RECALL, .recall = {.failed_checks = failed_checks}});
    set_role(B, true);
    run(10);
}

static void test_a_promoted_node_may_restart_during_the_switchover(void **)
{
    restart_during_switchover(BIT(0));
    set_role(A, false);
    run(2);
    assert_holders(BIT(B));
    assert_int_equal(appearances[B], 0);
}

static void test_it_still_becomes_a_second_primary_after_thirty_seconds(void **)
{
    restart_during_switchover(BIT(0));
    run(25);
    assert_int_equal(seconds_seen_by(B), BIT(B));
}

static void test_only_a_failed_role_check_shows_that_it_was_a_replica(void **)
{
    restart_during_switchover(BIT(1));
    assert_int_equal(seconds_seen_by(B), BIT(B));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_both_nodes_report_a_second_primary_after_thirty_seconds),
        TEST(test_a_node_that_starts_with_the_role_is_a_second_primary_at_once),
        TEST(test_a_drained_primary_counts_without_fail_open_too),
        TEST(test_a_role_that_several_may_have_fails_over),
        TEST(test_nothing_that_happens_to_the_holder_moves_the_vip),
        TEST(test_a_switchover_that_promotes_first_needs_no_operator),
        TEST(test_a_node_that_restarts_after_the_demotion_needs_no_operator),
        TEST(test_a_promoted_node_may_restart_during_the_switchover),
        TEST(test_it_still_becomes_a_second_primary_after_thirty_seconds),
        TEST(test_only_a_failed_role_check_shows_that_it_was_a_replica),
        TEST(test_it_is_a_second_primary_as_soon_as_the_holder_passes_again),
        TEST(test_a_slow_check_gets_the_time_to_fail_but_no_more),
        TEST(test_a_holder_with_a_preempt_delay_does_not_look_demoted),
        TEST(test_each_node_has_thirty_seconds_of_its_own),
        TEST(test_a_second_primary_that_was_rebuilt_can_be_promoted),
        TEST(test_a_take_gives_a_second_primary_the_vip_for_good),
        TEST(test_an_old_take_does_not_bring_the_vip_back),
        TEST(test_a_failed_check_with_a_weight_does_not_prevent_the_take),
        TEST(test_a_vip_that_a_reload_adds_does_not_go_to_a_second_primary),
        TEST(test_a_second_primary_remains_one_across_its_own_restart),
        TEST(test_a_later_stored_event_ends_what_an_earlier_one_began),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
