// SPDX-License-Identifier: MIT
#include "core/view.h"

#include "conflicts/conflict.h"
#include "conflicts/verify.h"
#include "detection/reach.h"
#include "election/delay.h"
#include "election/election.h"
#include "election/group.h"
#include "election/primaries.h"
#include "health/health.h"
#include "health/tenancy.h"
#include "holding/own.h"
#include "holding/preserve.h"
#include "membership/macs.h"
#include "membership/members.h"
#include "quorum/quorum.h"

static uint8_t count_granted(const struct core *core, uint8_t vip)
{
    enum vip_state state = core->arbiters[vip].state;
    if (state != VIP_CLAIMING && state != VIP_HOLDING)
        return 0;
    return lease_is_needed(core, vip) ? tally_granted(core, vip) : 1;
}

static void view_conflict(const struct core *core, uint8_t vip, struct mono now,
                          struct vip_view *ret)
{
    const struct conflict *conflict = &core->conflicts[vip];
    ret->in_conflict = conflict->mac != MAC_NONE;
    ret->conflict_node = NODE_NONE;
    if (!ret->in_conflict)
        return;
    macs_to_bytes(conflict->mac, ret->conflict_mac);
    ret->conflict_node = conflict->node;
    ret->conflict_is_router = conflict->mac == conflict->router;
    ret->conflict_has_ended = !conflict_lasts(core, vip, now);
    ret->conflict_count = conflict->count;
    ret->conflict_last_ns = mono_elapsed(now, conflict->last);
}

void core_view_vip(const struct core *core, uint8_t vip, struct mono now, struct vip_view *ret)
{
    ASSERT(vip < core->config.vip_count);
    const struct arbiter *arbiter = &core->arbiters[vip];
    uint8_t holder = election_holder(core, vip);
    enum reason waits = why_failover_waits(core, vip);
    *ret = (struct vip_view){
        .state = arbiter->state,
        .holder = holder,
        .next = group_best(core, vip, holder == NODE_NONE ? 0 : BIT(holder)),
        .taker = core->takes[vip].node,
        .since_ns =
            mono_elapsed(now, holder == NODE_NONE ? arbiter->unheld_since : arbiter->holder_since),
        .reason = waits != REASON_NONE ? waits : arbiter->reason,
        .stands_back = arbiter->readiness.reason,
        .error = arbiter->error,
        .in_kernel = arbiter->in_kernel,
        .may_be_in_kernel = own_may_hold(core, vip),
        .lingers = arbiter->sole.lingers,
        .votes_needed = lease_is_needed(core, vip) ? electorate_needed(core) : 1,
        .votes_granted = count_granted(core, vip),
        .former_voters = lease_is_needed(core, vip) ? electorate_former(core) : 0,
        .former_needed = lease_is_needed(core, vip) ? electorate_former_needed(core) : 0,
        .lease_ns = arbiter->state == VIP_HOLDING && lease_is_needed(core, vip)
                        ? mono_elapsed(arbiter->until, now)
                        : 0,
        .sees_majority = own_sees_majority(core),
        .tier = holder == NODE_NONE ? 0 : election_tier(core, vip, holder),
        .ever_held = arbiter->ever_held,
        .heard_nobody = own_is_deaf(core) || own_is_isolated(core, vip) || waits != REASON_NONE,
        .holders = members_in_states(core, vip, IN_STATE(VIP_HOLDING)),
        .faults = members_in_states(core, vip, IN_STATE(VIP_FAULT)),
        .cut_off = reach_cut_off_nodes(core, vip),
        .foreign_removals = arbiter->foreign_removals,
        .answered = arbiter->state == VIP_FAULT && arbiter->reason == REASON_ADDRESS_ANSWERED,
    };
    if (holder == core->config.self)
        ret->assigned = arbiter->assigned;
    else if (holder != NODE_NONE)
        ret->assigned = members_entry(core, holder, vip)->assigned;
    view_conflict(core, vip, now, ret);
    preserve_view(core, vip, now, ret);
    __builtin_memcpy(ret->answered_mac, arbiter->answered_mac, sizeof ret->answered_mac);
    const struct verify_results results = verify_results(core, vip);
    ret->verified = results.verified;
    ret->unverified = results.unverified;
    ret->verified_ns = ret->verified != 0 ? 0 : verify_lost_ns(core, vip, now);
}

