// SPDX-License-Identifier: MIT
/*
 * conflict: detects foreign hosts that use a VIP's address, from ARP and neighbour advertisements
 * [SPEC R81..R85, RFC 5227]. Each node reports the MAC addresses of its interfaces in the VIP's
 * network. A MAC that no live node has reported is foreign: it is logged and reported to the peers,
 * and the holder defends the address.
 */
#include "conflicts/conflict.h"

#include "base/outbox.h"
#include "base/timing.h"
#include "conflicts/leftover.h"
#include "conflicts/verify.h"
#include "election/election.h"
#include "health/tenancy.h"
#include "holding/arbiter.h"
#include "holding/split_brain.h"
#include "holding/vip.h"
#include "membership/macs.h"
#include "membership/members.h"

/* The wait before a MAC counts as foreign. A node's announcement may arrive just before the record
 * that reports its MAC. */
#define JUDGE_AFTER_NS (200 * NS_PER_MS)

/* How long to wait for a node to report its MAC, and how long a silent node's MAC stays trusted. */
#define MAC_TRUST_NS (10 * NS_PER_S)

/* A host that is silent for this long is gone. */
#define GONE_AFTER_NS (60 * NS_PER_S)

/* The minimum time between announcements that defend an address. RFC 5227's 10 s is too long,
 * because neighbours that learnt the wrong MAC cannot reach the holder meanwhile. */
#define DEFEND_EVERY_NS NS_PER_S

/* How long an heir has to claim its VIP. With the probes that follow, one that does not claim costs
 * the clients less than a second [SPEC R167]. */
#define INHERIT_NS (750 * NS_PER_MS)

/* How long another program may take back a VIP that it had alone. An address that appears later is
 * more likely a mistake, which must not get the clients [SPEC R167]. */
#define TAKE_BACK_NS (10 * NS_PER_M)

/* How long that program's announcement may precede the peer's report of its address. */
#define ANNOUNCED_NS (10 * NS_PER_S)

/* How long a holder that has one of those two signs awaits the other before it announces. */
constexpr uint64_t AWAIT_YIELD_NS = 500 * NS_PER_MS;

/* Does the MAC belong to a node that is alive or was recently? Otherwise it counts as foreign. */
static bool is_trusted_mac(const struct core *core, uint8_t node, uint64_t mac)
{
    return macs_is_reported(core, node, mac) &&
           (members_is_live(core, node) ||
            mono_elapsed(core->now, core->members[node].heard) < MAC_TRUST_NS);
}

static bool is_own_mac(const struct core *core, uint64_t mac)
{
    return macs_is_reported(core, core->config.self, mac);
}

static bool is_known_mac(const struct core *core, uint64_t mac)
{
    if (is_own_mac(core, mac))
        return true;
    for (uint8_t node = 0; node < core->config.node_count; node++)
        if (node != core->config.self && is_trusted_mac(core, node, mac))
            return true;
    return false;
}

/* Is there a live peer in `nodes` that has not reported its MAC for the VIP? */
static bool lacks_report(const struct core *core, uint8_t vip, uint64_t nodes)
{
    EACH_BIT (node, nodes & ~BIT(core->config.self))
        if (members_is_live(core, node) && (core->links[node].vips & BIT(vip)) == 0)
            return true;
    return false;
}

/* Does a node that has not reported its MAC have the VIP, or did it a moment ago? An unknown MAC
 * may then belong to that node [SPEC R82, D9]. */
static bool may_be_unreported(struct core *core, uint8_t vip)
{
    struct conflict *conflict = &core->conflicts[vip];
    bool was_unreported = is_recent(core->now, conflict->unreported, JUDGE_AFTER_NS);
    if (lacks_report(core, vip, members_in_states(core, vip, HAS_VIP))) {
        conflict->unreported = core->now;
        conflict->unreported_since = was_unreported ? conflict->unreported_since : core->now;
        return true;
    }
    return was_unreported;
}

/* Has may_be_unreported() been true for so long that the node will evidently not report its MAC? */
static bool is_unreported(struct core *core, uint8_t vip)
{
    return may_be_unreported(core, vip) &&
           mono_elapsed(core->now, core->conflicts[vip].unreported_since) >= MAC_TRUST_NS;
}

