// SPDX-License-Identifier: MIT
/*
 * clones: a machine is copied with its name, its key, its file and its address, as a disk image
 * that is started twice is, or a snapshot in the place of a host that was only cut off. The others
 * make the two meet, and one of them stops; then somebody switches off the copy.
 */
#include "swarm_private.h"

#define APART_MS 15000U /* longer than a voter abstains that has started */

static void cut_both_ways(struct swarm *swarm, uint8_t a, uint8_t b)
{
    swarm_cut(swarm, a, b);
    swarm_cut(swarm, b, a);
}

/* Each half of the network has one of the two, for so long that the copy votes. */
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

/* Some hear the original, some its copy, and some both. */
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

/* Where nobody can make them meet, somebody sees it after a while. */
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

/* Does anybody still believe a former copy, or a former life? */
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

/* One name at a time is used twice, and not three times: the others remember one incarnation before
 * the present one [SPEC R24], and who is not believed can confirm nobody. */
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
