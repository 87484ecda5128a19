// SPDX-License-Identifier: MIT
/* Whole clusters: A is the primary and the holder, and B gets the role too [SPEC R168]. */
#include "cluster_private.h"
#include "core_steer.h"

enum {
    A,
    B,
};

static struct cluster *cluster;
static struct cluster_config config;
static bool has_one_primary;

static void configure(void *, uint8_t, struct core_config *ret)
{
    ret->check_count = 1;
    ret->first_result_ns = NS_PER_M;
    ret->roles = 1;
    ret->checks[0] = (struct core_check){.rise = 1, .fall = 1, .is_general = true, .id = 7};
    ret->vips[0].has_one_primary = has_one_primary;
}

static int set_up(void **)
{
    config = ranked(1);
    config.node_count = 2;
    config.preempt = false;
    config.configure = configure;
    has_one_primary = true;
    return 0;
}

static int tear_down(void **)
{
    cluster_free(cluster);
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
    for (uint8_t node = A; node <= B; node++) {
        cluster_start(cluster, node);
        set_role(node, node == A);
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

static bool reports(uint8_t node)
{
    const struct mono now = {cluster_local(cluster, node)};

    return core_view_primaries(cluster_core(cluster, node), 0, now).has_lasted;
}

static void test_both_nodes_report_two_primaries_after_ten_seconds(void **)
{
    start_two_primaries(9);
    assert_false(reports(A) || reports(B));
    run(2);
    assert_true(reports(A) && reports(B));
    set_role(B, false);
    run(1);
    assert_false(reports(A) || reports(B));
}

static void test_a_drained_primary_counts_without_fail_open_too(void **)
{
    config.fail_open = false;
    start_two_primaries(0);
    deliver(B, (struct event){.type = EVENT_DRAIN, .drain = {.all = true}});
    run(11);
    assert_true(reports(A) && reports(B));
}

static void test_a_role_that_several_may_have_is_neither_reported_nor_waited_for(void **)
{
    has_one_primary = false;
    start_two_primaries(11);
    assert_false(reports(A) || reports(B));
    stop(A);
    assert_holders(BIT(B));
}

static void test_the_vip_survives_restarts_of_both_daemons(void **)
{
    start_two_primaries(11);
    restart(A, true);
    assert_holders(BIT(A));
    assert_true(reports(B));
    restart(A, true);
    assert_holders(BIT(A));
    restart(B, true);
    restart(A, true);
    assert_holders(BIT(A));
}

static void test_the_second_primary_waits_fifteen_seconds_for_a_stopped_holder(void **)
{
    start_two_primaries(11);
    stop(A);
    run(12);
    assert_holders(0);
    run(2);
    assert_holders(BIT(B));
}

static void test_it_does_not_wait_unless_preempt_is_off(void **)
{
    config.preempt = true;
    start_two_primaries(11);
    stop(A);
    assert_holders(BIT(B));
}

static void test_it_does_not_wait_just_after_its_promotion(void **)
{
    start_two_primaries(5);
    stop(A);
    assert_holders(BIT(B));
}

static void test_it_does_not_wait_for_a_holder_that_returns_without_the_role(void **)
{
    start_two_primaries(11);
    restart(A, false);
    assert_holders(BIT(B));
}

static void test_a_take_ends_the_wait(void **)
{
    start_two_primaries(11);
    stop(A);
    cluster_take(cluster, B, 1, false);
    run(1);
    assert_holders(BIT(B));
}

static void test_a_demotion_moves_the_vip_at_once(void **)
{
    start_two_primaries(11);
    set_role(A, false);
    cluster_run(cluster, 2 * T_NS);
    assert_holders(BIT(B));
}

static void test_a_drain_moves_the_vip_at_once(void **)
{
    start_two_primaries(11);
    deliver(A, (struct event){.type = EVENT_DRAIN, .drain = {.all = true}});
    cluster_run(cluster, 2 * T_NS);
    assert_holders(BIT(B));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_both_nodes_report_two_primaries_after_ten_seconds),
        TEST(test_a_drained_primary_counts_without_fail_open_too),
        TEST(test_a_role_that_several_may_have_is_neither_reported_nor_waited_for),
        TEST(test_the_vip_survives_restarts_of_both_daemons),
        TEST(test_the_second_primary_waits_fifteen_seconds_for_a_stopped_holder),
        TEST(test_it_does_not_wait_unless_preempt_is_off),
        TEST(test_it_does_not_wait_just_after_its_promotion),
        TEST(test_it_does_not_wait_for_a_holder_that_returns_without_the_role),
        TEST(test_a_take_ends_the_wait),
        TEST(test_a_demotion_moves_the_vip_at_once),
        TEST(test_a_drain_moves_the_vip_at_once),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
