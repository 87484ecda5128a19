// SPDX-License-Identifier: MIT
/*
 * rejoin: a link that goes down takes the kernel's neighbour entries along. The kernel asks for
 * them once per second and keeps the datagrams meanwhile. So silence just after a link's return
 * does not show that nobody holds a VIP, and a peer that is heard may still be about to take it
 * [SPEC R40].
 */
#include "rejoin.h"

#include "lease.h"
#include "members.h"
#include "timing.h"

/* The next request may be a second away, the switch port may lose it, and the timer is coarse. */
#define RESOLVE_NS (2200 * NS_PER_MS)

/* A driver may poll the carrier once per second, and the kernel may tell of it a second later. */
#define NOTICE_NS (2 * NS_PER_S)

void rejoin_lose(struct core *core, uint8_t vip)
{
    struct rejoin *rejoin = &core->arbiters[vip].rejoin;
    if (!rejoin->is_lost) {
        rejoin->is_lost = true;
        rejoin->lost = core->now;
        rejoin->unreached = members_not_hearing(core, core->nodes);
    }
    if (rejoin->down.ns == 0) {
        rejoin->down = core->now;
    }
}

void rejoin_begin(struct core *core, uint8_t vip)
{
    struct rejoin *rejoin = &core->arbiters[vip].rejoin;
    rejoin_lose(core, vip);
    uint64_t down_ns = mono_elapsed(core->now, rejoin->down);
    rejoin->down = (struct mono){0};
    if (core->arbiters[vip].asking.runs && down_ns < timing_detection(core->config.interval_ns)) {
        return; /* a link that flickers must not wait for ever */
    }
    /* Votes keep a second holder out without any wait. */
    bool waits = core->size > 1 && !lease_is_needed(core, vip);
    rejoin->resolved = mono_add(core->now, waits ? RESOLVE_NS : 0);
}

void rejoin_end(struct core *core, uint8_t vip)
{
    core->arbiters[vip].rejoin.is_lost &= core->arbiters[vip].link_down || core->mute;
}

bool rejoin_is_recent(const struct core *core, uint8_t vip)
{
    return mono_before(core->now, core->arbiters[vip].rejoin.resolved);
}

/* Does a record or an answer of the node date from the hello? */
static bool has_spoken(const struct member *member, const struct arbiter *arbiter)
{
    return member->has_record &&
           !mono_before(mono_max(member->heard, member->answered), arbiter->asking.since);
}

/* Has the node answered since the hello began, or has a possible relay that it hears directly? */
static bool is_reached(const struct core *core, uint8_t node, const struct arbiter *arbiter)
{
    const struct record *record = &core->members[node].record;
    for (uint8_t other = 0; other < core->config.node_count; other++) {
        if (members_is_peer(core, other) &&
            mono_reached(core->members[other].answered, arbiter->asking.since) &&
            (other == node || !members_may_miss(core, record, other))) {
            return true;
        }
    }
    return false;
}

/* Could the node hold the VIP, or take it at any moment, though no record that counts says so? */
static bool is_missed(const struct core *core, uint8_t vip, uint8_t node)
{
    const struct arbiter *arbiter = &core->arbiters[vip];
    const struct member *member = &core->members[node];
    if (members_is_live(core, node)) {
        /* A path that was broken before the link was lost is not worth waiting for. */
        uint64_t rivals = core->config.vips[vip].candidates & ~arbiter->rejoin.unreached;
        return !has_spoken(member, arbiter) ||
               ((rivals & BIT(node)) != 0 && !is_reached(core, node, arbiter));
    }
    if (member->state != MEMBER_DEAD) {
        return false;
    }
    if (has_spoken(member, arbiter)) {
        /* It beats as a holder does, but stays dead until it can be asked [SPEC R38]. */
        return mono_elapsed(core->now, member->heard) < timing_detection(members_interval(member));
    }
    return mono_elapsed(arbiter->rejoin.lost, member->died) < NOTICE_NS;
}

bool rejoin_waits(const struct core *core, uint8_t vip)
{
    const struct arbiter *arbiter = &core->arbiters[vip];
    bool misses = false;
    bool hears = false;
    for (uint8_t node = 0; node < core->config.node_count; node++) {
        if (members_is_peer(core, node)) {
            misses |= is_missed(core, vip, node);
            hears |= has_spoken(&core->members[node], arbiter);
        }
    }
    /* During a long outage any node may have started. */
    bool was_long = mono_elapsed(arbiter->asking.since, arbiter->rejoin.lost) > RESOLVE_NS;
    return rejoin_is_recent(core, vip) && (misses || (was_long && !hears));
}
