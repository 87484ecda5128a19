// SPDX-License-Identifier: MIT
/*
 * start: the startup probes ("hello" in identifiers). After startup and after a stall, a node
 * claims nothing until it has probed all peers [SPEC R40].
 */
#include "holding/start.h"

#include "base/outbox.h"
#include "base/timing.h"
#include "detection/suspicion.h"
#include "election/delay.h"
#include "election/election.h"
#include "health/tenancy.h"
#include "holding/vip.h"
#include "membership/incarnation.h"
#include "membership/members.h"

/*
 * When a link goes down, the kernel drops its neighbour entries. It then resolves them once per
 * second, and queues datagrams meanwhile. Silence just after a link's return therefore does not
 * prove that a VIP is vacant, and a peer that is heard may still be about to take it [SPEC R40].
 */

/* The time to resolve a neighbour: the next ARP request may be a second away, the switch may drop
 * it, and the kernel's timer is coarse. */
#define RESOLVE_NS (2200 * NS_PER_MS)

/* A driver may poll the carrier once per second, and the kernel may report it a second later. */
#define CARRIER_DELAY_NS (2 * NS_PER_S)

static void lose_link(struct core *core, uint8_t vip)
{
    struct rejoin *rejoin = &core->arbiters[vip].rejoin;
    if (rejoin->lost.ns == 0) {
        rejoin->lost = core->now;
        rejoin->unreached = members_not_hearing(core, core->nodes);
    }
    if (rejoin->down.ns == 0)
        rejoin->down = core->now;
}

/* Notes that the VIP's link is back. Call before the peers are probed for this VIP. */
static void rejoin_begin(struct core *core, uint8_t vip)
{
    struct rejoin *rejoin = &core->arbiters[vip].rejoin;
    lose_link(core, vip);
    uint64_t down_ns = mono_elapsed(core->now, rejoin->down);
    rejoin->down = (struct mono){};
    if (core->arbiters[vip].vip_hello.runs && down_ns < timing_detection(core->config.interval_ns))
        return; /* a flapping link must not extend the wait forever */
    /* In quorum mode, votes prevent a second holder without waiting. */
    bool waits = core->size > 1 && !lease_is_needed(core, vip);
    rejoin->resolved = mono_add(core->now, waits ? RESOLVE_NS : 0);
}

/* Might the kernel still be resolving its neighbours' MAC addresses? */
static bool rejoin_is_recent(const struct core *core, uint8_t vip)
{
    return mono_before(core->now, core->arbiters[vip].rejoin.resolved);
}

/* Has the node sent a record or a reply since the VIP's link came back? */
static bool has_replied(const struct member *member, const struct arbiter *arbiter)
{
    return member_has_record(member) &&
           !mono_before(mono_max(member->heard, member->answered), arbiter->vip_hello.since);
}

/* Has the node, or a possible relay to it, replied since the VIP's link came back? */
static bool is_reached(const struct core *core, uint8_t node, const struct arbiter *arbiter)
{
    const struct record *record = &core->members[node].record;
    EACH_BIT (other, members_peers(core))
        if (mono_reached(core->members[other].answered, arbiter->vip_hello.since) &&
            (other == node || !members_may_miss(core, record, other)))
            return true;
    return false;
}

/* Might the node hold the VIP, or be about to, without this node knowing? */
static bool may_hold_unseen(const struct core *core, uint8_t vip, uint8_t node)
{
    const struct arbiter *arbiter = &core->arbiters[vip];
    const struct member *member = &core->members[node];
    if (members_is_live(core, node)) {
        /* A path that was broken before the link was lost is not worth waiting for. */
        uint64_t contenders = core->config.vips[vip].candidates & ~arbiter->rejoin.unreached;
        return !has_replied(member, arbiter) ||
               ((contenders & BIT(node)) != 0 && !is_reached(core, node, arbiter));
    }
    if (member->state != MEMBER_DEAD)
        return false;
    if (has_replied(member, arbiter)) {
        /* The node sends heartbeats, but stays dead until a probe reaches it [SPEC R38]. */
        return mono_elapsed(core->now, member->heard) < timing_detection(members_interval(member));
    }
    return mono_elapsed(arbiter->rejoin.lost, member->died) < CARRIER_DELAY_NS;
}

