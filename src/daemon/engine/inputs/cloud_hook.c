// SPDX-License-Identifier: MIT
#include "state.h"

/* Counts addresses and nodes. Returns a fingerprint that changes when a node dies, leaves, returns
 * or restarts. */
static uint64_t count_cluster(const struct engine *engine, struct assignment_cluster *ret)
{
    uint64_t incarnations = 0;

    *ret = (struct assignment_cluster){.address_count = engine->conf.address_count};
    for (uint8_t vip = 0; vip < engine->conf.vip_count; vip++)
        if (assignment_is_unused(&engine->hooks.assignments[vip]))
            ret->address_count -= engine->conf.vips[vip].address_count;
    for (uint8_t node = 0; node < engine->core_config.node_count; node++) {
        const struct node_view view = engine_node(engine, node);

        if (view.state == MEMBER_ALIVE || view.state == MEMBER_SUSPECT) {
            incarnations ^= view.incarnation;
            ret->live++;
        } else if (view.state != MEMBER_LEFT && engine->core_config.nodes[node].id != ID_NONE) {
            ret->silent++;
        }
    }
    return incarnations;
}

static void watch_peers(struct engine *engine)
{
    struct assignment_cluster cluster;
    const uint64_t peers = count_cluster(engine, &cluster);
    const uint64_t deaths = core_counters(engine->core)->deaths;

    if (peers == engine->inputs.peers_seen && deaths == engine->inputs.deaths_seen)
        return;
    for (uint8_t vip = 0; vip < engine->conf.vip_count; vip++)
        assignment_recheck(&engine->hooks.assignments[vip], deaths != engine->inputs.deaths_seen);
    engine->inputs.peers_seen = peers;
    engine->inputs.deaths_seen = deaths;
}

static void update_assignment(struct engine *engine, uint8_t vip, struct mono now)
{
    struct assignment *assignment = &engine->hooks.assignments[vip];
    const struct assignment_subject subject =
        assignment_subject(&engine->conf, &engine->core_config, vip);

    if (subject.hook == ID_NONE && assignment->subject.hook == ID_NONE)
        return;
    const struct vip_view view = engine_vip(engine, vip);
    assignment_update(assignment, subject, view.state == VIP_HOLDING, now);
    if (view.state == VIP_HOLDING && view.assigned != assignment->state) {
        step_feed(engine,
                  &(struct event){.type = EVENT_ASSIGNED, .assigned = {vip, assignment->state}});
    }
}

/* Makes the next hook call that is due. Only one runs at a time, so that routine calls cannot queue
 * up ahead of the call for a failover. */
static void call_due_hook(struct engine *engine, struct mono now)
{
    struct change reassert = {.type = CHANGE_SPLIT_BRAIN, .to = NODE_NONE};
    struct mono first = MONO_NEVER;

    for (uint8_t vip = 0; vip < engine->conf.vip_count; vip++) {
        const struct assignment *assignment = &engine->hooks.assignments[vip];

        if (assignment->is_calling)
            return;
        if (mono_before(assignment_due(assignment), first)) {
            first = assignment_due(assignment);
            reassert.vip = vip;
        }
    }
    if (!mono_reached(now, first))
        return;
    struct ipc_hook_call *call =
        hook_event_of_change(&reassert, &engine->conf, engine->core_config.self,
                             assignment_begin_call(&engine->hooks.assignments[reassert.vip], now));
    if (call != nullptr) {
        call->is_routine = 1;
        checker_link_send(&engine->links.checker, call);
    }
}

void cloud_hook_step(struct engine *engine)
{
    const struct mono now = clock_now();

    if (!engine->running || engine->step.ending)
        return;
    for (uint8_t vip = 0; vip < engine->conf.vip_count; vip++)
        update_assignment(engine, vip, now);
    watch_peers(engine);
    call_due_hook(engine, now);
}

void cloud_hook_on_result(struct engine *engine, const struct ipc_hook_result *result)
{
    const int vip = conf_vip_index(&engine->conf, result->vip);
    struct assignment_cluster cluster;

    if (result->vip[0] == '\0') {
        engine->hooks.test = *result;
        return;
    }
    if (!engine->running)
        return;
    watch_peers(engine); /* first, or the death that caused this move would seem to follow it */
    (void)count_cluster(engine, &cluster);
    if (vip >= 0) {
        update_assignment(engine, (uint8_t)vip,
                          clock_now()); /* this node may just have released the VIP */
        assignment_note_result(&engine->hooks.assignments[vip], result, &cluster, clock_now());
    }
    cloud_hook_step(engine);
}
