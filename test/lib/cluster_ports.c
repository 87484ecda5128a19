// SPDX-License-Identifier: MIT
/*
 * The switch of each VIP's link, whose ports may be blocked or isolated from each other. Either way
 * the carrier stays, so no keeper reports anything.
 */
#include "cluster_private.h"

void cluster_block_port(struct cluster *cluster, uint8_t node, uint32_t vips, bool blocks)
{
    uint32_t *blocked = &cluster->hosts[node].vips_blocked;
    cluster_observe(cluster);
    *blocked = blocks ? *blocked | vips : *blocked & ~vips;
}

void cluster_isolate_ports(struct cluster *cluster, uint32_t vips, bool isolates)
{
    uint32_t *isolated = &cluster->vips_isolated;
    *isolated = isolates ? *isolated | vips : *isolated & ~vips;
}

bool cluster_port_forwards(const struct cluster *cluster, uint8_t node, uint8_t vip)
{
    const struct host *host = &cluster->hosts[node];
    return ((host->vips_down | host->vips_blocked) >> vip & 1) == 0;
}

bool cluster_switch_joins(const struct cluster *cluster, uint8_t vip, uint8_t a, uint8_t b)
{
    const uint32_t blocked = cluster->hosts[a].vips_blocked | cluster->hosts[b].vips_blocked;
    return ((blocked | cluster->vips_isolated) >> vip & 1) == 0;
}

bool cluster_has_beat_path(const struct cluster *cluster, uint8_t from, uint8_t to)
{
    return cluster->config.paths != PATHS_SHARED || from == to ||
           cluster_switch_joins(cluster, 0, from, to);
}

bool cluster_beats_on_link(const struct cluster *cluster, uint8_t vip, uint8_t from, uint8_t to)
{
    return cluster->config.paths != PATHS_APART && cluster_has_link(cluster, from, vip) &&
           cluster_has_link(cluster, to, vip) && cluster_switch_joins(cluster, vip, from, to);
}
