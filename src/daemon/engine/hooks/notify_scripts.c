// SPDX-License-Identifier: MIT
#include "state.h"

#include <string.h>

/* Returns true while keepalived may still be stopping, now that its address is gone. On its own
 * host a service that its scripts have started may stop with it. Such a service must be gone before
 * a script can start it again, and `vipgossip migrate` reports a migration until then. */
static bool awaits_stop(struct vrrp_state *state, const struct vrrp_facts *facts, struct mono now)
{
    if (state->was_foreign && (state->was_here || facts->has_stop))
        state->quiet_until = mono_add(now, VRRP_STATE_QUIET_NS);
    if (state->was_foreign && state->was_here)
        state->stopped_by = mono_add(now, VRRP_STATE_STOP_NS);
    state->was_foreign = false;
    if (!mono_reached(now, state->quiet_until))
        return true;
    state->quiet_until = (struct mono){};
    return facts->is_migrating && !mono_reached(now, state->stopped_by);
}

static void end_wait(struct vrrp_state *state)
{
    *state = (struct vrrp_state){.vip = state->vip, .reported = state->reported};
}

/* Returns true while the notify scripts must not run: keepalived still has the address, or may
 * still be stopping. */
static bool is_suppressed(struct vrrp_state *state, const struct vrrp_facts *facts, struct mono now)
{
    if (facts->is_foreign && !facts->holds && state->reported != CONF_NOTIFY_MASTER) {
        /* keepalived calls the scripts too, so they need the state again afterwards. But the host
         * that answers may just be a holder that this node has yet to hear. */
        *state = (struct vrrp_state){.vip = state->vip,
                                     .reported =
                                         facts->is_elsewhere ? state->reported : CONF_NOTIFY_NONE,
                                     .was_foreign = true,
                                     .was_here = state->was_here || facts->is_here};
        return true;
    }
    if (awaits_stop(state, facts, now))
        return true;
    end_wait(state);
    return false;
}

enum conf_notify_when vrrp_state_next(struct vrrp_state *state, const struct vrrp_facts *facts,
                                      struct mono now)
{
    enum conf_notify_when next = facts->holds       ? CONF_NOTIFY_MASTER
                                 : facts->is_faulty ? CONF_NOTIFY_FAULT
                                                    : CONF_NOTIFY_BACKUP;

    /* A holder that a reload excludes must still stop what it has started. */
    if (facts->is_excluded && !facts->holds && state->reported != CONF_NOTIFY_MASTER) {
        end_wait(state);
        return CONF_NOTIFY_NONE;
    }
    if (is_suppressed(state, facts, now) || (facts->is_undecided && !facts->holds) ||
        next == state->reported)
        return CONF_NOTIFY_NONE;
    if (next == CONF_NOTIFY_MASTER && state->reported == CONF_NOTIFY_FAULT)
        next = CONF_NOTIFY_BACKUP; /* VRRP never goes straight from FAULT to MASTER */
    state->reported = next;
    return next;
}

#define PRIORITY_OWNER 255 /* weights raise a priority to 254 at most, as in keepalived */

static enum check_state check_state(const struct engine *engine, uint8_t check, uint32_t vips)
{
    const struct conf_check *section = &engine->conf.checks[check];

    return section->vips == 0 || (section->vips & vips) != 0 ? engine_check(engine, check).state
                                                             : CHECK_OK;
}

static uint8_t priority_of(const struct engine *engine, uint8_t vip)
{
    const int own = engine->core_config.vips[vip].priority;
    int sum = own;

    for (uint8_t i = 0; i < engine->conf.check_count; i++)
        if (check_state(engine, i, UINT32_C(1) << vip) == CHECK_FAILED)
            sum += engine->conf.checks[i].weight;
    return (uint8_t)(sum < 1 ? 1 : sum > own && sum >= PRIORITY_OWNER ? PRIORITY_OWNER - 1 : sum);
}

/* Returns the change that a script's variables describe, which are those of the hook. A node that
 * did not hold the VIP reports standby as after a fault, which needs no message. */
static struct change change_of(const struct engine *engine, uint8_t vip,
                               enum conf_notify_when state, bool was_master)
{
    struct change ret = {.type = CHANGE_VIP,
                         .vip = vip,
                         .from = was_master ? VIP_HOLDING : VIP_STANDBY,
                         .to = state == CONF_NOTIFY_MASTER ? VIP_HOLDING : VIP_FAULT,
                         .reason = engine_vip(engine, vip).reason};

    if (state == CONF_NOTIFY_BACKUP || state == CONF_NOTIFY_STOP) {
        ret.from = was_master ? VIP_HOLDING : VIP_FAULT;
        ret.to = VIP_STANDBY;
    }
    return ret;
}

static void run_scripts(struct engine *engine, uint8_t vip, enum conf_notify_when state,
                        bool was_master)
{
    const struct conf_vip *section = &engine->conf.vips[vip];
    const struct change change = change_of(engine, vip, state, was_master);

    for (uint8_t i = 0; i < section->notify_count; i++) {
        struct ipc_hook_call *call =
            conf_notify_is_for(&engine->conf.notifies[section->notify_first + i], state)
                ? hook_calls_describe(engine, &change)
                : nullptr;

        if (call == nullptr)
            continue;
        call->event = IPC_EVENT_NOTIFY;
        call->notify =
            (struct ipc_notify){.section = i, .state = state, .priority = priority_of(engine, vip)};
        checker_link_send(&engine->links.checker, call);
    }
}