static void report_conflict(struct core *core, uint8_t vip, bool is_there)
{
    const uint64_t mac = core->conflicts[vip].mac;
    const uint8_t node = core->conflicts[vip].node;
    struct change change = {.type = CHANGE_CONFLICT, .vip = vip, .node = node};
    if (node == NODE_NONE)
        change.reason = is_there ? REASON_FOREIGN_HOST : REASON_FOREIGN_GONE;
    else
        change.reason = is_there ? REASON_UNHEARD_NODE : REASON_UNHEARD_GONE;
    change.from = NODE_NONE;
    change.to = NODE_NONE;
    macs_to_bytes(mac, change.mac);
    outbox_change(core, &change);
}

/* Combines two address indexes: the result is ALL_ADDRESSES if they differ. */
static uint16_t merge_addresses(bool is_first, uint16_t before, uint16_t address)
{
    return is_first || before == address ? address : ALL_ADDRESSES;
}

static void note_dispute(struct conflict *conflict, uint16_t address)
{
    conflict->disputed = merge_addresses(!conflict->is_disputed, conflict->disputed, address);
    conflict->is_disputed = true;
}

/* Defends the VIP by announcing it again: the full series for all addresses when a conflict begins,
 * then at most once per second for the addresses that the foreign host uses [SPEC R84]. */
static void defend(struct core *core, uint8_t vip, bool begins)
{
    struct conflict *conflict = &core->conflicts[vip];
    if (core->arbiters[vip].state != VIP_HOLDING || own_is_isolated(core, vip)) {
        conflict->is_disputed = false;
        return;
    }
    if (mono_before(core->now, conflict->defended_until))
        return; /* conflict_step() defends later */
    conflict->defended_until = mono_add(core->now, DEFEND_EVERY_NS);
    if (begins)
        vip_announce_again(core, vip);
    else
        vip_announce_once(core, vip, conflict->disputed);
    conflict->is_disputed = false;
}

/* Records a sighting of a foreign host: `count` frames, or 0 for a peer's report. */
static void note_sighting(struct core *core, uint8_t vip, uint64_t mac, uint32_t count)
{
    struct conflict *conflict = &core->conflicts[vip];
    bool is_new = conflict->mac != mac;
    conflict->mac = mac;
    conflict->count = is_new ? (count > 0 ? count : 1) : conflict->count + count;
    conflict->last = core->now;
    if (is_new) {
        core->link_turns.urgent |= BIT(vip);
        core->counters.conflicts++;
        conflict->node = macs_owner(core, mac);
        report_conflict(core, vip, true);
        conflict_probe_start(core, vip);
    }
    /* A repeated report from a peer needs no new announcement. */
    if (is_new || count > 0)
        defend(core, vip, is_new);
}

/* Can this MAC be tracked? Only one foreign host is tracked per VIP, until it goes silent. */
static bool can_track_mac(const struct core *core, uint8_t vip, uint64_t mac)
{
    const struct conflict *conflict = &core->conflicts[vip];
    return conflict->mac == MAC_NONE || conflict->mac == mac ||
           mono_elapsed(core->now, conflict->last) >= MAC_TRUST_NS;
}

/* Decides whether an unknown MAC is foreign, after waiting for a record that might report it. */
static void judge_unknown_mac(struct core *core, uint8_t vip)
{
    struct conflict *conflict = &core->conflicts[vip];
    uint64_t waited_ns = mono_elapsed(core->now, conflict->unknown_since);
    if (may_be_unreported(core, vip)) {
        conflict->unknown_mac = MAC_NONE;
        return;
    }
    if (conflict->unknown_mac == MAC_NONE || waited_ns < JUDGE_AFTER_NS)
        return;
    bool known = is_known_mac(core, conflict->unknown_mac);
    if (!known && waited_ns < MAC_TRUST_NS &&
        lacks_report(core, vip, core->config.vips[vip].candidates))
        return;
    if (!known && can_track_mac(core, vip, conflict->unknown_mac)) {
        conflict->seen = core->now;
        note_sighting(core, vip, conflict->unknown_mac, conflict->unknown_count);
    } else if (!known) {
        note_dispute(conflict, conflict->unknown_address);
        defend(core, vip, false); /* an untracked host also pollutes ARP caches */
    }
    conflict->unknown_mac = MAC_NONE;
}