struct tenancy_view core_view_tenancy(const struct core *core, uint8_t vip)
{
    ASSERT(vip < core->config.vip_count);
    const struct tenancy *tenancy = &core->tenancies[vip];
    return (struct tenancy_view){tenancy->is_used, tenancy->is_held, tenancy->incumbent,
                                 tenancy_choose(core, vip), core->arbiters[vip].holder};
}

uint64_t core_view_other_checks(const struct core *core, uint8_t vip)
{
    const struct core_vip *config = &core->config.vips[vip];
    uint64_t ret = 0;
    for (uint8_t node = 0; node < core->config.node_count; node++) {
        const uint32_t checks = core->links[node].checks[vip];
        if (checks != 0 && checks != config->checks)
            ret |= BIT(node);
    }
    return own_is_candidate(core, vip) ? ret & config->candidates & members_live(core) : 0;
}

uint64_t core_view_unchecked(const struct core *core, uint8_t vip)
{
    const bool has_none = core->config.vips[vip].checks == CHECKS_HASH_EMPTY;
    uint64_t ret = 0;
    EACH_BIT (node, core_view_other_checks(core, vip))
        if (has_none)
            ret |= BIT(core->config.self);
        else if (core->links[node].checks[vip] == CHECKS_HASH_EMPTY)
            ret |= BIT(node);
    return ret;
}

uint32_t core_view_owner(const struct core *core, uint8_t vip)
{
    ASSERT(vip < core->config.vip_count);
    return tenancy_owner(core, vip, 0);
}

uint8_t core_view_holder(const struct core *core, uint8_t vip)
{
    ASSERT(vip < core->config.vip_count);
    return election_holder(core, vip);
}

struct presence_view core_view_presence(const struct core *core, uint8_t vip)
{
    ASSERT(vip < core->config.vip_count);
    const struct arbiter *arbiter = &core->arbiters[vip];
    return (struct presence_view){arbiter->state, own_may_hold(core, vip), arbiter->sole.lingers};
}

uint32_t core_member_inventory(const struct core *core, uint8_t node)
{
    ASSERT(node < NODES_MAX);
    const struct member *member = &core->members[node];
    return members_is_live(core, node) ? member->record.inventory : 0;
}

void core_view_node(const struct core *core, uint8_t node, struct mono now, struct node_view *ret)
{
    ASSERT(node < core->config.node_count);
    const struct member *member = &core->members[node];
    if (node == core->config.self) {
        *ret = (struct node_view){.state = MEMBER_ALIVE,
                                  .incarnation = core->config.incarnation,
                                  .last_heard_ns = VIEW_UNKNOWN_NS,
                                  .rtt_ns = VIEW_UNKNOWN_NS,
                                  .direct = true,
                                  .via = NODE_NONE,
                                  .hears_me = true,
                                  .config_same = true,
                                  .record = &core->record};
        return;
    }
    bool known = member->record.seq != 0;
    *ret = (struct node_view){
        .state = member->state,
        .incarnation = member->incarnation,
        .last_heard_ns = known ? mono_elapsed(now, member->heard) : VIEW_UNKNOWN_NS,
        .rtt_ns = member->raw_samples > 0 ? member->raw_rtt_ns : VIEW_UNKNOWN_NS,
        .direct = !members_is_missing(core, node, now),
        .via = member->via,
        .hears_me = known && member->hears_me,
        .crashed = known && members_has_crashed(core, node),
        .config_same = known && member->record.config == core->config.config,
        .record = known ? &member->record : nullptr,
    };
}

