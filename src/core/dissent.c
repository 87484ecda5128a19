// SPDX-License-Identifier: MIT
/*
 * dissent: a node of an open cluster whose addresses for a VIP are not the cluster's. It may be a
 * staging copy, or the first node of a rollout. Records carry only a hash, so the two sets may
 * overlap and cannot be held side by side: the node holds the VIP only as a last resort [SPEC R39].
 *
 * As with groups, all of that is in what a node says of itself. The election is unchanged, so
 * nodes that judge differently, or run an earlier release, still agree on the holder.
 */
#include "dissent.h"

#include "election.h"
#include "members.h"

/* Tells the peers that its author dissents. */
#define PRIORITY_DISSENT 1U

/* Nodes that are down count too: a failure must not change which addresses are the cluster's. */
static void note_addresses(struct core *core, uint8_t vip)
{
    struct dissent *dissent = &core->arbiters[vip].dissent;
    dissent->differing = 0;
    for (uint8_t node = 0; node < core->config.node_count; node++) {
        const struct member *member = &core->members[node];
        const struct record_vip *entry = members_entry(core, node, vip);
        if (entry != NULL) {
            dissent->known |= BIT(node);
            dissent->addresses[node] = entry->addresses;
        } else if (!member->has_record || member->record.vip_count > 0) {
            dissent->known &= ~BIT(node); /* a last will or a restart says nothing of the VIPs */
        }
        if (dissent->addresses[node] != core->config.vips[vip].addresses) {
            dissent->differing |= dissent->known & BIT(node);
        }
    }
}

static uint64_t supporters(const struct core *core, uint8_t vip, uint32_t addresses)
{
    const struct dissent *dissent = &core->arbiters[vip].dissent;
    uint64_t ret = 0;
    for (uint8_t node = 0; node < core->config.node_count; node++) {
        ret |= dissent->addresses[node] == addresses ? BIT(node) : 0;
    }
    return ret & dissent->known;
}

/* Two nodes outrank one. Beyond that the addresses in use win, however many copies join. */
static unsigned rank(const struct core *core, uint8_t vip, uint32_t addresses)
{
    const struct dissent *dissent = &core->arbiters[vip].dissent;
    unsigned count = 0;
    for (uint64_t left = supporters(core, vip, addresses); left != 0; left &= left - 1) {
        count++;
    }
    bool is_in_use = dissent->was_held && dissent->held == addresses;
    return (count > 1 ? 4U * NODES_MAX : 0) + (is_in_use ? 2U * NODES_MAX : 0) + count;
}

/* The nodes that have the cluster's addresses, if this node has others; else 0. */
static uint64_t outranking(const struct core *core, uint8_t vip)
{
    const struct dissent *dissent = &core->arbiters[vip].dissent;
    unsigned own = rank(core, vip, core->config.vips[vip].addresses);
    uint64_t ret = 0;
    /* A rollout that has reached all other nodes does not take the VIP from its holder. */
    if (dissent->was_backed && core->arbiters[vip].state == VIP_HOLDING) {
        return 0;
    }
    for (uint64_t left = dissent->differing; left != 0; left &= left - 1) {
        uint8_t node = (uint8_t)__builtin_ctzll(left);
        ret |= rank(core, vip, dissent->addresses[node]) > own ? BIT(node) : 0;
    }
    return ret;
}

/* A drain is an order to move the VIP, and a rollout may need it. Two nodes that both dissent must
 * not wait for each other. */
static bool can_serve(const struct core *core, uint8_t vip, uint64_t nodes)
{
    for (uint64_t left = members_receiving(core, nodes); left != 0; left &= left - 1) {
        uint8_t node = (uint8_t)__builtin_ctzll(left);
        const struct record_vip *entry = members_entry(core, node, vip);
        if (entry != NULL && members_is_live(core, node) && entry->ready != VIP_READY_NO &&
            entry->priority != PRIORITY_DISSENT && election_tier(core, vip, node) != TIER_DRAINED) {
            return true;
        }
    }
    return false;
}

static void judge(struct core *core, uint8_t vip)
{
    struct dissent *dissent = &core->arbiters[vip].dissent;
    uint8_t holder = election_holder(core, vip);
    note_addresses(core, vip);
    if (holder != NODE_NONE && members_entry(core, holder, vip)->priority != PRIORITY_DISSENT) {
        dissent->was_held = true;
        dissent->held = dissent->addresses[holder];
    }
    uint64_t others = outranking(core, vip);
    bool is_backed = (dissent->known & ~dissent->differing & ~BIT(core->config.self)) != 0;
    dissent->is_so = others != 0;
    dissent->stands_back = can_serve(core, vip, others);
    dissent->was_backed = !dissent->is_so && (dissent->was_backed || is_backed);
}

/* A group is on one node, so one VIP decides for all of it [SPEC R54]. */
static void share_with_group(struct core *core, uint8_t vip)
{
    const struct dissent *dissent = &core->arbiters[vip].dissent;
    uint32_t group = core->config.vips[vip].group;
    for (uint8_t other = 0; group != ID_NONE && other < core->config.vip_count; other++) {
        if (core->config.vips[other].group == group) {
            core->arbiters[other].dissent.is_so = true;
            core->arbiters[other].dissent.stands_back |= dissent->stands_back;
        }
    }
}

void dissent_step(struct core *core)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        if (core->config.is_open && core->config.vips[vip].id != ID_NONE) {
            judge(core, vip);
        } else {
            core->arbiters[vip].dissent = (struct dissent){.is_so = false};
        }
    }
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        if (core->arbiters[vip].dissent.is_so) {
            share_with_group(core, vip);
        }
    }
}

bool dissent_stands_back(const struct core *core, uint8_t vip)
{
    return core->arbiters[vip].dissent.stands_back;
}

uint8_t dissent_priority(const struct core *core, uint8_t vip, uint8_t priority)
{
    const struct dissent *dissent = &core->arbiters[vip].dissent;
    if (dissent->is_so) {
        return PRIORITY_DISSENT;
    }
    return priority == PRIORITY_DISSENT && dissent->differing != 0 ? priority + 1 : priority;
}

uint64_t core_view_dissenters(const struct core *core, uint8_t vip)
{
    const struct dissent *dissent = &core->arbiters[vip].dissent;
    uint64_t ret = 0;
    if (dissent->differing == 0) {
        return 0;
    }
    if (dissent->is_so) {
        return BIT(core->config.self);
    }
    for (uint64_t left = dissent->differing; left != 0; left &= left - 1) {
        uint8_t node = (uint8_t)__builtin_ctzll(left);
        const struct record_vip *entry = members_entry(core, node, vip);
        if (entry != NULL && entry->priority == PRIORITY_DISSENT && members_is_live(core, node)) {
            ret |= BIT(node);
        }
    }
    return ret;
}