/* Notes whether another program on this host has the VIP. Peers must know, because this host then
 * answers for it [SPEC R83]. */
static void note_occupied(struct core *core, uint8_t vip, bool is_occupied)
{
    uint64_t *occupied = &core->links[core->config.self].occupied;
    *occupied = is_occupied ? *occupied | BIT(vip) : *occupied & ~BIT(vip);
    core->link_turns.urgent |= BIT(vip);
}

/* Notes whether another program on the peer's host has the VIP. The peer signals that by reporting
 * its own MAC as foreign. */
static bool note_occupied_on_peer(struct core *core, uint8_t node, uint8_t vip)
{
    struct link_report *report = &core->links[node];
    const struct record_link *link = &core->members[node].record.link;
    bool is_occupied = link->own_mac != MAC_NONE && link->foreign_mac == link->own_mac;
    report->occupied = is_occupied ? report->occupied | BIT(vip) : report->occupied & ~BIT(vip);
    return is_occupied;
}

/* Notes that another program, such as keepalived, releases the VIP on the occupants' hosts. */
static void note_heirs(struct core *core, uint8_t vip)
{
    struct conflict *conflict = &core->conflicts[vip];
    if (conflict->occupants == 0)
        return;
    conflict->heirs = conflict->occupants;
    conflict->heirs_until = mono_add(core->now, INHERIT_NS);
    core->dirty = true;
}

/* Would this node give the VIP back to a program that had it alone until recently? */
static bool may_give_back(const struct core *core, uint8_t vip)
{
    return own_holds_or_adds(core, vip) &&
           is_recent(core->now, core->conflicts[vip].occupied, TAKE_BACK_NS);
}

/* keepalived's announcement and the peer's report arrive in either order. If this node announced
 * between them, the clients would follow it just as it removes the VIP [SPEC R167]. */
static void await_yield(struct core *core, uint8_t vip)
{
    if (may_give_back(core, vip))
        vip_postpone_announcements(core, vip, mono_add(core->now, AWAIT_YIELD_NS));
}

/* Gives the VIP back if keepalived has only failed over. keepalived cannot see a holder, so only
 * this node can end the split brain. A copy that is known to be unannounced does not get the VIP,
 * because the clients would not follow it [SPEC R167]. */
static void yield_to_occupant(struct core *core, uint8_t vip, uint8_t node)
{
    struct conflict *conflict = &core->conflicts[vip];
    if (!may_give_back(core, vip))
        return;
    /* A new report stands in for a hidden announcement. An old one may be of a dead copy. */
    const bool is_new = (conflict->occupants & BIT(node)) == 0;
    if (!is_recent(core->now, conflict->announced, ANNOUNCED_NS) &&
        !(core->config.vips[vip].hides_announcer && is_new))
        return;
    conflict->announced = (struct mono){};
    claim_answered(core, vip, macs_for_vip(core, node, vip));
    vip_remove_addresses(core, vip);
    vip_fault(core, vip, REASON_ADDRESS_USED, 0);
}

/* Announces the VIP when a stray copy appears on a peer, and when the copy or that peer goes.
 * Clients may have learnt the peer's MAC at any time in between [SPEC R83]. */
static void follow_occupants(struct core *core, uint8_t vip)
{
    struct conflict *conflict = &core->conflicts[vip];
    const uint64_t occupants = core_view_occupied(core, vip);
    EACH_BIT (node, conflict->occupants & ~occupants)
        core->links[node].occupied &= ~BIT(vip); /* a dead node may return without the address */
    EACH_BIT (node, occupants & ~BIT(core->config.self))
        yield_to_occupant(core, vip, node);
    if ((occupants & ~conflict->occupants) != 0)
        await_yield(core, vip);
    if (occupants != conflict->occupants)
        vip_announce_again(core, vip);
    if (occupants == 0)
        note_heirs(core, vip);
    else if (election_holder(core, vip) == NODE_NONE)
        conflict->occupied = core->now;
    conflict->occupants = occupants;
}

