// SPDX-License-Identifier: MIT
/* A node of an open cluster gets a new address, where broadcasts do not pass [SPEC J5, J6]. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "cluster_open.h"

#define MOVER 7U

static struct cluster *form(uint8_t node_count)
{
    struct cluster_config config = {.node_count = node_count,
                                    .vip_count = 1,
                                    .interval_ns = 200 * NS_PER_MS,
                                    .is_open = true,
                                    .has_seed = true,
                                    .forget_after_ns = 60 * NS_PER_M,
                                    .seed = 1};
    for (uint8_t node = 0; node < node_count; node++) {
        config.priority[node] = 100;
    }
    struct cluster *cluster = cluster_new(&config);
    for (uint8_t node = 0; node < node_count; node++) {
        cluster_start(cluster, node);
    }
    cluster_run(cluster, 10 * NS_PER_S);
    return cluster;
}

/* Each reply takes several beacons here, and the simulated network reorders them. */
static void all_members_of_a_large_cluster_learn_it_at_once(void **)
{
    struct cluster *cluster = form(NODES_MAX);
    cluster_move(cluster, MOVER);
    cluster_run(cluster, 2 * NS_PER_S);
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        assert_true(cluster_has_member(cluster, node, MOVER));
    }
    cluster_free(cluster);
}

/* Relays keep the two alive for each other, so the end of the cut changes no member list. */
static void a_member_that_missed_it_learns_it_in_the_first_round_after_a_cut(void **)
{
    const uint8_t late = 3;
    struct cluster *cluster = form(MOVER + 1);
    cluster_cut(cluster, late, MOVER, true);
    cluster_cut(cluster, MOVER, late, true);
    cluster_move(cluster, MOVER);
    cluster_run(cluster, 10 * NS_PER_S);
    assert_false(cluster_has_member(cluster, late, MOVER));
    cluster_cut(cluster, late, MOVER, false);
    cluster_cut(cluster, MOVER, late, false);
    cluster_run(cluster, 2200 * NS_PER_MS);
    assert_true(cluster_has_member(cluster, late, MOVER));
    cluster_free(cluster);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(all_members_of_a_large_cluster_learn_it_at_once),
        cmocka_unit_test(a_member_that_missed_it_learns_it_in_the_first_round_after_a_cut),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
