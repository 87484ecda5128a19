// SPDX-License-Identifier: MIT
/*
 * A node is cut off from everything, or boots like that, and claims the VIPs unseen. When it
 * returns, the nodes that have served all along must keep theirs [SPEC R67].
 */
#include "swarm_private.h"

/* An isolated holder probes every second, and then waits 3 s for another holder. */
#define ISOLATION_NS MS(4000)

void swarm_cut_off(struct swarm *swarm, uint8_t node, bool is_cut_off)
{
    journal_say(swarm->judge.journal, cluster_now(swarm->cluster), "%s: %s",
                cluster_node_name(swarm->cluster, node),
                is_cut_off ? "none of its ports forwards" : "its ports forward again");
    cluster_block_port(swarm->cluster, node, CLUSTER_ALL_VIPS, is_cut_off);
    for (uint8_t other = 0; other < cluster_node_count(swarm->cluster); other++) {
        if (other != node) {
            cluster_cut(swarm->cluster, node, other, is_cut_off);
            cluster_cut(swarm->cluster, other, node, is_cut_off);
        }
    }
    judge_paths(&swarm->judge);
}

/* Would the node get another VIP than its own even if it returned without a split brain? */
static bool may_preempt(const struct swarm *swarm, uint8_t node)
{
    const struct judge *judge = &swarm->judge;
    return judge->spread && judge->preempt &&
           !(oracle_is_uniform(judge, node) && swarm_has_even_shares(swarm));
}

/* No peer is left to meet, but the gateway's replies show the node that its port forwards again. */
static void returns_alone(struct swarm *swarm, uint8_t node, uint8_t vip)
{
    struct judge *judge = &swarm->judge;
    for (uint8_t other = 0; other < cluster_node_count(swarm->cluster); other++) {
        if (other != node) {
            (chance(swarm, 50) ? swarm_die : swarm_kill_both)(swarm, other);
        }
    }
    swarm_cut_off(swarm, node, false);
    const uint64_t span_ns = judge_takeover_ns(judge, ISOLATION_NS + judge_detection_ns(judge));
    cluster_run(swarm->cluster, span_ns);
    judge_expect_service(judge, vip, RULE_CLIENT);
}

void swarm_unseen_claimant(struct swarm *swarm, uint8_t holder, uint8_t vip)
{
    struct judge *judge = &swarm->judge;
    const uint8_t node = swarm_other_than(swarm, holder);
    if (may_preempt(swarm, node)) {
        return;
    }
    judge_moves_begin(judge);
    swarm_cut_off(swarm, node, true);
    if (chance(swarm, 50)) {
        swarm_die(swarm, node);
        cluster_run(swarm->cluster, judge_failover_ns(judge));
        swarm_start(swarm, node);
    }
    cluster_run(swarm->cluster, judge_failover_ns(judge) + draw(swarm, MS(5000)));
    if (cluster_has_address(swarm->cluster, node, vip)) {
        swarm_exercise(swarm, FEATURE_UNSEEN_CLAIM);
        if (judge->has_neighbours && oracle_works(judge, node, vip) && chance(swarm, 25)) {
            returns_alone(swarm, node, vip);
            return;
        }
    }
    swarm_cut_off(swarm, node, false);
    swarm_converge(swarm);
    if ((oracle_holders(judge, vip) >> holder & 1) != 0) {
        judge_expect_stayed(judge, vip, RULE_SERVED);
    }
}
