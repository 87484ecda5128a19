// SPDX-License-Identifier: MIT
/*
 * A node that was not scheduled for a moment goes on, and another one has taken the VIP meanwhile
 * [SPEC R31, R37].
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "cluster.h"

#define T_NS   (100 * NS_PER_MS)
#define HOLDER 0
#define OTHER  1

static void cut(struct cluster *cluster, bool is_cut)
{
    cluster_cut(cluster, HOLDER, OTHER, is_cut);
    cluster_cut(cluster, OTHER, HOLDER, is_cut);
}

/*
 * One heartbeat is lost, and the holder stalls. The other one has missed that heartbeat, so it
 * takes over an interval before the holder's deadline; it announces itself, and dies. The holder
 * never hears of it.
 */
static void test_neighbours_believe_a_holder_that_another_one_replaced_unheard(void **)
{
    const struct cluster_config config = {.node_count = 2,
                                          .vip_count = 1,
                                          .interval_ns = T_NS,
                                          .preempt = true,
                                          .fail_open = true,
                                          .priority = {200, 100},
                                          .seed = 1};
    struct cluster *cluster = cluster_new(&config);
    cluster_start(cluster, HOLDER);
    cluster_start(cluster, OTHER);
    cluster_run(cluster, 10 * NS_PER_S);
    assert_int_equal(cluster_holders(cluster, 0), 1);
    uint64_t sent = cluster_datagrams(cluster);
    cut(cluster, true);
    while (cluster_datagrams(cluster) == sent) {
        cluster_run(cluster, NS_PER_MS);
    }
    cluster_stall(cluster, HOLDER, 16 * T_NS / 10);
    while (cluster_holders(cluster, 0) != 3) {
        cluster_run(cluster, NS_PER_MS);
    }
    cluster_run(cluster, T_NS / 10);
    assert_int_equal(cluster_announcer(cluster, 0), OTHER);
    cluster_crash(cluster, OTHER);
    cluster_run(cluster, T_NS);
    assert_int_equal(cluster_holders(cluster, 0), 1);
    assert_int_equal(cluster_announcer(cluster, 0), HOLDER);
    cluster_free(cluster);
}

/* The holder stops, and a third node takes the place of the stalled successor. That may wake before
 * any of its own deadlines, so it cannot know that it is late. */
static void test_a_stalled_successor_reads_who_took_its_place(void **)
{
    for (uint64_t stall_ns = T_NS / 20; stall_ns < 3 * T_NS; stall_ns += T_NS / 20) {
        const struct cluster_config config = {.node_count = 3,
                                              .vip_count = 1,
                                              .interval_ns = T_NS,
                                              .preempt = true,
                                              .priority = {200, 150, 100},
                                              .seed = stall_ns};
        struct cluster *cluster = cluster_new(&config);
        for (uint8_t node = 0; node < config.node_count; node++) {
            cluster_start(cluster, node);
        }
        cluster_run(cluster, 10 * NS_PER_S);
        uint64_t seq = cluster_member_seq(cluster, OTHER, HOLDER);
        while (cluster_member_seq(cluster, OTHER, HOLDER) == seq) {
            cluster_run(cluster, NS_PER_MS);
        }
        cluster_stall(cluster, OTHER, stall_ns);
        cluster_stop(cluster, HOLDER);
        cluster_run(cluster, NS_PER_S);
        assert_int_equal(cluster_dual_ns(cluster), 0);
        assert_int_equal(cluster_holders(cluster, 0), 1U << OTHER);
        cluster_free(cluster);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_neighbours_believe_a_holder_that_another_one_replaced_unheard),
        cmocka_unit_test(test_a_stalled_successor_reads_who_took_its_place),
    };
    return cmocka_run_group_tests_name("core_stall", tests, nullptr, nullptr);
}