void conflict_on_frame(struct core *core, const struct event *event)
{
    uint8_t vip = event->frame.vip;
    uint16_t address = event->frame.address;
    ASSERT(vip < core->config.vip_count);
    if (event->frame.here != FRAME_ELSEWHERE) {
        note_occupied(core, vip, event->frame.here == FRAME_HERE);
        return;
    }
    struct conflict *conflict = &core->conflicts[vip];
    uint64_t number = macs_to_number(event->frame.mac);
    if (number == MAC_NONE || (number & MAC_GROUP) != 0 || number == own_mac(core, vip))
        return;
    /* The mark outlasts the last container that asked for a pool address [SPEC R49]. */
    const bool is_disregarded = leftover_on_frame(core, event, number);
    if (tenancy_is_unused(core, vip))
        return;
    verify_on_frame(core, event, number);
    if (event->frame.is_proxy && leftover_may_predate_start(core, vip))
        claim_answered(core, vip, number);
    if (frame_is_proxied(event))
        return;
    if (event->frame.is_unasked && own_holds_or_adds(core, vip))
        conflict->announced = core->now;
    if (!is_disregarded) {
        await_yield(core, vip);
        claim_answered(core, vip, number);
        split_brain_on_frame(core, vip, number);
    }
    if (event->frame.is_virtual || is_known_mac(core, number) || vip_is_being_freed(core, vip))
        return;
    if (event->frame.is_router) {
        conflict->router = number;
        conflict_vet_router(core, vip);
    }
    if (number == conflict->mac) {
        conflict->seen = core->now;
        conflict_probe_frame(core, event);
        note_dispute(conflict, address);
        note_sighting(core, vip, number, 1);
        return;
    }
    if (may_be_unreported(core, vip))
        return;
    /* Stay with the first MAC, or two alternating hosts would never be reported. */
    if (conflict->unknown_mac == MAC_NONE) {
        conflict->unknown_mac = number;
        conflict->unknown_since = core->now;
        conflict->unknown_count = 0;
    }
    if (number == conflict->unknown_mac) {
        conflict->unknown_address =
            merge_addresses(conflict->unknown_count == 0, conflict->unknown_address, address);
        conflict->unknown_count++;
    }
    judge_unknown_mac(core, vip);
}

static void forget_conflict(struct core *core, uint8_t vip)
{
    struct conflict *conflict = &core->conflicts[vip];
    report_conflict(core, vip, false);
    conflict->mac = MAC_NONE;
    conflict->count = 0;
    conflict->seen = (struct mono){};
    conflict->vetting.has_failed = false;
}

void conflict_freed(struct core *core, uint8_t vip)
{
    struct conflict *conflict = &core->conflicts[vip];
    note_heirs(core, vip);
    conflict->released_mac = conflict->mac != MAC_NONE ? conflict->mac : conflict->unknown_mac;
    conflict->unknown_mac = MAC_NONE;
    if (conflict->mac != MAC_NONE)
        forget_conflict(core, vip);
}

void conflict_migrated(struct core *core)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
        core->conflicts[vip].occupied = (struct mono){};
}

/* Is this a stale report of a host that has since released the VIP? [SPEC R83] */
static bool was_given_up(const struct core *core, uint8_t vip, uint64_t mac)
{
    struct mono freed = mono_max(core->arbiters[vip].freed, core->conflicts[vip].fell_silent);
    return vip_is_being_freed(core, vip) || (mac == core->conflicts[vip].released_mac &&
                                             is_recent(core->now, freed, CONFLICT_REPORT_NS));
}

void conflict_set_own_mac(struct core *core, uint8_t vip, const uint8_t mac[static 6])
{
    ASSERT(vip < core->config.vip_count);
    uint64_t number = macs_to_number(mac);
    uint64_t before = own_mac(core, vip);
    if (before == number || (number & MAC_GROUP) != 0)
        return;
    core->links[core->config.self].macs[vip] = number;
    core->link_turns.urgent |= before != MAC_NONE && number != MAC_NONE ? BIT(vip) : 0;
    vip_announce_again(core, vip);
}

void conflict_add_other_mac(struct core *core, const uint8_t mac[static 6])
{
    uint64_t number = macs_to_number(mac);
    if (number == MAC_NONE || (number & MAC_GROUP) != 0 || is_own_mac(core, number))
        return;
    macs_remember(core->links[core->config.self].others, OTHER_MACS, number);
    core->link_turns.other = 0;
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        if (own_mac(core, vip) != MAC_NONE) {
            core->link_turns.urgent |= BIT(vip); /* peers must learn the new MAC at once */
            return;
        }
    }
}

