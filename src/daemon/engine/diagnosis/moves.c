// SPDX-License-Identifier: MIT
/* moves: finds the cause of each change, and decides whether a move was planned. */
#include "state.h"

#include <stdio.h>

#include "engine/convert.h"

/* During a shutdown, a node may release VIPs up to this long before it announces the shutdown. */
#define SHUTDOWN_NS (5 * NS_PER_S)

static bool was_requested(const struct engine *engine, const struct change *change)
{
    const struct node_view former = engine_node(engine, change->from);
    const struct record_vip *entry =
        find_record_vip(former.record, engine->core_config.vips[change->vip].id);

    if (former.crashed || former.state == MEMBER_DEAD)
        return false;
    if (change->to != NODE_NONE && change->to == engine_vip(engine, change->vip).taker)
        return true;
    return former.state == MEMBER_LEFT || (entry != nullptr && entry->drained != 0) ||
           (former.record != nullptr &&
            (former.record->flags & (RECORD_LEAVING | RECORD_DRAINED)) != 0);
}

/* Classifies the loss of a holder. */
static enum move_kind classify(const struct engine *engine, const struct change *change,
                               enum reason reason)
{
    static const enum move_kind kinds[REASON_COUNT] = {
        [REASON_HOLDER_LEFT] = MOVE_REQUESTED,    [REASON_STOPPING] = MOVE_REQUESTED,
        [REASON_HOLDER_DRAINED] = MOVE_REQUESTED, [REASON_DRAINED] = MOVE_REQUESTED,
        [REASON_TAKEN] = MOVE_REQUESTED,          [REASON_RETIRED] = MOVE_REQUESTED,
        [REASON_TAKE_ENDED] = MOVE_PREFERRED,     [REASON_PREFERRED] = MOVE_PREFERRED,
        [REASON_SPREAD] = MOVE_PREFERRED,         [REASON_BETTER_CLAIMS] = MOVE_PREFERRED,
        [REASON_HANDED_OVER] = MOVE_PREFERRED,    [REASON_GROUP] = MOVE_PREFERRED,
        [REASON_BETTER_HOLDS] = MOVE_PREFERRED,   [REASON_SPLIT_BRAIN_WON] = MOVE_PREFERRED,
    };

    if (isolation_explains(engine, change) == OWN_FAULT_CERTAIN)
        return MOVE_APPARENT;
    if (was_requested(engine, change))
        return MOVE_REQUESTED;
    return kinds[reason] != MOVE_NONE ? kinds[reason] : MOVE_FAILOVER;
}

/* A pool address that only follows its containers, as in an update, has not failed over. If clients
 * had an outage, the verdict counts that. */
static void count_failover(struct engine *engine, const struct change *change, enum reason reason)
{
    struct vip_failures *vip = &engine->diagnosis.failures.vips[change->vip];

    vip->before_failover = vip->flapping;
    if (failures_vip_is_retried(engine, change->vip))
        return;
    if (engine->conf.vips[change->vip].pool == 0 ||
        (change->to != NODE_NONE && reason != REASON_NO_CONTAINER))
        flapping_add(&vip->flapping, (struct failures){.holders = UINT64_C(1) << change->from},
                     engine->now);
}

static void note_loss(struct engine *engine, const struct change *change, struct cause *cause)
{
    struct move *move = &engine->diagnosis.moves[change->vip];

    move->kind = classify(engine, change, cause->reason);
    move->former = engine->core_config.nodes[change->from].id;
    move->open_until =
        mono_add(engine->now, cause->reason == REASON_HOLDER_NOT_READY ? SHUTDOWN_NS : 0);
    if (move->kind == MOVE_APPARENT) {
        cause->reason = engine->step.cannot_send ? REASON_MUTE : REASON_LINK;
        (void)snprintf(cause->text, sizeof cause->text,
                       "this node's own network went down, so it could not hear the holder");
    }
    if (move->kind == MOVE_FAILOVER)
        count_failover(engine, change, cause->reason);
}

/* Returns true if the VIP has really moved, and not at an operator's request. */
static bool note_holder(struct engine *engine, const struct change *change, struct cause *cause)
{
    struct move *move = &engine->diagnosis.moves[change->vip];
    const bool is_first = change->from == NODE_NONE && !move->was_held;

    move->was_held |= change->from != NODE_NONE || change->to != engine->core_config.self;
    flapping_prolong(&engine->diagnosis.failures.vips[change->vip].flapping, engine->now);
    if (isolation_explains(engine, change) == OWN_FAULT_POSSIBLE)
        symptoms_doubt(&engine->diagnosis.symptoms, change->vip, change->from);
    if (change->from != NODE_NONE) {
        note_loss(engine, change, cause);
    } else if (is_first) {
        symptoms_first_holder(&engine->diagnosis.symptoms, change->vip, change->to);
        return false;
    } else if (move->kind == MOVE_APPARENT && change->to != NODE_NONE &&
               engine->core_config.nodes[change->to].id == move->former) {
        cause->reason = REASON_HEARD;
        (void)snprintf(cause->text, sizeof cause->text, "%s kept the VIP, and was heard again",
                       text_node(&engine->conf, change->to));
    } else {
        return true;
    }
    if (move->kind == MOVE_APPARENT)
        cause->reported = engine_vip(engine, change->vip).reason;
    return move->kind == MOVE_FAILOVER || move->kind == MOVE_PREFERRED;
}

