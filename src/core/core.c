// SPDX-License-Identifier: MIT
/*
 * core: runs one step. It handles the event, detects failures, runs the arbiters, and finally
 * composes the datagrams.
 *
 * The modules of the core, by part. Each calls only those below it, which test/layers.sh checks.
 *
 * discovery/: finds the other nodes of an open cluster
 *   discovery       schedules the search for other nodes
 *   absence         forgets the members that are gone, and only those
 *   join            the seeds, and which of them have replied
 *   admission       handles a beacon: who may join, and which duplicate node keeps its name
 *   roster          the nodes that an open cluster should have
 *
 * ./: runs a step
 *   core            the order of a step, and its deadlines
 *   dispatch        hands an event to the parts that it concerns
 *   reconfigure     applies a new configuration
 *   receive         handles a datagram
 *   beat            the end of a step: heartbeats, and the record that they carry
 *   trim            makes that record fit into a datagram
 *   verdict         whether clients are served on a VIP, and why not
 *   view            the data for status
 *
 * conflicts/: what else answers on the link of a VIP
 *   conflict        foreign hosts that use the address of a VIP
 *   conflict_probe  probes for such hosts
 *   leftover        whether a silent node's kernel still has the address
 *   presence        finds the nodes that run although their heartbeats do not arrive
 *   stranded        whether a holder that has lost its last peer is itself cut off
 *   linkprobe       tells a dead holder from a cut-off standby
 *   verify          checks that the VIP is reachable on its holder
 *
 * holding/: what this node does about each VIP
 *   arbiter         the next action for one VIP: claim, hold, release or retry
 *   claim           from standby to the request to add the addresses
 *   wait            when the result of an election may be acted on
 *   address         handles the keeper's reports on addresses
 *   start           hello rounds after startup, a stall or the return of a link
 *   stop            clean shutdown, and the release of VIPs that a reload removes
 *   sole            deadlines and retries of a node that no other node can replace
 *   split_brain     detects and resolves two holders
 *   vip             operations on one VIP
 *   preserve        connections that outlive a switchover
 *   own             composes this node's record
 *   stopping        keeps a VIP for a container that has had its stop signal
 *
 * quorum/: whether a majority lets this node hold a VIP
 *   candidate       requests votes
 *   voter           promises this node's vote
 *   tally           until when the collected votes are valid
 *   prospect        foresees that a claim would get no majority
 *   electorate      whose votes count while the set of voters changes
 *   lease           the arithmetic of promises and grants
 *
 * detection/: which nodes have died or are cut off
 *   reach           whether clients can reach this node
 *   suspicion       failure detection: probe rounds and deaths
 *   probes          when a probe on a VIP's link counts as unanswered
 *
 * election/: which node should hold a VIP
 *   delay           whether this node may claim or preempt yet, and why not
 *   primaries       finds the second primaries, which get a VIP only by a take
 *   dissent         whether this node has the same addresses for a VIP as the cluster
 *   take            VIPs that an operator has moved to a node
 *   spread          shares the VIPs evenly among equal nodes
 *   recovery        gives a standby with an old holder_only failure another try
 *   shared_failure  avoids a move when a check fails on every node
 *   group           VIPs that belong on one node
 *   election        ranks the candidates for a VIP
 *
 * health/: whether this node can serve
 *   swarm           this node's availability in its Docker Swarm
 *   tenancy         which service a pool address belongs to
 *   health          check results, and their effect on health and priority
 *
 * membership/: which nodes run, and what they last said
 *   records         stores records, renewals and round-trip times
 *   incarnation     confirms which incarnation of a node runs; detects duplicate nodes
 *   gossip          relays the records of other nodes
 *   macs            which node has which MAC address
 *   members         the table of nodes: state and newest record
 *
 * base/: decides nothing
 *   outbox          collects the output of a step
 *   timing          all durations of the protocol
 *   random          the pseudo-random generator
 *   names           the names of states and reasons
 */
