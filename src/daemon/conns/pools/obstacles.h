// SPDX-License-Identifier: MIT
/*
 * obstacles: finds what on this host keeps a pool address from working. A firewall is not read but
 * watched: the mapping counts its packets before and after all other rules.
 */
#pragma once

#include "pools/port_rules.h"

/* The packets of one address at one hook. */
struct hook_traffic {
    uint64_t entered; /* the counters at the last reading */
    uint64_t passed;
    uint64_t dropped; /* since the last one that passed */
    uint64_t dropped_ns;
    bool has_passed;
};

struct obstacles {
    unsigned generation; /* of the rules at the last reading */
    struct hook_traffic forward[VIPS_MAX];
    struct hook_traffic input[VIPS_MAX];
};

/* Returns a bit for each pool address that belongs to a node, this host or its gateway. */
uint32_t obstacles_find_reserved(struct netlink *route, const struct conf *conf);

/* Reads the counters of the rules. */
void obstacles_read_counters(struct obstacles *obstacles, const struct port_rules *rules,
                             uint64_t now_ns);

/* Returns 0, or the enum ipc_mistake_kind that keeps clients from the mapping of a local VIP. */
uint16_t obstacles_judge(const struct obstacles *obstacles, struct netlink *route,
                         const struct mapping *mapping, unsigned vip);
