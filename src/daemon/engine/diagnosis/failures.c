// SPDX-License-Identifier: MIT
#include "state.h"

#include "conf/pause.h"

/* After a pause, a standby is heard again only with its next heartbeat [SPEC R2]. */
#define STANDBY_BEAT_MAX_NS (5 * NS_PER_S)

uint64_t absence_delay_ns(const struct conf *conf)
{
    return span_max(ABSENCE_DELAY_NS, conf_pause_tolerance_ns(conf) + STANDBY_BEAT_MAX_NS);
}

bool failures_affect_holder(const struct engine *engine, uint8_t check)
{
    EACH_BIT (vip, conf_vips(&engine->conf))
        if (core_view_holder(engine->core, vip) == engine->core_config.self &&
            cause_check_applies(&engine->conf, &engine->conf.checks[check], vip))
            return true;
    return false;
}

/* A role check normally fails on all nodes but one. A failed check with a positive weight raises
 * the priority, so it is a fault only on the holder, whose service may be dead. */
bool failures_include_check(const struct engine *engine, uint8_t index)
{
    const struct conf_check *check = &engine->conf.checks[index];
    const struct check_view view = engine_check(engine, index);

    if (!view.decides || view.state != CHECK_FAILED)
        return false;
    if (engine->inputs.checks[index].is_error)
        return true;
    return !check->role && (check->weight <= 0 || failures_affect_holder(engine, index));
}

bool failures_vip_is_retried(const struct engine *engine, uint8_t vip)
{
    return engine->diagnosis.verdicts[vip].value == VERDICT_DOWN &&
           core_is_in_later_round(engine->core, vip);
}

bool failures_check_is_retried(const struct engine *engine, uint8_t index)
{
    const struct conf_check *check = &engine->conf.checks[index];

    EACH_BIT (vip, check->holder_only ? conf_check_vips(&engine->conf, check) : 0)
        if (failures_vip_is_retried(engine, vip))
            return true;
    return false;
}

/* Returns true if the node has been heard, and has neither been drained nor shut down cleanly. */
static bool is_in_service(const struct engine *engine, uint8_t node)
{
    const struct node_view view = engine_node(engine, node);

    return view.record != nullptr && (view.record->flags & RECORD_DRAINED) == 0 &&
           (view.state != MEMBER_LEFT || view.crashed);
}

/* Returns true if only planned work leaves the VIP without a standby. */
static bool is_gap_planned(const struct engine *engine, uint8_t vip)
{
    const struct verdict_state *verdict = &engine->diagnosis.verdicts[vip];

    if (verdict->value != VERDICT_UNPROTECTED)
        return false;
    if (verdict->cause == CAUSE_DRAINED || verdict->cause == CAUSE_STARTUP_DELAY)
        return true;
    EACH_BIT (node, engine->diagnosis.failures.vips[vip].unfit & conf_nodes(&engine->conf))
        if (is_in_service(engine, node))
            return false;
    return true;
}

/* Returns true if the VIP has lacked a standby for longer than a restart and its warm-up take. */
static bool has_lost_protection(const struct engine *engine, const struct verdict_state *verdict)
{
    return mono_elapsed(engine->now, verdict->since) >= absence_delay_ns(&engine->conf) &&
           mono_elapsed(engine->now, engine->diagnosis.failures.arrival) >=
               IPC_WARM_UP_MS * NS_PER_MS;
}

/* A lack of standbys counts once. After planned work it does not count, however long the node's
 * service takes to start. */
static void observe_standbys(struct engine *engine, uint8_t index)
{
    const struct verdict_state *verdict = &engine->diagnosis.verdicts[index];
    struct vip_failures *vip = &engine->diagnosis.failures.vips[index];

    if (is_gap_planned(engine, index)) {
        vip->is_gap_settled = true;
    } else if (!verdict_misses_standby(verdict)) {
        vip->is_gap_settled = false;
    } else if (!vip->is_gap_settled && has_lost_protection(engine, verdict)) {
        vip->is_gap_settled = true;
        flapping_add(&vip->flapping, (struct failures){.standbys = vip->unfit}, engine->now);
    }
}

