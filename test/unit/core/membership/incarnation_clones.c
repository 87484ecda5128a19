// SPDX-License-Identifier: MIT
/*
 * Two machines under one name and key, as a restored snapshot or a copied disk makes them: the
 * others make them meet, and one of the two stops [SPEC R24].
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "cluster.h"

#define SEEDS 5U
#define T_NS  (100 * NS_PER_MS)
/* With one peer it takes longest: some slow beats, of 10 T each, have to come. */
#define STOPS_NS (60 * T_NS)
/* A voter that has started abstains at first [SPEC R99]. */
#define SETTLES_NS (12 * NS_PER_S)

struct setting {
    uint8_t nodes;
    uint8_t copied;
    enum vip_mode mode;
};

static struct cluster *serving(const struct setting *setting, uint64_t seed)
{
    struct cluster_config config = {.node_count = setting->nodes,
                                    .vip_count = 1,
                                    .interval_ns = T_NS,
                                    .preempt = true,
                                    .fail_open = true,
                                    .mode = setting->mode,
                                    .seed = seed};
    for (uint8_t node = 0; node < setting->nodes; node++) {
        config.priority[node] = (uint8_t)(200 - node);
    }
    struct cluster *cluster = cluster_new(&config);
    for (uint8_t node = 0; node < setting->nodes; node++) {
        cluster_start(cluster, node);
    }
    cluster_run(cluster, SETTLES_NS);
    assert_int_equal(cluster_holders(cluster, 0), 1);
    return cluster;
}

/* Whichever goes on, everybody knows it, and who holds the address. */
static void assert_agreed(const struct cluster *cluster, uint8_t copied, uint8_t copy)
{
    uint64_t holders = cluster_holders(cluster, 0);
    assert_int_equal(__builtin_popcountll(holders), 1);
    uint8_t holder = (uint8_t)__builtin_ctzll(holders);
    for (uint8_t node = 0; node < copy; node++) {
        struct node_view member;
        struct vip_view vip;
        if (node == copied) {
            continue;
        }
        cluster_view_node(cluster, node, copied, &member);
        cluster_view_vip(cluster, node, 0, &vip);
        assert_int_equal(member.state, MEMBER_ALIVE);
        assert_int_equal(vip.holder, holder == copy ? copied : holder);
    }
}

static void copy_one(const struct setting *setting, uint64_t seed)
{
    struct cluster *cluster = serving(setting, seed);
    cluster_mark(cluster);
    uint8_t copy = cluster_copy(cluster, setting->copied);
    cluster_run(cluster, STOPS_NS);
    assert_true(cluster_is_alive(cluster, copy) != cluster_is_alive(cluster, setting->copied));
    cluster_run(cluster, SETTLES_NS);
    assert_agreed(cluster, setting->copied, copy);
    assert_true(setting->mode == VIP_AVAILABLE || cluster_dual_ns(cluster) == 0);
    cluster_free(cluster);
}

static void one_of_two_under_a_name_stops(void **)
{
    static const struct setting settings[] = {
        {2, 0, VIP_AVAILABLE}, {2, 1, VIP_AVAILABLE}, {3, 0, VIP_AVAILABLE}, {3, 2, VIP_AVAILABLE},
        {7, 0, VIP_AVAILABLE}, {7, 3, VIP_AVAILABLE}, {2, 0, VIP_QUORUM},    {3, 0, VIP_QUORUM},
        {3, 1, VIP_QUORUM},    {5, 0, VIP_QUORUM},
    };
    for (unsigned i = 0; i < sizeof settings / sizeof settings[0]; i++) {
        for (uint64_t seed = 1; seed <= SEEDS; seed++) {
            copy_one(&settings[i], seed);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(one_of_two_under_a_name_stops),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
