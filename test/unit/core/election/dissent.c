// SPDX-License-Identifier: MIT
/* Open clusters in which nodes have different addresses for a VIP [SPEC R39]. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "cluster_files.h"

#define NODES     5U
#define VIPS      2U /* one group; only the second may differ */
#define SETTLE_NS (4 * NS_PER_S)
#define SEEDS     20U
#define BIT(node) (UINT64_C(1) << (node))

static struct cluster *cluster;
static uint64_t changed;          /* nodes whose file has other addresses */
static uint64_t earlier;          /* nodes that do not know the rule */
static uint8_t priorities[NODES]; /* 0: as in begin() */

static void configure(void *, uint8_t self, struct core_config *config)
{
    config->is_open = (earlier & BIT(self)) == 0;
    config->vips[0].group = config->vips[1].group = 7;
    config->vips[1].addresses += (changed & BIT(self)) != 0 ? 1 : 0;
    if (priorities[self] != 0) {
        config->vips[0].priority = config->vips[1].priority = priorities[self];
    }
}

/* The lower its number, the higher is a node's priority. */
static void begin(uint64_t seed, uint64_t others)
{
    const struct cluster_config config = {.node_count = NODES,
                                          .vip_count = VIPS,
                                          .interval_ns = 100 * NS_PER_MS,
                                          .preempt = true,
                                          .fail_open = true,
                                          .is_checked = true,
                                          .priority = {250, 200, 150, 100, 1},
                                          .seed = seed,
                                          .configure = configure};
    changed = others;
    earlier = 0;
    memset(priorities, 0, sizeof priorities);
    cluster = cluster_new(&config);
}

static void start(uint64_t nodes)
{
    for (uint8_t node = 0; node < NODES; node++) {
        if ((nodes & BIT(node)) != 0) {
            cluster_start(cluster, node);
        }
    }
}

static void settles_on(uint8_t node)
{
    cluster_run(cluster, SETTLE_NS);
    assert_int_equal(cluster_holders(cluster, 0), BIT(node));
    assert_int_equal(cluster_holders(cluster, 1), BIT(node));
}

static void stays_on(uint8_t node)
{
    const uint64_t takeovers = cluster_takeovers(cluster);
    settles_on(node);
    assert_int_equal(cluster_takeovers(cluster), takeovers);
}

static void end(void)
{
    assert_int_equal(cluster_dual_ns(cluster), 0);
    cluster_free(cluster);
}

static void a_copy_takes_nothing_at_once_or_at_a_failover(void **)
{
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        begin(seed, BIT(0));
        earlier = seed % 2 == 0 ? BIT(1) | BIT(3) : 0;
        start(BIT(1) | BIT(3) | BIT(4));
        settles_on(1);
        start(BIT(0));
        stays_on(1);
        assert_int_equal(core_view_dissenters(cluster_core(cluster, 4), 1), BIT(0));
        assert_int_equal(core_view_dissenters(cluster_core(cluster, 0), 1), BIT(0) | BIT(1));
        assert_int_equal(cluster_told(cluster, 0, 0)->ready, VIP_READY_NO);
        assert_int_equal(cluster_told(cluster, 0, 1)->ready, VIP_READY_NO);
        cluster_crash(cluster, 1);
        settles_on(3);
        cluster_end_engine(cluster, 3);
        settles_on(4); /* whose own priority is the lowest */
        cluster_condition(cluster, 0, false, false);
        cluster_condition(cluster, 4, false, false);
        stays_on(4);
        end();
    }
}

static void more_copies_than_nodes_take_nothing(void **)
{
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        begin(seed, BIT(0) | BIT(1) | BIT(2));
        priorities[3] = 250; /* as the best of the copies */
        start(BIT(3) | BIT(4));
        settles_on(3);
        start(changed);
        stays_on(3);
        cluster_crash(cluster, 3);
        settles_on(4);
        end();
    }
}

static void a_copy_gives_way_when_the_only_other_node_returns(void **)
{
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        begin(seed, BIT(0));
        start(BIT(1));
        settles_on(1);
        start(BIT(0));
        stays_on(1);
        (seed % 2 == 0 ? cluster_stop : cluster_end_engine)(cluster, 1);
        settles_on(0);
        start(BIT(1));
        settles_on(1);
        end();
    }
}

static void a_copy_that_starts_first_gives_way_to_two_that_agree(void **)
{
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        begin(seed, BIT(0));
        start(BIT(0));
        settles_on(0);
        start(BIT(2));
        cluster_run(cluster, seed * 100 * NS_PER_MS);
        start(BIT(1));
        settles_on(1);
        end();
    }
}