#include "base/timing.h"
#include "beat.h"
#include "conflicts/conflict.h"
#include "conflicts/leftover.h"
#include "conflicts/linkprobe.h"
#include "conflicts/stranded.h"
#include "conflicts/verify.h"
#include "detection/probes.h"
#include "detection/reach.h"
#include "detection/suspicion.h"
#include "dispatch.h"
#include "election/delay.h"
#include "election/dissent.h"
#include "election/primaries.h"
#include "election/recovery.h"
#include "election/shared_failure.h"
#include "election/spread.h"
#include "election/take.h"
#include "health/health.h"
#include "health/swarm.h"
#include "health/tenancy.h"
#include "holding/arbiter.h"
#include "holding/own.h"
#include "holding/preserve.h"
#include "holding/start.h"
#include "holding/vip.h"
#include "membership/members.h"
#include "quorum/quorum.h"
#include "receive.h"

unsigned long core_size(void)
{
    return sizeof(struct core);
}

void core_init(struct core *core, const struct core_config *config, struct mono now)
{
    const struct core_reload all = {.nodes = UINT64_MAX, .vips = UINT64_MAX, .checks = UINT64_MAX};
    ASSERT(config->node_count > 0 && config->node_count <= NODES_MAX);
    ASSERT(config->check_count <= CHECKS_MAX);
    ASSERT(config->vip_count <= VIPS_MAX && config->self < config->node_count);
    ASSERT(config->incarnation != 0 && config->interval_ns >= 10 * NS_PER_MS);
    for (uint8_t vip = 0; vip < config->vip_count; vip++) {
        ASSERT(config->vips[vip].lease_ns % NS_PER_MS == 0); /* records carry milliseconds */
        ASSERT(config->vips[vip].address_count > 0 || config->vips[vip].id == ID_NONE);
    }

    __builtin_memset(core, 0, sizeof *core);
    core->config = *config;
    members_reload(core, &all);
    core->claim_now = now;
    core->vote_now = now;
    core->random_key[0] = config->seed;
    core->random_key[1] = ~config->seed;
    core->now = now;
    core->judged = now;
    core->started_at = now;
    core->record.node = config->nodes[config->self].id;
    core->record.incarnation = config->incarnation;
    core->record.seq = 1;
    core->record.interval_ms = (uint32_t)(config->interval_ns / NS_PER_MS);
    core->record.config = config->config;
    core->record.has_takes = true;
    core->record.has_pause = true;
    core->record.vip_count = config->vip_count;
    core->draft = core->record;
    core->beat.next = core->beat.early = now;
    /* The first heartbeat goes to unconfirmed peers, so measure round trips with the second. */
    uint64_t slow_ns = timing_idle_interval(config->interval_ns, core->size);
    core->beat.measured_at = mono_sub(now, (BEAT_MEASURE_EVERY - 1) * slow_ns);
    vip_reload(core, &all);
    take_reload(core, &all);
    delay_reload(core, &all);
    health_reload(core, &all, false);
    recovery_reload(core, &all);
    swarm_init(core);
    voter_init(core);
    electorate_init(core);
    start_init(core);
    own_compose(core);
    core->record = core->draft;
    core->due = now;
}

/*
 * Advances the two clocks used for leases. Neither system clock is trusted alone: NTP slews one,
 * and the other stops while the host is suspended. This node times its own leases by the faster
 * clock, and the votes that it grants by the slower one [SPEC R90].
 */
static void read_clocks(struct core *core, const struct event *event)
{
    uint64_t span_ns = mono_elapsed(event->now, core->now);
    uint64_t raw_ns = mono_elapsed(event->raw, core->raw);
    core->claim_now = mono_add(core->claim_now, span_max(span_ns, raw_ns));
    core->vote_now = mono_add(core->vote_now, span_min(span_ns, raw_ns));
    core->raw = event->raw;
}

static uint64_t lateness_ns(const struct core *core)
{
    return mono_elapsed(core->now, mono_max(core->due, core->late_measured));
}

static bool has_stalled(const struct core *core)
{
    return lateness_ns(core) > core->config.interval_ns / 2;
}

