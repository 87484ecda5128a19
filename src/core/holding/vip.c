// SPDX-License-Identifier: MIT
/*
 * vip: the operations on one VIP: state changes, orders to the keeper, releases, faults and
 * announcements [SPEC R62, R64, R80].
 */
#include "holding/vip.h"

#include "base/outbox.h"
#include "base/timing.h"
#include "common/array.h"
#include "common/sole.h"
#include "core/view.h"
#include "election/delay.h"
#include "holding/own.h"
#include "holding/preserve.h"
#include "membership/members.h"
#include "quorum/quorum.h"

static void init(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    *arbiter = (struct arbiter){.reason = REASON_STARTED};
    arbiter->elected = NODE_NONE;
    arbiter->holder = NODE_NONE;
    arbiter->released_to = NODE_NONE;
    arbiter->successor_id = ID_NONE;
    arbiter->refused = NODE_NONE;
    arbiter->contender = NODE_NONE;
    arbiter->vacant_since = MONO_NEVER;
    arbiter->deaf_since = MONO_NEVER;
    arbiter->holder_since = arbiter->unheld_since = core->now;
    arbiter->announce_next = MONO_NEVER;
    preserve_init(core, vip);
}

static void forget_nodes(struct arbiter *arbiter, const struct core_reload *reload)
{
    /* A removed node may keep holding the VIP unnoticed, so probe the address before the next claim
     * unless another holder is seen [SPEC R66]. */
    arbiter->ever_held &= reload->nodes == 0;
    arbiter->elected = node_after_reload(reload, arbiter->elected);
    arbiter->holder = node_after_reload(reload, arbiter->holder);
    arbiter->released_to = node_after_reload(reload, arbiter->released_to);
    arbiter->refused = node_after_reload(reload, arbiter->refused);
    arbiter->contender = node_after_reload(reload, arbiter->contender);
    arbiter->claimants &= ~reload->nodes;
    arbiter->contenders &= ~reload->nodes;
    arbiter->released &= ~reload->nodes;
    arbiter->yielded &= ~reload->nodes;
    arbiter->seen &= ~reload->nodes;
    arbiter->unlisted &= ~reload->nodes;
    arbiter->rejoin.unreached &= ~reload->nodes;
}

void vip_reload(struct core *core, const struct core_reload *reload)
{
    for (uint8_t vip = 0; vip < VIPS_MAX; vip++) {
        if ((reload->vips & BIT(vip)) != 0) {
            init(core, vip);
            continue;
        }
        forget_nodes(&core->arbiters[vip], reload);
        preserve_reload(core, vip, reload);
    }
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        core->introductions[node].sent_to &= ~reload->nodes;
        if ((reload->nodes & BIT(node)) != 0)
            core->introductions[node] = (struct introduction){};
    }
    core->phases.stop_vips &= ~reload->vips;
    core->retired = 0;
}

/* A foreign host announces its release before it removes the addresses, which may take this
 * long. */
#define FOREIGN_REMOVAL_NS NS_PER_S

bool vip_is_being_freed(const struct core *core, uint8_t vip)
{
    return is_recent(core->now, core->arbiters[vip].freed, FOREIGN_REMOVAL_NS);
}

