// SPDX-License-Identifier: MIT
/*
 * leftover: whether a silent node's kernel still has a VIP's addresses, which outlive a killed or
 * frozen daemon. Each VIP has one mark. It is set when a node that has the VIP falls silent, and
 * while that node stays silent, only unanswered probes or the addresses' lifetime clear it. Nothing
 * that another node does can say anything about that kernel [SPEC R49].
 */
#include "conflicts/leftover.h"

#include "base/outbox.h"
#include "common/sole.h"
#include "conflicts/linkprobe.h"
#include "conflicts/verify.h"
#include "detection/probes.h"
#include "detection/suspicion.h"
#include "election/election.h"
#include "election/group.h"
#include "holding/own.h"
#include "holding/vip.h"
#include "membership/macs.h"
#include "membership/members.h"

/* The unanswered probes that clear the mark. The first number applies if the kernel has never
 * replied. A suspicion has time for that many, so a dead host delays no failover. */
#define MISSES_OF_DEAD_HOST 4U
#define MISSES_AFTER_REPLY  8U

/* The time between probes while the kernel replies, or while silence would prove nothing. */
#define SLOW_SPACING_NS (500 * NS_PER_MS)

/* The shortest wait after a reply, so that a short interval does not flood the link. */
#define AFTER_REPLY_MIN_NS (50 * NS_PER_MS)

/* Probes become slow after this many attempts in which no other host replied either. */
#define DOUBTS_MAX 6U

/* The keeper reports a neighbour's reply only with the next request, so the reply is known this
 * many attempts later. */
#define REPORT_LAG 2U

/* In available mode, an address without a lifetime counts for this long. */
#define UNLIMITED_NS NS_PER_M

/* May the node have extended the addresses' lifetime, because nobody could replace it? [SPEC R48]
 */
static bool was_sole(const struct core *core, uint8_t vip, uint8_t node)
{
    return (core->members[node].record.states & RECORD_SOLE) != 0 && !lease_is_needed(core, vip) &&
           !core->config.vips[vip].is_pooled;
}

static uint64_t dead_nodes(const struct core *core, uint64_t nodes)
{
    EACH_BIT (node, nodes)
        nodes &= core->members[node].state == MEMBER_DEAD ? nodes : ~BIT(node);
    return nodes;
}

/* Returns when the addresses must have expired on a node that was dead at `died`. The margin allows
 * for the kernel's coarse timers. */
static struct mono lifetime_ends_after(const struct core *core, uint8_t vip, uint8_t node,
                                       struct mono died)
{
    uint64_t lifetime_ns = core->config.vips[vip].kernel_lease_ns;
    if (lifetime_ns == 0 && lease_is_needed(core, vip))
        return MONO_NEVER;
    if (lifetime_ns == 0)
        lifetime_ns = UNLIMITED_NS;
    if (was_sole(core, vip, node))
        lifetime_ns = span_max(lifetime_ns, SOLE_NS);
    return mono_add(died, lifetime_ns + lifetime_ns / 8 + NS_PER_S);
}

static struct mono lifetime_ends(const struct core *core, uint8_t vip, uint8_t node)
{
    return lifetime_ends_after(core, vip, node, core->members[node].died);
}

bool leftover_may_predate_start(const struct core *core, uint8_t vip)
{
    if (!lease_is_needed(core, vip))
        return false;
    EACH_BIT (node, core->config.vips[vip].candidates & members_peers(core))
        if (core->members[node].state == MEMBER_UNKNOWN &&
            mono_before(core->now, lifetime_ends_after(core, vip, node, core->started_at)))
            return true;
    return false;
}

/*
 * Might a silent kernel have the addresses in quorum mode? With a virtual MAC, the kernel stops
 * replying before the addresses expire [SPEC R89]. A kernel that has never replied may still run: a
 * closed UDP port shows that, and the network may drop the probes. In these cases only the lifetime
 * clears the mark. An address without a lifetime has to rely on the probes.
 */