/* Might there be a holder that is unreachable only because the kernel has not resolved its MAC? */
static bool rejoin_waits(const struct core *core, uint8_t vip)
{
    const struct arbiter *arbiter = &core->arbiters[vip];
    bool misses = false;
    bool hears = false;
    EACH_BIT (node, members_peers(core)) {
        misses |= may_hold_unseen(core, vip, node);
        hears |= has_replied(&core->members[node], arbiter);
    }
    /* During a long outage any node may have started. */
    bool was_long = mono_elapsed(arbiter->vip_hello.since, arbiter->rejoin.lost) > RESOLVE_NS;
    return rejoin_is_recent(core, vip) && (misses || (was_long && !hears));
}

/* Rounds of probes to new members. The pause doubles each round, so six rounds last longer than the
 * twelve at startup, at half the cost. */
#define GREETING_ROUNDS 6

/* With more than MANY_NODES unknown nodes, later rounds probe only PROBES_PER_ROUND each [SPEC
 * J16]. */
#define MANY_NODES       16U
#define PROBES_PER_ROUND 4U

/* Rounds are spread over a whole detection time, in case a path recovers meanwhile [SPEC R40]. */
static uint64_t spacing_ns(const struct core *core)
{
    return timing_detection(core->config.interval_ns) / SUSPICION_ROUNDS;
}

/* Begins the startup probes: up to twelve rounds, with challenges, until all peers have replied. */
static void begin_hello(struct core *core)
{
    if (core->phase == PHASE_HELLO && core->phases.rounds == 0)
        return;
    if (core->phase > PHASE_SERVING)
        return; /* a stopping node claims nothing, so it need not probe */
    core->phase = PHASE_HELLO;
    core->phases.rounds = 0;
    core->phases.started = core->now;
    core->phases.next = core->now;
    core->dirty = true;
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        /* These probes replace those for one VIP, unless its neighbours are still unresolved. */
        core->arbiters[vip].vip_hello.runs &= rejoin_is_recent(core, vip);
    }
}

void start_after_outage(struct core *core)
{
    core->returning = UINT64_MAX;
    begin_hello(core);
}

static bool has_vip_hello(const struct core *core)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
        if (core->arbiters[vip].vip_hello.runs)
            return true;
    return false;
}

/* Probes all peers for one VIP whose interface came back. Only that VIP waits, so an unstable
 * interface does not affect VIPs on other interfaces [SPEC R40]. */
static void begin_vip_hello(struct core *core, uint8_t vip)
{
    bool starts = core->phase == PHASE_HELLO && core->phases.rounds == 0 && !core->peer_heard;
    if (core->phase > PHASE_SERVING || starts)
        return;
    rejoin_begin(core, vip);
    core->returning |= BIT(vip);
    core->arbiters[vip].ever_held &=
        core->size == 1; /* a holder may have come and gone [SPEC R66] */
    struct mono soon = mono_add(core->now, timing_spacing(core->config.interval_ns));
    core->phases.hello_next =
        has_vip_hello(core) ? mono_min(core->phases.hello_next, soon) : core->now;
    core->arbiters[vip].vip_hello = (struct vip_hello){
        .runs = true,
        .since = core->now,
        .until = mono_add(core->now, timing_detection(core->config.interval_ns)),
    };
    core->dirty = true;
}

static void begin_greeting(struct core *core, uint64_t nodes)
{
    core->phases.greeting =
        (struct greeting){.nodes = core->phases.greeting.nodes | nodes, .next = core->now};
}

static void resume_sending(struct core *core)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
        if (!own_holds_or_adds(core, vip))
            begin_vip_hello(core, vip);
    start_after_outage(core);
}

void start_init(struct core *core)
{
    core->epoch = core->config.epoch;
    core->phase = PHASE_SERVING;
    core->phases.is_booting = core->config.is_booting;
    start_after_outage(core);
}

void start_link_changed(struct core *core, uint8_t vip, bool is_up)
{
    ASSERT(vip < core->config.vip_count);
    core->arbiters[vip].link_down = !is_up;
    if (is_up)
        begin_vip_hello(core, vip);
    else
        lose_link(core, vip);
}

