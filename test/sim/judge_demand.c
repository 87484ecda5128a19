// SPDX-License-Identifier: MIT
/*
 * Decides from the simulated world when a VIP's client must be served [SPEC S8]. Each VIP is judged
 * by itself: a fault of a node that has no part in it, or of another VIP, changes nothing.
 */
#include <limits.h>

#include "judge_private.h"

bool judge_has_links(const struct judge *judge, uint8_t node, uint8_t vip, uint64_t span_ns)
{
    for (uint64_t left = judge_group(judge, vip); left != 0; left &= left - 1) {
        if (since(judge, judge->vips[__builtin_ctzll(left)].linked_ns[node]) <= span_ns) {
            return false;
        }
    }
    return true;
}

/* Back-offs double, so the last one is no longer than all earlier ones and the first together. An
 * address conflict may have doubled the first already. */
bool judge_may_back_off(const struct judge *judge, uint8_t node, uint64_t span_ns)
{
    const struct cluster_refusals refusals = cluster_refusals(judge->cluster, node);
    const uint64_t backoff_ns = shortest(refusals.last_ns - refusals.first_ns + judge_backoff_ns(2),
                                         judge_backoff_ns(UINT_MAX));
    return refusals.last_ns != 0 &&
           since(judge, refusals.last_ns) <= by_any_clock(judge, backoff_ns) + span_ns;
}

static bool could_serve(const struct judge *judge, uint8_t node, uint8_t vip)
{
    return judge->nodes[node].down_since_ns == NEVER && !judge->nodes[node].in_order &&
           cluster_is_candidate(judge->cluster, node, vip) && oracle_works(judge, node, vip) &&
           (!judge_is_voted(judge, vip) || judge_hears_majority(judge, node, vip));
}

bool judge_is_able(const struct judge *judge, uint8_t node, uint8_t vip, uint64_t span_ns)
{
    return judge_is_steady(judge, node, span_ns) && !judge_may_back_off(judge, node, span_ns) &&
           judge_has_links(judge, node, vip, span_ns) && could_serve(judge, node, vip);
}

bool judge_is_configured(const struct judge *judge, uint8_t vip)
{
    const uint64_t live = judge_live_nodes(judge);
    for (uint64_t left = live; left != 0; left &= left - 1) {
        if (cluster_names_vip(judge->cluster, (uint8_t)__builtin_ctzll(left), vip)) {
            return true;
        }
    }
    return live == 0;
}

bool judge_lacks_host(const struct judge *judge, uint8_t vip)
{
    const struct cluster *cluster = judge->cluster;
    for (uint8_t node = 0; node < cluster_node_count(cluster); node++) {
        if (could_serve(judge, node, vip) && cluster_has_link(cluster, node, vip) &&
            !judge_may_back_off(judge, node, 0)) {
            return false;
        }
    }
    return judge_is_configured(judge, vip);
}

/* Does anything pass between the two live nodes that bears on the VIP, in either direction? */
static bool are_in_touch(const struct judge *judge, uint8_t vip, uint8_t a, uint8_t b)
{
    const struct cluster *cluster = judge->cluster;
    return cluster_is_joined(cluster, a, b) || cluster_is_joined(cluster, b, a) ||
           (!judge_is_voted(judge, vip) && cluster_frames_pass(cluster, vip, a, b));
}

/* Returns the live ones of these nodes, and all others on their sides of a partition. */
static uint64_t side_of(const struct judge *judge, uint8_t vip, uint64_t nodes)
{
    const uint64_t live = judge_live_nodes(judge);
    uint64_t side = nodes & live;
    for (uint64_t visited = 0; visited != side;) {
        const uint8_t node = (uint8_t)__builtin_ctzll(side & ~visited);
        visited |= BIT(node);
        for (uint64_t left = live & ~side; left != 0; left &= left - 1) {
            const uint8_t other = (uint8_t)__builtin_ctzll(left);
            side |= are_in_touch(judge, vip, node, other) ? BIT(other) : 0;
        }
    }
    return side;
}

/* Returns the nodes that may add the address, whatever their health. */
static uint64_t possible_holders(const struct judge *judge, uint8_t vip)
{
    const struct cluster *cluster = judge->cluster;
    uint64_t nodes = 0;
    for (uint8_t node = 0; node < cluster_node_count(cluster); node++) {
        if (cluster_is_alive(cluster, node) && cluster_port_forwards(cluster, node, vip) &&
            cluster_is_candidate(cluster, node, vip) &&
            (!judge_is_voted(judge, vip) || judge_hears_majority(judge, node, vip))) {
            nodes |= BIT(node);
        }
    }
    return nodes;
}

/* A side without a possible holder is as good as dead. If several sides have one, the side of the
 * last announcement has the client, and has to serve it. */
static void choose_side(struct judge *judge, uint8_t vip)
{
    struct judge_vip *state = &judge->vips[vip];
    const uint64_t all = side_of(judge, vip, possible_holders(judge, vip));
    state->followed = cluster_announcer(judge->cluster, vip);
    const uint64_t followed = state->followed == NODE_NONE ? 0 : BIT(state->followed) & all;
    const uint64_t side = followed != 0 ? side_of(judge, vip, followed) : all;
    if (state->is_split && (side & ~state->side) != 0) {
        state->good_since_ns =
            NEVER; /* the partition has healed, or the client has changed sides */
    }
    state->side = side;
    state->is_split = side != all;
}

