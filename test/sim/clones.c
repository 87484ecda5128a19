// SPDX-License-Identifier: MIT
/*
 * clones: runs a duplicate node with the same name, key, configuration and address, as happens when
 * a disk image is started twice. The peers must make the two meet so that one stops. The duplicate
 * is then switched off.
 */
#include "swarm_private.h"

#define APART_MS 15000U /* longer than a restarted voter abstains */

static void cut_both_ways(struct swarm *swarm, uint8_t a, uint8_t b)
{
    swarm_cut(swarm, a, b);
    swarm_cut(swarm, b, a);
}

/* Puts one of the two in each half of a partition, for long enough that the duplicate votes. */
static void split(struct swarm *swarm, uint8_t node, uint8_t copy)
{
    uint8_t count = cluster_node_count(swarm->cluster);
    uint8_t first = (uint8_t)draw(swarm, count);
    for (uint8_t a = 0; a < count; a++) {
        bool with_copy = (a + first) % 2 != 0;
        if (a == node) {
            continue;
        }
        cut_both_ways(swarm, a, with_copy ? node : copy);
        for (uint8_t b = 0; b < a; b++) {
            if (b != node && (a + b) % 2 != 0) {
                cut_both_ways(swarm, a, b);
            }
        }
    }
    cluster_run(swarm->cluster, MS(APART_MS));
}

/* Lets each peer hear the original, the duplicate, or both. */
static void part(struct swarm *swarm, uint8_t node, uint8_t copy)
{
    for (uint8_t other = 0; other < cluster_node_count(swarm->cluster); other++) {
        uint64_t which = draw(swarm, 3);
        if (other != node && which > 0) {
            cut_both_ways(swarm, other, which == 1 ? node : copy);
        }
    }
    cluster_run(swarm->cluster, draw(swarm, MS(APART_MS)));
}

static void join(struct swarm *swarm, uint8_t copy)
{
    swarm_clear_up(swarm);
    for (uint8_t other = 0; other < cluster_node_count(swarm->cluster); other++) {
        cluster_cut(swarm->cluster, copy, other, false);
        cluster_cut(swarm->cluster, other, copy, false);
    }
}

/* Waits until one of the two stops. If they cannot meet, an operator eventually notices. */
static void wait_until_one_stops(struct swarm *swarm, uint8_t node, uint8_t copy)
{
    const struct cluster *cluster = swarm->cluster;
    uint64_t until_ns = cluster_now(cluster) + 2 * judge_meeting_ns(&swarm->judge);
    while (cluster_is_alive(cluster, node) && cluster_is_alive(cluster, copy) &&
           cluster_now(cluster) < until_ns && swarm->judge.broken == RULE_NONE) {
        cluster_run(swarm->cluster, swarm->judge.interval_least_ns / 4);
        judge_meeting(&swarm->judge, node);
    }
}

/* Does any peer still accept an earlier duplicate or incarnation of the node? */
static bool is_believed(const struct cluster *cluster, uint8_t node)
{
    uint64_t own = cluster_core_config(cluster, node)->incarnation;
    for (uint8_t other = 0; other < cluster_node_count(cluster); other++) {
        uint64_t known = other != node && cluster_is_alive(cluster, other)
                             ? cluster_member_incarnation(cluster, other, node)
                             : own;
        if (known != 0 && known != own) {
            return false;
        }
    }
    return true;
}

/* Only one duplicate exists at a time, because peers remember just one earlier incarnation
 * [SPEC R24], and a node that is not confirmed cannot relay a confirmation. */
static bool can_be_copied(const struct cluster *cluster, uint8_t node)
{
    bool can = cluster_node_count(cluster) < NODES_MAX && cluster_is_alive(cluster, node) &&
               !cluster_is_stalled(cluster, node);
    for (uint8_t other = 0; other < cluster_node_count(cluster) && can; other++) {
        can = !cluster_is_alive(cluster, other) || is_believed(cluster, other);
    }
    return can;
}

void swarm_clone(struct swarm *swarm, uint8_t node)
{
    struct cluster *cluster = swarm->cluster;
    if (!can_be_copied(cluster, node)) {
        return;
    }
    journal_say(swarm->judge.journal, cluster_now(cluster), "%s: a duplicate node starts",
                cluster_node_name(cluster, node));
    uint8_t copy = cluster_copy(cluster, node);
    judge_copied(&swarm->judge, node, copy);
    switch (draw(swarm, 4)) {
    case 0:
        split(swarm, node, copy);
        join(swarm, copy);
        break;
    case 1:
        part(swarm, node, copy);
        join(swarm, copy);
        break;
    default:
        break;
    }
    wait_until_one_stops(swarm, node, copy);
    journal_say(swarm->judge.journal, cluster_now(cluster),
                "%s: the duplicate node is switched off", cluster_node_name(cluster, node));
    if (cluster_is_alive(cluster, copy)) {
        cluster_crash(cluster, copy);
    }
    judge_copy_ended(&swarm->judge, node);
}