void start_mute_changed(struct core *core)
{
    if (!core->mute) {
        resume_sending(core);
        return;
    }
    vip_retain_former_deadlines(core);
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
        lose_link(core, vip);
}

static bool all_vips_are_held(const struct core *core)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
        if (core->config.vips[vip].id != ID_NONE && !tenancy_is_unused(core, vip) &&
            election_holder(core, vip) == NODE_NONE)
            return false;
    return true;
}

/* Probing all peers on every join would cost N^2 probes, and a burst of joins would delay
 * failovers. These probes only protect claims, so they are skipped while every VIP has a holder
 * [SPEC J16]. */
void start_probe_new_nodes(struct core *core, const struct core_reload *reload)
{
    core->phases.has_joins |= reload->is_automatic;
    if (reload->is_automatic && core->phase <= PHASE_SERVING && all_vips_are_held(core))
        begin_greeting(core, reload->nodes & core->nodes);
    else
        begin_hello(core);
}

bool core_is_in_hello(const struct core *core, uint8_t vip)
{
    return core->phase == PHASE_HELLO || core->searching || core->arbiters[vip].vip_hello.runs;
}

/* Has the node replied to a challenge or a probe sent after `since`? Queued datagrams do not count,
 * nor does a reply that was too late to revive a dead node [SPEC R38]. */
static bool was_heard(const struct core *core, uint8_t node, struct mono since)
{
    const struct member *member = &core->members[node];
    return !members_is_peer(core, node) || member->state == MEMBER_LEFT ||
           (members_is_live(core, node) && member->record.seq != 0 &&
            !mono_before(member->answered, since));
}

static bool all_were_heard(const struct core *core, struct mono since)
{
    for (uint8_t node = 0; node < core->config.node_count; node++)
        if (!was_heard(core, node, since))
            return false;
    return true;
}

/* Probes all nodes not heard since `since`; if `again`, also through relays. Many new members are
 * probed a few at a time [SPEC J16]. */
static void probe_all(struct core *core, struct mono since, bool again)
{
    const uint8_t count = core->config.node_count;
    const uint8_t first = core->phases.crowd_turn;
    unsigned unknown = 0;
    for (uint8_t node = 0; core->phases.has_joins && node < count; node++)
        unknown +=
            core->members[node].state == MEMBER_UNKNOWN && members_is_peer(core, node) ? 1 : 0;
    unsigned turns = again && unknown > MANY_NODES ? PROBES_PER_ROUND : NODES_MAX;
    for (uint8_t i = 0; i < count; i++) {
        const uint8_t node = unknown > MANY_NODES ? (uint8_t)((first + i) % count) : i;
        const bool is_unknown = core->members[node].state == MEMBER_UNKNOWN;
        if (was_heard(core, node, since) || (is_unknown && turns == 0))
            continue;
        if (is_unknown) {
            turns--;
            core->phases.crowd_turn = (uint8_t)(node + 1);
        }
        outbox_probe(core, node, NODE_NONE);
        if (again)
            suspicion_probe_relays(core, node);
        if (core->members[node].incarnation == 0)
            incarnation_challenge(core, node, node);
    }
}

static void begin_serving_vip(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    arbiter->vip_hello.runs = false;
    if (!arbiter->link_down && !core->mute)
        arbiter->rejoin.lost = (struct mono){};
    if ((core->returning & BIT(vip)) != 0)
        delay_start(core, vip);
    core->returning &= ~BIT(vip);
    core->dirty = true;
}

static void begin_serving(struct core *core)
{
    core->phase = PHASE_SERVING;
    core->dirty = true;
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
        if (!core->arbiters[vip].vip_hello.runs) /* else it waits for its own probes */
            begin_serving_vip(core, vip);
    core->returning &= BIT(core->config.vip_count) - 1;
}

/* Counts a round of probes, and returns when the next is due. While the kernel may be queueing the
 * probes, rounds are one interval apart and the count stays at 1. */