static void two_copies_that_start_first_give_way_to_nodes_of_higher_priority(void **)
{
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        begin(seed, BIT(3) | BIT(4));
        start(changed);
        settles_on(3);
        start(BIT(0));
        cluster_run(cluster, seed / 2 * 300 * NS_PER_MS);
        start(seed % 2 == 0 ? BIT(1) : BIT(1) | BIT(2));
        settles_on(0);
        assert_int_equal(core_view_dissenters(cluster_core(cluster, 0), 1), changed);
        assert_int_equal(core_view_dissenters(cluster_core(cluster, 3), 1), BIT(0) | BIT(3));
        cluster_crash(cluster, 0);
        settles_on(1);
        end();
    }
}

static void a_failed_check_moves_the_vip_during_a_rollout(void **)
{
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        begin(seed, 0);
        start(BIT(0) | BIT(1));
        settles_on(0);
        changed = BIT(1);
        assert_true(cluster_reload(cluster, 1));
        stays_on(0);
        cluster_condition(cluster, 0, false, false);
        settles_on(1);
        cluster_condition(cluster, 0, true, false);
        settles_on(0);
        end();
    }
}

static void a_rollout_by_reload_moves_nothing_in_any_order(void **)
{
    static const uint8_t orders[][3] = {{0, 1, 2}, {0, 2, 1}, {1, 0, 2},
                                        {1, 2, 0}, {2, 0, 1}, {2, 1, 0}};
    for (unsigned i = 0; i < sizeof orders / sizeof orders[0]; i++) {
        begin(i + 1, 0);
        start(BIT(0) | BIT(1) | BIT(2));
        settles_on(0);
        for (unsigned k = 0; k < 3; k++) {
            changed |= BIT(orders[i][k]);
            assert_true(cluster_reload(cluster, orders[i][k]));
            stays_on(0);
        }
        assert_int_equal(cluster_told(cluster, 1, 1)->priority, 200);
        cluster_crash(cluster, 0);
        settles_on(1);
        end();
    }
}

static void a_rollout_by_drain_and_restart_ends_on_the_preferred_node(void **)
{
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        begin(seed, 0);
        start(BIT(0) | BIT(1));
        settles_on(0);
        for (uint8_t k = 0; k < 2; k++) {
            const uint8_t node = (uint8_t)((seed + k) % 2);
            cluster_condition(cluster, node, true, true);
            settles_on(1 - node);
            cluster_stop(cluster, node);
            stays_on(1 - node);
            changed |= BIT(node);
            start(BIT(node));
            cluster_condition(cluster, node, true, false);
            cluster_run(cluster, SETTLE_NS);
        }
        settles_on(0);
        end();
    }
}

/* Whatever each node has seen of the others, the VIP comes to rest on one of them. */
static void any_mixture_of_addresses_and_releases_has_one_holder(void **)
{
    uint64_t random = 1;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        begin(seed, 0);
        start(BIT(2));
        for (unsigned round = 0; round < 20; round++) {
            random = random * UINT64_C(6364136223846793005) + 1442695040888963407U;
            const uint8_t node = (uint8_t)((random >> 33) % NODES);
            const bool is_alive = cluster_is_alive(cluster, node);
            changed ^= (random >> 50 & 1) << node;
            if (!is_alive) {
                earlier ^= (random >> 51 & 1) << node;
                start(BIT(node));
            } else if (node == 2 || (random >> 52 & 1) != 0) {
                assert_true(cluster_reload(cluster, node));
            } else {
                cluster_crash(cluster, node);
            }
            cluster_run(cluster, SETTLE_NS);
            assert_int_equal(__builtin_popcountll(cluster_holders(cluster, 1)), 1);
            stays_on((uint8_t)__builtin_ctzll(cluster_holders(cluster, 1)));
        }
        end();
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_copy_takes_nothing_at_once_or_at_a_failover),
        cmocka_unit_test(more_copies_than_nodes_take_nothing),
        cmocka_unit_test(a_copy_gives_way_when_the_only_other_node_returns),
        cmocka_unit_test(a_copy_that_starts_first_gives_way_to_two_that_agree),
        cmocka_unit_test(two_copies_that_start_first_give_way_to_nodes_of_higher_priority),
        cmocka_unit_test(a_failed_check_moves_the_vip_during_a_rollout),
        cmocka_unit_test(a_rollout_by_reload_moves_nothing_in_any_order),
        cmocka_unit_test(a_rollout_by_drain_and_restart_ends_on_the_preferred_node),
        cmocka_unit_test(any_mixture_of_addresses_and_releases_has_one_holder),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
