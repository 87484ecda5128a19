// SPDX-License-Identifier: MIT
/*
 * address: handles the keeper's reports on a VIP's addresses. A node starts and stops holding only
 * when the kernel has confirmed it [SPEC R64].
 */
#include "base/outbox.h"
#include "base/timing.h"
#include "detection/probes.h"
#include "holding/arbiter.h"
#include "holding/split_brain.h"
#include "holding/start.h"
#include "holding/vip.h"
#include "quorum/quorum.h"

#define ERRNO_EXISTS 17 /* EEXIST; the core includes no system headers */
#define ERRNO_TIME   62 /* ETIME: the deadline passed before the address was added */

/* Handles a stall of this node that outlasted the address's deadline. The peers consider this node
 * dead, and the keeper is removing the address [SPEC R37]. */
static void handle_overdue(struct core *core, uint8_t vip)
{
    vip_release(core, vip, NODE_NONE, core->mute ? REASON_MUTE : REASON_STALLED);
    start_after_outage(core);
}

static void handle_added(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    bool first = arbiter->state == VIP_CLAIMING;
    if (!arbiter->adding)
        return; /* the VIP was released meanwhile, and its removal is pending */
    arbiter->adding = false;
    arbiter->in_kernel = true;
    arbiter->fault_count = 0;
    arbiter->sole.retries = 0;
    arbiter->error = 0;
    if (first && vip_is_overdue(core, vip)) {
        handle_overdue(core, vip);
    } else if (first) {
        arbiter->successor_id = ID_NONE;
        core->counters.takeovers++;
        core->counters.handovers += arbiter->reason == REASON_PREFERRED ? 1 : 0;
        split_brain_update(core, vip);
        vip_set_state(core, vip, VIP_HOLDING, arbiter->reason);
        vip_announce_again(core, vip);
    }
}

static void handle_removed(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    if (!arbiter->removing)
        return;
    arbiter->removing = false;
    arbiter->in_kernel = false;
    arbiter->sole.lingers = false;
    arbiter->error = arbiter->state == VIP_FAULT ? arbiter->error : 0;
    arbiter->released_at = core->now;
    if (arbiter->state == VIP_RELEASING)
        vip_set_state(core, vip, VIP_STANDBY, arbiter->reason);
    else if (arbiter->state == VIP_FAULT)
        voter_on_release(core, vip, core->config.self);
}

/* Handles a failed removal, which is retried later. A claim is abandoned [SPEC R62, R69]. */
static void handle_remove_failed(struct core *core, uint8_t vip, int32_t error)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    if (!arbiter->removing)
        return;
    arbiter->removing = false;
    arbiter->in_kernel = true;
    arbiter->error = error;
    if (arbiter->state == VIP_CLAIMING)
        vip_set_state(core, vip, VIP_RELEASING, REASON_KERNEL_REFUSED);
}

/* Handles a request to add the addresses that reached the keeper too near the end of the lease, as
 * can happen on a busy host. Later votes extend the lease. The votes are kept until the kernel
 * confirms that any added address is removed. */
static void added_too_late(struct core *core, uint8_t vip)
{
    if (core->arbiters[vip].state != VIP_CLAIMING)
        vip_set_state(core, vip, VIP_RELEASING, REASON_MAJORITY_LOST);
    else if (!candidate_tries_again(core, vip))
        vip_withdraw(core, vip, REASON_MAJORITY_LOST);
}

/* Handles a failure to add the addresses. Some may already be in the kernel, so the node gives up
 * its votes and publishes the fault only after they are removed [SPEC R69]. */
static void handle_add_failed(struct core *core, uint8_t vip, int32_t error)
{
    if (!core->arbiters[vip].adding)
        return;
    const bool was_restoring = core->arbiters[vip].state == VIP_HOLDING;
    if (error == ERRNO_TIME && was_restoring && !lease_is_needed(core, vip)) {
        handle_overdue(core, vip); /* the previous deadline has passed; the kernel is fine */
        return;
    }
    vip_remove_addresses(core, vip);
    /* If the address was being restored, the VIP was held and now has to be released. */
    core->arbiters[vip].in_kernel = was_restoring;
    if (was_restoring)
        vip_publish_release(core, vip, NODE_NONE);
    if (error == ERRNO_TIME && lease_is_needed(core, vip)) {
        added_too_late(core, vip);
    } else {
        vip_fault(core, vip, error == ERRNO_EXISTS ? REASON_FOREIGN_OWNER : REASON_KERNEL_REFUSED,
                  error);
    }
}

/* Releases the VIP, and backs off before the next try. */
static void give_up(struct core *core, uint8_t vip, enum reason reason, int32_t error)
{
    vip_release(core, vip, NODE_NONE, reason);
    vip_fault(core, vip, reason, error);
}

