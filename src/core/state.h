// SPDX-License-Identifier: MIT
/*
 * state: everything that the core remembers between steps. Any part may read all of it, but writes
 * only the members that are listed under its name. test/parts.py checks that.
 */
#pragma once

#include <stddef.h>

#include "common/bits.h"
#include "conflicts/conflicts_state.h"
#include "detection/detection_state.h"
#include "election/election_state.h"
#include "health/health_state.h"
#include "holding/holding_state.h"
#include "membership/membership_state.h"
#include "quorum/quorum_state.h"

/* Enabled in every build: an engine with a broken invariant must exit, so that its keeper removes
 * the addresses. */
#define ASSERT(condition) ((condition) ? (void)0 : __builtin_trap())

#define BIT(index) (UINT64_C(1) << (index))

/* The peers in beat.far get one of this many heartbeats [SPEC R17]. */
#define FAR_PEERS_EVERY 4U

/* When heartbeats go out, and to whom. */
struct beat {
    struct mono next;
    struct mono early; /* earliest time to send the next heartbeat */
    struct mono signed_at;
    struct mono measured_at;  /* when round trips were last measured */
    struct mono relays_drawn; /* when relays for dead nodes were last chosen */
    uint64_t far;             /* peers that get only some heartbeats [SPEC R17] */
    uint64_t far_notified;    /* peers in `far` that know of their longer interval */
    uint8_t far_turn;
    uint8_t steady_beats; /* heartbeats since the last change, capped */
    /* If a record cannot list all missing nodes, they take turns. These are the first slot of this
     * turn and of the next: [0] for dead nodes, [1] for live ones. */
    uint8_t missing_first[2];
    uint8_t missing_next[2];
};

/* Each heartbeat finds the caches cold, so the fields that it needs come before the tables. */
struct core {
    /* Written by: any part */
    struct actions *actions; /* output of the current step; nullptr between steps */
    struct core_counters counters;
    bool dirty;          /* an input of the election has changed */
    uint64_t link_first; /* bitmask of VIPs whose struct record_link goes out next */

    /* Written by: conflicts */
    struct link_turns link_turns;
    struct mono deaf_since; /* see own_is_deaf() */
    struct mono received;   /* when anything last arrived, from any host; 0: never */

    /* Written by: holding */
    enum phase phase;
    struct phases phases;
    uint64_t retired;   /* bitmask of VIPs that the next reload removes */
    uint64_t returning; /* bitmask of VIPs for which this node starts, or is back from an outage */
    uint32_t epoch;     /* highest epoch seen or used [SPEC E1] */

    /* Written by: membership */
    uint64_t nodes;  /* bitmask of the slots in use */
    uint8_t size;    /* the number of nodes */
    bool peer_heard; /* some peer was confirmed since this node started */

    /* Written by: core */
    uint64_t random_key[2];
    struct mono started_at;
    struct mono now; /* time of the current step */
    /* A peer's silence is measured up to this time: now, or the last deadline if datagrams may have
     * been queued since then [SPEC R31]. */
    struct mono judged;
    bool has_backlog;          /* datagrams may be queued after a possible stall [SPEC R31] */
    struct mono raw;           /* event.raw of the last step */
    struct mono claim_now;     /* the claimant's clock: the faster of the two system clocks */
    struct mono vote_now;      /* the voter's clock: the slower of the two */
    struct mono due;           /* core_deadline() after the last step */
    struct mono due_silence;   /* next deadline of failure detection */
    struct mono due_other;     /* earliest other deadline, not counting heartbeats */
    struct mono decided;       /* when the VIP state machines last ran */
    struct mono late_measured; /* timer delays have been measured up to this time */
    bool drained;
    uint64_t drained_vips; /* bitmask of VIPs drained individually */
    bool searching;        /* discovery is under way: no claims [SPEC J10] */
    bool barred;           /* the cluster refuses this node: it holds nothing [SPEC J9] */
    bool mute;             /* no datagram of the last heartbeat could be sent */
    struct beat beat;
    struct record record; /* this node's record, as last published */
    struct core_config config;

    /* Written by: core holding health */
    struct record draft; /* this node's record, as it would be published now */

    /* Written by: conflicts */
    struct conflict conflicts[VIPS_MAX];
    struct verify verifies[VIPS_MAX];
    struct linkprobe linkprobes[VIPS_MAX];
    struct leftover leftovers[VIPS_MAX];
    struct overrides overrides[VIPS_MAX];
    struct link_report links[NODES_MAX];
    struct mono neighbours_probed;     /* when the keeper last had a neighbour to probe */
    uint8_t stranded_rounds[VIPS_MAX]; /* unanswered since the last peer was lost [SPEC R67] */

    /* Written by: holding */
    struct arbiter arbiters[VIPS_MAX];
    struct preserved preserved[VIPS_MAX];
    struct introduction introductions[NODES_MAX];

    /* Written by: quorum */
    struct lease leases[VIPS_MAX];
    struct voters voters;
    struct voting voting;

    /* Written by: detection */
    struct suspicion suspicions[NODES_MAX];
    struct mono hinted[NODES_MAX]; /* when a closed port last started a suspicion */
    struct probes probes;
    struct reach reaches[VIPS_MAX];
    uint64_t cut_off; /* bitmask of VIPs that this node leaves to a node that reaches their link */

    /* Written by: election */
    struct delay delays[VIPS_MAX];
    struct primaries primaries[VIPS_MAX];
    struct dissent dissents[VIPS_MAX];
    struct take takes[VIPS_MAX];
    struct recovery recoveries[VIPS_MAX];
    struct spread spread;