static struct mono count_round(struct core *core, uint8_t vip)
{
    struct vip_hello *vip_hello = &core->arbiters[vip].vip_hello;
    if (vip_hello->rounds > 0 && rejoin_waits(core, vip)) {
        struct mono next = mono_min(mono_add(core->now, core->config.interval_ns),
                                    core->arbiters[vip].rejoin.resolved);
        vip_hello->rounds = 1;
        vip_hello->until = mono_add(next, timing_detection(core->config.interval_ns));
        return next;
    }
    vip_hello->rounds++;
    return vip_hello->rounds == SUSPICION_ROUNDS ? vip_hello->until
                                                 : mono_add(core->now, spacing_ns(core));
}

/* Probes the peers for all VIPs whose interface has come back. These VIPs share their rounds. */
static void step_vip_hellos(struct core *core, bool timer)
{
    bool due = timer && mono_reached(core->now, core->phases.hello_next);
    bool again = false;
    struct mono newest = {};
    struct mono next = MONO_NEVER;
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        struct vip_hello *vip_hello = &core->arbiters[vip].vip_hello;
        bool over = due && vip_hello->rounds == SUSPICION_ROUNDS &&
                    mono_reached(core->now, vip_hello->until);
        if (!vip_hello->runs)
            continue;
        if (over || (all_were_heard(core, vip_hello->since) && !rejoin_waits(core, vip))) {
            begin_serving_vip(core, vip);
        } else if (due && vip_hello->rounds < SUSPICION_ROUNDS) {
            newest = mono_max(newest, vip_hello->since);
            again |= vip_hello->rounds > 0;
            next = mono_min(next, count_round(core, vip));
        } else {
            next = mono_min(next, vip_hello->until);
        }
    }
    if (newest.ns != 0)
        probe_all(core, newest, again);
    core->phases.hello_next = due ? next : core->phases.hello_next;
}

static void step_hello(struct core *core, bool timer)
{
    if (all_were_heard(core, core->phases.started)) {
        begin_serving(core);
        return;
    }
    if (!timer || !mono_reached(core->now, core->phases.next))
        return;
    if (core->phases.rounds == SUSPICION_ROUNDS) {
        begin_serving(core);
        return;
    }
    probe_all(core, core->phases.started, core->phases.rounds > 0);
    core->phases.rounds++;
    core->phases.next =
        core->phases.rounds == SUSPICION_ROUNDS
            ? mono_add(core->phases.started, timing_detection(core->config.interval_ns))
            : mono_add(core->now, spacing_ns(core));
}

static void greet(struct core *core, bool timer)
{
    struct greeting *greeting = &core->phases.greeting;
    if (greeting->nodes == 0 || !timer || !mono_reached(core->now, greeting->next))
        return;
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (!members_is_peer(core, node) || core->members[node].state != MEMBER_UNKNOWN) {
            greeting->nodes &= ~BIT(node);
        } else if ((greeting->nodes & BIT(node)) != 0) {
            outbox_probe(core, node, NODE_NONE);
            incarnation_challenge(core, node, node);
        }
    }
    greeting->next = mono_add(core->now, spacing_ns(core) << greeting->rounds);
    if (++greeting->rounds == GREETING_ROUNDS)
        greeting->nodes = 0;
}

void start_step(struct core *core, bool timer)
{
    switch (core->phase) {
    case PHASE_HELLO:
        step_hello(core, timer);
        step_vip_hellos(core, timer);
        break;
    case PHASE_STOPPING:
    case PHASE_LEAVING:
        stop_step(core, timer);
        break;
    case PHASE_SERVING:
        step_vip_hellos(core, timer);
        greet(core, timer);
        break;
    case PHASE_STOPPED:
        break;
    }
}

struct mono start_deadline(const struct core *core)
{
    bool waits = core->phase == PHASE_HELLO || core->phase == PHASE_LEAVING;
    bool has_hello = core->phase <= PHASE_SERVING && has_vip_hello(core);
    struct mono deadline = waits ? core->phases.next : MONO_NEVER;
    if (core->phase == PHASE_SERVING && core->phases.greeting.nodes != 0)
        deadline = core->phases.greeting.next;
    return has_hello ? mono_min(deadline, core->phases.hello_next) : deadline;
}
