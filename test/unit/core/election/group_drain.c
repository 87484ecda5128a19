// SPDX-License-Identifier: MIT
/* A drain of one VIP moves that VIP's group, and nothing else [SPEC R54]. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "cluster.h"

#define GROUPED   3U /* the first VIPs; one more stands alone */
#define SETTLE_NS (5 * NS_PER_S)

enum {
    A,
    B,
    NODES
};

static void configure(void *, uint8_t, struct core_config *config)
{
    for (uint8_t vip = 0; vip < GROUPED; vip++) {
        config->vips[vip].group = 1;
    }
}

static void assert_settles(struct cluster *cluster, uint8_t has_group, uint8_t has_other)
{
    cluster_run(cluster, SETTLE_NS);
    for (uint8_t vip = 0; vip < GROUPED; vip++) {
        assert_int_equal(cluster_holders(cluster, vip), 1U << has_group);
    }
    assert_int_equal(cluster_holders(cluster, GROUPED), 1U << has_other);
}

static struct cluster *start(void)
{
    struct cluster *cluster = cluster_new(&(struct cluster_config){.node_count = NODES,
                                                                   .vip_count = GROUPED + 1,
                                                                   .interval_ns = 200 * NS_PER_MS,
                                                                   .preempt = true,
                                                                   .fail_open = true,
                                                                   .priority = {200, 100},
                                                                   .seed = 1,
                                                                   .configure = configure});
    cluster_start(cluster, A);
    cluster_start(cluster, B);
    assert_settles(cluster, A, A);
    return cluster;
}

static void test_a_drain_of_any_vip_of_a_group_moves_the_group(void **)
{
    struct cluster *cluster = start();
    for (uint8_t vip = 0; vip < GROUPED; vip++) {
        cluster_drain_vips(cluster, A, UINT64_C(1) << vip);
        assert_settles(cluster, B, A);
        cluster_drain_vips(cluster, A, 0);
        assert_settles(cluster, A, A);
    }
    cluster_free(cluster);
}

static void test_a_drain_of_another_vip_leaves_the_group(void **)
{
    struct cluster *cluster = start();
    cluster_drain_vips(cluster, A, UINT64_C(1) << GROUPED);
    assert_settles(cluster, A, B);
    cluster_free(cluster);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_drain_of_any_vip_of_a_group_moves_the_group),
        cmocka_unit_test(test_a_drain_of_another_vip_leaves_the_group),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