void vip_set_state(struct core *core, uint8_t vip, enum vip_state state, enum reason reason)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    arbiter->reason = reason;
    if (arbiter->state == state)
        return;
    if (state == VIP_HOLDING)
        arbiter->held_since = core->now;
    uint8_t other =
        state == VIP_CLAIMING || state == VIP_HOLDING ? arbiter->holder : arbiter->released_to;
    struct change change = {.type = CHANGE_VIP,
                            .vip = vip,
                            .node = other == core->config.self ? NODE_NONE : other,
                            .from = (uint8_t)arbiter->state,
                            .to = (uint8_t)state,
                            .reason = reason,
                            .error = arbiter->error};
    __builtin_memcpy(change.mac, arbiter->answered_mac, sizeof change.mac);
    outbox_change(core, &change);
    if (state != VIP_HOLDING) {
        arbiter->assigned = ASSIGNED_UNKNOWN;
        arbiter->announce_from = (struct mono){};
    } else {
        core->phases.is_booting = false;
    }
    arbiter->state = state;
    arbiter->silent_until = (struct mono){};
    if (state == VIP_CLAIMING || state == VIP_HOLDING)
        own_report_link(core, vip);
    arbiter->contender = NODE_NONE;
    arbiter->has_searched = false;
    core->dirty = true;
    own_compose(core);
    if (!own_may_hold(core, vip) && (state == VIP_STANDBY || state == VIP_FAULT))
        voter_on_release(core, vip, core->config.self);
}

void vip_report_wait(struct core *core, uint8_t vip, uint8_t holder, enum reason reason)
{
    if (core->arbiters[vip].state == VIP_STANDBY) {
        outbox_change(core, &(struct change){.type = CHANGE_VIP,
                                             .vip = vip,
                                             .node = holder,
                                             .from = VIP_STANDBY,
                                             .to = VIP_STANDBY,
                                             .reason = reason});
    }
}

/* Returns the time from a heartbeat until peers may declare this node dead [SPEC R3, R145]. */
static uint64_t lifetime_ns(const struct core *core)
{
    uint64_t interval_ns = core->config.interval_ns;
    uint64_t next_ns = core->draft.next_ms * NS_PER_MS;
    return timing_lifetime(interval_ns) + (next_ns > interval_ns ? next_ns - interval_ns : 0);
}

/* Sends the keeper a request. The deadline in it is the end of the lease, or else the time at which
 * peers may declare this node dead. */
void vip_send_request(struct core *core, uint8_t vip, enum action_type type)
{
    struct action *action = outbox_action(core, type);
    action->address.vip = vip;
    action->address.index = ALL_ADDRESSES;
    action->address.epoch = type == ACTION_ADDRESS_ADD ? core->arbiters[vip].epoch : 0;
    action->address.until = lease_is_needed(core, vip) ? tally_until(core, vip)
                                                       : mono_add(core->now, lifetime_ns(core));
    if (type == ACTION_ADDRESS_ADD || type == ACTION_DEADLINE)
        core->arbiters[vip].until = action->address.until;
}

bool vip_is_overdue(const struct core *core, uint8_t vip)
{
    const struct arbiter *arbiter = &core->arbiters[vip];
    uint64_t longer_ns = arbiter->sole.is_ordered ? SOLE_NS : 0;
    return mono_reached(core->now, mono_add(arbiter->until, longer_ns));
}

/* Extends the addresses' deadline unless it has expired. In that case the keeper is already
 * removing them, and this node must not believe that it still has them [SPEC R37]. */
void vip_extend_deadline(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    if (vip_is_overdue(core, vip))
        return;
    arbiter->until_before = arbiter->until;
    arbiter->extended = core->now;
    vip_send_request(core, vip, ACTION_DEADLINE);
}

/* Extends the addresses' deadlines according to the votes received in this step. */
void vip_extend_leases(struct core *core)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
        if (candidate_only_extends(core, vip))
            vip_extend_deadline(core, vip);
}

/* Reverts the deadlines of the previous step, whose datagrams could not be sent [SPEC R64]. */
void vip_retain_former_deadlines(struct core *core)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        struct arbiter *arbiter = &core->arbiters[vip];
        if (arbiter->extended.ns == core->now.ns)
            arbiter->until = arbiter->until_before;
    }
}

void vip_restore(struct core *core, uint8_t vip)
{
    struct action *action = outbox_action(core, ACTION_ADDRESS_ADD);
    action->address.vip = vip;
    action->address.epoch = core->arbiters[vip].epoch;
    action->address.until = core->arbiters[vip].until;
}

