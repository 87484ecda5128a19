// SPDX-License-Identifier: MIT
/*
 * VIPs of one group in whole clusters: they are on one node, whatever keeps one of them from the
 * node that had them all [SPEC R54].
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "cluster_files.h"

#define NODES     4U
#define VIPS      3U /* one group */
#define T_NS      (100 * NS_PER_MS)
#define SETTLE_NS (8 * NS_PER_S) /* with the hello after a link came back, and four leases */
#define SEEDS     30U

static const enum vip_mode modes[] = {VIP_AVAILABLE, VIP_QUORUM};

/* Nodes whose file does not name the group, one bit each. */
static void configure(void *arg, uint8_t self, struct core_config *config)
{
    const uint64_t *without = arg;
    for (uint8_t vip = 0; vip < VIPS; vip++) {
        config->vips[vip].group = (*without >> self & 1) != 0 ? ID_NONE : 7;
    }
}

static struct cluster *start(enum vip_mode mode, bool equals, uint64_t seed, uint64_t *without)
{
    struct cluster_config config = {.node_count = NODES,
                                    .vip_count = VIPS,
                                    .interval_ns = T_NS,
                                    .preempt = true,
                                    .fail_open = true,
                                    .mode = mode,
                                    .seed = seed,
                                    .configure = configure,
                                    .arg = without};
    for (uint8_t node = 0; node < NODES; node++) {
        config.priority[node] = equals ? 100 : (uint8_t)(200 - 10 * node);
    }
    struct cluster *cluster = cluster_new(&config);
    for (uint8_t node = 0; node < NODES; node++) {
        cluster_start(cluster, node);
    }
    cluster_run(cluster, SETTLE_NS + 10 * NS_PER_S); /* voters abstain at first */
    return cluster;
}

/* The one node that has all of them. */
static uint8_t home_of(const struct cluster *cluster)
{
    uint64_t holders = cluster_holders(cluster, 0);
    assert_int_equal(__builtin_popcountll(holders), 1);
    for (uint8_t vip = 1; vip < VIPS; vip++) {
        assert_int_equal(cluster_holders(cluster, vip), holders);
    }
    return (uint8_t)__builtin_ctzll(holders);
}

static void test_a_group_moves_as_one_when_one_interface_of_its_node_is_down(void **)
{
    uint64_t without = 0;
    for (unsigned i = 0; i < 2 * VIPS * 2; i++) {
        uint8_t vip = (uint8_t)(i % VIPS);
        struct cluster *cluster = start(modes[i / VIPS % 2], i >= 2 * VIPS, i + 1, &without);
        uint8_t home = home_of(cluster);
        cluster_link_vip(cluster, home, vip, false);
        cluster_run(cluster, SETTLE_NS);
        assert_int_not_equal(home_of(cluster), home);
        cluster_mark(cluster);
        cluster_link_vip(cluster, home, vip, true);
        cluster_run(cluster, SETTLE_NS);
        assert_int_equal(home_of(cluster), home);
        for (uint8_t other = 0; other < VIPS; other++) {
            assert_in_range(cluster_gap_ns(cluster, other), 0, T_NS);
        }
        cluster_free(cluster);
    }
}

static void test_a_group_is_taken_over_as_one(void **)
{
    uint64_t without = 0;
    for (unsigned i = 0; i < 8; i++) {
        struct cluster *cluster = start(modes[i % 2], i % 4 >= 2, i + 1, &without);
        uint8_t home = home_of(cluster);
        cluster_mark(cluster);
        if (i < 4) {
            cluster_crash(cluster, home);
        } else {
            cluster_stop(cluster, home);
        }
        cluster_run(cluster, SETTLE_NS);
        assert_int_not_equal(home_of(cluster), home);
        for (uint8_t vip = 0; vip < VIPS; vip++) {
            assert_in_range(cluster_gap_ns(cluster, vip), 0, i < 4 ? 10 * T_NS : T_NS / 2);
        }
        cluster_free(cluster);
    }
}

/* Where nobody can hold all of them, one node holds what it can, and no two share them. */
static void test_the_last_node_keeps_what_it_can_hold(void **)
{
    uint64_t without = 0;
    for (uint8_t vip = 0; vip < VIPS; vip++) {
        struct cluster *cluster = start(VIP_AVAILABLE, vip == 1, vip + 1U, &without);
        for (uint8_t node = 0; node < NODES; node++) {
            cluster_link_vip(cluster, node, vip, false);
        }
        cluster_run(cluster, SETTLE_NS);
        uint64_t holders = cluster_holders(cluster, (uint8_t)((vip + 1) % VIPS));
        assert_int_equal(__builtin_popcountll(holders), 1);
        assert_int_equal(cluster_holders(cluster, (uint8_t)((vip + 2) % VIPS)), holders);
        assert_int_equal(cluster_holders(cluster, vip), 0);
        cluster_free(cluster);
    }
}

