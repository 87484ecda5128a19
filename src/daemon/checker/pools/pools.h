// SPDX-License-Identifier: MIT
/*
 * Follows the containers that request pool addresses. It reports each address's tenants to the
 * engine, and has the conns process map its ports.
 */
#pragma once

#include "pools/manager.h"
#include "pools/ports_link.h"

/* A Docker socket, which serves one or more pools. */
struct source {
    struct pools *pools;
    struct view *view; /* nullptr if the slot is unused */
    uint32_t vips;
    uint64_t waiting_ns;   /* when the last wait for a ping began */
    uint64_t uncertain_ns; /* since when the view has not been known to be current, or 0 */
    uint64_t listed_ns;    /* time of the first list, or 0 */
    bool is_lost;          /* the doubt has lasted too long, so the tenants are stale or gone */
    const char *overdue;   /* a request that hangs, although Docker replies to pings, or nullptr */
    char why_lost[IPC_SUBJECT_MAX];
    struct manager manager;
    struct ipc_mistakes container_mistakes;
};

struct pools {
    struct watchers *watchers;
    const struct conf *conf;
    struct ports_link link;
    struct probes probes;
    uv_timer_t tick;
    uv_timer_t update; /* derives all reports again */
    struct source sources[CONF_POOLS_MAX];
    uint64_t
        first_report_ns; /* until then, a first report waits for lookups, probes and mappings */
    uint32_t unreported; /* one bit per VIP that the engine must be told about in any case */
    struct ipc_tenants reports[VIPS_MAX]; /* as last sent */
    uint32_t chosen[VIPS_MAX];            /* id of the service that comes first */
    struct outage outages[VIPS_MAX];
    struct ipc_mistakes mistakes; /* as last sent; the type is 0 before that */
};

/* Set `watchers` first, and zero the rest. Returns 0 or -errno. */
[[nodiscard]] int pools_open(struct pools *pools, int conns);
void pools_close(struct pools *pools);

/* Applies a configuration, which must stay valid until the next call returns. The pools on an
 * unchanged socket keep their containers. Returns 0 or -ENOMEM. */
[[nodiscard]] int pools_configure(struct pools *pools, const struct ipc_setup *setup);

void pools_apply_order(struct pools *pools, const struct ipc_pool_order *order);
