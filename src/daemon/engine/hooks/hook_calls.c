// SPDX-License-Identifier: MIT
/*
 * hook_calls: calls the hook. The hook gets every change of this node at once, because it may act
 * on each VIP. The webhook process decides which messages people get.
 */
#include "state.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/name.h"

/* Returns the service for which this node holds a pool address, or else the one that last had it.
 */
static const char *service_of(const struct engine *engine, uint8_t vip, bool holds)
{
    const struct pool_address *address = &engine->pools.addresses[vip];

    return holds && address->reported.count > 0 ? address->reported.tenants[0].service
                                                : address->last_service;
}

static int count_standbys(const struct engine *engine, uint8_t vip)
{
    return __builtin_popcountll(core_view_standbys(engine->core, vip).ready);
}

static bool has_receiver(const struct engine *engine)
{
    return engine->conf.hook.count > 0 || engine->conf.webhook_is_hook;
}

/* Takes ownership of `call`. */
static void send_call(struct engine *engine, struct ipc_hook_call *call)
{
    call->type = IPC_CHECKER_HOOK_CALL;
    if (engine->conf.webhook_is_hook && call->is_routine == 0)
        (void)ipc_send(engine->report.webhook.fd, call);
    if (engine->conf.hook.count > 0)
        checker_link_send(&engine->links.checker, call);
    else
        free(call);
}

/* --- changes of VIPs and checks --- */

/* Returns true if another node takes the VIP that this one gives up. That node reports the move. */
static bool has_successor(const struct engine *engine, uint8_t vip)
{
    return count_standbys(engine, vip) > 0 ||
           (engine_vip(engine, vip).holders & ~(UINT64_C(1) << engine->core_config.self)) != 0;
}

static bool is_routine(const struct engine *engine, const struct change *change,
                       enum ipc_hook_event event)
{
    if (event == IPC_EVENT_STANDBY)
        return change->from == VIP_FAULT || has_successor(engine, change->vip);
    return event == IPC_EVENT_HOLDING && change->reason == REASON_VACANT &&
           engine->diagnosis.moves[change->vip].kind == MOVE_NONE;
}

/* Returns true if the result is a failure or a recovery. A first pass is neither, unless a reload
 * has replaced a failed check of that name. */
static bool note_check(struct engine *engine, const struct change *change)
{
    const uint32_t id = name_id(engine->conf.checks[change->check].name);
    bool has_failed = change->from == CHECK_FAILED;

    for (unsigned i = 0; i < CHECKS_MAX; i++) {
        if (engine->hooks.failed_checks[i] == id) {
            engine->hooks.failed_checks[i] = ID_NONE;
            has_failed = true;
        }
    }
    if (change->to != CHECK_OK)
        engine->hooks.failed_checks[change->check] = id;
    return has_failed || change->to != CHECK_OK;
}

static void call_for_check(struct engine *engine, const struct change *change, const char *reason)
{
    struct ipc_hook_call *call = hook_event_of_change(change, &engine->conf, NODE_NONE, reason);
    const bool is_first_pass = !note_check(engine, change);

    if (call != nullptr) {
        /* A role check fails on all nodes but one, and the move that it causes is reported. */
        call->is_routine = is_first_pass || (engine->conf.checks[change->check].role &&
                                             !engine->inputs.checks[change->check].is_error);
        send_call(engine, call);
    }
}

static struct ipc_hook_call *describe_change(const struct engine *engine,
                                             const struct change *change, const char *reason)
{
    const struct vip_view view = engine_vip(engine, change->vip);
    struct ipc_hook_call *call = hook_event_of_change(change, &engine->conf, view.holder, reason);

    if (call != nullptr) {
        call->is_routine = is_routine(engine, change, call->event);
        ipc_text_set(call->service, sizeof call->service,
                     service_of(engine, change->vip, view.state == VIP_HOLDING));
    }
    return call;
}

