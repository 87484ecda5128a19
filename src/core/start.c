// SPDX-License-Identifier: MIT
/*
 * start: the hello of a node. No node claims before it has asked all others, at its start and after
 * a stall that cost it an address [SPEC R40..R42].
 */
#include "start.h"

#include "incarnation.h"
#include "members.h"
#include "outbox.h"
#include "rejoin.h"
#include "stop.h"
#include "suspicion.h"
#include "timing.h"
#include "vip.h"

/* The pause doubles after each, so they cover more than a hello and cost half as much. */
#define GREETING_ROUNDS 6

/* Hellos to so many nodes that start together would overload them [SPEC J16]. */
#define CROWD       16U
#define CROWD_TURNS 4U

/* The rounds of a hello are spread over all of it: a path that heals meanwhile is used [SPEC R40].
 */
static uint64_t spacing_ns(const struct core *core)
{
    return timing_detection(core->config.interval_ns) / ROUNDS;
}

/* Twelve rounds of questions and challenges to every node; they end early when all have been heard.
 */
void start_hello(struct core *core)
{
    if (core->phase == PHASE_HELLO && core->phase_rounds == 0) {
        return;
    }
    if (core->phase > PHASE_SERVING) {
        return; /* a node that stops needs no hello */
    }
    core->phase = PHASE_HELLO;
    core->phase_rounds = 0;
    core->phase_started = core->now;
    core->phase_next = core->now;
    core->phase_until = mono_add(core->now, timing_detection(core->config.interval_ns));
    core->dirty = true;
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        /* What asks for all asks for each, but it does not wait for the kernel. */
        core->arbiters[vip].asking.runs &= rejoin_is_recent(core, vip);
    }
}

static bool asks_alone(const struct core *core)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        if (core->arbiters[vip].asking.runs) {
            return true;
        }
    }
    return false;
}

/* A hello for one VIP whose interface came back. Other VIPs go on: an unstable interface does not
 * affect those on another one [SPEC R40]. */
void start_ask(struct core *core, uint8_t vip)
{
    bool starts = core->phase == PHASE_HELLO && core->phase_rounds == 0 && !core->peer_heard;
    if (core->phase > PHASE_SERVING || starts) {
        return;
    }
    rejoin_begin(core, vip);
    struct mono soon = mono_add(core->now, timing_spacing(core->config.interval_ns));
    core->ask_next = asks_alone(core) ? mono_min(core->ask_next, soon) : core->now;
    core->arbiters[vip].asking = (struct asking){
        .runs = true,
        .since = core->now,
        .until = mono_add(core->now, timing_detection(core->config.interval_ns)),
    };
    core->dirty = true;
}

void start_greet(struct core *core, uint64_t nodes)
{
    core->greeting = (struct greeting){.nodes = core->greeting.nodes | nodes, .next = core->now};
}

void start_unmuted(struct core *core)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        if (core->arbiters[vip].state != VIP_HOLDING && !core->arbiters[vip].adding) {
            start_ask(core, vip);
        }
    }
    start_hello(core);
}

bool start_is_asking(const struct core *core, uint8_t vip)
{
    return core->phase == PHASE_HELLO || core->searching || core->arbiters[vip].asking.runs;
}

/* Has the node proved that it runs, or answered a question, since the hello began? Older datagrams
 * in a socket prove nothing. Nor does a late answer that leaves the node dead: its record counts in
 * no election [SPEC R38]. */
static bool was_heard(const struct core *core, uint8_t node, struct mono since)
{
    const struct member *member = &core->members[node];
    return !members_is_peer(core, node) || member->state == MEMBER_LEFT ||
           (members_is_live(core, node) && member->record.seq != 0 &&
            !mono_before(member->answered, since));
}

static bool all_were_heard(const struct core *core, struct mono since)
{
    for (uint8_t node = 0; node < core->config.node_count; node++) {
        if (!was_heard(core, node, since)) {
            return false;
        }
    }
    return true;
}

/* Asks all nodes that have not been heard since then; after the first round through others too.
 * Of a crowd of new members that were never heard, the later rounds ask a few in turn [SPEC J16].
 */
static void ask_everybody(struct core *core, struct mono since, bool again)
{
    const uint8_t count = core->config.node_count;
    const uint8_t first = core->crowd_turn;
    unsigned unknown = 0;
    for (uint8_t node = 0; core->has_joins && node < count; node++) {
        unknown +=
            core->members[node].state == MEMBER_UNKNOWN && members_is_peer(core, node) ? 1 : 0;
    }
    unsigned turns = again && unknown > CROWD ? CROWD_TURNS : NODES_MAX;
    for (uint8_t i = 0; i < count; i++) {
        const uint8_t node = unknown > CROWD ? (uint8_t)((first + i) % count) : i;
        const bool is_unknown = core->members[node].state == MEMBER_UNKNOWN;
        if (was_heard(core, node, since) || (is_unknown && turns == 0)) {
            continue;
        }
        if (is_unknown) {
            turns--;
            core->crowd_turn = (uint8_t)(node + 1);
        }
        outbox_question(core, node, NODE_NONE);
        if (again) {
            suspicion_ask_others(core, node);
        }
        if (core->members[node].incarnation == 0) {
            incarnation_ask(core, node, node);
        }
    }
}