void vip_fault(struct core *core, uint8_t vip, enum reason reason, int32_t error)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    arbiter->error = error;
    arbiter->fault_count++;
    uint64_t backoff_ns = reason_has_mac(reason) ? NS_PER_S : timing_backoff(arbiter->fault_count);
    arbiter->faulted = core->now;
    arbiter->retry_at = mono_add(core->now, backoff_ns);
    arbiter->probe_rounds = 0;
    vip_set_state(core, vip, VIP_FAULT, reason);
}

/* Quorum mode: gives up a claim that gets no lease. */
void vip_withdraw(struct core *core, uint8_t vip, enum reason reason)
{
    candidate_withdraw(core, vip);
    vip_set_state(core, vip, own_may_hold(core, vip) ? VIP_RELEASING : VIP_STANDBY, reason);
}

void vip_note_assigned(struct core *core, uint8_t vip, enum assigned assigned)
{
    ASSERT(vip < core->config.vip_count && assigned < ASSIGNED_COUNT);
    if (core->arbiters[vip].state == VIP_HOLDING)
        core->arbiters[vip].assigned = assigned;
}

void vip_remove_addresses(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    arbiter->removing = true;
    arbiter->adding = false;
    arbiter->sole.is_ordered = false;
    arbiter->isolated_until = (struct mono){};
    arbiter->requested_at = core->now;
    arbiter->announce_next = MONO_NEVER;
    vip_send_request(core, vip, ACTION_ADDRESS_REMOVE);
}

/* Makes the records say that this node had the VIP, so that a holder that missed it announces the
 * VIP again [SPEC R67]. */
void vip_publish_release(struct core *core, uint8_t vip, uint8_t to)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    arbiter->successor_id = core->config.nodes[to == NODE_NONE ? core->config.self : to].id;
    arbiter->successor_until =
        mono_add(core->now, 2 * timing_idle_interval(core->config.interval_ns, core->size));
}

/* An isolated node has returned only when it meets another holder. All delays start together, or
 * `spread` would take its share from whichever holder it met first. */
static void note_return(struct core *core)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
        delay_start(core, vip);
}

/* Starts releasing the VIP to `to`, or NODE_NONE. The kernel's confirmation completes it. */
void vip_release(struct core *core, uint8_t vip, uint8_t to, enum reason reason)
{
    if (own_is_isolated(core, vip))
        note_return(core);
    const bool is_claimed = to != NODE_NONE && entry_claims_or_holds(members_entry(core, to, vip));
    core->arbiters[vip].last_release =
        (struct release){.incarnation = is_claimed ? core->members[to].record.incarnation : 0,
                         .motives = own_motives(core, vip)};
    core->arbiters[vip].released_to = to;
    vip_publish_release(core, vip, to);
    preserve_release(core, vip, reason);
    vip_remove_addresses(core, vip);
    vip_set_state(core, vip, VIP_RELEASING, reason);
}

/* The schedule of announcements after a failover, a conflict or a stall [SPEC R80]. */
static const uint64_t announce_ns[] = {0, 50 * NS_PER_MS, 200 * NS_PER_MS, 1100 * NS_PER_MS,
                                       5 * NS_PER_S};

#define ANNOUNCE_STEPS ARRAY_SIZE(announce_ns)

/* The number of repeats that closely follow the first announcement. Switches limit ARP packets per
 * second, so these count against the same budget. */
#define QUICK_REPEATS 2U

/* Returns when the next announcement is allowed. A node that was receiving no traffic would take
 * the clients from a holder that it has not heard yet, and reset their connections [SPEC R78]. A
 * new address may be the default gateway's [SPEC R88]. */
static struct mono may_announce_at(const struct arbiter *arbiter)
{
    return mono_max(arbiter->silent_until, arbiter->announce_from);
}

