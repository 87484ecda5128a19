// SPDX-License-Identifier: MIT
/*
 * election: chooses the holder of a VIP from the records of the live nodes. The same records give
 * the same result on every node, in any order [SPEC R50].
 */
#include "election/election.h"

#include "health/tenancy.h"
#include "membership/members.h"

static uint8_t node_flags(const struct core *core, uint8_t node)
{
    return node == core->config.self ? core->draft.flags : core->members[node].record.flags;
}

uint8_t election_tier(const struct core *core, uint8_t vip, uint8_t node)
{
    uint8_t flags = node_flags(core, node);
    const struct record_vip *entry = members_entry(core, node, vip);
    if ((flags & RECORD_DRAINED) != 0 || entry->drained != 0)
        return TIER_DRAINED;
    bool healthy = (flags & RECORD_HEALTHY) != 0 && entry->unhealthy == 0;
    return healthy ? TIER_HEALTHY : TIER_UNHEALTHY;
}

/* Returns true if no live node outside `excluded` claims, holds or is releasing the VIP. */
bool election_is_vacant(const struct core *core, uint8_t vip, uint64_t excluded)
{
    return members_receiving(core, members_in_states(core, vip, HAS_VIP) & ~excluded) == 0;
}

/* Does the node hold the VIP, or claim one that no node holds? The claim of a node that has waited
 * for an unhealthy holder ends when that holder recovers, except in older releases [SPEC R52]. */
static bool is_incumbent(const struct core *core, uint8_t vip, uint8_t node)
{
    const enum vip_state state = members_entry(core, node, vip)->state;
    return state == VIP_HOLDING ||
           (state == VIP_CLAIMING &&
            (members_protocol(core, node) < PROTOCOL_1_2 ||
             members_receiving(core, members_in_states(core, vip, IN_STATE(VIP_HOLDING))) == 0));
}

/* Is the node a live, ready candidate in the same mode? In quorum mode it must also hear a majority
 * [SPEC R51]. */
static bool is_eligible(const struct core *core, uint8_t vip, uint8_t node, uint64_t excluded)
{
    const struct core_vip *config = &core->config.vips[vip];
    const struct record_vip *entry = members_entry(core, node, vip);

    if ((config->candidates & BIT(node)) == 0 || entry == NULL || !members_is_live(core, node))
        return false;
    if (entry->mode != config->mode || entry->ready == VIP_READY_NO)
        return false;
    if (members_receiving(core, BIT(node)) == 0)
        return false;
    if (config->mode == VIP_QUORUM && (node_flags(core, node) & RECORD_SEES_MAJORITY) == 0)
        return false;
    return entry->ready != VIP_READY_VACANT || is_incumbent(core, vip, node) ||
           election_is_vacant(core, vip, excluded | BIT(node));
}

/* Returns the successor that has recently failed to take the VIP from this node, or NODE_NONE. Only
 * this node knows of that [SPEC R65]. */
static uint8_t failed_successor(const struct core *core, uint8_t vip)
{
    const struct arbiter *arbiter = &core->arbiters[vip];
    return mono_before(core->now, arbiter->refused_until) ? arbiter->refused : NODE_NONE;
}

/* The splitmix64 finalizer, used as a rendezvous hash to spread VIPs over equal nodes. */
uint64_t election_mix(uint64_t hash)
{
    hash = (hash ^ (hash >> 30)) * UINT64_C(0xBF58476D1CE4E5B9);
    hash = (hash ^ (hash >> 27)) * UINT64_C(0x94D049BB133111EB);
    return hash ^ (hash >> 31);
}

/* Returns how much spreading favours the node [SPEC R155]. After a failed switchover the other
 * nodes still elect the successor, so only this node can replace it. */
static unsigned spread_favour(const struct core *core, uint8_t vip, uint8_t node)
{
    if (!core->spread.is_active)
        return 0;
    uint8_t second =
        failed_successor(core, vip) != NODE_NONE ? core->config.self : core->spread.second[vip];
    return node == core->spread.first[vip] ? 2 : node == second ? 1 : 0;
}

/* Did the node take the VIP while it heard nobody, beside a holder that served? [SPEC R67] */
static bool is_intruder(const struct core *core, uint8_t vip, uint8_t node)
{
    if (!entry_has_contact(members_entry(core, node, vip), CONTACT_ISOLATED))
        return false;
    EACH_BIT (holder, members_receiving(core, members_in_states(core, vip, IN_STATE(VIP_HOLDING))))
        if (!entry_has_contact(members_entry(core, holder, vip), CONTACT_ISOLATED) &&
            members_protocol(core, holder) >= PROTOCOL_1_3)
            return true;
    return false;
}

/* The ranking, with the numbers of SPEC R52. The first criterion that differs decides. */
enum criterion {
    BY_PRESENCE = 1,  /* a paused node keeps its VIPs, but no other waits for it */
    BY_SERVICE = 2,   /* in a split brain, the holder that served */
    BY_TIER = 3,      /* healthy, then unhealthy, then drained */
    BY_TENURE = 4,    /* the incumbent, if preempt is off or the nodes are not healthy */
    BY_PRIORITY = 5,  /* the higher priority */
    BY_SPREAD = 6,    /* the node that the plan names, then its replacement */
    BY_INCUMBENT = 7, /* the incumbent, unless equal nodes preempt */
    BY_HASH = 8,      /* the higher rendezvous hash of VIP and node */
    BY_ID = 9,        /* the higher id */
};

