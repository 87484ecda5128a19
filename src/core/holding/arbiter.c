// SPDX-License-Identifier: MIT
/*
 * arbiter: the state machine of one VIP on this node.
 *
 *   standby -> claiming -> holding -> releasing -> standby;  fault when the kernel refuses
 *
 * An elected node claims the VIP, adds the addresses once no other node holds it, and is the holder
 * when the kernel has confirmed them. In quorum mode it also needs the votes of a majority, and
 * holds only while they are valid [SPEC R60..R68].
 */
#include "holding/arbiter.h"

#include "base/outbox.h"
#include "base/timing.h"
#include "detection/probes.h"
#include "election/election.h"
#include "election/group.h"
#include "election/shared_failure.h"
#include "health/tenancy.h"
#include "holding/own.h"
#include "holding/sole.h"
#include "holding/split_brain.h"
#include "holding/stopping.h"
#include "holding/vip.h"
#include "holding/wait.h"
#include "membership/macs.h"
#include "membership/members.h"
#include "quorum/quorum.h"

static enum reason holder_reason(const struct core *core, uint8_t vip)
{
    const struct arbiter *arbiter = &core->arbiters[vip];
    if (arbiter->holder == NODE_NONE) {
        bool is_first_report = arbiter->holder_since.ns == core->started_at.ns;
        return is_first_report && arbiter->state != VIP_HOLDING ? REASON_HEARD : REASON_VACANT;
    }
    if (arbiter->holder == core->config.self)
        return arbiter->reason;
    enum reason gone = members_why_holder_is_gone(core, vip, arbiter->holder);
    return gone != REASON_NONE ? gone : REASON_HANDED_OVER;
}

/* Reports a change of holder, and tracks how long the VIP has had none [SPEC R35]. */
static void observe_holder(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    /* While a failover is delayed, the silent holder may still be serving [SPEC R76]. */
    if (!election_is_vacant(core, vip, 0) || why_failover_waits(core, vip) != REASON_NONE)
        arbiter->vacant_since = MONO_NEVER;
    else if (arbiter->vacant_since.ns == MONO_NEVER.ns)
        arbiter->vacant_since = core->now;
    uint8_t holder = election_holder(core, vip);
    arbiter->ever_held |= holder != NODE_NONE;
    arbiter->unheld_since =
        holder != NODE_NONE ? MONO_NEVER : mono_min(arbiter->unheld_since, core->now);
    /* A node that resumes after a stall may report a VIP that it has long lost. */
    const uint64_t holders = members_receiving_holders(core, vip);
    if (holder != NODE_NONE &&
        (holders == 0 || (arbiter->holder != NODE_NONE && (holders & BIT(arbiter->holder)) != 0)))
        return;
    bool is_claimed = holder == NODE_NONE && arbiter->vacant_since.ns == MONO_NEVER.ns;
    bool is_change = holder != NODE_NONE ||
                     mono_elapsed(core->now, arbiter->vacant_since) >= core->config.interval_ns;
    if (holder == arbiter->holder || is_claimed || !is_change)
        return; /* nothing to report yet during a failover */
    enum reason reason = holder_reason(core, vip);
    struct change change = {.type = CHANGE_HOLDER,
                            .vip = vip,
                            .node = NODE_NONE,
                            .from = arbiter->holder,
                            .to = holder,
                            .reason = reason};
    __builtin_memcpy(change.mac, arbiter->answered_mac, sizeof change.mac);
    if (holder != NODE_NONE && holder != core->config.self)
        macs_to_bytes(macs_for_vip(core, holder, vip), change.holder_mac);
    outbox_change(core, &change);
    if (arbiter->state == VIP_STANDBY && holder != NODE_NONE)
        arbiter->reason = reason;
    arbiter->holder = holder;
    arbiter->holder_since = core->now;
}

static bool may_lack_votes(const struct core *core, uint8_t vip, uint8_t claimant)
{
    if (prospect_is_divided(core, claimant) || !tally_is_renewed(core, vip))
        return true;
    /* A holder whose check has failed releases the VIP even to a claimant that cannot win, because
     * a third node can then take over. */
    return !group_fitness(core, vip).has_failed && prospect_is_out_of_reach(core, vip, claimant);
}

