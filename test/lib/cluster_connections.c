// SPDX-License-Identifier: MIT
/*
 * The connections process of a node. The connections of a VIP stay on the host that has given it
 * away, and end one by one. They outlive the daemon, but not the time that the order allows.
 */
#include "cluster_private.h"

#define CONNECTIONS_MAX 8U
#define COUNT_EVERY_NS  (2 * NS_PER_S)

static void report_after(struct cluster *cluster, uint8_t node, uint8_t vip, uint64_t span_ns)
{
    cluster_push(cluster,
                 (struct item){.at_ns = cluster->now_ns + span_ns,
                               .type = ITEM_KERNEL,
                               .node = node,
                               .life = cluster->hosts[node].life,
                               .event = {.type = EVENT_PRESERVED, .preserved = {.vip = vip}}});
}

void cluster_keep_connections(struct cluster *cluster, uint8_t node, const struct action *action)
{
    const struct preserve_order *order = &action->preserve;
    struct vip_host *vip = &cluster->hosts[node].vips[order->vip];
    vip->passes_to = order->others;
    if (!order->serves) {
        vip->connections = 0;
    } else if (order->release_by.ns != 0) {
        /* Only a successor that takes part forwards their packets. */
        vip->connections =
            order->successor == NODE_NONE ? 0 : (uint16_t)(cluster_draw(cluster) % CONNECTIONS_MAX);
        if (vip->is_connected && order->successor != NODE_NONE) {
            vip->connections++;
        }
        vip->successor = order->successor;
        vip->served_until_ns = order->until.ns;
    } else if (order->until.ns < vip->served_until_ns) {
        vip->served_until_ns = order->until.ns;
    }
    report_after(cluster, node, order->vip, CLUSTER_ADD_NS);
}

void cluster_report_connections(struct cluster *cluster, uint8_t node, struct event *event)
{
    struct vip_host *vip = &cluster->hosts[node].vips[event->preserved.vip];
    if (vip->served_until_ns <= cluster_local(cluster, node)) {
        vip->connections = 0;
    }
    if (vip->connections > 0) {
        const bool hangs_up = cluster_draw(cluster) % 2U == 1;
        if (hangs_up && vip->connections > (vip->is_connected ? 1 : 0)) {
            vip->connections--;
        }
        report_after(cluster, node, event->preserved.vip, COUNT_EVERY_NS);
    }
    event->preserved.serves = vip->connections > 0;
    event->preserved.count = vip->connections;
    event->preserved.until.ns = vip->served_until_ns;
}

void cluster_connect(struct cluster *cluster, uint8_t node, uint8_t vip)
{
    struct vip_host *state = &cluster->hosts[node].vips[vip];
    assert(state->present);
    state->is_connected = true;
    state->successor = NODE_NONE;
    cluster->last_holder[vip] = node; /* a split brain may have ended since the last addition */
}

void cluster_reset_unlisted(struct cluster *cluster, uint8_t node, uint8_t vip)
{
    struct vip_host *former = &cluster->hosts[cluster->last_holder[vip]].vips[vip];
    former->is_connected &= former->successor == node;
    cluster->last_holder[vip] = node;
}

bool cluster_is_connected(const struct cluster *cluster, uint8_t node, uint8_t vip)
{
    const struct vip_host *state = &cluster->hosts[node].vips[vip];
    const uint64_t passes_to = cluster_passes_to(cluster, cluster->last_holder[vip], vip);
    const bool is_forwarded =
        cluster_connections(cluster, node, vip) > 0 && (passes_to >> node & 1) != 0;
    return state->is_connected && (state->present || is_forwarded);
}

uint64_t cluster_passes_to(const struct cluster *cluster, uint8_t node, uint8_t vip)
{
    return cluster->hosts[node].vips[vip].passes_to;
}

uint16_t cluster_connections(const struct cluster *cluster, uint8_t node, uint8_t vip)
{
    const struct vip_host *state = &cluster->hosts[node].vips[vip];
    bool lasts = state->served_until_ns > cluster_local(cluster, node);
    return lasts && !state->present ? state->connections : 0;
}