static void send_announcement(struct core *core, uint8_t vip, uint16_t index, bool is_repeat)
{
    struct action *action = outbox_action(core, ACTION_ANNOUNCE);
    action->address.vip = vip;
    action->address.index = index;
    action->address.is_repeat = is_repeat;
}

void vip_announce(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    if (mono_before(core->now, may_announce_at(arbiter))) {
        arbiter->announce_next = may_announce_at(arbiter);
        return;
    }
    send_announcement(core, vip, ALL_ADDRESSES,
                      arbiter->vip_announce > 0 && arbiter->vip_announce <= QUICK_REPEATS);
    uint64_t wait_ns = core->config.vips[vip].announce_refresh_ns;
    arbiter->vip_announce++;
    if (arbiter->vip_announce < ANNOUNCE_STEPS)
        wait_ns = announce_ns[arbiter->vip_announce] - announce_ns[arbiter->vip_announce - 1];
    else
        arbiter->vip_announce = ANNOUNCE_STEPS;
    /* Clients that ask for the address may get the reply of a silent holder's kernel [SPEC R49]. */
    if (core->leftovers[vip].nodes != 0 && leftover_has_replied(&core->leftovers[vip]) &&
        wait_ns > NS_PER_S)
        wait_ns = NS_PER_S;
    arbiter->announce_next = mono_add(core->now, wait_ns);
}

/* Announces one address, or ALL_ADDRESSES, once. If that must wait, the whole series follows. */
void vip_announce_once(struct core *core, uint8_t vip, uint16_t index)
{
    if (mono_before(core->now, may_announce_at(&core->arbiters[vip]))) {
        vip_announce_again(core, vip);
        return;
    }
    send_announcement(core, vip, index, false);
}

/* Restarts the announcements at `at`, and allows none before then. */
void vip_announce_at(struct core *core, uint8_t vip, struct mono at)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    if (arbiter->state != VIP_HOLDING)
        return;
    arbiter->vip_announce = 0;
    arbiter->announce_from = mono_max(arbiter->announce_from, at);
    arbiter->announce_next = arbiter->announce_from;
}

/* Allows no announcement before `until`, not even the first one of a VIP that is being added. What
 * has been postponed is not postponed again, so that no series of calls can silence a holder. */
void vip_postpone_announcements(struct core *core, uint8_t vip, struct mono until)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    if (mono_before(arbiter->announce_from, mono_min(core->now, arbiter->announce_next)))
        arbiter->announce_from = until;
}

/* Holds all announcements back until then; 0 ends that. */
void vip_listen_until(struct core *core, uint8_t vip, struct mono until)
{
    core->arbiters[vip].silent_until = until;
}

/* Restarts the announcements, because neighbours may have learnt another MAC. */
void vip_announce_again(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    if (arbiter->state != VIP_HOLDING)
        return;
    arbiter->vip_announce = 0;
    vip_announce(core, vip);
}

/* The epoch is a logical clock that each new holder of a routed VIP advances [SPEC E1]. A dead
 * holder's route stays until its BGP session times out, so the new route must outrank it. */

void vip_update_epoch(struct core *core, uint8_t node)
{
    uint32_t heard = core->members[node].record.epoch;
    if (heard > core->epoch)
        core->epoch = heard;
}

void vip_epoch_begin(struct core *core, uint8_t vip)
{
    bool routed = core->config.vips[vip].routed;
    if (routed && core->epoch < UINT32_MAX)
        core->epoch++;
    core->arbiters[vip].epoch = routed ? core->epoch : 0;
}

uint32_t core_epoch(const struct core *core)
{
    return core->epoch;
}

uint64_t core_view_occupied(const struct core *core, uint8_t vip)
{
    uint64_t ret = 0;
    for (uint8_t node = 0; node < core->config.node_count; node++)
        if ((core->links[node].occupied & BIT(vip)) != 0 && members_is_live(core, node))
            ret |= BIT(node);
    return ret;
}