/* Returns the MACs of the other interfaces in rotation. */
static uint64_t next_other_mac(const struct core *core)
{
    const uint64_t *others = core->links[core->config.self].others;
    uint8_t count = 0;
    while (count < OTHER_MACS && others[count] != MAC_NONE)
        count++;
    return count == 0 ? MAC_NONE : others[core->link_turns.other % count];
}

void conflict_forget(struct core *core, uint8_t node)
{
    core->links[node].knows_occupied = false;
}

void conflict_on_record(struct core *core, uint8_t node)
{
    const struct member *member = &core->members[node];
    struct link_report *report = &core->links[node];
    const struct record_link *link = &member->record.link;
    if (member->hears_me && !report->knows_occupied) {
        /* A record describes only one VIP's link, so waiting for each VIP's turn takes seconds. */
        core->link_turns.urgent |= core->links[core->config.self].occupied;
    }
    report->knows_occupied = member->hears_me;
    if (link->other_mac != MAC_NONE)
        macs_remember(report->others, OTHER_MACS, link->other_mac);
    uint8_t vip = vip_by_id(core, link->vip);
    if (link->vip == ID_NONE || vip == core->config.vip_count)
        return;
    report->macs[vip] = link->own_mac;
    report->vips |= BIT(vip);
    verify_on_record(core, node, vip);
    if (!note_occupied_on_peer(core, node, vip) && link->foreign_mac != MAC_NONE &&
        !is_known_mac(core, link->foreign_mac) && !may_be_unreported(core, vip) &&
        can_track_mac(core, vip, link->foreign_mac) &&
        !was_given_up(core, vip, link->foreign_mac) && !tenancy_is_unused(core, vip))
        note_sighting(core, vip, link->foreign_mac, 0);
}

/* Returns the MAC of a foreign host that this node itself saw recently. Peers' reports are not
 * repeated, or they would circulate forever. */
static uint64_t recently_seen_mac(const struct core *core, uint8_t vip)
{
    const struct conflict *conflict = &core->conflicts[vip];
    if ((core->links[core->config.self].occupied & BIT(vip)) != 0)
        return own_mac(core, vip);
    return is_recent(core->now, conflict->seen, CONFLICT_REPORT_NS) ? conflict->mac : MAC_NONE;
}

/* Reporting on unused pool addresses would only make each heartbeat a new record [SPEC R135]. */
static bool has_turn(const struct core *core, uint8_t vip)
{
    return core->config.vips[vip].id != ID_NONE &&
           (!tenancy_is_unused(core, vip) || recently_seen_mac(core, vip) != MAC_NONE);
}

/* Returns the VIP whose MACs go into the next record: changed VIPs first, then each in turn. */
static uint8_t next_vip(const struct core *core)
{
    uint64_t first = core->link_turns.urgent != 0 ? core->link_turns.urgent : core->link_first;
    uint8_t count = core->config.vip_count;
    uint8_t vip = core->link_turns.vip % count;
    for (uint8_t i = 0; i < count && !has_turn(core, vip); i++)
        vip = (uint8_t)((vip + 1) % count);
    return first != 0 ? (uint8_t)__builtin_ctzll(first) : vip;
}

void conflict_compose(const struct core *core, struct record *draft)
{
    draft->link = (struct record_link){.vip = ID_NONE};
    if (core->config.vip_count == 0)
        return;
    uint8_t vip = next_vip(core);
    if ((core->link_turns.urgent | core->link_first) == 0 && !has_turn(core, vip))
        return;
    if (core->config.vips[vip].routed || own_mac(core, vip) != MAC_NONE ||
        recently_seen_mac(core, vip) != MAC_NONE) {
        draft->link = (struct record_link){.vip = core->config.vips[vip].id,
                                           .own_mac = own_mac(core, vip),
                                           .foreign_mac = recently_seen_mac(core, vip),
                                           .other_mac = next_other_mac(core)};
        verify_compose(core, vip, &draft->link);
    }
}

bool conflict_is_urgent(const struct core *core)
{
    return core->link_turns.urgent != 0 && core->draft.link.vip != ID_NONE;
}

