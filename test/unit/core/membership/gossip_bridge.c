// SPDX-License-Identifier: MIT
/*
 * Two halves of twenty nodes that hear each other through one node only, and 32 VIPs: the relays
 * of everybody for everybody are that node [SPEC R13, R14]. One holder of each VIP, everybody
 * agrees, and nothing moves any more.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "cluster.h"

#define HALF   20U
#define BRIDGE (2 * HALF)
#define NODES  (BRIDGE + 1)
#define VIPS   32U

static struct cluster *halves(void)
{
    struct cluster_config config = {.node_count = NODES,
                                    .vip_count = VIPS,
                                    .interval_ns = 200 * NS_PER_MS,
                                    .preempt = true,
                                    .fail_open = true,
                                    .seed = 1};
    for (uint8_t node = 0; node < NODES; node++) {
        config.priority[node] = 100;
    }
    struct cluster *cluster = cluster_new(&config);
    for (uint8_t a = 0; a < HALF; a++) {
        for (uint8_t b = HALF; b < BRIDGE; b++) {
            cluster_cut(cluster, a, b, true);
            cluster_cut(cluster, b, a, true);
        }
    }
    return cluster;
}

static bool one_holds_and_all_agree(const struct cluster *cluster)
{
    for (uint8_t vip = 0; vip < VIPS; vip++) {
        uint64_t holders = cluster_holders(cluster, vip);
        if (__builtin_popcountll(holders) != 1) {
            return false;
        }
        for (uint8_t node = 0; node < NODES; node++) {
            struct vip_view view;
            cluster_view_vip(cluster, node, vip, &view);
            if (view.holders != holders) {
                return false;
            }
        }
    }
    return true;
}

static void two_halves_joined_by_one_node_agree_and_stay_so(void **)
{
    struct cluster *cluster = halves();
    for (uint8_t node = 0; node < NODES; node++) {
        cluster_start(cluster, node);
    }
    for (unsigned i = 0; i < 8 && !one_holds_and_all_agree(cluster); i++) {
        cluster_run(cluster, NS_PER_S);
    }
    assert_true(one_holds_and_all_agree(cluster));
    cluster_run(cluster, NS_PER_S); /* who has just taken one over tells its last neighbours */
    uint64_t takeovers = cluster_takeovers(cluster);
    uint64_t dual_ns = cluster_dual_ns(cluster);
    cluster_run(cluster, 4 * NS_PER_S);
    assert_true(one_holds_and_all_agree(cluster));
    assert_int_equal(cluster_takeovers(cluster), takeovers);
    assert_int_equal(cluster_dual_ns(cluster), dual_ns);
    cluster_free(cluster);
}

static void the_only_relay_to_the_holder_is_found_in_a_full_cluster(void **)
{
    struct cluster_config config = {.node_count = NODES_MAX,
                                    .vip_count = 1,
                                    .interval_ns = 200 * NS_PER_MS,
                                    .preempt = true,
                                    .seed = 1};
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        config.priority[node] = (uint8_t)(200 - node);
    }
    struct cluster *cluster = cluster_new(&config);
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        cluster_start(cluster, node);
    }
    cluster_run(cluster, 3 * NS_PER_S);
    const uint64_t takeovers = cluster_takeovers(cluster);
    for (uint8_t relay = 20; relay < NODES_MAX; relay += 20) {
        for (int is_cut = 1; is_cut >= 0; is_cut--) {
            for (uint8_t node = 1; node < NODES_MAX; node++) {
                cluster_cut(cluster, 0, node, is_cut && node != relay);
                cluster_cut(cluster, node, 0, is_cut && node != relay);
            }
            cluster_run(cluster, NS_PER_S);
            assert_int_equal(cluster_takeovers(cluster), takeovers);
        }
    }
    cluster_free(cluster);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(two_halves_joined_by_one_node_agree_and_stay_so),
        cmocka_unit_test(the_only_relay_to_the_holder_is_found_in_a_full_cluster),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
