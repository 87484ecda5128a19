// SPDX-License-Identifier: MIT
/*
 * Heartbeats of an open cluster are blocked for longer than forget_after, while the VIPs' links
 * work. No VIP may move or get a second holder [SPEC J11, J22].
 */
#include "swarm_private.h"

/* Outlasts two timeouts, because a node that is forgotten then forgets its peers in turn. */
static uint64_t draw_span(struct swarm *swarm)
{
    return 2 * (swarm->forget_after_ns + JOIN_NS) + draw(swarm, swarm->forget_after_ns);
}

static void say(struct swarm *swarm, uint8_t node, const char *what)
{
    journal_say(swarm->judge.journal, cluster_now(swarm->cluster), "%s: %s",
                cluster_node_name(swarm->cluster, node), what);
}

/* Protects each VIP that has a working holder. */
static void shield_holders(struct swarm *swarm)
{
    for (uint8_t vip = 0; vip < cluster_vip_count(swarm->cluster); vip++) {
        (void)judge_shield(&swarm->judge, vip, SHIELD_HOLDER);
    }
}

static void drop_shields(struct swarm *swarm)
{
    for (uint8_t vip = 0; vip < cluster_vip_count(swarm->cluster); vip++) {
        judge_promise(&swarm->judge, vip, SHIELD_NONE);
    }
}

/* A firewall drops the node's incoming heartbeats, and in some scenes its outgoing ones too. */
static void block_heartbeats(struct swarm *swarm, uint8_t node)
{
    const bool is_both_ways = chance(swarm, 50);
    shield_holders(swarm);
    say(swarm, node, is_both_ways ? "heartbeats are blocked" : "incoming heartbeats are blocked");
    for (uint8_t other = 0; other < cluster_node_count(swarm->cluster); other++) {
        if (other != node) {
            cluster_cut_beats(swarm->cluster, other, node);
        }
        if (other != node && is_both_ways) {
            cluster_cut_beats(swarm->cluster, node, other);
        }
    }
    judge_paths(&swarm->judge);
    cluster_run(swarm->cluster, draw_span(swarm));
    drop_shields(swarm);
    swarm_clear_up(swarm);
}

void swarm_lasting_fault(struct swarm *swarm, uint8_t holder)
{
    swarm_exercise(swarm, FEATURE_LASTING_FAULT);
    block_heartbeats(swarm, chance(swarm, 50) ? holder : swarm_other_than(swarm, holder));
    swarm_converge(swarm);
}