/* Would a switchover to this claimant disrupt the clients? [SPEC R68, R79, R93, R105] */
static bool move_would_disrupt(const struct core *core, uint8_t vip, uint8_t claimant)
{
    uint8_t tier = election_tier(core, vip, core->config.self);
    bool is_ready = members_entry(core, core->config.self, vip)->ready != VIP_READY_NO;
    bool is_recovering = is_ready && shared_failure_defers_release(core, vip, claimant);
    bool may_lose = is_ready && tier <= election_tier(core, vip, claimant) &&
                    lease_is_needed(core, vip) && may_lack_votes(core, vip, claimant);
    return is_recovering || may_lose || split_brain_is_deaf(core, claimant) ||
           prospect_is_refused(core, vip, claimant);
}

/* Is a planned move due, but the election too fresh to act on? After a stall the peers' reactions
 * may still be queued, so they are read first [SPEC R31, R62]. */
static bool is_settling(const struct core *core, uint8_t vip)
{
    return core->arbiters[vip].elected != core->config.self &&
           (core->has_backlog || mono_before(core->now, core->arbiters[vip].settled_at));
}

static void step_holding(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    split_brain_update(core, vip);
    /* In quorum mode only leases decide, because a record that says "holding" may be stale. */
    uint8_t contender = lease_is_needed(core, vip) ? NODE_NONE : split_brain_winner(core, vip);
    if (contender != NODE_NONE) {
        vip_release(core, vip, contender, REASON_BETTER_HOLDS);
        return;
    }
    if (arbiter->link_down) {
        vip_release(core, vip, arbiter->elected, REASON_LINK);
        return;
    }
    uint8_t elected = arbiter->elected;
    if (elected == core->config.self || stopping_keeps_vip(core, vip))
        return;
    /* Waiting for a claim would send clients to whatever else has the port [SPEC R133]. */
    if (tenancy_is_lost(core, vip)) {
        vip_release(core, vip, elected, REASON_ROLE_LOST);
        return;
    }
    const bool lacks_role = group_fitness(core, vip).lacks_role;
    if (elected != NODE_NONE && members_entry(core, elected, vip)->state != VIP_CLAIMING)
        return;
    if (lacks_role || own_is_cut_off(core, vip)) {
        vip_release(core, vip, elected, lacks_role ? REASON_ROLE_LOST : REASON_CUT_OFF);
        return;
    }
    if (is_settling(core, vip))
        return;
    if (elected == NODE_NONE) {
        /* A node that cannot send keeps the VIP until the address's deadline [SPEC R64]. */
        if (!own_cannot_send(core))
            vip_release(core, vip, NODE_NONE, arbiter->readiness.reason);
    } else if (!move_would_disrupt(core, vip, elected)) {
        vip_release(core, vip, elected, REASON_BETTER_CLAIMS);
    }
}

static void release_again(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    if (arbiter->in_kernel && !arbiter->removing &&
        mono_elapsed(core->now, arbiter->requested_at) >= core->config.interval_ns) {
        arbiter->removing = true;
        arbiter->requested_at = core->now;
        vip_send_request(core, vip, ACTION_ADDRESS_REMOVE);
    }
}

static void retry_after_fault(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    if (reason_has_mac(arbiter->reason)) {
        claim_probe_again(core, vip);
        return;
    }
    /* A retry before the back-off has ended does not lengthen the next back-off [SPEC R69]. */
    if (mono_before(core->now, arbiter->retry_at) && arbiter->fault_count > 0) {
        arbiter->fault_count--;
        arbiter->sole.retries++;
    }
    vip_set_state(core, vip, VIP_STANDBY, REASON_RETRY);
}

static struct mono retry_due(const struct core *core, uint8_t vip)
{
    return probes_wait_ends(core, vip, PURPOSE_CLAIM, sole_retry_at(core, vip));
}

static void run_timers(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    if (arbiter->state == VIP_HOLDING && mono_reached(core->now, arbiter->announce_next))
        vip_announce(core, vip);
    if (arbiter->state == VIP_FAULT && !arbiter->removing && !arbiter->in_kernel &&
        mono_reached(core->now, retry_due(core, vip)))
        retry_after_fault(core, vip);
    address_timer(core, vip);
}