/* Detects a stall, and then announces the VIPs again, in case a peer announced them during the
 * stall [SPEC R37]. */
static void measure_lateness(struct core *core)
{
    core->counters.lateness_max_ns = span_max(core->counters.lateness_max_ns, lateness_ns(core));
    if (has_stalled(core)) {
        core->counters.stalls++;
        for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
            vip_announce_again(core, vip);
    }
    core->late_measured = core->now;
}

/* The minimum time between timers, so that a deadline in the past cannot make the loop spin. */
#define TIMER_GAP_NS UINT64_C(100000)

/* Returns the next deadline other than for heartbeats and failure detection. */
static struct mono other_deadline(const struct core *core)
{
    struct mono deadline = mono_min(start_deadline(core), health_deadline(core));
    deadline = mono_min(deadline, electorate_deadline(core));
    deadline = mono_min(deadline, conflict_deadline(core));
    deadline = mono_min(deadline, shared_failure_deadline(core));
    deadline = mono_min(deadline, recovery_deadline(core));
    deadline = mono_min(deadline, delay_deadline(core));
    deadline = mono_min(deadline, primaries_deadline(core));
    deadline = mono_min(deadline, verify_deadline(core));
    deadline = mono_min(deadline, linkprobe_deadline(core));
    deadline = mono_min(deadline, leftover_deadline(core));
    deadline = mono_min(deadline, reach_deadline(core));
    deadline = mono_min(deadline, probes_deadline(core));
    deadline = mono_min(deadline, preserve_deadline(core));
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
        deadline = mono_min(deadline, arbiter_deadline(core, vip));
    return deadline;
}

static struct mono next_deadline(const struct core *core)
{
    return mono_min(mono_min(core->due_other, core->due_silence), core->beat.next);
}

static void set_deadline(struct core *core, bool timer)
{
    if (core->phase == PHASE_STOPPED) {
        core->due = MONO_NEVER;
        return;
    }
    core->due_other = other_deadline(core);
    core->due_silence = suspicion_deadline(core);
    core->due = next_deadline(core);
    if (timer)
        core->due = mono_max(core->due, mono_add(core->now, TIMER_GAP_NS));
}

/* Returns true if no decision is pending and the deadline has not been reached. */
static bool is_idle_until(const struct core *core, struct mono deadline)
{
    return !core->dirty && core->phase == PHASE_SERVING &&
           !mono_reached(mono_add(core->now, TIMER_GAP_NS), deadline);
}

/* Ends a fast path. Only leases move any deadline other than for heartbeats and silence. */
static void finish_fast_path(struct core *core, bool has_votes)
{
    if (has_votes) {
        vip_extend_leases(core);
        core->due_other = other_deadline(core);
    }
    core->due = next_deadline(core);
}

/* Fast path for a message that reports no change. It postpones deadlines, and may need a reply. */
static bool fast_receive(struct core *core, const struct event *event)
{
    if (event->type != EVENT_MESSAGE || !is_idle_until(core, core->due) ||
        !receive_bare_renewal(core, event->message))
        return false;
    bool replies = core->actions->send != 0;
    if (replies)
        beat_finish(core, false);
    core->due_silence = suspicion_deadline(core);
    finish_fast_path(core, event->message->grant.vote_count > 0 ||
                               (replies && candidate_is_claimed(core)));
    return true;
}

/* Fast path for a heartbeat that is due before any other deadline. */
static bool fast_heartbeat(struct core *core, const struct event *event)
{
    struct mono other = mono_min(core->due_other, core->due_silence);
    if (event->type != EVENT_BEAT || !is_idle_until(core, other) || has_stalled(core) ||
        mono_elapsed(core->now, core->decided) >= timing_fallback(core) || !beat_is_steady(core))
        return false;
    measure_lateness(core);
    conflict_step(core); /* tracks holders that have reported no MAC */
    beat_finish(core, true);
    finish_fast_path(core, lease_is_used(core));
    return true;
}