static void add_health(const struct engine *engine, uint8_t vip, struct vrrp_facts *facts)
{
    const uint32_t group = conf_vip_group(&engine->conf, vip);

    for (uint8_t i = 0; i < engine->conf.check_count; i++) {
        const struct conf_check *check = &engine->conf.checks[i];
        const enum check_state state = check_state(engine, i, group);

        facts->is_undecided |= state == CHECK_UNKNOWN;
        facts->is_faulty |= state == CHECK_FAILED && check->weight == 0 && !check->role;
    }
    for (uint8_t i = 0; i < engine->conf.vip_count; i++)
        facts->is_faulty |= (group >> i & 1) != 0 && !engine_has_link(engine, i);
}

static struct vrrp_facts gather_facts(const struct engine *engine, uint8_t vip)
{
    const struct conf_vip *section = &engine->conf.vips[vip];
    const struct vip_view view = engine_vip(engine, vip);
    const bool is_migrating = mono_before(engine->now, engine->requests.migration_ends);
    struct vrrp_facts ret = {
        .holds = view.state == VIP_HOLDING || view.state == VIP_RELEASING,
        .is_excluded = (section->candidates >> engine->core_config.self & 1) == 0,
        .is_undecided = core_is_starting(engine->core) || core_is_stopping(engine->core),
        .is_faulty = view.state == VIP_FAULT,
        .is_foreign = core_view_occupied(engine->core, vip) != 0 ||
                      (view.state == VIP_FAULT && (view.in_conflict || view.error == 0)),
        .is_elsewhere = core_view_occupied(engine->core, vip) == 0 && !is_migrating,
        .is_here = engine->inputs.foreign_vips != 0,
        .is_migrating = is_migrating,
    };
    add_health(engine, vip, &ret);
    for (uint8_t i = 0; i < section->notify_count; i++)
        ret.has_stop |=
            conf_notify_is_for(&engine->conf.notifies[section->notify_first + i], CONF_NOTIFY_STOP);
    return ret;
}

void notify_scripts_step(struct engine *engine)
{
    if (engine->conf.notify_count == 0)
        return;
    for (uint8_t vip = 0; vip < engine->conf.vip_count && !engine->step.ending; vip++) {
        struct vrrp_state *state = &engine->hooks.vrrp_states[vip];
        const uint32_t id = engine->core_config.vips[vip].id;
        enum conf_notify_when next;

        if (state->vip != id || engine->conf.vips[vip].notify_count == 0)
            *state = (struct vrrp_state){.vip = id};
        if (engine->conf.vips[vip].notify_count == 0)
            continue;
        const struct vrrp_facts facts = gather_facts(engine, vip);
        const bool was_master = state->reported == CONF_NOTIFY_MASTER;
        while ((next = vrrp_state_next(state, &facts, engine->now)) != CONF_NOTIFY_NONE)
            run_scripts(engine, vip, next, was_master);
    }
}

void notify_scripts_reconfigure(struct engine *engine)
{
    for (unsigned vip = 0; engine->conf.notify_count == 0 && vip < VIPS_MAX; vip++)
        engine->hooks.vrrp_states[vip] = (struct vrrp_state){};
}

struct mono notify_scripts_deadline(const struct engine *engine)
{
    struct mono ret = MONO_NEVER;

    for (uint8_t vip = 0; engine->conf.notify_count > 0 && vip < engine->conf.vip_count; vip++) {
        const struct vrrp_state *state = &engine->hooks.vrrp_states[vip];

        if (state->quiet_until.ns != 0)
            ret = mono_min(ret, state->quiet_until);
        else if (state->stopped_by.ns != 0)
            ret = mono_min(ret, mono_min(state->stopped_by, engine->requests.migration_ends));
    }
    return ret;
}

void notify_scripts_stop(struct engine *engine)
{
    for (uint8_t vip = 0; vip < engine->conf.vip_count; vip++) {
        const enum conf_notify_when reported = engine->hooks.vrrp_states[vip].reported;

        if (reported != CONF_NOTIFY_NONE)
            run_scripts(engine, vip, CONF_NOTIFY_STOP, reported == CONF_NOTIFY_MASTER);
    }
}

/* One script often has a section for each state. Two sections for the same state have different
 * jobs, so the success of one must not hide the other's fault. */
static bool replaces(const struct ipc_notify_result *later, const struct ipc_notify_result *earlier)
{
    return strcmp(later->vip, earlier->vip) == 0 &&
           (later->call.section == earlier->call.section ||
            (later->script_id == earlier->script_id && later->call.state != earlier->call.state));
}

void notify_faults_note(struct notify_faults *faults, const struct ipc_notify_result *result)
{
    unsigned count = 0;

    if (result->generation < faults->since)
        return;
    for (unsigned i = 0; i < faults->count; i++)
        if (!replaces(result, &faults->results[i]))
            faults->results[count++] = faults->results[i];
    if (result->end != IPC_NOTIFY_RAN && count < STATUS_NOTIFY_FAULTS_MAX)
        faults->results[count++] = *result;
    faults->count = count;
}
