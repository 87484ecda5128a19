// SPDX-License-Identifier: MIT
/* What the tests of takes and of spreading share: three nodes with six VIPs. */
#ifndef TEST_CORE_STEER_H
#define TEST_CORE_STEER_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "cluster_files.h"

#define NODES      3U
#define VIPS       6U
#define ALL        UINT64_C(0x3F)
#define T_NS       (100 * NS_PER_MS)
#define SETTLE_NS  (3 * NS_PER_S)
#define BIT(index) (UINT64_C(1) << (index))

/* Odd seeds give mode available, even ones mode quorum. */
static inline struct cluster_config usual(uint64_t seed)
{
    return (struct cluster_config){.node_count = NODES,
                                   .vip_count = VIPS,
                                   .interval_ns = T_NS,
                                   .preempt = true,
                                   .fail_open = true,
                                   .is_checked = true,
                                   .hosts_remember = true,
                                   .mode = seed % 2 == 1 ? VIP_AVAILABLE : VIP_QUORUM,
                                   .priority = {100, 100, 100, 100, 100},
                                   .seed = seed};
}

/* One VIP, which prefers the first node to the second, and that to the third. */
static inline struct cluster_config ranked(uint64_t seed)
{
    struct cluster_config config = usual(seed);
    config.vip_count = 1;
    config.priority[0] = 200;
    config.priority[1] = 150;
    return config;
}

/* For cluster_config.configure. */
static inline void group_two_vips(void *, uint8_t, struct core_config *ret)
{
    ret->vips[0].group = ret->vips[1].group = 1;
}

static inline void settle(struct cluster *cluster)
{
    cluster_run(cluster, SETTLE_NS);
}

static inline struct cluster *start(const struct cluster_config *config)
{
    struct cluster *cluster = cluster_new(config);
    for (uint8_t node = 0; node < config->node_count; node++) {
        cluster_start(cluster, node);
    }
    settle(cluster);
    return cluster;
}

/* With a preempt_delay, any node may win at startup. This gives the VIPs to the first. */
static inline struct cluster *start_on_first(const struct cluster_config *config)
{
    struct cluster *cluster = start(config);
    cluster_take(cluster, 0, BIT(config->vip_count) - 1, false);
    cluster_run(cluster, T_NS);
    cluster_take(cluster, 0, BIT(config->vip_count) - 1, true);
    cluster_run(cluster, T_NS);
    return cluster;
}

/* Returns the bitmask of the VIPs that the node has. */
static inline uint64_t vips_on(const struct cluster *cluster, uint8_t node)
{
    uint64_t ret = 0;
    for (uint8_t vip = 0; vip < cluster_vip_count(cluster); vip++) {
        ret |= cluster_has_address(cluster, node, vip) ? BIT(vip) : 0;
    }
    return ret;
}

/* Asserts that since cluster_mark() no VIP had two holders, or none for longer than `gap_ns`. */
static inline void assert_smooth(const struct cluster *cluster, uint64_t gap_ns)
{
    assert_int_equal(cluster_dual_ns(cluster), 0);
    for (uint8_t vip = 0; vip < cluster_vip_count(cluster); vip++) {
        assert_in_range(cluster_gap_ns(cluster, vip), 0, gap_ns);
    }
}

#endif