    /* Written by: health */
    uint64_t retried_checks; /* bitmask of failed checks that count as ok during a try */
    struct health health[CHECKS_MAX];
    struct swarm swarm;
    struct tenancy tenancies[VIPS_MAX];
    uint32_t inventory; /* see record.inventory */

    /* Written by: membership */
    struct member members[NODES_MAX];
    uint64_t former_macs[NODES_MAX]; /* of the members that were forgotten, newest first */

    /* Written by: base */
    uint64_t random_count;
};

/* Returns true if the entry claims or holds its VIP. `entry` may be nullptr. */
static inline bool entry_claims_or_holds(const struct record_vip *entry)
{
    return entry != nullptr && (entry->state == VIP_CLAIMING || entry->state == VIP_HOLDING);
}

/* Returns true if the entry's author may have the addresses. A node reports standby or fault only
 * after its kernel has confirmed the removal [SPEC R62, R69]. `entry` may be nullptr. */
static inline bool entry_has_vip(const struct record_vip *entry)
{
    return entry != nullptr && entry->state != VIP_STANDBY && entry->state != VIP_FAULT;
}

/* Returns true if the entry's author, whose record has `flags`, is healthy for the VIP. */
static inline bool entry_is_healthy(const struct record_vip *entry, uint8_t flags)
{
    return (flags & RECORD_HEALTHY) != 0 && entry->unhealthy == 0;
}

/* Returns true if the entry has one of the contact flags. `entry` may be nullptr. */
static inline bool entry_has_contact(const struct record_vip *entry, unsigned flags)
{
    return entry != nullptr && (entry->contact.flags & flags) != 0;
}

/* Does the entry's author say that it is a second primary? `entry` may be nullptr. */
static inline bool entry_is_second(const struct record_vip *entry)
{
    return entry != nullptr && entry->delay.kind == DELAY_SECOND;
}

/* Is `at` less than `span_ns` ago? A time of 0 stands for "never", and is not recent. */
static inline bool is_recent(struct mono now, struct mono at, uint64_t span_ns)
{
    return at.ns != 0 && mono_elapsed(now, at) < span_ns;
}

/* Returns the slot of the VIP with that id, or vip_count. */
static inline uint8_t vip_by_id(const struct core *core, uint32_t id)
{
    uint8_t vip = 0;

    while (vip < core->config.vip_count && core->config.vips[vip].id != id)
        vip++;
    return vip;
}

static inline bool lease_is_needed(const struct core *core, uint8_t vip)
{
    return core->config.vips[vip].mode == VIP_QUORUM;
}

static inline bool lease_is_used(const struct core *core)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
        if (lease_is_needed(core, vip))
            return true;
    return false;
}

/* Could the VIP's addresses be in this node's kernel? [SPEC R64] */
static inline bool own_may_hold(const struct core *core, uint8_t vip)
{
    const struct arbiter *arbiter = &core->arbiters[vip];
    return arbiter->in_kernel || arbiter->adding || arbiter->removing;
}

static inline bool own_holds_or_adds(const struct core *core, uint8_t vip)
{
    return core->arbiters[vip].state == VIP_HOLDING || core->arbiters[vip].adding;
}

/* Returns the state to publish. Until the kernel confirms the removal, a fault still shows as
 * "claiming", or as "releasing" if the address was added [SPEC R69]. */
static inline enum vip_state own_state(const struct core *core, uint8_t vip)
{
    const struct arbiter *arbiter = &core->arbiters[vip];
    if (arbiter->state != VIP_FAULT || !own_may_hold(core, vip))
        return arbiter->state;
    return arbiter->in_kernel ? VIP_RELEASING : VIP_CLAIMING;
}

/* Has this node declared a holder dead, and received nothing since it began to probe? [SPEC R78] */
static inline bool own_is_deaf(const struct core *core)
{
    return core->deaf_since.ns != 0;
}

/* Returns the MAC of this node's interface for the VIP, or MAC_NONE. */
static inline uint64_t own_mac(const struct core *core, uint8_t vip)
{
    return core->links[core->config.self].macs[vip];
}

/* Does this node leave the VIP to another one, because clients cannot reach it? [SPEC R41] */
static inline bool own_is_cut_off(const struct core *core, uint8_t vip)
{
    return (core->cut_off & BIT(vip)) != 0;
}

/* Did this node take or keep the VIP while it heard nobody, and may it have yet to meet the holder
 * that really serves? [SPEC R67] */
static inline bool own_is_isolated(const struct core *core, uint8_t vip)
{
    return mono_before(core->now, core->arbiters[vip].isolated_until);
}

/* Is this node isolated, although it had served the VIP until then? [SPEC R67] */
static inline bool own_is_stranded(const struct core *core, uint8_t vip)
{
    return own_is_isolated(core, vip) && core->arbiters[vip].stranded_at.ns != 0;
}

/* Returns why a failover waits for a silent holder, or REASON_NONE [SPEC R49, R75, R76]. */
static inline enum reason why_failover_waits(const struct core *core, uint8_t vip)
{
    const enum reason waits = core->linkprobes[vip].waits;
    return waits != REASON_NONE ? waits : core->leftovers[vip].waits;
}

/* Returns `node`, or NODE_NONE if the reload has removed it. */
static inline uint8_t node_after_reload(const struct core_reload *reload, uint8_t node)
{
    return node != NODE_NONE && (reload->nodes & BIT(node)) != 0 ? NODE_NONE : node;
}