static void serve_vip(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    arbiter->asking.runs = false;
    rejoin_end(core, vip);
    arbiter->ready_at = mono_add(core->now, core->config.vips[vip].preempt_delay_ns);
    core->dirty = true;
}

static void serve(struct core *core)
{
    core->phase = PHASE_SERVING;
    core->dirty = true;
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        if (!core->arbiters[vip].asking.runs) { /* its own hello began later */
            serve_vip(core, vip);
        }
    }
}

/* Counts a round that is sent now, and returns when the hello goes on. Questions that may not leave
 * the host count as its first round only, and are rare, because they fill the socket's buffer. */
static struct mono count_round(struct core *core, uint8_t vip)
{
    struct asking *asking = &core->arbiters[vip].asking;
    if (asking->rounds > 0 && rejoin_waits(core, vip)) {
        struct mono next = mono_add(core->now, core->config.interval_ns);
        asking->rounds = 1;
        asking->until = mono_add(next, timing_detection(core->config.interval_ns));
        return next;
    }
    asking->rounds++;
    return asking->rounds == ROUNDS ? asking->until : mono_add(core->now, spacing_ns(core));
}

/* The VIPs that say hello alone share their rounds. */
static void ask(struct core *core, bool timer)
{
    bool due = timer && mono_reached(core->now, core->ask_next);
    bool again = false;
    struct mono newest = {0};
    struct mono next = MONO_NEVER;
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        struct asking *asking = &core->arbiters[vip].asking;
        bool over = due && asking->rounds == ROUNDS && mono_reached(core->now, asking->until);
        if (!asking->runs) {
            continue;
        }
        if (over || (all_were_heard(core, asking->since) && !rejoin_waits(core, vip))) {
            serve_vip(core, vip);
        } else if (due && asking->rounds < ROUNDS) {
            newest = mono_max(newest, asking->since);
            again |= asking->rounds > 0;
            next = mono_min(next, count_round(core, vip));
        } else {
            next = mono_min(next, asking->until);
        }
    }
    if (newest.ns != 0) {
        ask_everybody(core, newest, again);
    }
    core->ask_next = due ? next : core->ask_next;
}

static void hello(struct core *core, bool timer)
{
    if (all_were_heard(core, core->phase_started)) {
        serve(core);
        return;
    }
    if (!timer || !mono_reached(core->now, core->phase_next)) {
        return;
    }
    if (core->phase_rounds == ROUNDS) {
        if (mono_reached(core->now, core->phase_until)) {
            serve(core);
        }
        return;
    }
    ask_everybody(core, core->phase_started, core->phase_rounds > 0);
    core->phase_rounds++;
    core->phase_next =
        core->phase_rounds == ROUNDS ? core->phase_until : mono_add(core->now, spacing_ns(core));
}

static void greet(struct core *core, bool timer)
{
    struct greeting *greeting = &core->greeting;
    if (greeting->nodes == 0 || !timer || !mono_reached(core->now, greeting->next)) {
        return;
    }
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (!members_is_peer(core, node) || core->members[node].state != MEMBER_UNKNOWN) {
            greeting->nodes &= ~BIT(node);
        } else if ((greeting->nodes & BIT(node)) != 0) {
            outbox_question(core, node, NODE_NONE);
            incarnation_ask(core, node, node);
        }
    }
    greeting->next = mono_add(core->now, spacing_ns(core) << greeting->rounds);
    if (++greeting->rounds == GREETING_ROUNDS) {
        greeting->nodes = 0;
    }
}

void start_step(struct core *core, bool timer)
{
    switch (core->phase) {
    case PHASE_HELLO:
        hello(core, timer);
        ask(core, timer);
        break;
    case PHASE_STOPPING:
    case PHASE_LEAVING:
        stop_step(core, timer);
        break;
    case PHASE_SERVING:
        ask(core, timer);
        greet(core, timer);
        break;
    case PHASE_STOPPED:
        break;
    }
}

struct mono start_deadline(const struct core *core)
{
    bool waits = core->phase == PHASE_HELLO || core->phase == PHASE_LEAVING;
    bool asks = core->phase <= PHASE_SERVING && asks_alone(core);
    struct mono deadline = waits ? core->phase_next : MONO_NEVER;
    if (core->phase == PHASE_HELLO && core->phase_rounds == ROUNDS) {
        deadline = mono_max(core->phase_next, core->phase_until);
    }
    if (core->phase == PHASE_SERVING && core->greeting.nodes != 0) {
        deadline = core->greeting.next;
    }
    return asks ? mono_min(deadline, core->ask_next) : deadline;
}