static void note_gain(struct engine *engine, const struct change *change, const struct cause *cause)
{
    struct move *move = &engine->diagnosis.moves[change->vip];

    move->is_first = !move->was_held && change->node == NODE_NONE;
    if (!move->is_first)
        move->gains++;
    else if (move->kind == MOVE_NONE)
        move->was_first = true;
    if (cause->reason == REASON_HOLDER_DEAD && change->node != NODE_NONE &&
        !isolation_hears_a_peer(engine))
        (void)snprintf(move->reason, sizeof move->reason, "%s no longer hears %s",
                       text_node(&engine->conf, engine->core_config.self),
                       text_node(&engine->conf, change->node));
    else
        (void)snprintf(move->reason, sizeof move->reason, "%s", cause->text);
}

static void note_state(struct engine *engine, const struct change *change,
                       const struct cause *cause)
{
    struct move *move = &engine->diagnosis.moves[change->vip];

    if (change->to == VIP_HOLDING) {
        note_gain(engine, change, cause);
    } else if (change->from == VIP_HOLDING) {
        move->was_held = true;
        if (change->reason == REASON_BETTER_HOLDS || change->reason == REASON_NOT_HEARD)
            move->yields++;
    }
}

static void note_shutdown(struct engine *engine, uint8_t node)
{
    engine->diagnosis.failures.nodes[node].incarnation = 0;
    EACH_BIT (vip, conf_vips(&engine->conf)) {
        struct move *move = &engine->diagnosis.moves[vip];

        if (move->kind != MOVE_FAILOVER || move->former != engine->core_config.nodes[node].id ||
            mono_reached(engine->now, move->open_until))
            continue;
        move->kind = MOVE_REQUESTED;
        engine->diagnosis.failures.vips[vip].flapping =
            engine->diagnosis.failures.vips[vip].before_failover;
        (void)snprintf(move->reason, sizeof move->reason, "%s shut down cleanly",
                       text_node(&engine->conf, node));
    }
}

/* If a holder went silent while this node heard nobody, and still has its VIP when it is heard
 * again, the VIP never moved. */
static void resolve_doubts(struct engine *engine, uint8_t node, const struct record *record)
{
    EACH_BIT (vip, conf_vips(&engine->conf)) {
        const struct record_vip *entry = find_record_vip(record, engine->core_config.vips[vip].id);

        symptoms_resolve_doubt(&engine->diagnosis.symptoms, vip, node,
                               entry != nullptr && entry->state == VIP_HOLDING);
    }
}

static void note_member(struct engine *engine, const struct change *change)
{
    const struct node_view view = engine_node(engine, change->node);

    if (change->to == MEMBER_DEAD)
        engine->diagnosis.symptoms.nodes[change->node].silent_since =
            (struct mono){engine->now.ns - span_min(view.last_heard_ns, engine->now.ns)};
    else if (change->to == MEMBER_LEFT && !view.crashed)
        note_shutdown(engine, change->node);
    else if (change->from == MEMBER_DEAD && change->to == MEMBER_ALIVE)
        resolve_doubts(engine, change->node, view.record);
}

struct cause moves_note(struct engine *engine, const struct change *change)
{
    const bool is_of_vip = change->type == CHANGE_VIP || change->type == CHANGE_HOLDER;
    struct cause_move move = cause_move_of(change, engine->core_config.self);

    move.from_record = engine_node(engine, move.from).record;
    move.to_record = engine_node(engine, move.to).record;
    move.service = is_of_vip ? engine->pools.addresses[change->vip].last_service : "";
    struct cause cause = cause_find(&engine->conf, change, &move);

    if (is_of_vip &&
        engine->diagnosis.moves[change->vip].vip != engine->core_config.vips[change->vip].id)
        engine->diagnosis.moves[change->vip] =
            (struct move){.vip = engine->core_config.vips[change->vip].id};
    if (change->type == CHANGE_MEMBER)
        note_member(engine, change);
    else if (change->type == CHANGE_VIP && change->from != change->to)
        note_state(engine, change, &cause);
    if (change->type != CHANGE_HOLDER || note_holder(engine, change, &cause))
        symptoms_change(&engine->diagnosis.symptoms, change, engine->now);
    if (change->type == CHANGE_HOLDER)
        engine->diagnosis.moves[change->vip].was_found = cause.reason == REASON_HEARD;
    if (is_of_vip && engine_vip(engine, change->vip).reason == cause.reported)
        engine->diagnosis.causes[change->vip] = cause;
    return cause;
}
