// SPDX-License-Identifier: MIT
/*
 * leftover: whether a silent node's kernel still has a VIP's addresses, which outlive a killed or
 * frozen daemon. Each VIP has one mark. It is set when a node that has the VIP falls silent, and
 * while that node stays silent, only unanswered probes or the addresses' lifetime clear it. Nothing
 * that another node does can say anything about that kernel [SPEC R49].
 */
#include "conflicts/leftover.h"

#include "base/timing.h"
#include "common/sole.h"
#include "conflicts/linkprobe.h"
#include "detection/suspicion.h"
#include "election/election.h"
#include "election/group.h"
#include "holding/own.h"
#include "holding/vip.h"
#include "membership/macs.h"
#include "membership/members.h"

/* The unanswered probes that clear the mark. The first number applies if the kernel has never
 * replied. A suspicion has time for more than that, so a dead host delays no failover. */
#define MISSES_OF_DEAD_HOST 4U
#define MISSES_AFTER_REPLY  8U

/* The keeper reports a host's frames at a limited rate. */
#define AFTER_REPLY_MIN_NS (50 * NS_PER_MS)

/* Would the node's addresses matter after its death? In available mode that is so only if it has
 * extended their lifetime [SPEC R48]. */
static bool is_worth_marking(const struct core *core, uint8_t vip, uint8_t node)
{
    return lease_is_needed(core, vip) ||
           ((core->members[node].record.capabilities & RECORD_SOLE) != 0 &&
            !core->config.vips[vip].is_pooled);
}

static uint64_t dead_nodes(const struct core *core, uint64_t nodes)
{
    EACH_BIT (node, nodes)
        nodes &= core->members[node].state == MEMBER_DEAD ? nodes : ~BIT(node);
    return nodes;
}

/* Returns when a dead node's kernel must have dropped the addresses. Its long timers are coarse. */
static struct mono lifetime_ends(const struct core *core, uint8_t vip, uint8_t node)
{
    uint64_t lifetime_ns = core->config.vips[vip].kernel_lease_ns;
    if (!lease_is_needed(core, vip))
        lifetime_ns = span_max(lifetime_ns, SOLE_NS);
    if (lifetime_ns == 0)
        return MONO_NEVER;
    return mono_add(core->members[node].died, lifetime_ns + lifetime_ns / 8 + NS_PER_S);
}

static bool probes_went_unanswered(const struct leftover *mark)
{
    return mark->misses >= (mark->has_replied ? MISSES_AFTER_REPLY : MISSES_OF_DEAD_HOST);
}

/* Returns the nodes whose kernel may have the addresses. A node that is heard again reports them
 * itself. */
static uint64_t marked_nodes(const struct core *core, uint8_t vip)
{
    const struct leftover *mark = &core->leftovers[vip];
    uint64_t ret = 0;
    EACH_BIT (node, members_in_states(core, vip, HAS_VIP))
        if (linkprobe_is_silent(core, node) && is_worth_marking(core, vip, node))
            ret |= BIT(node);
    EACH_BIT (node, dead_nodes(core, mark->nodes))
        if (!probes_went_unanswered(mark) && mono_before(core->now, lifetime_ends(core, vip, node)))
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

/* Is a probe harmless, and would its silence mean anything? The reply to an IPv6 probe goes to all
 * hosts, and would take the clients from a successor. A node that hears no majority may be cut off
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
        if (should_probe(core, vip) && defers_to(core, vip, node))
            awaited = node;
    const enum reason reason =
        lease_is_needed(core, vip) ? REASON_ADDRESS_REMAINS : REASON_HOLDER_STALLED;
    const enum reason waits = awaited != NODE_NONE ? reason : REASON_NONE;
    if (mark->waits == waits)
        return;
    mark->waits = waits;
    core->dirty = true;
    if (mark->has_replied && waits != REASON_NONE && why_failover_waits(core, vip) == waits)
        vip_report_wait(core, vip, awaited, waits);
}

/* In quorum mode, replies that cease count only while the voters' replies still arrive. Otherwise a
 * short outage of this node's own port would clear the mark. */
static void send_probe(struct core *core, uint8_t vip)
{
    struct leftover *mark = &core->leftovers[vip];
    const uint8_t node = (uint8_t)__builtin_ctzll(mark->nodes);
    const bool needs_proof = lease_is_needed(core, vip) && mark->has_replied;
    if (needs_proof)
        suspicion_probe_relays(core, node);
    if (!needs_proof || mono_reached(core->received, core->linkprobes[vip].sent))
        mark->misses = (uint8_t)span_min(mark->misses + 1U, MISSES_AFTER_REPLY);
    linkprobe_send(core, vip);
    mark->next = mono_add(core->now, linkprobe_spacing_ns(&core->members[node]));
}

static void step_vip(struct core *core, uint8_t vip)
{
    struct leftover *mark = &core->leftovers[vip];
    if (mark->nodes != 0 && !should_probe(core, vip))
        mark->misses = 0;
    const uint64_t nodes = marked_nodes(core, vip);
    if (mark->nodes == 0 && nodes != 0)
        *mark = (struct leftover){.next = core->now};
    mark->nodes = nodes;
    update_wait(core, vip);
    if (nodes != 0 && should_probe(core, vip) && mono_reached(core->now, mark->next))
        send_probe(core, vip);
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

bool leftover_on_frame(struct core *core, uint8_t vip, uint64_t mac)
{
    struct leftover *mark = &core->leftovers[vip];
    EACH_BIT (node, mark->nodes) {
        if (may_be_from(core, vip, node, mac)) {
            mark->misses = 0;
            mark->has_replied = true;
            mark->next =
                mono_add(core->now, span_max(core->config.interval_ns, AFTER_REPLY_MIN_NS));
            return !core->mute && !defers_to(core, vip, node);
        }
    }
    return false;
}

struct mono leftover_deadline(const struct core *core)
{
    struct mono deadline = MONO_NEVER;
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        const struct leftover *mark = &core->leftovers[vip];
        /* Until a node's death, the failure detector's timer also triggers the probes. */
        if (dead_nodes(core, mark->nodes) != 0 && should_probe(core, vip))
            deadline = mono_min(deadline, mono_max(core->now, mark->next));
    }
    return deadline;
}

void leftover_reload(struct core *core, const struct core_reload *reload)
{
    for (uint8_t vip = 0; vip < VIPS_MAX; vip++)
        core->leftovers[vip].nodes &= (reload->vips & BIT(vip)) != 0 ? 0 : ~reload->nodes;
}
