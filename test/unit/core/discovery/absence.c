// SPDX-License-Identifier: MIT
/* Open clusters whose fault lasts for longer than forget_after [SPEC J11, J22, J23]. */
#include "cluster_open.h"
#include "common/bits.h"
#include "core_steer.h"

enum {
    A,
    B,
    C,
};

#define FORGET_NS (10 * NS_PER_S)
/* A node that is forgotten forgets its peers in turn, so this outlasts several timeouts. */
#define WEEKEND_NS (5 * FORGET_NS)

static struct cluster_config open_config(uint8_t node_count)
{
    struct cluster_config config = ranked(1);
    config.node_count = node_count;
    config.is_open = true;
    config.forget_after_ns = FORGET_NS;
    return config;
}

static struct cluster *form_with(const struct cluster_config *config)
{
    struct cluster *cluster = start(config);
    cluster_run(cluster, FORGET_NS);
    assert_int_equal(cluster_holders(cluster, 0), BIT(A));
    cluster_mark(cluster);
    return cluster;
}

static struct cluster *form(uint8_t node_count)
{
    const struct cluster_config config = open_config(node_count);
    return form_with(&config);
}

static void block_heartbeats(struct cluster *cluster, uint8_t node, bool is_both_ways)
{
    EACH_BIT (other, (BIT(cluster_node_count(cluster)) - 1) & ~BIT(node)) {
        cluster_cut_beats(cluster, other, node);
        if (is_both_ways) {
            cluster_cut_beats(cluster, node, other);
        }
    }
}

static void unblock_heartbeats(struct cluster *cluster, uint8_t node)
{
    EACH_BIT (other, (BIT(cluster_node_count(cluster)) - 1) & ~BIT(node)) {
        cluster_cut(cluster, other, node, false);
        cluster_cut(cluster, node, other, false);
    }
}

static void assert_all_are_listed(const struct cluster *cluster)
{
    for (uint8_t node = 0; node < cluster_node_count(cluster); node++) {
        for (uint8_t other = 0; other < cluster_node_count(cluster); other++) {
            assert_true(cluster_has_member(cluster, node, other));
        }
    }
}

static void assert_undisturbed(const struct cluster *cluster)
{
    assert_int_equal(cluster_takeovers(cluster), 0);
    assert_int_equal(cluster_dual_ns(cluster), 0);
    assert_int_equal(cluster_unserved_ns(cluster, 0), 0);
}

static void test_blocked_heartbeats_and_their_repair_move_nothing(void **)
{
    for (unsigned variant = 0; variant < 16; variant++) {
        struct cluster_config config = open_config((variant & 1) != 0 ? 3 : 2);
        const uint8_t node = (variant & 2) != 0 ? B : A;
        config.has_no_neighbours = (variant & 4) != 0;
        struct cluster *cluster = form_with(&config);
        block_heartbeats(cluster, node, (variant & 8) != 0);
        cluster_run(cluster, WEEKEND_NS);
        assert_all_are_listed(cluster);
        unblock_heartbeats(cluster, node);
        settle(cluster);
        assert_undisturbed(cluster);
        cluster_free(cluster);
    }
}

static void test_the_shortest_forget_after_makes_no_second_holder(void **)
{
    for (unsigned variant = 0; variant < 8; variant++) {
        struct cluster_config config = open_config((variant & 1) != 0 ? 3 : 2);
        config.forget_after_ns = NS_PER_S;
        struct cluster *cluster = form_with(&config);
        block_heartbeats(cluster, (variant & 2) != 0 ? B : A, (variant & 4) != 0);
        cluster_run(cluster, WEEKEND_NS);
        assert_undisturbed(cluster);
        cluster_free(cluster);
    }
}

static void test_two_holders_keep_one_vip_each(void **)
{
    struct cluster_config config = open_config(2);
    config.vip_count = 2;
    struct cluster *cluster = form_with(&config);
    cluster_take(cluster, B, BIT(1), false);
    settle(cluster);
    cluster_mark(cluster);
    block_heartbeats(cluster, B, true);
    cluster_run(cluster, WEEKEND_NS);
    assert_undisturbed(cluster);
    assert_int_equal(cluster_holders(cluster, 1), BIT(B));
    cluster_free(cluster);
}

static void test_a_standby_that_hears_nothing_still_replaces_an_unhealthy_holder(void **)
{
    struct cluster *cluster = form(2);
    block_heartbeats(cluster, B, false);
    cluster_run(cluster, WEEKEND_NS);
    cluster_condition(cluster, A, false, false);
    settle(cluster);
    assert_int_equal(cluster_holders(cluster, 0), BIT(B));
    cluster_free(cluster);
}