static void call_for_vip(struct engine *engine, const struct change *change, const char *reason)
{
    /* Every node logs an address conflict, but only the holder calls the hook. */
    if (change->type == CHANGE_CONFLICT && engine_vip(engine, change->vip).state != VIP_HOLDING)
        return;
    const bool has_hook = engine->conf.hook.count > 0;
    struct ipc_hook_call *call = describe_change(engine, change, reason);

    if (call == nullptr)
        return;
    if (has_hook && call->event == IPC_EVENT_HOLDING) {
        assignment_begin(&engine->hooks.assignments[change->vip],
                         assignment_subject(&engine->conf, &engine->core_config, change->vip),
                         engine->now);
    } else if (has_hook && call->event == IPC_EVENT_REASSERT) {
        assignment_reassert(&engine->hooks.assignments[change->vip], engine->now);
    }
    send_call(engine, call);
}

/* Returns the reason that a script is given. A standby that would not take the VIP reports why
 * not, unless it has just released the VIP. Otherwise the reason is that of the last change. */
static const char *explain_state(const struct engine *engine, const struct change *change)
{
    const struct vip_view view = engine_vip(engine, change->vip);
    const struct cause *cause = &engine->diagnosis.causes[change->vip];

    if (change->from != VIP_HOLDING && view.state == VIP_STANDBY && view.stands_back != REASON_NONE)
        return reason_text(view.stands_back);
    return cause->reported == view.reason && cause->text[0] != '\0' ? cause->text
                                                                    : reason_text(view.reason);
}

struct ipc_hook_call *hook_calls_describe(const struct engine *engine, const struct change *change)
{
    return describe_change(engine, change, explain_state(engine, change));
}

static void note_member(struct engine *engine, uint8_t node);

void hook_calls_change(struct engine *engine, const struct change *change,
                       const struct cause *cause, const char *detail)
{
    char reason[TEXT_MAX / 2];
    char who[TEXT_MAX / 4];

    if (change->type == CHANGE_MEMBER)
        note_member(engine, change->node);
    else if (change->type == CHANGE_HOLDER)
        hook_calls_absences(engine); /* this node may be responsible only for a moment */
    if (!has_receiver(engine))
        return;
    if (change->type == CHANGE_CONFLICT && change->node != NODE_NONE) {
        (void)snprintf(who, sizeof who, "%s, %s", text_node(&engine->conf, change->node),
                       CONF_MAC_STRING(change->mac));
        detail = who;
    }
    text_reason(change, cause->text, detail, reason);
    if (change->type == CHANGE_CHECK)
        call_for_check(engine, change, reason);
    else if (change->type == CHANGE_VIP || change->type == CHANGE_SPLIT_BRAIN ||
             change->type == CHANGE_CONFLICT)
        call_for_vip(engine, change, reason);
}

/* --- nodes that are lost or back --- */

static bool is_free_pool_address(const struct engine *engine, uint8_t vip)
{
    return engine->conf.vips[vip].pool != 0 && !core_view_tenancy(engine->core, vip).is_used;
}

/* VIPs are ordered by id. If the webhook process posts the hook's events, they are ordered by name,
 * as in its reporter.c. Otherwise two holders could each post the loss of a node. */
static bool is_lower(const struct engine *engine, uint8_t vip, uint8_t other)
{
    if (!engine->conf.webhook_is_hook)
        return engine->core_config.vips[vip].id < engine->core_config.vips[other].id;
    return strcmp(engine->conf.vips[vip].name, engine->conf.vips[other].name) < 0;
}

/* Returns the lowest held VIP, or else any, preferring those in use; or VIP_NONE. */
static uint8_t find_lowest_vip(const struct engine *engine)
{
    uint8_t best = VIP_NONE;
    int best_rank = INT32_MAX;

    EACH_BIT (vip, conf_vips(&engine->conf)) {
        const int rank = (engine_vip(engine, vip).holders == 0 ? 2 : 0) +
                         (is_free_pool_address(engine, vip) ? 1 : 0);

        if (rank < best_rank || (rank == best_rank && is_lower(engine, vip, best))) {
            best = vip;
            best_rank = rank;
        }
    }
    return best;
}

/* Returns true if this node reports lost nodes: it holds the first VIP. If no VIP is held, the next
 * holder reports them or, if there is none, every node. */
static bool is_reporter(const struct engine *engine)
{
    const uint8_t self = engine->core_config.self;
    const uint8_t vip = find_lowest_vip(engine);

    if (vip == VIP_NONE)
        return false;
    const struct vip_view view = engine_vip(engine, vip);
    return view.holders != 0 ? (view.holders >> self & 1) != 0
                             : view.next == self || view.next == NODE_NONE;
}

