// SPDX-License-Identifier: MIT
/*
 * conflict_probe: detects within seconds that an address conflict has ended [SPEC R83]. During a
 * conflict, each candidate probes the address that the foreign host used last. Silence proves less
 * if the host has never replied: one that does proxy ARP, for example, ignores probes.
 */
#include "base/outbox.h"
#include "conflicts/conflict.h"
#include "conflicts/verify.h"
#include "detection/probes.h"
#include "health/tenancy.h"
#include "holding/own.h"
#include "holding/vip.h"

/* The number of unanswered probes after which a host counts as gone. The second limit applies to a
 * host that has never replied. */
#define MISSES_MAX          3U
#define MISSES_UNPROVEN_MAX 8U

/* A peer that still sees the foreign host reports it at least this often. */
#define PEER_REPORT_NS (10 * NS_PER_S)

#define RETRY_NS NS_PER_S

/* A standby probes one address within the first time [SPEC R86]. Each other VIP delays its report
 * by the second [SPEC R85]. */
#define VERIFIED_WITHIN_NS (15 * NS_PER_S)
#define REPORT_TURN_NS     (2 * NS_PER_S)

/* A frame counts as a reply for this long after a probe. */
#define REPLY_NS (500 * NS_PER_MS)

/* Returns the delay after a reply, such that all nodes together send at most four probes a
 * second. */
static uint64_t probe_spacing_ns(const struct core *core)
{
    return span_max(core->size * NS_PER_S / 4, 2 * NS_PER_S);
}

/* Can this node probe? While claiming or in the fault state, it already sends probes [SPEC R66]. */
static bool can_probe(const struct core *core, uint8_t vip)
{
    const struct arbiter *arbiter = &core->arbiters[vip];
    return core->phase == PHASE_SERVING && !arbiter->link_down &&
           (arbiter->state == VIP_STANDBY || arbiter->state == VIP_HOLDING);
}

void conflict_probe_start(struct core *core, uint8_t vip)
{
    struct conflict *conflict = &core->conflicts[vip];
    const struct core_vip *config = &core->config.vips[vip];
    const bool is_seen = conflict->unknown_mac == conflict->mac;
    conflict->probe = (struct conflict_probe){.address = is_seen ? conflict->unknown_address : 0};
    /* If the MAC belongs to an unreachable cluster node, linkprobe.c probes it instead. */
    if (conflict->node == NODE_NONE && own_mac(core, vip) != MAC_NONE && !config->routed &&
        own_is_candidate(core, vip))
        conflict->probe.next = mono_add(core->now, RETRY_NS);
}

void conflict_probe_frame(struct core *core, const struct event *event)
{
    const uint8_t vip = event->frame.vip;
    const struct arbiter *arbiter = &core->arbiters[vip];
    struct conflict_probe *probe = &core->conflicts[vip].probe;
    const bool replies = probe->replies ||
                         (probe->misses > 0 && mono_elapsed(core->now, probe->sent) < REPLY_NS) ||
                         (arbiter->state == VIP_FAULT && arbiter->reason == REASON_ADDRESS_USED);
    conflict_probe_start(core, vip);
    probe->address = event->frame.address;
    probe->replies = replies;
    if (replies && probe->next.ns != 0)
        probe->next = mono_add(core->now, probe_spacing_ns(core));
}

/* Decides whether a host is gone, after all probes went unanswered. */
static bool is_gone(const struct core *core, struct conflict *conflict)
{
    if (conflict->probe.replies)
        return true;
    if (conflict->released_mac == conflict->mac) { /* it may just ignore probes */
        conflict->probe.next = (struct mono){};
        return false;
    }
    return conflict->seen.ns != 0 || mono_elapsed(core->now, conflict->last) >= PEER_REPORT_NS;
}

/* A standby's probe of the holder also draws a reply from any other host that has the address. */
static bool would_have_replied(const struct core *core, uint8_t vip, uint64_t silent_ns)
{
    uint64_t needed_ns = core->config.vips[vip].address_count * VERIFIED_WITHIN_NS;
    for (uint8_t other = 0; other < core->config.vip_count; other++)
        needed_ns += other != vip && core->arbiters[other].holder != NODE_NONE ? REPORT_TURN_NS : 0;
    return silent_ns > needed_ns && verify_results(core, vip).verified != 0;
}

/* A peer that never heard the former holder goes on reporting it after its death [SPEC R83]. */
static bool was_seen_since(const struct conflict *conflict, struct mono since)
{
    const uint64_t age_ns = conflict->node != NODE_NONE ? CONFLICT_REPORT_NS : 0;
    return mono_reached(conflict->seen, since) ||
           mono_reached(conflict->last, mono_add(since, age_ns));
}

