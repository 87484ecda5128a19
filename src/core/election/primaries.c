// SPDX-License-Identifier: MIT
/*
 * primaries: finds the second primaries: the nodes that have a role which belongs on one node,
 * while another node holds the VIP. An old primary that returns after a failover is one [SPEC
 * R168].
 *
 * No node can tell which primary has the current data, but the clients have been writing to the
 * holder. A second primary is therefore no standby until an operator says so. Nothing that happens
 * to the holder changes that: a database that restarts looks like one that was demoted, and an
 * upgrade drains the node.
 *
 * Each node judges itself, and says so in its record. What it learns of its peers is for the
 * reports.
 */
#include "election/primaries.h"

#include "base/outbox.h"
#include "election/election.h"
#include "election/group.h"
#include "membership/members.h"

enum role : uint8_t {
    ROLE_UNKNOWN, /* a check has no result yet, or the node is down */
    ROLE_LACKED,
    ROLE_HELD,
};

static uint64_t role_checks(const struct core *core, uint8_t vip)
{
    return group_checks(core, vip) & core->config.roles;
}

/* A check that a reload has added counts as passing, but proves nothing yet. */
static enum role own_role(const struct core *core, uint8_t vip)
{
    enum role ret = ROLE_HELD;
    EACH_BIT (check, role_checks(core, vip)) {
        if (core->health[check].state == CHECK_FAILED)
            return ROLE_LACKED;
        ret = core->health[check].state == CHECK_OK ? ret : ROLE_UNKNOWN;
    }
    return ret;
}

/* A record does not list the checks that pass, but a node without the role is never ready and
 * reports no delay. A standby is ready only for the first VIP of a group. */
static enum role peer_role(const struct core *core, uint8_t vip, uint8_t node)
{
    if (!members_is_live(core, node))
        return ROLE_UNKNOWN;
    EACH_BIT (other, group_vips(core, vip)) {
        const struct record_vip *entry = members_entry(core, node, other);
        if (entry != nullptr && (entry->ready != VIP_READY_NO || entry->delay.seconds != 0))
            return ROLE_HELD;
    }
    if (members_entry(core, node, vip) == nullptr ||
        core->members[node].record.failed_check != ID_NONE)
        return ROLE_LACKED;
    return election_tier(core, vip, node) == TIER_DRAINED && !members_is_trimmed(core, node)
               ? ROLE_HELD
               : ROLE_UNKNOWN;
}

/* Returns the nodes that have a VIP of the group. This node's draft may be a step behind. */
static uint64_t nodes_with_group(const struct core *core, uint8_t vip)
{
    const uint64_t self = BIT(core->config.self);
    const unsigned states = IN_STATE(VIP_HOLDING) | IN_STATE(VIP_RELEASING);
    uint64_t ret = 0;
    EACH_BIT (other, group_vips(core, vip)) {
        ret |= members_in_states(core, other, states) & ~self;
        ret |= core->arbiters[other].in_kernel ? self : 0;
    }
    return ret;
}

/* Has a check begun to fail on the holder, as after its demotion? That makes it ready only for a
 * vacant VIP [SPEC R79], but so does a preempt_delay. */
static bool is_holder_failing(const struct core *core, uint8_t vip)
{
    const uint8_t holder = election_holder(core, vip);
    if (holder == NODE_NONE)
        return false;
    const enum vip_ready ready = members_entry(core, holder, vip)->ready;
    if (ready == VIP_READY_VACANT)
        return core->config.vips[vip].preempt_delay_ns == 0;
    return ready == VIP_READY_NO &&
           (holder == core->config.self || core->members[holder].record.failed_check != ID_NONE);
}

/* Returns when this node, beside the holder, becomes a second primary. A node that has had the role
 * ever since its start, and just before it, was not promoted just now. But a check that is failing
 * on the holder gets the time that it needs to fail. */
static struct mono find_due(const struct core *core, uint8_t vip)
{
    const struct primaries *state = &core->primaries[vip];
    const bool may_be_promoted = state->has_lacked_role || state->was_replica;
    uint64_t span_ns = may_be_promoted ? ROLE_OVERLAP_NS : 0;
    EACH_BIT (check, is_holder_failing(core, vip) ? role_checks(core, vip) : 0)
        span_ns = span_max(span_ns, ROLE_OVERLAP_NS + core->config.checks[check].reaction_ns);
    return mono_add(state->since, span_ns);
}

