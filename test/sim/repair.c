// SPDX-License-Identifier: MIT
/*
 * repair: an operator who reacts to outages. Faults pile up otherwise, and further faults in a
 * cluster that cannot serve anyway test little. Some runs have no operator, and go on to the worst.
 */
#include "swarm_private.h"

void swarm_repair(struct swarm *swarm, uint8_t node)
{
    const struct judge_node *state = &swarm->judge.nodes[node];
    if (!cluster_is_alive(swarm->cluster, node)) {
        swarm_start(swarm, node);
        return;
    }
    if (!state->healthy || state->drained || state->drained_vips != 0) {
        swarm_condition(swarm, node, true, false);
    }
    if (state->check_fails) {
        swarm_check(swarm, node, true);
    }
    for (uint8_t vip = 0; vip < cluster_vip_count(swarm->cluster); vip++) {
        if ((state->broken >> vip & 1) != 0) {
            swarm_service(swarm, node, vip, true);
        }
    }
}

static void repair_host(struct swarm *swarm, uint8_t node)
{
    if (swarm->judge.nodes[node].links_down != 0) {
        swarm_link(swarm, node, true);
    }
    if (cluster_kernel_fails(swarm->cluster, node)) {
        swarm_refuse(swarm, node, 0);
        swarm_keep(swarm, node, 0);
    }
    swarm_repair(swarm, node);
}

static void restore_vip(struct swarm *swarm, uint8_t vip)
{
    const uint8_t count = cluster_node_count(swarm->cluster);
    const uint8_t first = (uint8_t)draw(swarm, count);
    for (uint8_t i = 0; i < count && judge_lacks_host(&swarm->judge, vip); i++) {
        const uint8_t node = (uint8_t)((first + i) % count);
        repair_host(swarm, node);
        swarm_deploy(swarm, node, vip);
    }
    if (judge_is_voted(&swarm->judge, vip) && !oracle_is_contested(&swarm->judge, vip) &&
        judge_lacks_host(&swarm->judge, vip)) {
        swarm_clear_up(swarm); /* no side has a majority */
    }
}

/* A fault of the network stays for some slow beats, so that its consequences show. */
static void restore_network(struct swarm *swarm)
{
    const uint64_t now_ns = cluster_now(swarm->cluster);
    if (swarm->judge.good_since_ns != UINT64_MAX) {
        swarm->network_due_ns = 0;
    } else if (swarm->network_due_ns == 0) {
        swarm->network_due_ns = now_ns + draw(swarm, 8 * judge_slow_ns(&swarm->judge));
    } else if (now_ns >= swarm->network_due_ns) {
        swarm_clear_up(swarm);
        swarm->network_due_ns = 0;
    }
}

void swarm_attend(struct swarm *swarm)
{
    if (!swarm->has_operator) {
        return;
    }
    restore_network(swarm);
    for (uint8_t vip = 0; vip < cluster_vip_count(swarm->cluster); vip++) {
        restore_vip(swarm, vip);
    }
}