static bool silence_proves_nothing(const struct core *core, uint8_t vip)
{
    const struct leftover *mark = &core->leftovers[vip];
    if (!lease_is_needed(core, vip) || core->config.vips[vip].kernel_lease_ns == 0)
        return false;
    if (leftover_has_replied(mark))
        return mark->is_virtual;
    EACH_BIT (node, mark->nodes)
        if (members_port_may_be_closed(&core->members[node]))
            return true;
    const struct record_vip *own = members_entry(core, core->config.self, vip);
    return !mark->probes_passed || entry_has_contact(own, CONTACT_IN_DOUBT | CONTACT_CUT_OFF);
}

static bool probes_went_unanswered(const struct core *core, uint8_t vip)
{
    const struct leftover *mark = &core->leftovers[vip];
    const unsigned needed = leftover_has_replied(mark) ? MISSES_AFTER_REPLY : MISSES_OF_DEAD_HOST;
    return mark->misses >= needed + (probes_is_pending(core, vip, PURPOSE_LEFTOVER) ? 1U : 0U);
}

/* Returns the nodes whose kernel may have the addresses. A node that is heard again reports them
 * itself. */
static uint64_t marked_nodes(const struct core *core, uint8_t vip)
{
    const struct leftover *mark = &core->leftovers[vip];
    uint64_t ret = 0;
    EACH_BIT (node, members_in_states(core, vip, HAS_VIP))
        if (linkprobe_is_silent(core, node))
            ret |= BIT(node);
    EACH_BIT (node, dead_nodes(core, mark->nodes))
        if (!probes_went_unanswered(core, vip) &&
            mono_before(core->now, lifetime_ends(core, vip, node)))
            ret |= BIT(node);
    return ret;
}

/* Has another node taken over in available mode, regardless of the mark? */
static bool is_replaced(const struct core *core, uint8_t vip)
{
    const struct arbiter *arbiter = &core->arbiters[vip];
    const uint64_t marked = core->leftovers[vip].nodes;
    if (arbiter->holder == NODE_NONE || (marked & BIT(arbiter->holder)) != 0)
        return false;
    /* A marked claimant may have succeeded the last known holder. */
    EACH_BIT (node, marked)
        if (mono_before(arbiter->holder_since, core->members[node].heard))
            return election_holder(core, vip) == arbiter->holder;
    return true;
}

/* Is a probe harmless, and would its silence mean anything? Some networks learn from the reply,
 * which would take the clients from a successor. A node that hears no majority may be cut off
 * itself. */
static bool should_probe(const struct core *core, uint8_t vip)
{
    return linkprobe_is_possible(core, vip) && !own_may_hold(core, vip) &&
           (lease_is_needed(core, vip) ? own_sees_majority(core) : !is_replaced(core, vip));
}

/* Must this node leave the VIP to the kernel of `node`? Mode quorum allows no second holder. In
 * available mode, a node waits only if it would serve worse than a holder that may return. */
static bool defers_to(const struct core *core, uint8_t vip, uint8_t node)
{
    if (lease_is_needed(core, vip))
        return true;
    const struct group_fitness own = group_fitness(core, vip);
    return !own.can_serve ||
           (own.tier == TIER_DRAINED && !members_port_is_closed(&core->members[node]));
}

static void update_wait(struct core *core, uint8_t vip)
{
    struct leftover *mark = &core->leftovers[vip];
    uint8_t awaited = NODE_NONE;
    EACH_BIT (node, dead_nodes(core, mark->nodes))
        if (should_probe(core, vip) && (lease_is_needed(core, vip) || was_sole(core, vip, node)) &&
            defers_to(core, vip, node))
            awaited = node;
    const enum reason reason =
        lease_is_needed(core, vip) ? REASON_ADDRESS_REMAINS : REASON_HOLDER_STALLED;
    const enum reason waits = awaited != NODE_NONE ? reason : REASON_NONE;
    if (mark->waits == waits)
        return;
    mark->waits = waits;
    core->dirty = true;
    if ((leftover_has_replied(mark) || silence_proves_nothing(core, vip)) && waits != REASON_NONE &&
        why_failover_waits(core, vip) == waits)
        vip_report_wait(core, vip, awaited, waits);
}

/* Probes the marked node. Where only its kernel matters, the probe is a unicast, which no switch
 * answers from its cache. On an untested port the probe is a broadcast, because the earlier replies
 * may all have come from such a cache. */