/* Returns how well the node meets the criterion; higher is better. */
static uint64_t score(enum criterion criterion, const struct core *core, uint8_t vip, uint8_t node)
{
    const struct core_vip *config = &core->config.vips[vip];
    switch (criterion) {
    case BY_PRESENCE:
        return !members_is_paused(core, node) || is_incumbent(core, vip, node);
    case BY_SERVICE:
        return !is_intruder(core, vip, node);
    case BY_TIER:
        return (uint64_t)TIER_DRAINED - election_tier(core, vip, node);
    case BY_TENURE:
        return (!config->preempt || election_tier(core, vip, node) != TIER_HEALTHY) &&
               is_incumbent(core, vip, node);
    case BY_PRIORITY:
        return members_entry(core, node, vip)->priority;
    case BY_SPREAD:
        return spread_favour(core, vip, node);
    case BY_INCUMBENT:
        return (config->holder_wins_tie || core->spread.holder_wins_tie) &&
               is_incumbent(core, vip, node);
    case BY_HASH:
        return election_mix((uint64_t)config->id << 32 | core->config.nodes[node].id);
    case BY_ID:
        break;
    }
    return core->config.nodes[node].id;
}

struct criteria {
    enum criterion first;
    enum criterion last;
};

/* Returns 1 if the criteria rank `a` before `b`, -1 if after it, and otherwise 0. */
static int compare(struct criteria by, const struct core *core, uint8_t vip, uint8_t a, uint8_t b)
{
    for (enum criterion criterion = by.first; criterion <= by.last; criterion++) {
        const uint64_t score_a = score(criterion, core, vip, a);
        const uint64_t score_b = score(criterion, core, vip, b);
        if (score_a != score_b)
            return score_a > score_b ? 1 : -1;
    }
    return 0;
}

/* Returns a positive number if the records rank `a` before `b`, and 0 if only a tie-break separates
 * them. Both must list the VIP. */
int election_compare(const struct core *core, uint8_t vip, uint8_t a, uint8_t b)
{
    return compare((struct criteria){BY_SERVICE, BY_PRIORITY}, core, vip, a, b);
}

/* Does `a` rank before `b`? Both must list the VIP. The order is total. */
bool election_prefers(const struct core *core, uint8_t vip, uint8_t a, uint8_t b)
{
    return compare((struct criteria){BY_PRESENCE, BY_ID}, core, vip, a, b) > 0;
}

/* Does `a` rank before `b` by the criteria that need no record? */
bool election_wins_tie(const struct core *core, uint8_t vip, uint8_t a, uint8_t b)
{
    return compare((struct criteria){BY_HASH, BY_ID}, core, vip, a, b) > 0;
}

/* Returns the elected node, ignoring those in `excluded`, or NODE_NONE. */
uint8_t election_best(const struct core *core, uint8_t vip, uint64_t excluded)
{
    const uint32_t owner = tenancy_owner(core, vip, excluded);
    uint8_t best = NODE_NONE;
    uint8_t failed = failed_successor(core, vip);
    for (uint8_t node = 0; node < core->config.node_count; node++) {
        if ((excluded & BIT(node)) != 0 || node == failed ||
            !is_eligible(core, vip, node, excluded) ||
            tenancy_competes(members_entry(core, node, vip), owner))
            continue;
        if (best == NODE_NONE || election_prefers(core, vip, node, best))
            best = node;
    }
    return best;
}

/* Returns the bitmask of the best eligible nodes, which only a tie-break separates, ignoring those
 * in `excluded`. It depends on the records alone. */
uint64_t election_tied(const struct core *core, uint8_t vip, uint64_t excluded)
{
    const uint32_t owner = tenancy_owner(core, vip, excluded);
    uint64_t ret = 0;
    for (uint8_t node = 0; node < core->config.node_count; node++) {
        if ((excluded & BIT(node)) != 0 || !is_eligible(core, vip, node, excluded) ||
            tenancy_competes(members_entry(core, node, vip), owner))
            continue;
        int order = ret == 0 ? 1 : election_compare(core, vip, node, (uint8_t)__builtin_ctzll(ret));
        if (order >= 0)
            ret = (order == 0 ? ret : 0) | BIT(node);
    }
    return ret;
}

/* Returns the bitmask of the first `count` nodes in the election, ignoring those in `excluded`. */
uint64_t election_top(const struct core *core, uint8_t vip, uint64_t excluded, uint8_t count)
{
    uint64_t ret = 0;
    for (uint8_t rank = 0; rank < count; rank++) {
        uint8_t best = election_best(core, vip, excluded | ret);
        if (best == NODE_NONE)
            break;
        ret |= BIT(best);
    }
    return ret;
}

/* Returns the bitmask of the nodes that may get the VIP if `holder` and up to `count` - 1 others
 * die. With spreading, that includes all nodes tied with them, because each death changes the
 * loads [SPEC R158]. */
uint64_t election_successors(const struct core *core, uint8_t vip, uint8_t holder, uint8_t count)
{
    uint64_t ret = election_top(core, vip, BIT(holder), count);
    if (core->spread.is_active) {
        uint64_t tied = 0;
        for (uint8_t rank = 0; rank < count && (ret & ~tied) != 0; rank++)
            tied |= election_tied(core, vip, BIT(holder) | tied);
        ret |= tied;
    }
    return ret;
}

/* Returns the best-ranked live node that holds the VIP, or else is releasing it. Peers that receive
 * no traffic serve no client, and are ignored [SPEC R78]. */
uint8_t election_holder(const struct core *core, uint8_t vip)
{
    uint8_t holder = NODE_NONE;
    uint64_t left = members_receiving(core, members_in_states(core, vip, IN_STATE(VIP_HOLDING)));
    left = left != 0
               ? left
               : members_receiving(core, members_in_states(core, vip, IN_STATE(VIP_RELEASING)));
    EACH_BIT (node, left)
        if (holder == NODE_NONE || election_prefers(core, vip, node, holder))
            holder = node;
    return holder;
}