/* A reload on the way from node to node, or a neighbouring release [SPEC D9]. */
static void test_nodes_whose_files_differ_in_the_group_do_not_fight(void **)
{
    for (uint64_t without = 1; without < (1U << NODES); without++) {
        struct cluster *cluster = start(modes[without % 2], without % 4 >= 2, without, &without);
        uint64_t before = cluster_takeovers(cluster);
        cluster_run(cluster, 60 * NS_PER_S);
        assert_int_equal(cluster_takeovers(cluster), before);
        for (uint8_t vip = 0; vip < VIPS; vip++) {
            assert_int_equal(__builtin_popcountll(cluster_holders(cluster, vip)), 1);
        }
        cluster_free(cluster);
    }
}

static void reload_with(struct cluster *cluster, uint8_t node, uint8_t second_vip)
{
    struct cluster_file file = *cluster_file(cluster, node);
    file.vip_count = 2;
    file.vips[1] = second_vip;
    cluster_write_file(cluster, node, &file);
    assert_true(cluster_reload(cluster, node));
}

/* The node is fit for the group once the old VIP is retired, but the new one needs a hello. */
static void test_a_reload_that_replaces_a_vip_leaves_the_other_served(void **)
{
    for (uint64_t seed = 1; seed <= 8; seed++) {
        uint64_t without = 0;
        struct cluster *cluster = start(VIP_AVAILABLE, false, seed, &without);
        cluster_crash(cluster, NODES - 1); /* so that a hello takes its full time */
        reload_with(cluster, 0, 1);
        cluster_link_vip(cluster, 0, 1, false);
        cluster_run(cluster, SETTLE_NS);
        assert_int_equal(cluster_holders(cluster, 0), 1U << 1);
        cluster_mark(cluster);
        reload_with(cluster, 0, 2);
        cluster_run(cluster, SETTLE_NS);
        assert_int_equal(cluster_holders(cluster, 0), 1U << 0);
        assert_in_range(cluster_unserved_ns(cluster, 0), 0, NS_PER_MS);
        cluster_free(cluster);
    }
}

/* What can happen to a node; all of it ends. */
static void disturb(struct cluster *cluster, uint64_t dice)
{
    uint8_t node = dice % NODES;
    uint8_t vip = (uint8_t)(dice / NODES % VIPS);
    switch (dice / NODES / VIPS % 6) {
    case 0:
        cluster_crash(cluster, node);
        break;
    case 1:
        cluster_end_engine(cluster, node);
        break;
    case 2:
        cluster_link_vip(cluster, node, vip, false);
        break;
    case 3:
        cluster_stall(cluster, node, 4 * T_NS);
        break;
    case 4:
        cluster_cut(cluster, node, (uint8_t)((node + 1) % NODES), true);
        break;
    case 5:
        cluster_delete_address(cluster, node, vip);
        break;
    }
}

static void heal(struct cluster *cluster)
{
    for (uint8_t node = 0; node < NODES; node++) {
        cluster_cut(cluster, node, (uint8_t)((node + 1) % NODES), false);
        for (uint8_t vip = 0; vip < VIPS; vip++) {
            cluster_link_vip(cluster, node, vip, true);
        }
        if (!cluster_is_alive(cluster, node)) {
            cluster_start(cluster, node);
        }
    }
}

static void test_a_group_is_on_one_node_after_whatever_happened(void **)
{
    uint64_t without = 0;
    for (unsigned seed = 1; seed <= SEEDS; seed++) {
        struct cluster *cluster = start(modes[seed % 2], seed % 4 >= 2, seed, &without);
        uint64_t dice = seed * UINT64_C(0x9E3779B97F4A7C15);
        for (unsigned i = 0; i < 6; i++) {
            dice = (dice ^ (dice >> 29)) * UINT64_C(0xBF58476D1CE4E5B9);
            disturb(cluster, dice >> 20);
            cluster_run(cluster, dice % (3 * NS_PER_S));
        }
        heal(cluster);
        cluster_run(cluster, SETTLE_NS + 20 * NS_PER_S);
        (void)home_of(cluster);
        if (modes[seed % 2] == VIP_QUORUM) {
            assert_int_equal(cluster_dual_ns(cluster), 0);
        }
        cluster_free(cluster);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_group_moves_as_one_when_one_interface_of_its_node_is_down),
        cmocka_unit_test(test_a_group_is_taken_over_as_one),
        cmocka_unit_test(test_the_last_node_keeps_what_it_can_hold),
        cmocka_unit_test(test_nodes_whose_files_differ_in_the_group_do_not_fight),
        cmocka_unit_test(test_a_reload_that_replaces_a_vip_leaves_the_other_served),
        cmocka_unit_test(test_a_group_is_on_one_node_after_whatever_happened),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