bool conflict_lasts(const struct core *core, uint8_t vip, struct mono now)
{
    const struct conflict *conflict = &core->conflicts[vip];
    const struct arbiter *arbiter = &core->arbiters[vip];
    if (conflict->mac == MAC_NONE || arbiter->holder == NODE_NONE)
        return conflict->mac != MAC_NONE;
    /* Before its claim, the holder probed a vacant address or the silent node [SPEC R66, R74]. */
    const bool was_probed = arbiter->reason == REASON_VACANT || conflict->node != NODE_NONE;
    if (was_probed && !was_seen_since(conflict, arbiter->holder_since))
        return false;
    return !would_have_replied(core, vip, mono_elapsed(now, conflict->last));
}

bool conflict_probe_step(struct core *core, uint8_t vip)
{
    struct conflict_probe *probe = &core->conflicts[vip].probe;
    if (!mono_reached(core->now, conflict_probe_deadline(core, vip)))
        return false;
    probe->next = mono_add(core->now, RETRY_NS);
    if (!can_probe(core, vip)) {
        probe->misses = 0;
        return false;
    }
    if (probe->misses >= (probe->replies ? MISSES_MAX : MISSES_UNPROVEN_MAX))
        return is_gone(core, &core->conflicts[vip]);
    struct action *action = outbox_action(core, ACTION_VERIFY);
    action->address.vip = vip;
    action->address.index =
        probe->address < core->config.vips[vip].address_count ? probe->address : 0;
    action->address.holder = core->arbiters[vip].holder;
    probe->sent = core->now;
    probe->misses++;
    probes_await(core, vip, PURPOSE_CONFLICT, RETRY_NS);
    return false;
}

struct mono conflict_probe_deadline(const struct core *core, uint8_t vip)
{
    const struct conflict *conflict = &core->conflicts[vip];
    if (conflict->mac == MAC_NONE || conflict->probe.next.ns == 0)
        return MONO_NEVER;
    return probes_wait_ends(core, vip, PURPOSE_CONFLICT, conflict->probe.next);
}

/*
 * Probing after a reload ("vetting"): a reload can give a held VIP new addresses, which no claim
 * has probed. They are probed after being added, and their announcement is delayed. If the default
 * gateway has one of them, the holder releases the VIP, because defending that address would cut
 * off the network [SPEC R88].
 */

/* No client waits for these probes, so they last much longer than those of a claim: 2 s in all. */
#define VETTING_PROBES   6U
#define FIRST_SPACING_NS (50 * NS_PER_MS) /* doubles after each probe */
#define LAST_WAIT_NS     (450 * NS_PER_MS)

/* The announcements wait this long, for the replies to the first half of the probes. */
#define ANNOUNCE_DELAY_NS (500 * NS_PER_MS)

struct mono conflict_vet_start(struct core *core, uint8_t vip)
{
    struct vetting *vetting = &core->conflicts[vip].vetting;
    if (own_mac(core, vip) == MAC_NONE || !own_is_candidate(core, vip) ||
        tenancy_is_unused(core, vip))
        return core->now;
    vetting->probes_left = VETTING_PROBES;
    vetting->next = core->now;
    vetting->runs = true;
    probes_cancel(core, vip, PURPOSE_VETTING);
    return mono_add(core->now, ANNOUNCE_DELAY_NS);
}

void conflict_vet_router(struct core *core, uint8_t vip)
{
    struct vetting *vetting = &core->conflicts[vip].vetting;
    if (!vetting->runs)
        return;
    vetting->has_failed = true;
    if (core->arbiters[vip].state == VIP_HOLDING) {
        vip_remove_addresses(core, vip);
        vip_fault(core, vip, REASON_ADDRESS_USED, 0);
    }
}

void conflict_vet_step(struct core *core, uint8_t vip)
{
    struct vetting *vetting = &core->conflicts[vip].vetting;
    enum vip_state state = core->arbiters[vip].state;
    vetting->has_failed &= state != VIP_HOLDING;
    if (!vetting->runs || !mono_reached(core->now, vetting->next))
        return;
    if (probes_is_pending(core, vip, PURPOSE_VETTING)) {
        if (vetting->probes_left >= VETTING_PROBES / 2)
            vip_announce_at(core, vip, mono_add(core->now, ANNOUNCE_DELAY_NS));
        return;
    }
    if (vetting->probes_left == 0) {
        vetting->runs = false;
        return;
    }
    const uint64_t wait_ns = vetting->probes_left > 1
                                 ? FIRST_SPACING_NS << (VETTING_PROBES - vetting->probes_left)
                                 : LAST_WAIT_NS;
    vetting->next = mono_add(core->now, wait_ns);
    vetting->probes_left--;
    if (state == VIP_STANDBY || state == VIP_HOLDING) {
        vip_send_request(core, vip, ACTION_PROBE);
        probes_await(core, vip, PURPOSE_VETTING, wait_ns);
    }
}

struct mono conflict_vet_deadline(const struct core *core, uint8_t vip)
{
    const struct vetting *vetting = &core->conflicts[vip].vetting;
    return vetting->runs ? probes_wait_ends(core, vip, PURPOSE_VETTING, vetting->next) : MONO_NEVER;
}