/* Reports at most one removal per second, because a program may remove the address in a loop. */
static void report_removal(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    if (!mono_reached(core->now, arbiter->removal_reported))
        return;
    arbiter->removal_reported = mono_add(core->now, NS_PER_S);
    outbox_change(core, &(struct change){.type = CHANGE_VIP,
                                         .vip = vip,
                                         .node = NODE_NONE,
                                         .from = (uint8_t)arbiter->state,
                                         .to = (uint8_t)arbiter->state,
                                         .reason = REASON_FOREIGN_REMOVAL});
    vip_announce_again(core, vip);
}

/* Did the address expire because the lease was too near its end to renew the address's lifetime? */
static bool expired_with_lease(const struct core *core, uint8_t vip)
{
    return lease_is_needed(core, vip) && core->config.vips[vip].min_lease_left_ns != 0 &&
           mono_before(core->now, core->arbiters[vip].until) && !tally_has_time_to_add(core, vip);
}

/* Restores an address that another program removed, or claims the VIP again if too little of the
 * lease is left. */
static void handle_foreign_removal(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    if (arbiter->state == VIP_HOLDING && core->config.vips[vip].min_lease_left_ns != 0 &&
        !tally_has_time_to_add(core, vip)) {
        report_removal(core, vip);
        vip_release(core, vip, NODE_NONE, REASON_FOREIGN_REMOVAL);
        return;
    }
    vip_restore(core, vip);
    arbiter->adding = true;
    arbiter->requested_at = core->now;
    arbiter->reason = REASON_FOREIGN_REMOVAL;
    report_removal(core, vip);
}

/* Handles a lost address. The VIP counts as released only when a later removal is confirmed,
 * because an addition may still be queued for the keeper. */
static void handle_lost(struct core *core, uint8_t vip, enum address_change change)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    if (arbiter->state != VIP_HOLDING && !arbiter->adding)
        return;
    if (change == ADDRESS_LOST_FOREIGN) {
        arbiter->foreign_removals++;
        handle_foreign_removal(core, vip);
    } else if (change != ADDRESS_LOST_DEADLINE) {
        give_up(core, vip, change == ADDRESS_LOST_LINK ? REASON_LINK : REASON_FOREIGN_OWNER, 0);
    } else if (expired_with_lease(core, vip)) {
        vip_release(core, vip, NODE_NONE, REASON_MAJORITY_LOST);
    } else {
        handle_overdue(core, vip);
    }
}

void address_handle_report(struct core *core, const struct event *event)
{
    uint8_t vip = event->address.vip;
    ASSERT(vip < core->config.vip_count);
    int32_t error = event->address.error;

    switch (event->address.change) {
    case ADDRESS_ADDED:
        handle_added(core, vip);
        break;
    case ADDRESS_REMOVED:
        probes_on_removed(core);
        handle_removed(core, vip);
        break;
    case ADDRESS_ADD_FAILED:
        handle_add_failed(core, vip, error);
        break;
    case ADDRESS_REMOVE_FAILED:
        handle_remove_failed(core, vip, error);
        break;
    case ADDRESS_SHORTENED:
        core->arbiters[vip].sole.lingers = core->arbiters[vip].sole.is_ordered;
        break;
    case ADDRESS_LOST_DEADLINE:
    case ADDRESS_LOST_FOREIGN:
    case ADDRESS_LOST_LINK:
    case ADDRESS_LOST_CONFLICT:
        handle_lost(core, vip, event->address.change);
        break;
    }
}

/* Releases a VIP whose deadline has passed, without waiting for the keeper's report: another node
 * may hold it already [SPEC R37]. */
void address_deadline(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    if (arbiter->state == VIP_HOLDING && vip_is_overdue(core, vip))
        handle_overdue(core, vip);
    else if (arbiter->state == VIP_HOLDING && lease_is_needed(core, vip) &&
             tally_is_ending(core, vip))
        vip_release(core, vip, NODE_NONE, REASON_MAJORITY_LOST);
}

/* Handles a keeper that has not replied within one detection time. */
void address_timer(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    uint64_t waited_ns = mono_elapsed(core->now, arbiter->requested_at);
    if (waited_ns < timing_detection(core->config.interval_ns))
        return;
    if (arbiter->adding && arbiter->sole.is_ordered) {
        arbiter->requested_at = core->now; /* no other node is waiting for the VIP [SPEC R48] */
    } else if (arbiter->adding) {
        give_up(core, vip, REASON_KERNEL_SILENT, 0);
    } else if (arbiter->removing) {
        arbiter->requested_at = core->now;
        vip_send_request(core, vip, ACTION_ADDRESS_REMOVE);
    }
}