/* The two standbys exchange no link probes until both have taken the VIP. */
static void test_standbys_that_do_not_hear_each_other_still_agree_on_a_successor(void **)
{
    struct cluster *cluster = form(3);
    block_heartbeats(cluster, C, true);
    cluster_run(cluster, WEEKEND_NS);
    cluster_crash(cluster, A);
    cluster_run(cluster, FORGET_NS);
    assert_int_equal(__builtin_popcountll(cluster_holders(cluster, 0)), 1);
    cluster_free(cluster);
}

static void test_a_node_that_restarts_behind_the_firewall_stays_a_member(void **)
{
    struct cluster *cluster = form(2);
    cluster_stop(cluster, B);
    settle(cluster);
    block_heartbeats(cluster, B, true);
    cluster_start(cluster, B);
    cluster_run(cluster, WEEKEND_NS);
    assert_all_are_listed(cluster);
    assert_undisturbed(cluster);
    assert_true(cluster_forget(cluster, A, B)); /* it may have joined another cluster */
    cluster_run(cluster, WEEKEND_NS);
    assert_undisturbed(cluster);
    cluster_free(cluster);
}

static void test_an_operator_can_forget_an_unheard_node_only_once_it_has_stopped(void **)
{
    struct cluster_config config = open_config(2);
    config.forget_after_ns = 60 * NS_PER_M;
    struct cluster *cluster = form_with(&config);
    block_heartbeats(cluster, A, false);
    cluster_run(cluster, 10 * NS_PER_S);
    assert_false(cluster_forget(cluster, A, B));
    cluster_crash(cluster, B);
    cluster_run(cluster, 15 * NS_PER_S);
    assert_true(cluster_forget(cluster, A, B));
    cluster_free(cluster);
}

/* B cannot see C on the link, so it forgets C and tells the holder. */
static void test_a_tombstone_does_not_remove_a_node_that_runs(void **)
{
    struct cluster *cluster = form(3);
    block_heartbeats(cluster, C, true);
    cluster_cut(cluster, B, C, true);
    cluster_cut(cluster, C, B, true);
    cluster_run(cluster, WEEKEND_NS);
    assert_false(cluster_has_member(cluster, B, C));
    assert_true(cluster_has_member(cluster, A, C));
    assert_undisturbed(cluster);
    cluster_free(cluster);
}

static void test_the_last_node_forgets_its_dead_peers_in_time(void **)
{
    for (unsigned variant = 0; variant < 8; variant++) {
        struct cluster_config config = open_config((variant & 1) != 0 ? 3 : 2);
        const uint8_t survivor = (variant & 2) != 0 ? B : A;
        const uint64_t dead = (BIT(config.node_count) - 1) & ~BIT(survivor);
        config.has_no_neighbours = (variant & 4) != 0;
        struct cluster *cluster = form_with(&config);
        EACH_BIT (node, dead) {
            cluster_crash(cluster, node);
        }
        cluster_run(cluster, FORGET_NS - NS_PER_S);
        assert_all_are_listed(cluster);
        cluster_run(cluster, 5 * NS_PER_S);
        EACH_BIT (node, dead) {
            assert_false(cluster_has_member(cluster, survivor, node));
        }
        cluster_free(cluster);
    }
}

static void unplug(struct cluster *cluster, uint8_t node, bool has_carrier, bool is_unplugged)
{
    if (has_carrier) {
        cluster_block_port(cluster, node, CLUSTER_ALL_VIPS, is_unplugged);
    } else {
        cluster_link(cluster, node, !is_unplugged);
    }
}

static void test_an_unplugged_standby_keeps_its_peers_and_its_doubts(void **)
{
    for (unsigned variant = 0; variant < 4; variant++) {
        const bool has_carrier = (variant & 2) != 0;
        struct cluster *cluster = form((variant & 1) != 0 ? 3 : 2);
        unplug(cluster, B, has_carrier, true);
        cluster_run(cluster, WEEKEND_NS);
        assert_false(cluster_has_member(cluster, A, B));
        assert_true(cluster_has_member(cluster, B, A));
        assert_int_equal(cluster_verdict(cluster, B, 0).cause, CAUSE_ISOLATED);
        unplug(cluster, B, has_carrier, false);
        cluster_run(cluster, FORGET_NS);
        assert_all_are_listed(cluster);
        assert_int_equal(cluster_holders(cluster, 0), BIT(A));
        assert_int_equal(cluster_unserved_ns(cluster, 0), 0);
        cluster_free(cluster);
    }
}

