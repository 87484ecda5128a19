// SPDX-License-Identifier: MIT
/*
 * Prepares and chooses the scenes that need a calm cluster in which every node runs. Each changes
 * one thing, so its outcome is certain and needs no excuse.
 */
#include "swarm_private.h"

#define SCENES_MAX 4U /* after each recovery */

static void play(struct swarm *swarm, uint8_t holder, uint8_t vip)
{
    if (cluster_is_open(swarm->cluster) && swarm->forget_after_ns < NS_PER_M && chance(swarm, 50)) {
        swarm_lasting_fault(swarm, holder);
    } else if (swarm->judge.pause_tolerance_ns != 0 && chance(swarm, 50)) {
        swarm_pause_scene(swarm, holder, vip);
    } else if (swarm->paths != PATHS_SHARED && chance(swarm, 40)) {
        swarm_port_scene(swarm, holder, vip);
    } else if (swarm->judge.mode == VIP_AVAILABLE && chance(swarm, 35)) {
        swarm_unseen_claimant(swarm, holder, vip);
    } else if (chance(swarm, judge_is_voted(&swarm->judge, vip) ? 70 : 35)) {
        swarm_silent_holder(swarm, holder, vip);
    } else {
        swarm_drain_holder(swarm, holder, vip);
    }
}

static void calm_down(struct swarm *swarm)
{
    for (uint8_t node = 0; node < cluster_node_count(swarm->cluster); node++) {
        swarm_repair(swarm, node);
    }
    swarm_converge(swarm);
    cluster_run(swarm->cluster, 1 + draw(swarm, judge_slow_ns(&swarm->judge)));
}

void swarm_calm_scenes(struct swarm *swarm)
{
    const struct judge *judge = &swarm->judge;
    const bool is_costly = cluster_node_count(swarm->cluster) >= MANY_LEAST;
    if (is_costly || judge->neighbour != RELEASE_THIS || swarm->files.changes || judge->slewed) {
        return;
    }
    for (uint64_t left = 1 + draw(swarm, SCENES_MAX); left > 0 && judge->broken == RULE_NONE;
         left--) {
        calm_down(swarm);
        const uint8_t vip = (uint8_t)draw(swarm, cluster_vip_count(swarm->cluster));
        const uint8_t holder = swarm_calm_holder(swarm, vip);
        if (holder == NODE_NONE || !judge_has_successor(judge, holder, vip)) {
            return;
        }
        play(swarm, holder, vip);
    }
}
