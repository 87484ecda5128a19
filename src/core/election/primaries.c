// SPDX-License-Identifier: MIT
/*
 * primaries: notices that a role which belongs on one node is on several, as when an old primary
 * returns after a failover [SPEC R168].
 *
 * No node can tell which one has the current data, so this is mostly reported. But the clients have
 * been writing to the holder, and a mere restart of its daemon should not send them elsewhere. A
 * restart looks like a stop at first, so waiting for it costs an outage. Only a VIP with `preempt`
 * off pays that price.
 */
#include "election/primaries.h"

#include "election/election.h"
#include "election/group.h"
#include "membership/members.h"

/* A switchover that promotes first gives two nodes the role for less than this. */
constexpr uint64_t SWITCHOVER_NS = 10 * NS_PER_S;
/* A daemon that shuts down announces that this soon after it has released its VIPs. */
constexpr uint64_t SHUTDOWN_NS = NS_PER_S;
/* A daemon that restarts is ready again within this time. */
constexpr uint64_t RESTART_NS = 15 * NS_PER_S;

/* A record does not list the checks that pass, but a node without the role is never ready and
 * reports no delay. A standby is ready only for the first VIP of a group. */
static bool has_role(const struct core *core, uint8_t vip, uint8_t node)
{
    if (node == core->config.self)
        return !group_fitness(core, vip).lacks_role;
    EACH_BIT (other, group_vips(core, vip)) {
        const struct record_vip *entry = members_entry(core, node, other);
        if (entry != nullptr && (entry->ready != VIP_READY_NO || entry->delay.seconds != 0))
            return true;
    }
    return members_entry(core, node, vip) != nullptr &&
           election_tier(core, vip, node) == TIER_DRAINED && !members_is_trimmed(core, node) &&
           !members_has_failed_check(core, node);
}

/* A holder that has lost the role releases the VIP to the first node that has it, so it counts. */
uint64_t primaries_find(const struct core *core, uint8_t vip)
{
    const struct core_vip *config = &core->config.vips[vip];
    const uint64_t holders = config->has_one_primary ? members_receiving_holders(core, vip) : 0;
    uint64_t ret = holders;
    EACH_BIT (node, holders != 0 ? members_live(core) & config->candidates & ~holders : 0)
        ret |= has_role(core, vip, node) ? BIT(node) : 0;
    return (ret & (ret - 1)) != 0 ? ret : 0;
}

bool primaries_have_lasted(const struct core *core, uint8_t vip, struct mono now)
{
    const struct primaries *state = &core->primaries[vip];
    return state->are_several && mono_elapsed(now, state->since) >= SWITCHOVER_NS;
}

/* Does the live peer's record show that it would have lost the VIP anyway? */
static bool has_stepped_down(const struct core *core, uint8_t vip, uint8_t node)
{
    if (members_entry(core, node, vip) == nullptr || election_tier(core, vip, node) == TIER_DRAINED)
        return true;
    EACH_BIT (check, group_checks(core, vip))
        if (core->config.checks[check].weight == 0 &&
            core->config.checks[check].id == core->members[node].record.failed_check)
            return true;
    return false;
}

/* Within a step, this node's record may be composed before primaries_step() sees the vacancy. */
static struct mono vacant_since(const struct core *core, uint8_t vip)
{
    return core->primaries[vip].is_vacant ? core->primaries[vip].vacant_since : core->now;
}

struct mono primaries_wait_ends(const struct core *core, uint8_t vip)
{
    const struct primaries *state = &core->primaries[vip];
    if (!state->is_second || core->arbiters[vip].state != VIP_STANDBY ||
        members_receiving_holders(core, vip) != 0)
        return (struct mono){};
    const struct member *member = &core->members[state->holder];
    if (member->state == MEMBER_LEFT)
        return mono_add(vacant_since(core, vip), RESTART_NS);
    if (!members_is_live(core, state->holder) || has_stepped_down(core, vip, state->holder))
        return (struct mono){};
    return mono_add(vacant_since(core, vip),
                    member->incarnation != state->incarnation ? RESTART_NS : SHUTDOWN_NS);
}

/* A node that has had the role ever since its start was not promoted just now. */
static void note_several(struct core *core, uint8_t vip, uint64_t nodes)
{
    struct primaries *state = &core->primaries[vip];
    const uint8_t holder = election_other_holder(core, vip);
    state->since = state->are_several ? state->since : core->now;
    state->are_several = true;
    state->is_vacant = false;
    state->is_second = !core->config.vips[vip].preempt && holder != NODE_NONE &&
                       (nodes & BIT(core->config.self)) != 0 &&
                       (!state->has_lacked_role || primaries_have_lasted(core, vip, core->now));
    if (state->is_second) {
        state->holder = holder;
        state->incarnation = core->members[holder].incarnation;
    }
}

static void step_vip(struct core *core, uint8_t vip)
{
    struct primaries *state = &core->primaries[vip];
    const struct group_fitness group = group_fitness(core, vip);
    const uint64_t nodes = primaries_find(core, vip);
    state->has_lacked_role |= group.lacks_role && !group.is_pending;
    if (nodes != 0) {
        note_several(core, vip, nodes);
        return;
    }
    state->vacant_since = vacant_since(core, vip);
    state->is_vacant = true;
    /* The episode outlasts a restart, so that a second restart is no less safe. */
    if (group.lacks_role || !mono_before(core->now, primaries_wait_ends(core, vip)))
        *state = (struct primaries){.has_lacked_role = state->has_lacked_role};
}

void primaries_step(struct core *core)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
        if (core->config.vips[vip].has_one_primary)
            step_vip(core, vip);
}

void primaries_reload(struct core *core, const struct core_reload *reload)
{
    for (uint8_t vip = 0; vip < VIPS_MAX; vip++) {
        struct primaries *state = &core->primaries[vip];
        if ((reload->vips & BIT(vip)) != 0 || !core->config.vips[vip].has_one_primary)
            *state = (struct primaries){};
        state->is_second &= (reload->nodes & BIT(state->holder)) == 0;
    }
}

struct mono primaries_deadline(const struct core *core)
{
    struct mono ret = MONO_NEVER;
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        const struct primaries *state = &core->primaries[vip];
        const struct mono wait_ends = primaries_wait_ends(core, vip);
        if (state->are_several && !primaries_have_lasted(core, vip, core->now))
            ret = mono_min(ret, mono_add(state->since, SWITCHOVER_NS));
        if (mono_before(core->now, wait_ends))
            ret = mono_min(ret, wait_ends);
    }
    return ret;
}