/* Asserts the invariants after every step, in release builds too [SPEC R69]. */
static void assert_invariants(const struct core *core)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        const struct arbiter *arbiter = &core->arbiters[vip];
        ASSERT(arbiter->state < VIP_STATE_COUNT);
        ASSERT(arbiter->state != VIP_HOLDING || arbiter->in_kernel);
        ASSERT(arbiter->state != VIP_STANDBY || !arbiter->in_kernel);
        ASSERT(!(arbiter->adding && arbiter->removing));
        ASSERT(arbiter->state != VIP_STANDBY || !arbiter->removing);
    }
    ASSERT(core->members[core->config.self].incarnation == 0);
}

static void run_timers(struct core *core)
{
    const struct suspicion_outcome outcome = suspicion_timer(core);
    EACH_BIT (node, outcome.died)
        verify_on_node_lost(core, node);
    if (outcome.must_beat)
        core->beat.next = core->now;
    health_timer(core);
    probes_timer(core);
}

/* An arbiter may change the record or affect other VIPs, so a second pass may be needed. */
static void run_arbiters(struct core *core, bool timer)
{
    for (uint8_t pass = 0; core->dirty && pass < 2; pass++) {
        core->dirty = false;
        core->decided = core->now;
        reach_judge(core);
        dissent_step(core);
        tenancy_step(core);
        take_step(core);
        primaries_step(core);
        delay_step(core);
        own_compose(core);
        if (recovery_step(core))
            own_compose(core);
        if (spread_step(core))
            own_compose(core); /* a group follows its leading VIP */
        for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
            arbiter_step(core, vip, timer && pass == 0);
    }
}

void core_step(struct core *core, const struct event *event, struct actions *ret)
{
    ASSERT(!mono_before(event->now, core->now));
    bool timer = event->type == EVENT_TIMER;
    bool beats = timer || event->type == EVENT_BEAT;
    ret->count = 0;
    ret->send = 0;
    ret->is_heartbeat = false;
    ret->has_news = false;
    core->actions = ret;
    read_clocks(core, event);
    /* A long gap between steps may be a stall, even if no deadline has passed. */
    bool paused = mono_elapsed(event->now, core->now) > core->config.interval_ns / 2;
    core->has_backlog = !timer && (core->has_backlog || paused);
    core->now = event->now;
    core->judged = timer ? event->now : mono_max(core->judged, mono_min(event->now, core->due));
    if (event->type == EVENT_MESSAGE || event->type == EVENT_UNREACHABLE)
        linkprobe_on_packet(core, core->now);
    if (fast_receive(core, event) || fast_heartbeat(core, event)) {
        core->actions = nullptr;
        return;
    }
    /* Run the arbiters if a message arrives at a deadline, because this step recomputes the
     * deadline. */
    core->dirty |=
        event->type != EVENT_MESSAGE || mono_reached(mono_add(event->now, TIMER_GAP_NS), core->due);

    own_compose(core);
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
        address_deadline(core, vip);
    if (beats)
        measure_lateness(core);
    dispatch_event(core, event);
    if (timer)
        run_timers(core);
    swarm_step(core);
    conflict_step(core);
    stranded_step(core);
    linkprobe_step(core);
    leftover_step(core);
    delay_note_results(core);
    start_step(core, timer);
    electorate_step(core);
    bool changed = core->dirty;
    run_arbiters(core, timer);
    shared_failure_step(core);
    reach_step(core);
    verify_step(core);
    probes_step(core);
    preserve_step(core, changed);
    own_compose(core);
    beat_finish(core, beats);
    vip_extend_leases(core);
    set_deadline(core, timer);
    assert_invariants(core);
    core->actions = nullptr;
}

struct mono core_deadline(const struct core *core)
{
    return core->due;
}

struct mono core_beat_deadline(const struct core *core)
{
    return core->phase == PHASE_STOPPED ? MONO_NEVER : beat_deadline(core);
}

const struct record *core_record(const struct core *core)
{
    return &core->record;
}