/* Moves on to the next VIP whose MACs are reported. Each stays in the record for one idle heartbeat
 * interval, so that the record does not have to be signed again meanwhile [SPEC R85]. */
void conflict_on_published(struct core *core)
{
    if (core->config.vip_count == 0)
        return;
    uint64_t reported = BIT(next_vip(core));
    uint64_t slow_ns = timing_idle_interval(core->config.interval_ns, core->size);
    bool is_change = core->link_turns.urgent != 0 || core->link_first != 0;
    if (is_change || mono_elapsed(core->now, core->link_turns.since) >= slow_ns) {
        core->link_turns.other++;
        core->link_turns.vip = (uint8_t)(core->link_turns.vip + (is_change ? 0 : 1));
        core->link_turns.since = core->now;
    }
    core->link_turns.urgent &= ~reported;
    core->link_first &= ~reported;
}

void conflict_step(struct core *core)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        struct conflict *conflict = &core->conflicts[vip];
        conflict_vet_step(core, vip);
        follow_occupants(core, vip);
        judge_unknown_mac(core, vip);
        if (conflict->is_disputed)
            defend(core, vip, false);
        if (conflict->mac != MAC_NONE &&
            (is_known_mac(core, conflict->mac) || is_unreported(core, vip) ||
             tenancy_is_unused(core, vip) ||
             mono_elapsed(core->now, conflict->last) >= GONE_AFTER_NS)) {
            forget_conflict(core, vip);
        } else if (conflict_probe_step(core, vip)) {
            conflict->released_mac = conflict->mac;
            conflict->fell_silent = core->now;
            forget_conflict(core, vip);
            vip_announce_again(core, vip); /* the host may have answered a client last */
        }
    }
}

struct mono conflict_deadline(const struct core *core)
{
    /* A record reports only one VIP, so each further VIP in `occupied` needs another step. */
    bool has_more = conflict_is_urgent(core) &&
                    (core->link_turns.urgent & core->links[core->config.self].occupied) != 0;
    struct mono deadline = has_more ? mono_add(core->now, NS_PER_MS) : MONO_NEVER;
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        const struct conflict *conflict = &core->conflicts[vip];
        if (conflict->unknown_mac != MAC_NONE) {
            struct mono soon = mono_add(conflict->unknown_since, JUDGE_AFTER_NS);
            struct mono late = mono_add(conflict->unknown_since, MAC_TRUST_NS);
            deadline = mono_min(deadline, mono_reached(core->now, soon) ? late : soon);
        }
        if (mono_before(core->now, conflict->heirs_until))
            deadline = mono_min(deadline, conflict->heirs_until);
        if (conflict->is_disputed)
            deadline = mono_min(deadline, conflict->defended_until);
        if (conflict->mac != MAC_NONE)
            deadline = mono_min(deadline, mono_add(conflict->last, GONE_AFTER_NS));
        deadline = mono_min(deadline, conflict_probe_deadline(core, vip));
        deadline = mono_min(deadline, conflict_vet_deadline(core, vip));
    }
    return deadline;
}

static void forget_vip(struct core *core, uint8_t vip)
{
    core->conflicts[vip] = (struct conflict){.mac = MAC_NONE};
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        core->links[node].macs[vip] = MAC_NONE;
        core->links[node].vips &= ~BIT(vip);
        core->links[node].occupied &= ~BIT(vip);
    }
}

void conflict_reload(struct core *core, const struct core_reload *reload)
{
    core->link_turns.urgent = 0;
    core->link_first = 0;
    EACH_BIT (node, reload->nodes)
        core->links[node] = (struct link_report){};
    for (uint8_t vip = 0; vip < VIPS_MAX; vip++)
        if ((reload->vips & BIT(vip)) != 0)
            forget_vip(core, vip);
    for (uint8_t vip = 0; vip < VIPS_MAX; vip++) {
        struct conflict *conflict = &core->conflicts[vip];
        conflict->heirs &= ~reload->nodes;
        conflict->disputed = ALL_ADDRESSES; /* the addresses may have changed */
        conflict->unknown_address = ALL_ADDRESSES;
        conflict->node = macs_owner(core, conflict->mac);
        conflict_probe_start(core, vip);
    }
}