static void probe_kernel(struct core *core, uint8_t vip, uint8_t node)
{
    const bool is_unicast = core->leftovers[vip].nodes == BIT(node) &&
                            !core->verifies[vip].is_untested &&
                            (lease_is_needed(core, vip) || !members_is_live(core, node));
    linkprobe_send(core, vip, is_unicast ? core->links[node].macs[vip] : MAC_NONE);
}

/* Probes the node and two peers. Returns whether anything has arrived since the last probe. */
static bool probe_with_peers(struct core *core, uint8_t vip, uint8_t node)
{
    const bool has_received = mono_reached(core->received, core->linkprobes[vip].sent);
    suspicion_probe_relays(core, node);
    probe_kernel(core, vip, node);
    return has_received;
}

/* Probes the node, but pauses halfway until another host on the link has replied. That reply shows
 * that no outage of this node's port has lasted through all probes. Returns false during the pause.
 */
static bool probe_with_neighbours(struct core *core, uint8_t vip, uint8_t node)
{
    const struct leftover *mark = &core->leftovers[vip];
    const struct mono sent = core->linkprobes[vip].sent;
    if (mark->misses != MISSES_AFTER_REPLY / 2 || mono_reached(mark->heard, sent)) {
        probe_kernel(core, vip, node);
        return true;
    }
    linkprobe_ask_neighbours(core, vip, sent);
    if (mark->doubts == REPORT_LAG || mark->doubts == DOUBTS_MAX) {
        struct action *echo = outbox_action(core, ACTION_LINK_TEST);
        echo->test.vip = vip;
        echo->test.probes_peers = true;
    }
    return false;
}

/* In quorum mode, replies that cease count only while other hosts still reply. Otherwise a short
 * outage of this node's own port would clear the mark. Heartbeats prove nothing if they have
 * another path. If nobody replies, the lifetime clears the mark, so an address without one has to
 * do without that proof. */
static void send_probe(struct core *core, uint8_t vip, uint8_t node)
{
    struct leftover *mark = &core->leftovers[vip];
    const bool needs_proof = lease_is_needed(core, vip) && leftover_has_replied(mark);
    bool counts = true;
    if (needs_proof && core->reaches[vip].link == 0)
        counts = probe_with_peers(core, vip, node);
    else if (needs_proof && core->config.vips[vip].kernel_lease_ns != 0)
        counts = probe_with_neighbours(core, vip, node);
    else
        probe_kernel(core, vip, node);
    if (counts)
        mark->misses = (uint8_t)span_min(mark->misses + 1U, UINT8_MAX);
    mark->doubts = counts ? 0 : (uint8_t)span_min(mark->doubts + 1U, DOUBTS_MAX);
    const uint64_t spacing_ns = linkprobe_spacing_ns(&core->members[node]);
    mark->next = mono_add(core->now, mark->doubts == DOUBTS_MAX ? SLOW_SPACING_NS : spacing_ns);
    probes_await(core, vip, PURPOSE_LEFTOVER, spacing_ns);
}

static struct mono next_probe(const struct core *core, uint8_t vip)
{
    const struct mono slow = mono_add(core->linkprobes[vip].sent, SLOW_SPACING_NS);
    return probes_wait_ends(core, vip, PURPOSE_LEFTOVER,
                            silence_proves_nothing(core, vip) ? slow : core->leftovers[vip].next);
}

static void probe_if_due(struct core *core, uint8_t vip)
{
    const struct leftover *mark = &core->leftovers[vip];
    const uint8_t node = (uint8_t)__builtin_ctzll(mark->nodes);
    const bool follows_rounds = !leftover_has_replied(mark) && dead_nodes(core, mark->nodes) == 0;
    if (probes_is_pending(core, vip, PURPOSE_LEFTOVER))
        return;
    if (follows_rounds ? linkprobe_take_turn(core, vip, node)
                       : mono_reached(core->now, next_probe(core, vip)))
        send_probe(core, vip, node);
}

/* Does the mark end because the addresses have gone, or their node is back? A kernel that replies
 * beyond their lifetime belongs to a holder that still runs, which the verdict needs to know. */