/* B has forgotten A, and yields as soon as it hears A. A must hear that, or it would not announce
 * the VIP. Which datagrams cross depends on the moment of the repair. */
static void test_the_clients_return_at_once_to_a_holder_that_was_cut_off(void **)
{
    for (uint64_t seed = 1; seed < 40; seed += 2) {
        struct cluster_config config = open_config(2);
        config.seed = seed;
        struct cluster *cluster = form_with(&config);
        unplug(cluster, A, true, true);
        cluster_run(cluster, 2 * FORGET_NS + seed * 50 * NS_PER_MS);
        assert_false(cluster_has_member(cluster, B, A));
        unplug(cluster, A, true, false);
        cluster_mark(cluster);
        cluster_run(cluster, FORGET_NS);
        assert_int_equal(cluster_holders(cluster, 0), BIT(A));
        assert_in_range(cluster_unserved_ns(cluster, 0), 0, 10 * NS_PER_MS);
        cluster_free(cluster);
    }
}

/* The holder has rightly forgotten the standby, but the standby still waits for its heartbeats. */
static void test_a_standby_that_was_frozen_does_not_take_the_vip(void **)
{
    for (unsigned is_blocked = 0; is_blocked <= 1; is_blocked++) {
        struct cluster *cluster = form(2);
        cluster_suspend(cluster, B, WEEKEND_NS);
        cluster_run(cluster, WEEKEND_NS - NS_PER_S);
        assert_false(cluster_has_member(cluster, A, B));
        if (is_blocked) {
            block_heartbeats(cluster, B, true);
        }
        cluster_run(cluster, WEEKEND_NS);
        assert_undisturbed(cluster);
        cluster_free(cluster);
    }
}

static void test_a_duplicate_gets_the_name_of_a_dead_node(void **)
{
    struct cluster *cluster = form(3);
    const uint8_t duplicate = cluster_copy_elsewhere(cluster, C, true);
    cluster_run(cluster, FORGET_NS);
    assert_true(cluster_discovery(cluster, duplicate)->yields);
    cluster_crash(cluster, C);
    cluster_run(cluster, 2 * FORGET_NS);
    assert_false(cluster_discovery(cluster, duplicate)->yields);
    cluster_free(cluster);
}

static unsigned count_link_tests(struct cluster *cluster, unsigned seconds)
{
    const struct discovery_absence *absence = &cluster_discovery(cluster, A)->absence;
    unsigned count = 0;

    for (unsigned i = 0; i < seconds; i++) {
        const struct mono before = absence->test_next;
        cluster_run(cluster, NS_PER_S);
        count += absence->test_next.ns != before.ns ? 1 : 0;
    }
    return count;
}

static void test_the_link_is_tested_rarely_for_a_node_that_stays_off(void **)
{
    struct cluster_config config = open_config(3);
    config.forget_after_ns = 86400 * NS_PER_S;
    struct cluster *cluster = form_with(&config);
    cluster_crash(cluster, C);
    cluster_run(cluster, 1000 * NS_PER_S);
    assert_in_range(count_link_tests(cluster, 180), 1, 6);
    block_heartbeats(cluster, B, true);
    assert_in_range(count_link_tests(cluster, 30), 5, 30);
    cluster_free(cluster);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_blocked_heartbeats_and_their_repair_move_nothing),
        cmocka_unit_test(test_the_shortest_forget_after_makes_no_second_holder),
        cmocka_unit_test(test_two_holders_keep_one_vip_each),
        cmocka_unit_test(test_a_standby_that_hears_nothing_still_replaces_an_unhealthy_holder),
        cmocka_unit_test(test_standbys_that_do_not_hear_each_other_still_agree_on_a_successor),
        cmocka_unit_test(test_a_node_that_restarts_behind_the_firewall_stays_a_member),
        cmocka_unit_test(test_an_operator_can_forget_an_unheard_node_only_once_it_has_stopped),
        cmocka_unit_test(test_a_tombstone_does_not_remove_a_node_that_runs),
        cmocka_unit_test(test_the_last_node_forgets_its_dead_peers_in_time),
        cmocka_unit_test(test_an_unplugged_standby_keeps_its_peers_and_its_doubts),
        cmocka_unit_test(test_the_clients_return_at_once_to_a_holder_that_was_cut_off),
        cmocka_unit_test(test_a_standby_that_was_frozen_does_not_take_the_vip),
        cmocka_unit_test(test_a_duplicate_gets_the_name_of_a_dead_node),
        cmocka_unit_test(test_the_link_is_tested_rarely_for_a_node_that_stays_off),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
