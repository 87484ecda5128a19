// SPDX-License-Identifier: MIT
/*
 * Judges duplicate nodes. The guarantees are suspended until one of the two has stopped. Only the
 * peers' behaviour is checked, not the duplicate's.
 */
#include "judge_private.h"

/* With a single peer, detection takes several slow beats, each followed by a challenge. */
uint64_t judge_meeting_ns(const struct judge *judge)
{
    return by_any_clock(judge, 4 * judge_slow_ns(judge) + 2 * judge_detection_ns(judge));
}

/* The duplicate counts as an incarnation of the node, before the one that survives. */
void judge_copied(struct judge *judge, uint8_t node, uint8_t copy)
{
    struct judge_node *state = &judge->nodes[node];
    unsigned at = (state->life_count - 1) % LIVES_MAX;
    unsigned next = state->life_count++ % LIVES_MAX;
    state->lives[next] = state->lives[at];
    state->lives[at].incarnation = cluster_core_config(judge->cluster, copy)->incarnation;
    state->lives[at].ended_ns = NEVER;
    state->copy = state->lives[at].incarnation;
    judge->copied_ns = now_of(judge);
    judge->copy_ended_ns = NEVER;
    judge_fault(judge);
}

void judge_copy_ended(struct judge *judge, uint8_t node)
{
    struct judge_node *state = &judge->nodes[node];
    for (unsigned i = 0; i < LIVES_MAX; i++) {
        if (state->lives[i].incarnation == state->copy) {
            state->lives[i].ended_ns = now_of(judge);
        }
    }
    judge->voted_twice_ns = shortest(judge_voted_twice_ns(judge), now_of(judge));
    judge->copy_ended_ns = now_of(judge);
    judge->copy_missed_ns =
        now_of(judge) + by_any_clock(judge, judge_slow_ns(judge) + judge_detection_ns(judge));
    judge_fault(judge);
}

/* A duplicate that is stopped while it still abstains has cast no vote [SPEC R99, S1]. */
uint64_t judge_voted_twice_ns(const struct judge *judge)
{
    bool votes = judge->copy_ended_ns == NEVER &&
                 by_any_clock(judge, since(judge, judge->copied_ns)) >= ABSTAINS_NS;
    return votes ? NEVER : judge->voted_twice_ns;
}

/* In an open cluster, one of the two may be refused and barred from all VIPs instead [SPEC J9]. */
static bool is_one_barred(const struct cluster *cluster, uint8_t node)
{
    return cluster_is_open(cluster) &&
           (cluster_discovery(cluster, node)->barred ||
            cluster_discovery(cluster, cluster_node_count(cluster))->barred);
}

/* Without broadcasts, the duplicate may learn a peer's new address late or never [SPEC J5]. */
static void follow_addresses(struct judge *judge, uint8_t node)
{
    const struct cluster *cluster = judge->cluster;
    const uint8_t copy = cluster_node_count(cluster);
    if (!cluster_is_open(cluster) || judge->broadcasts) {
        return;
    }
    for (uint8_t other = 0; other < copy; other++) {
        if (other != node && cluster_is_alive(cluster, other) &&
            !cluster_has_member(cluster, copy, other)) {
            judge->copy_astray_ns = now_of(judge);
        }
    }
}

/* A peer that hears both for long enough must make them meet [SPEC R24]. */
void judge_meeting(struct judge *judge, uint8_t node)
{
    follow_addresses(judge, node);
    uint64_t allowed_ns = judge_meeting_ns(judge);
    uint64_t from_ns = longest(judge->copied_ns, judge->fault_ns);
    if (cluster_copied(judge->cluster) != node || !cluster_is_alive(judge->cluster, node) ||
        judge->conditions.loss_permille > 0 || judge->held_until_ns != 0 ||
        since(judge, from_ns) <= allowed_ns || !judge_is_steady(judge, node, allowed_ns) ||
        judge_delay_ns(judge) > judge->interval_least_ns / 8 ||
        is_one_barred(judge->cluster, node)) {
        return;
    }
    for (uint8_t other = 0; other < cluster_node_count(judge->cluster); other++) {
        if (other != node && judge_is_steady(judge, other, allowed_ns) &&
            cluster_names_node(judge->cluster, other, node) &&
            cluster_names_node(judge->cluster, node, other) &&
            cluster_names_node(judge->cluster, cluster_node_count(judge->cluster), other) &&
            cluster_is_joined(judge->cluster, node, other) &&
            cluster_is_joined(judge->cluster, other, node) &&
            !judge_excuses(judge, EXCUSE_ASTRAY, judge->copy_astray_ns)) {
            judge_break(judge, RULE_CLONES, node, 0);
        }
    }
}