static void judge_node(struct core *core, uint8_t vip, uint8_t node, enum role role)
{
    struct primaries *state = &core->primaries[vip];
    const bool is_beside =
        role == ROLE_HELD && (members_receiving_holders(core, vip) & ~BIT(node)) != 0;
    const bool is_self = node == core->config.self;
    if (is_self && is_beside && (state->beside & BIT(node)) == 0)
        state->since = core->now;
    state->beside = is_beside ? state->beside | BIT(node) : state->beside & ~BIT(node);
    if (role == ROLE_LACKED)
        state->seconds &= ~BIT(node);
    else if (is_self ? is_beside && mono_reached(core->now, find_due(core, vip))
                     : role == ROLE_HELD && entry_is_second(members_entry(core, node, vip)))
        state->seconds |= BIT(node);
}

static enum role role_of(const struct core *core, uint8_t vip, uint8_t node)
{
    return node == core->config.self ? own_role(core, vip) : peer_role(core, vip, node);
}

/* Reports one change at a time, because a step has room for only so many. */
static void report_change(struct core *core, uint8_t vip)
{
    struct primaries *state = &core->primaries[vip];
    const uint8_t node = (uint8_t)__builtin_ctzll(state->seconds ^ state->reported);
    const bool begins = (state->seconds & BIT(node)) != 0;
    const enum reason end =
        role_of(core, vip, node) == ROLE_LACKED ? REASON_DEMOTED : REASON_SECOND_NO_MORE;
    outbox_change(core, &(struct change){.type = CHANGE_SECOND_PRIMARY,
                                         .vip = vip,
                                         .node = NODE_NONE,
                                         .from = begins ? NODE_NONE : node,
                                         .to = begins ? node : NODE_NONE,
                                         .reason = begins ? REASON_SECOND_PRIMARY : end});
    state->reported ^= BIT(node);
}

static void step_vip(struct core *core, uint8_t vip)
{
    const struct core_vip *config = &core->config.vips[vip];
    struct primaries *state = &core->primaries[vip];
    const uint64_t others =
        config->has_one_primary ? config->candidates & ~nodes_with_group(core, vip) : 0;
    if (config->has_one_primary)
        state->has_lacked_role |= own_role(core, vip) == ROLE_LACKED;
    state->beside &= others;
    state->seconds &= others;
    EACH_BIT (node, others)
        judge_node(core, vip, node, role_of(core, vip, node));
    if (state->seconds != state->reported)
        report_change(core, vip);
}

void primaries_step(struct core *core)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
        step_vip(core, vip);
}

bool primaries_is_second(const struct core *core, uint8_t vip)
{
    EACH_BIT (other, core->config.vips[vip].has_one_primary ? group_vips(core, vip) : 0)
        if ((core->primaries[other].seconds & BIT(core->config.self)) != 0)
            return true;
    return false;
}

uint64_t primaries_live_seconds(const struct core *core, uint8_t vip)
{
    return core->primaries[vip].seconds & members_live(core);
}

void primaries_recall(struct core *core, uint8_t vip, bool was_second, uint64_t failed_checks)
{
    struct primaries *state = &core->primaries[vip];
    const uint64_t self = BIT(core->config.self);
    state->was_replica = (failed_checks & role_checks(core, vip)) != 0;
    if (was_second == state->is_recalled)
        return;
    state->is_recalled = was_second;
    state->seconds = was_second ? state->seconds | self : state->seconds & ~self;
    state->reported = was_second ? state->reported | self : state->reported & ~self;
}

/* Is this node a second primary for a VIP whose role the new `vip` follows too? */
static bool inherits(const struct core *core, uint8_t vip)
{
    for (uint8_t other = 0; other < core->config.vip_count; other++)
        if (core->config.vips[other].has_one_primary &&
            (core->primaries[other].seconds & BIT(core->config.self)) != 0 &&
            (role_checks(core, other) & ~role_checks(core, vip)) == 0)
            return true;
    return false;
}

void primaries_reload(struct core *core, const struct core_reload *reload)
{
    for (uint8_t vip = 0; vip < VIPS_MAX; vip++) {
        struct primaries *state = &core->primaries[vip];
        if ((reload->vips & BIT(vip)) != 0)
            *state = (struct primaries){};
        state->beside &= ~reload->nodes;
        state->seconds &= ~reload->nodes;
        state->reported &= ~reload->nodes;
    }
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
        if ((reload->vips & BIT(vip)) != 0 && inherits(core, vip))
            core->primaries[vip].seconds = BIT(core->config.self);
}

struct mono primaries_deadline(const struct core *core)
{
    struct mono ret = MONO_NEVER;
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        const struct primaries *state = &core->primaries[vip];
        if (state->seconds != state->reported)
            return core->now;
        if ((state->beside & ~state->seconds & BIT(core->config.self)) != 0)
            ret = mono_min(ret, find_due(core, vip));
    }
    return ret;
}