void core_view_check(const struct core *core, uint8_t check, struct mono now,
                     struct check_view *ret)
{
    ASSERT(check < core->config.check_count);
    const struct health *health = &core->health[check];
    *ret = (struct check_view){.state = health->state,
                               .since_ns = mono_elapsed(now, health->since),
                               .has_result = health->heard.ns != 0,
                               .streak = health_streak(core, check),
                               .runs = health_runs(core, check),
                               .is_retried = (core->retried_checks & BIT(check)) != 0,
                               .runs_since = health_runs_since(core, check),
                               .decides = health_decides(core, check)};
}

bool core_is_in_later_round(const struct core *core, uint8_t vip)
{
    return core->recoveries[vip].round.is_later;
}

const struct core_counters *core_counters(const struct core *core)
{
    return &core->counters;
}

bool core_is_stopping(const struct core *core)
{
    return core->phase > PHASE_SERVING;
}

bool core_is_starting(const struct core *core)
{
    for (uint8_t vip = 0; core->phase == PHASE_SERVING && vip < core->config.vip_count; vip++)
        if (mono_before(core->now, delay_listening_ends(core, vip)))
            return true;
    return core->phase == PHASE_HELLO || core->searching;
}

uint64_t core_abstains_ns(const struct core *core)
{
    return mono_elapsed(core->voting.abstain_until, core->vote_now);
}

static bool hears(const struct core *core, uint8_t node, uint8_t other)
{
    const bool is_self = node == core->config.self;
    return node == other ||
           !members_may_miss(core, is_self ? &core->record : &core->members[node].record, other);
}

/* Would the node get a majority of `voters`? They must hear each other, and the voters must not
 * abstain, which only they and the holder know. */
static bool would_get_votes(const struct core *core, uint8_t vip, uint8_t node, uint64_t voters)
{
    const uint8_t self = core->config.self;
    EACH_BIT (voter, voters) {
        const bool abstains = voter == self
                                  ? core_abstains_ns(core) != 0
                                  : core->arbiters[vip].state == VIP_HOLDING &&
                                        mono_before(core->now, core->leases[vip].refused[voter]);
        if (abstains || !hears(core, node, voter) || !hears(core, voter, node))
            voters &= ~BIT(voter);
    }
    return electorate_is_majority(core, voters);
}

struct primaries_view core_view_primaries(const struct core *core, uint8_t vip)
{
    ASSERT(vip < core->config.vip_count);
    const struct primaries *state = &core->primaries[vip];
    return (struct primaries_view){primaries_live_seconds(core, vip),
                                   (state->beside & ~state->seconds) != 0};
}

struct standby_view core_view_standbys(const struct core *core, uint8_t vip)
{
    ASSERT(vip < core->config.vip_count);
    uint8_t holder = election_holder(core, vip);
    uint64_t others = members_live(core) & ~(holder == NODE_NONE ? 0 : BIT(holder));
    const uint32_t owner = tenancy_owner(core, vip, 0);
    const uint64_t cut_off = verify_results(core, vip).unverified | reach_cut_off_nodes(core, vip);
    struct standby_view ret = {};
    EACH_BIT (node, others & core->config.vips[vip].candidates & ~core->primaries[vip].seconds) {
        const struct record_vip *entry = members_entry(core, node, vip);
        if (entry == nullptr ||
            (lease_is_needed(core, vip) && !would_get_votes(core, vip, node, others)))
            continue;
        const uint8_t tier = election_tier(core, vip, node);
        const bool is_eligible = group_best(core, vip, ~BIT(node)) == node;
        const bool is_cut_off = (cut_off & BIT(node)) != 0;
        if (tier == TIER_HEALTHY && is_eligible && !is_cut_off && !tenancy_competes(entry, owner))
            ret.ready |= BIT(node);
        else if (tier == TIER_DRAINED
                     ? is_eligible
                     : tier == TIER_UNHEALTHY || is_cut_off || entry->state == VIP_FAULT ||
                           group_follows_role(core, vip))
            ret.excused |= BIT(node);
    }
    return ret;
}

bool core_is_dispensable(const struct core *core)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
        if (own_may_hold(core, vip) && !core->config.vips[vip].is_pooled &&
            core_view_standbys(core, vip).ready == 0)
            return false;
    return !lease_is_used(core);
}