void arbiter_step(struct core *core, uint8_t vip, bool timer)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    sole_step(core, vip);
    if (timer)
        run_timers(core, vip);
    split_brain_judge_deafness(core, vip);
    claim_end_backoff(core, vip);
    wait_elect(core, vip);
    switch (arbiter->state) {
    case VIP_STANDBY:
        claim_begin(core, vip);
        break;
    case VIP_CLAIMING:
        claim_step(core, vip);
        break;
    case VIP_HOLDING:
        step_holding(core, vip);
        break;
    case VIP_RELEASING:
    case VIP_FAULT:
        release_again(core, vip);
        break;
    case VIP_STATE_COUNT:
        break;
    }
    if (lease_is_needed(core, vip) && own_holds_or_adds(core, vip))
        candidate_renew(core, vip);
    wait_elect(core, vip);
    observe_holder(core, vip);
    claim_end_fault(core, vip);
}

/* Returns `at` if it is still to come and precedes `deadline`. */
static struct mono earlier_if_pending(const struct core *core, struct mono deadline, struct mono at)
{
    return mono_before(core->now, at) ? mono_min(deadline, at) : deadline;
}

static struct mono probe_due(const struct core *core, uint8_t vip)
{
    return probes_wait_ends(core, vip, PURPOSE_CLAIM, core->arbiters[vip].probe_next);
}

struct mono arbiter_deadline(const struct core *core, uint8_t vip)
{
    const struct arbiter *arbiter = &core->arbiters[vip];
    const uint64_t detection_ns = timing_detection(core->config.interval_ns);
    struct mono deadline = candidate_deadline(core, vip);
    if (arbiter->adding || arbiter->removing)
        deadline = mono_min(deadline, mono_add(arbiter->requested_at, detection_ns));
    if (arbiter->deaf_since.ns != MONO_NEVER.ns && arbiter->state == VIP_HOLDING)
        deadline = mono_min(deadline, split_brain_yields_at(core, vip));
    deadline = earlier_if_pending(core, deadline, arbiter->sole.probed_until);
    deadline = earlier_if_pending(core, deadline, core->dissents[vip].awaits_mate);
    if (core->tenancies[vip].has_returned)
        deadline = earlier_if_pending(core, deadline, core->tenancies[vip].former_until);
    if (arbiter->refused != NODE_NONE)
        deadline = earlier_if_pending(core, deadline, arbiter->refused_until);
    if (arbiter->holder != NODE_NONE && arbiter->vacant_since.ns != MONO_NEVER.ns)
        deadline = mono_min(deadline, mono_add(arbiter->vacant_since, core->config.interval_ns));
    switch (arbiter->state) {
    case VIP_STANDBY:
        if (arbiter->elected == core->config.self)
            deadline = mono_min(deadline, wait_for_claim(core, vip).until);
        deadline = earlier_if_pending(core, deadline, own_awaits_checks(core, vip));
        if (arbiter->released_to != NODE_NONE)
            deadline = mono_min(deadline, claim_successor_deadline(core, vip));
        return deadline;
    case VIP_CLAIMING:
        if (arbiter->adding || arbiter->removing)
            return deadline;
        if (claim_waits_for(core, vip) != NODE_NONE) {
            deadline = mono_min(deadline, arbiter->claim_next);
            deadline = earlier_if_pending(core, deadline, claim_contest_deadline(core, vip));
        } else if (claim_must_read_first(core, vip)) {
            /* The timer fires once all queued datagrams have been read. With `now`, each of them
             * would postpone it. */
            deadline = mono_min(deadline, core->judged);
        } else if (mono_before(core->now, probe_due(core, vip)) ||
                   mono_before(core->judged, core->now)) { /* read the sockets first */
            deadline = mono_min(deadline, probe_due(core, vip));
        }
        return deadline;
    case VIP_HOLDING:
        deadline = earlier_if_pending(core, deadline, arbiter->isolated_until);
        if (is_settling(core, vip))
            deadline = mono_min(deadline, mono_max(core->now, arbiter->settled_at));
        return mono_min(deadline, arbiter->announce_next);
    case VIP_RELEASING:
    case VIP_FAULT:
        if (arbiter->removing)
            return deadline;
        if (arbiter->in_kernel)
            return mono_min(deadline, mono_add(arbiter->requested_at, core->config.interval_ns));
        return mono_min(deadline, retry_due(core, vip));
    case VIP_STATE_COUNT:
        break;
    }
    return deadline;
}
