// SPDX-License-Identifier: MIT
/* Whole clusters in which the holder of a group can hold only a part of it [SPEC R54]. */
#include "core_steer.h"

enum {
    A,
    B,
    C,
};

#define BOTH (BIT(0) | BIT(1))

static struct cluster_config grouped(uint64_t seed)
{
    struct cluster_config config = ranked(seed);
    config.vip_count = 2;
    config.paths = PATHS_APART;
    config.has_services = true;
    config.configure = group_two_vips;
    return config;
}

/* A holds the group, and the others are drained. */
static struct cluster *start_drained(const struct cluster_config *config)
{
    struct cluster *cluster = start_on_first(config);
    for (uint8_t node = B; node < config->node_count; node++) {
        cluster_condition(cluster, node, true, true);
    }
    settle(cluster);
    cluster_mark(cluster);
    return cluster;
}

/* The loss of the leading VIP moves a group anyway. */
static uint8_t later_vip(const struct cluster *cluster)
{
    return cluster_vip_id(cluster, 0) > cluster_vip_id(cluster, 1) ? 0 : 1;
}

static void expect(struct cluster *cluster, uint8_t holder, uint64_t vips, uint64_t moves)
{
    cluster_run(cluster, 20 * NS_PER_S);
    assert_int_equal(vips_on(cluster, holder), vips);
    assert_int_equal(cluster_takeovers(cluster), moves);
}

static void test_a_drained_node_holds_the_group_while_the_holder_lacks_a_link(void **)
{
    for (uint64_t seed = 1; seed <= 16; seed++) {
        const uint8_t vip = seed / 2 % 2;
        struct cluster_config config = grouped(seed);
        config.preempt_delay_ns = seed / 4 % 2 * 10 * NS_PER_M;
        config.preempt = seed <= 8;
        config.node_count = config.preempt_delay_ns != 0 ? 2 : 3; /* two might claim at once */
        struct cluster *cluster = start_drained(&config);
        cluster_link_vip(cluster, A, vip, false);
        expect(cluster, B, BOTH, 2);
        cluster_link_vip(cluster, A, vip, true);
        expect(cluster, A, BOTH, 4);
        assert_smooth(cluster, T_NS);
        cluster_free(cluster);
    }
}

static void test_a_drained_node_holds_the_group_while_the_holder_is_cut_off(void **)
{
    const struct cluster_config config = grouped(1);
    struct cluster *cluster = start_drained(&config);
    cluster_block_port(cluster, A, 1U << later_vip(cluster), true);
    expect(cluster, B, BOTH, 2);
    cluster_free(cluster);
}

static void test_two_nodes_that_lack_a_link_both_stand_back(void **)
{
    const struct cluster_config config = grouped(1);
    struct cluster *cluster = start_drained(&config);
    cluster_condition(cluster, B, true, false);
    cluster_link_vip(cluster, B, later_vip(cluster), false);
    cluster_link_vip(cluster, A, later_vip(cluster), false);
    expect(cluster, C, BOTH, 2);
    cluster_free(cluster);
}

static void test_the_whole_group_is_held_if_a_check_fails_on_all_nodes(void **)
{
    const struct cluster_config config = grouped(1);
    struct cluster *cluster = start_drained(&config);
    cluster_condition(cluster, A, false, false);
    cluster_condition(cluster, B, false, false);
    cluster_condition(cluster, C, false, false);
    cluster_link_vip(cluster, A, later_vip(cluster), false);
    expect(cluster, B, BOTH, 2);
    cluster_free(cluster);
}

enum handicap {
    NO_FAIL_OPEN,
    NODE_CHECK_FAILS,
    VIP_CHECK_FAILS,
    CUT_OFF,
    CUT_OFF_UNDRAINED,
    HANDICAP_COUNT,
};

static void test_the_part_stays_if_the_standby_would_serve_no_more(void **)
{
    for (enum handicap handicap = 0; handicap < HANDICAP_COUNT; handicap++) {
        struct cluster_config config = grouped(1);
        config.node_count = 2;
        config.fail_open = handicap != NO_FAIL_OPEN;
        struct cluster *cluster = start_drained(&config);
        cluster_condition(cluster, B, handicap != NODE_CHECK_FAILS, handicap != CUT_OFF_UNDRAINED);
        for (unsigned run = 0; run < CLUSTER_SERVICE_RUNS; run++) {
            cluster_check_service(cluster, B, 0, handicap != VIP_CHECK_FAILS);
        }
        cluster_block_port(cluster, B, ~(1U << later_vip(cluster)), handicap >= CUT_OFF);
        expect(cluster, A, BOTH, 0);
        cluster_link_vip(cluster, A, later_vip(cluster), false);
        expect(cluster, A, config.fail_open ? BOTH & ~BIT(later_vip(cluster)) : 0, 0);
        cluster_free(cluster);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_drained_node_holds_the_group_while_the_holder_lacks_a_link),
        cmocka_unit_test(test_a_drained_node_holds_the_group_while_the_holder_is_cut_off),
        cmocka_unit_test(test_two_nodes_that_lack_a_link_both_stand_back),
        cmocka_unit_test(test_the_whole_group_is_held_if_a_check_fails_on_all_nodes),
        cmocka_unit_test(test_the_part_stays_if_the_standby_would_serve_no_more),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
