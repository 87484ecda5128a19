// SPDX-License-Identifier: MIT
/* Whole clusters in which switch ports forward nothing for a while. A is preferred [SPEC R67]. */
#include "cluster_private.h"
#include "core_steer.h"

#include "common/bits.h"

enum {
    A,
    B,
};

static struct cluster_config staying(uint64_t seed)
{
    struct cluster_config config = ranked(seed);
    config.mode = VIP_AVAILABLE;
    config.node_count = (uint8_t)(2 + seed % 2);
    config.preempt = seed % 3 != 0;
    config.stays = config.preempt;
    return config;
}

static void block(struct cluster *cluster, uint64_t nodes, bool blocks)
{
    EACH_BIT (node, nodes) {
        cluster_block_port(cluster, node, CLUSTER_ALL_VIPS, blocks);
    }
}

/* Blocks the ports for 5 to 10 s. Asserts that `winner` then keeps the VIP without a gap. */
static void assert_after_cut(struct cluster *cluster, uint64_t nodes, uint8_t winner)
{
    block(cluster, nodes, true);
    cluster_run(cluster, 5 * NS_PER_S + cluster->config.seed * 311 * NS_PER_MS);
    assert_true(cluster_has_address(cluster, A, 0) && cluster_has_address(cluster, B, 0));
    block(cluster, nodes, false);
    for (unsigned ms = 0; ms < 8000; ms++) {
        cluster_run(cluster, NS_PER_MS);
        assert_true(cluster_has_address(cluster, winner, 0));
    }
    assert_int_equal(cluster_holders(cluster, 0), BIT(winner));
    assert_int_equal(cluster_announcer(cluster, 0), winner);
    cluster_free(cluster);
}

static struct cluster *start_with_holder_b(const struct cluster_config *config)
{
    struct cluster *cluster = start(config);
    cluster_stop(cluster, A);
    settle(cluster);
    cluster_start(cluster, A);
    settle(cluster);
    assert_int_equal(cluster_holders(cluster, 0), BIT(B));
    return cluster;
}

static void test_a_holder_that_was_cut_off_yields_to_the_one_that_served(void **)
{
    for (uint64_t seed = 1; seed <= 12; seed++) {
        const struct cluster_config config = staying(seed);
        assert_after_cut(start(&config), BIT(A), B);
    }
}

static void test_it_yields_to_the_lowest_priorities_too(void **)
{
    for (uint64_t seed = 2; seed <= 16; seed += 2) {
        struct cluster_config config = staying(seed);
        config.priority[B] = (uint8_t)(1 + seed / 2 % 2);
        assert_after_cut(start(&config), BIT(A), B);
    }
}

static void test_it_yields_although_an_operator_had_taken_the_vip_there(void **)
{
    for (uint64_t seed = 1; seed <= 6; seed++) {
        const struct cluster_config config = staying(seed);
        struct cluster *cluster = start(&config);
        cluster_take(cluster, A, 1, false);
        assert_after_cut(cluster, BIT(A), B);
    }
}

static void test_a_taker_yields_even_if_the_vip_fails_back(void **)
{
    struct cluster_config config = staying(2);
    config.stays = false;
    struct cluster *cluster = start(&config);
    cluster_take(cluster, B, 1, false);
    settle(cluster);
    assert_after_cut(cluster, BIT(B), A);
}

static void script_only_on_b(void *, uint8_t self, struct core_config *ret)
{
    ret->may_promote = self == B;
    ret->vips[0].stay = self == B ? STAY_YES : STAY_BESIDE_PROMOTER;
}

static void test_it_yields_if_only_its_peer_has_the_script(void **)
{
    struct cluster_config config = staying(2);
    config.configure = script_only_on_b;
    assert_after_cut(start(&config), BIT(A), B);
}

static void test_a_vip_that_fails_back_remains_on_the_preferred_holder(void **)
{
    struct cluster_config config = staying(2);
    config.stays = false;
    assert_after_cut(start(&config), BIT(A), A);
}

static void test_without_a_neighbour_silence_proves_nothing(void **)
{
    struct cluster_config config = staying(1);
    config.has_no_neighbours = true;
    assert_after_cut(start(&config), BIT(A), A);
}

static void test_it_does_not_yield_to_a_drained_node(void **)
{
    const struct cluster_config config = staying(2);
    struct cluster *cluster = start(&config);
    cluster_drain_vips(cluster, B, 1);
    settle(cluster);
    assert_after_cut(cluster, BIT(A), A);
}

static void test_a_standby_that_was_cut_off_does_not_get_the_vip(void **)
{
    for (uint64_t seed = 1; seed <= 6; seed++) {
        const struct cluster_config config = staying(seed);
        assert_after_cut(start_with_holder_b(&config), BIT(A), B);
    }
}

static void test_a_failure_of_the_whole_switch_leaves_the_vip_where_it_was(void **)
{
    for (uint64_t seed = 1; seed <= 12; seed++) {
        const struct cluster_config config = staying(seed);
        assert_after_cut(start_with_holder_b(&config), BIT(config.node_count) - 1, B);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_holder_that_was_cut_off_yields_to_the_one_that_served),
        cmocka_unit_test(test_it_yields_to_the_lowest_priorities_too),
        cmocka_unit_test(test_it_yields_although_an_operator_had_taken_the_vip_there),
        cmocka_unit_test(test_a_taker_yields_even_if_the_vip_fails_back),
        cmocka_unit_test(test_it_yields_if_only_its_peer_has_the_script),
        cmocka_unit_test(test_a_vip_that_fails_back_remains_on_the_preferred_holder),
        cmocka_unit_test(test_without_a_neighbour_silence_proves_nothing),
        cmocka_unit_test(test_it_does_not_yield_to_a_drained_node),
        cmocka_unit_test(test_a_standby_that_was_cut_off_does_not_get_the_vip),
        cmocka_unit_test(test_a_failure_of_the_whole_switch_leaves_the_vip_where_it_was),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
