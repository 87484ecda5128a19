// SPDX-License-Identifier: MIT
/* A cluster whose VIPs are all pool addresses, and its tenants. Node 0 has the highest priority. */
#pragma once

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <string.h>

#include "cluster_pools.h"

#define NODES     4U
#define T_NS      (200 * NS_PER_MS)
#define START_NS  (500 * NS_PER_MS) /* from a container's start to its address */
#define MOVE_NS   (5 * NS_PER_MS)
#define SETTLE_NS (8 * NS_PER_S)
#define RETURN_NS (600 * NS_PER_S)
#define SEEDS     20U
#define NOBODY    UINT64_C(0)
#define ON(node)  (UINT64_C(1) << (node))

/* The services, from the oldest to the newest. Their ids are in the opposite order. */
#define OLD    UINT32_C(0xC0000003)
#define MIDDLE UINT32_C(0xC0000002)
#define NEW    UINT32_C(0xC0000001)

struct world {
    struct cluster *cluster;
    struct cluster_config config;
    struct tenants tenants[NODES_MAX][VIPS_MAX];
    unsigned changes;   /* reported changes about VIPs */
    unsigned conflicts; /* those of them that report a foreign host */
    uint64_t random;
};

static inline void configure(void *, uint8_t, struct core_config *config)
{
    for (uint8_t vip = 0; vip < config->vip_count; vip++) {
        config->vips[vip].is_pooled = true;
    }
}

static inline void watch(void *arg, const struct cluster_news *news)
{
    struct world *world = arg;
    if (news->type == NEWS_CHANGE && news->change->type != CHANGE_MEMBER) {
        world->changes++;
        world->conflicts += news->change->type == CHANGE_CONFLICT;
    }
}

/* Starts a cluster. `config` needs only what differs from the usual. */
static inline struct world *start(struct cluster_config config)
{
    static struct world world;
    if (world.cluster != nullptr) {
        cluster_free(world.cluster);
    }
    config.node_count = config.node_count != 0 ? config.node_count : NODES;
    config.vip_count = config.vip_count != 0 ? config.vip_count : 1;
    config.interval_ns = T_NS;
    config.preempt = config.fail_open = true;
    config.configure = config.configure != nullptr ? config.configure : configure;
    config.watch = watch;
    config.arg = &world;
    for (uint8_t node = 0; node < config.node_count; node++) {
        config.priority[node] = (uint8_t)(120 - node);
    }
    memset(&world, 0, sizeof world);
    world.config = config;
    world.random = config.seed + 1;
    world.cluster = cluster_new(&world.config);
    for (uint8_t node = 0; node < config.node_count; node++) {
        cluster_start(world.cluster, node);
    }
    cluster_run(world.cluster, SETTLE_NS + 10 * NS_PER_S); /* voters abstain at first */
    return &world;
}

static inline struct tenants tenant(uint32_t service, bool is_ready)
{
    return (struct tenants){.count = 1,
                            .is_ready = is_ready,
                            .created_s = 1800000000U + (OLD - service),
                            .services = {service},
                            .health = {is_ready ? TENANT_HEALTHY : TENANT_DOWN}};
}

static inline struct tenants degraded(uint32_t service)
{
    struct tenants ret = tenant(service, true);
    ret.health[0] = TENANT_DEGRADED;
    return ret;
}

static inline void report(struct world *world, uint8_t node, struct tenants tenants)
{
    for (uint8_t vip = 0; vip < world->config.vip_count; vip++) {
        world->tenants[node][vip] = tenants;
    }
    cluster_tenants(world->cluster, node, world->tenants[node]);
}

static inline void run(struct world *world, uint8_t node, uint32_t service)
{
    report(world, node, tenant(service, true));
}

static inline void stop_container(struct world *world, uint8_t node)
{
    report(world, node, (struct tenants){});
}

/* Waits, and asserts where every address is, and that none was ever in two places. */
static inline void expect(struct world *world, uint64_t span_ns, uint64_t holders)
{
    cluster_run(world->cluster, span_ns);
    for (uint8_t vip = 0; vip < world->config.vip_count; vip++) {
        assert_int_equal(cluster_holders(world->cluster, vip), holders);
    }
    assert_int_equal(cluster_dual_ns(world->cluster), 0);
}