/* Returns true if no node has held the VIP yet, because another program has its address. */
static bool awaits_address(const struct engine *engine, uint8_t vip)
{
    const struct vip_view view = engine_vip(engine, vip);

    return !view.ever_held &&
           (view.answered || view.in_conflict || core_view_occupied(engine->core, vip) != 0);
}

/* A retry leaves the fault state for a moment. That is no recovery while another program still has
 * the address on this host. */
static bool is_in_fault(const struct engine *engine, uint8_t vip)
{
    return core_view_presence(engine->core, vip).state == VIP_FAULT ||
           (engine->inputs.foreign_vips >> vip & 1) != 0;
}

static void observe_vip(struct engine *engine, uint8_t index)
{
    const struct verdict_state *verdict = &engine->diagnosis.verdicts[index];
    struct vip_failures *vip = &engine->diagnosis.failures.vips[index];
    const bool is_down = verdict->value == VERDICT_DOWN;
    const bool is_faulty = is_in_fault(engine, index);

    if ((is_down || is_faulty) && awaits_address(engine, index)) {
        flapping_excuse(&vip->flapping, is_down);
        flapping_excuse(&vip->faults, is_faulty);
        return;
    }
    if (verdict->value != VERDICT_UNKNOWN)
        flapping_observe(&vip->flapping, is_down, engine->now);
    observe_standbys(engine, index);
    flapping_observe(&vip->faults, is_faulty, engine->now);
}

static void observe_absence(const struct engine *engine, struct node_failures *node, bool is_absent)
{
    if (!is_absent)
        node->absent_since.ns = 0;
    else if (node->absent_since.ns == 0)
        node->absent_since = engine->now;
    flapping_observe(&node->flapping,
                     is_absent && mono_elapsed(engine->now, node->absent_since) >=
                                      absence_delay_ns(&engine->conf),
                     engine->now);
}

/* A new incarnation counts as a failure too, because a crashed daemon may restart before its peers
 * declare it dead. */
static void observe_peer(struct engine *engine, uint8_t index)
{
    struct node_failures *node = &engine->diagnosis.failures.nodes[index];
    const bool is_live = engine_is_live(engine, index);
    const uint64_t incarnation = engine_node(engine, index).incarnation;

    if (is_live && incarnation != node->incarnation) {
        if (node->incarnation != 0)
            flapping_observe(&node->flapping, true, engine->now);
        node->incarnation = incarnation;
        engine->diagnosis.failures.arrival = engine->now;
    }
    observe_absence(engine, node, !is_live && is_in_service(engine, index));
}

/* A check that has failed during a drain may pass only some time after the undrain. */
static void observe_check(struct engine *engine, uint8_t check)
{
    struct flapping *flapping = &engine->diagnosis.failures.checks[check];
    const bool is_failing = failures_include_check(engine, check);

    if (failures_are_expected(engine, check) || failures_check_is_retried(engine, check))
        flapping_excuse(flapping, is_failing);
    else
        flapping_observe(flapping, is_failing, engine->now);
}

void failures_observe(struct engine *engine)
{
    const bool is_isolated = isolation_is_possible(engine);

    observe_absence(engine, &engine->diagnosis.failures.nodes[engine->core_config.self],
                    is_isolated);
    EACH_BIT (node, is_isolated ? 0 : engine_peers(engine))
        observe_peer(engine, node);
    EACH_BIT (vip, conf_vips(&engine->conf))
        observe_vip(engine, vip);
    EACH_BIT (check, conf_checks(&engine->conf))
        observe_check(engine, check);
}

bool failures_are_expected(const struct engine *engine, uint8_t check)
{
    const struct record *own = core_record(engine->core);
    const uint32_t vips = conf_check_vips(&engine->conf, &engine->conf.checks[check]);

    return (own->flags & RECORD_DRAINED) != 0 || (vips & ~engine->requests.drain.vips) == 0;
}

void failures_forget(struct recent_failures *failures, const struct conf_change *reload)
{
    EACH_BIT (vip, reload->vips)
        failures->vips[vip] = (struct vip_failures){};
    EACH_BIT (node, reload->nodes)
        failures->nodes[node] = (struct node_failures){};
    EACH_BIT (check, reload->checks)
        failures->checks[check] = (struct flapping){};
}