static bool is_disproved(const struct core *core, uint8_t vip)
{
    return dead_nodes(core, core->leftovers[vip].nodes) == 0 || probes_went_unanswered(core, vip);
}

static void step_vip(struct core *core, uint8_t vip)
{
    struct leftover *mark = &core->leftovers[vip];
    if (mark->nodes != 0 && (!should_probe(core, vip) || silence_proves_nothing(core, vip)))
        mark->misses = 0;
    const uint64_t nodes = marked_nodes(core, vip);
    if (mark->nodes == 0 && nodes != 0)
        *mark =
            (struct leftover){.probes_passed = verify_probes_pass(core, vip), .next = core->now};
    if (mark->nodes != 0 && nodes == 0 && is_disproved(core, vip))
        mark->heard = (struct mono){};
    mark->nodes = nodes;
    update_wait(core, vip);
    if (nodes != 0 && should_probe(core, vip))
        probe_if_due(core, vip);
}

void leftover_step(struct core *core)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
        step_vip(core, vip);
}

/* Could the frame be the node's? Any unknown MAC could, until the node has reported its own. */
static bool may_be_from(const struct core *core, uint8_t vip, uint8_t node, uint64_t mac)
{
    return macs_is_reported(core, node, mac) ||
           ((core->links[node].vips & BIT(vip)) == 0 && macs_owner(core, mac) == NODE_NONE);
}

/* Records a reply, and schedules the next probe. In quorum mode, a node whose engine hangs removes
 * the addresses within the lease, and clients then wait for that probe. Otherwise the addresses
 * stay for seconds, and slow probes leave room for the announcements. */
static void note_reply(struct core *core, const struct event *event, const struct member *member)
{
    const uint8_t vip = event->frame.vip;
    struct leftover *mark = &core->leftovers[vip];
    const bool may_go_soon =
        !lease_is_needed(core, vip) ||
        (!members_port_is_closed(member) &&
         mono_elapsed(core->now, member->heard) < core->config.vips[vip].lease_ns);
    const uint64_t least_ns = may_go_soon ? AFTER_REPLY_MIN_NS : SLOW_SPACING_NS;
    probes_cancel(core, vip, PURPOSE_LEFTOVER);
    mark->misses = 0;
    mark->heard = core->now;
    mark->is_virtual |= event->frame.is_virtual && !may_go_soon;
    mark->next = mono_add(core->now, span_max(core->config.interval_ns, least_ns));
}

bool leftover_on_frame(struct core *core, const struct event *event, uint64_t mac)
{
    const uint8_t vip = event->frame.vip;
    /* A former holder may be a proxy as well. Mode quorum must assume that it has the address. */
    if (frame_is_proxied(event) && !lease_is_needed(core, vip))
        return false;
    EACH_BIT (node, core->leftovers[vip].nodes) {
        if (event->frame.is_virtual || may_be_from(core, vip, node, mac)) {
            note_reply(core, event, &core->members[node]);
            return !core->mute && !defers_to(core, vip, node);
        }
    }
    return false;
}

void leftover_on_reception(struct core *core, uint8_t vip, struct mono at)
{
    struct leftover *mark = &core->leftovers[vip];
    if (leftover_has_replied(mark))
        mark->heard = mono_max(mark->heard, at);
}

struct mono leftover_deadline(const struct core *core)
{
    struct mono deadline = MONO_NEVER;
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        /* Until a node's death, the failure detector's timer also triggers the probes. */
        const uint64_t dead = dead_nodes(core, core->leftovers[vip].nodes);
        if (dead == 0 || !should_probe(core, vip))
            continue;
        deadline = mono_min(deadline, next_probe(core, vip));
        EACH_BIT (node, dead)
            deadline = mono_min(deadline, lifetime_ends(core, vip, node));
    }
    return mono_max(core->now, deadline);
}

void leftover_reload(struct core *core, const struct core_reload *reload)
{
    for (uint8_t vip = 0; vip < VIPS_MAX; vip++)
        core->leftovers[vip].nodes &= (reload->vips & BIT(vip)) != 0 ? 0 : ~reload->nodes;
}