/* Returns the VIP that is known to be closest to an outage, or VIP_NONE. Among equals, it prefers
 * one that the lost node could have held. */
static uint8_t find_weakest_vip(const struct engine *engine, const char *lost)
{
    const int node = conf_node_index(&engine->conf, lost);
    uint8_t best = VIP_NONE;
    int best_rank = INT32_MAX;

    EACH_BIT (vip, conf_vips(&engine->conf)) {
        const enum verdict verdict = engine->diagnosis.verdicts[vip].value;
        const bool was_candidate =
            node >= 0 && (engine->conf.vips[vip].candidates >> node & 1) != 0;
        const int able = verdict == VERDICT_DOWN ? 0 : 1 + count_standbys(engine, vip);
        const int rank = 2 * able + (was_candidate ? 0 : 1);

        if (rank < best_rank && (verdict == VERDICT_DOWN || verdict_serves(verdict))) {
            best = vip;
            best_rank = rank;
        }
    }
    return best;
}

/* Makes a call that concerns no VIP. Returns false if there is no hook, or no memory. */
static bool call_for_node(struct engine *engine, enum ipc_hook_event event, const char *node,
                          const char *reason)
{
    const uint8_t vip = has_receiver(engine) ? find_lowest_vip(engine) : VIP_NONE;

    if (vip == VIP_NONE)
        return false;
    const struct vip_view view = engine_vip(engine, vip);
    struct ipc_hook_call *call = hook_event_of_node(event, &engine->conf, vip, &view);

    if (call == nullptr)
        return false;
    ipc_text_set(call->peer, sizeof call->peer, node);
    ipc_text_set(call->reason, sizeof call->reason, reason);
    send_call(engine, call);
    return true;
}

static void call_for_loss(struct engine *engine, const struct absence *lost)
{
    const char *why = lost->state == MEMBER_LEFT ? "its daemon has stopped" : "it does not reply";
    const uint8_t vip = find_weakest_vip(engine, lost->name);
    char reason[TEXT_MAX];
    char name[IPC_HOOK_NAME_MAX];

    if (vip == VIP_NONE) {
        (void)call_for_node(engine, IPC_EVENT_NODE_LOST, lost->name, why);
        return;
    }
    const int standbys = count_standbys(engine, vip);

    (void)ipc_hook_call_name(engine->conf.vips[vip].name, service_of(engine, vip, false), name);
    if (engine->diagnosis.verdicts[vip].value == VERDICT_DOWN) {
        (void)snprintf(reason, sizeof reason, "%s, and VIP %s is down", why, name);
    } else {
        (void)snprintf(reason, sizeof reason, "%s, and VIP %s has %d standby%s left", why, name,
                       standbys, standbys == 1 ? "" : "s");
    }
    (void)call_for_node(engine, IPC_EVENT_NODE_LOST, lost->name, reason);
}

/* Tracks a node's absence. Its return is reported at once: the node may soon become the holder, and
 * cannot report its own return because it does not know that it was reported lost. */
static void note_member(struct engine *engine, uint8_t node)
{
    const char *name = engine->conf.nodes[node].name;

    if (absences_note(&engine->hooks.absences, name, engine_node(engine, node).state, clock_now()))
        (void)call_for_node(engine, IPC_EVENT_NODE_BACK, name, "it sends heartbeats again");
}

void hook_calls_absences(struct engine *engine)
{
    const struct absence *lost;

    if (!has_receiver(engine) || core_is_starting(engine->core) || core_is_stopping(engine->core))
        return;
    EACH_BIT (node, conf_nodes(&engine->conf))
        note_member(engine, node);
    while (is_reporter(engine) && (lost = absences_next_lost(&engine->hooks.absences, &engine->conf,
                                                             clock_now())) != nullptr)
        call_for_loss(engine, lost);
}

/* --- the test message --- */

bool hook_calls_test(struct engine *engine)
{
    engine->hooks.test = (struct ipc_hook_result){};
    return call_for_node(engine, IPC_EVENT_TEST, "", "requested by an operator");
}