/* Returns a number that changes with anything that bears on the node's part in the VIP. */
static uint64_t standing_of(const struct judge *judge, uint8_t node, uint8_t vip)
{
    const struct cluster *cluster = judge->cluster;
    const struct judge_node *state = &judge->nodes[node];
    const bool facts[] = {
        cluster_is_stalled(cluster, node),
        cluster_has_link(cluster, node, vip),
        oracle_works(judge, node, vip),
        oracle_is_fit(judge, node, vip),
        state->in_order,
        judge_is_voted(judge, vip) && judge_hears_majority(judge, node, vip),
        cluster_kernel_fails(cluster, node),
        (judge->vips[vip].takers & BIT(node)) != 0,
    };
    uint64_t standing = (uint64_t)state->life_count + state->reload_count;
    for (size_t i = 0; i < sizeof facts / sizeof facts[0]; i++) {
        standing = standing << 1 | (facts[i] ? 1U : 0U);
    }
    return standing;
}

void judge_disturb(struct judge *judge, uint8_t vip)
{
    for (uint64_t left = judge_group(judge, vip); left != 0; left &= left - 1) {
        judge->vips[__builtin_ctzll(left)].disturbed_ns = now_of(judge);
    }
}

void judge_follow_demand(struct judge *judge, uint8_t vip)
{
    struct judge_vip *state = &judge->vips[vip];
    choose_side(judge, vip);
    for (uint8_t node = 0; node < cluster_node_count(judge->cluster); node++) {
        const bool is_present = (state->side & BIT(node)) != 0;
        const bool has_part = is_present && (judge_is_voted(judge, vip) ||
                                             cluster_is_candidate(judge->cluster, node, vip));
        const uint64_t standing = has_part ? standing_of(judge, node, vip) : 0;
        if (standing != state->standing[node]) {
            state->standing[node] = standing;
            judge_disturb(judge, vip);
        }
    }
    if (!judge_is_good_among(judge, state->side)) {
        state->good_since_ns = NEVER;
    } else if (state->good_since_ns == NEVER) {
        state->good_since_ns = longest(now_of(judge), judge->copy_missed_ns);
    }
}

/* Might a majority need the vote of a node that has started within `span_ns`? [SPEC R99] */
static bool needs_new_voter(const struct judge *judge, uint8_t vip, uint64_t span_ns)
{
    unsigned old_count = 0;
    bool has_new = false;
    for (uint64_t left = judge->vips[vip].side; left != 0; left &= left - 1) {
        const struct judge_node *state = &judge->nodes[__builtin_ctzll(left)];
        const bool is_new = since(judge, state->abstains_since_ns) <= span_ns;
        old_count += !is_new && state->down_since_ns == NEVER && !state->in_order ? 1U : 0U;
        has_new |= is_new;
    }
    /* A heal must not shorten the limit of an outage that has begun. */
    const bool is_direct = since(judge, judge->indirect_until_ns) > span_ns - ABSTAINS_NS;
    return has_new && (!is_direct || 2 * old_count <= cluster_node_count(judge->cluster));
}

uint64_t judge_outage_ns(const struct judge *judge, uint8_t vip)
{
    const uint64_t span_ns = judge_failover_ns(judge);
    if (!judge_is_voted(judge, vip)) {
        return span_ns - judge_voting_ns(judge);
    }
    return needs_new_voter(judge, vip, span_ns) ? span_ns : span_ns - ABSTAINS_NS;
}

static bool has_able_host(const struct judge *judge, uint8_t vip, uint64_t span_ns)
{
    for (uint8_t node = 0; node < cluster_node_count(judge->cluster); node++) {
        if ((judge->vips[vip].side & BIT(node)) != 0 && judge_is_able(judge, node, vip, span_ns)) {
            return true;
        }
    }
    return false;
}

/* A group needs the same VIPs on each node, and a vote the same voters and lease [SPEC R54, R105].
 */
static bool agree(const struct judge *judge, uint8_t a, uint8_t b, uint8_t vip)
{
    const uint64_t differing = judge->nodes[a].vips ^ judge->nodes[b].vips;
    if (!judge_is_voted(judge, vip)) {
        return vip >= judge->grouped || (differing & judge_group(judge, vip)) == 0;
    }
    return (differing & judge_group(judge, vip)) == 0 &&
           judge->nodes[a].nodes == judge->nodes[b].nodes &&
           cluster_file_in_use(judge->cluster, a)->lease_ns ==
               cluster_file_in_use(judge->cluster, b)->lease_ns;
}

bool judge_configurations_agree(const struct judge *judge, uint8_t vip)
{
    uint8_t first = NODE_NONE;
    for (uint8_t node = 0; node < cluster_node_count(judge->cluster); node++) {
        if (cluster_is_alive(judge->cluster, node)) {
            first = first != NODE_NONE ? first : node;
            if (!agree(judge, first, node, vip)) {
                return false;
            }
        }
    }
    return true;
}

enum demand judge_demand(const struct judge *judge, uint8_t vip, uint64_t span_ns)
{
    const uint64_t good_since_ns = judge->vips[vip].good_since_ns;
    const bool has_steady_host = has_able_host(judge, vip, span_ns);
    if (!has_steady_host && !has_able_host(judge, vip, 0)) {
        return DEMAND_NO_HOST;
    }
    if (good_since_ns == NEVER) {
        return DEMAND_BAD_NETWORK;
    }
    if (!has_steady_host || since(judge, good_since_ns) <= span_ns) {
        return DEMAND_RECOVERING;
    }
    if (oracle_is_contested(judge, vip) || !judge_configurations_agree(judge, vip)) {
        return DEMAND_DISPUTED;
    }
    return DEMAND_SERVICE;
}
