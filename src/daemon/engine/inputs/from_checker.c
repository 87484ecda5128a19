// SPDX-License-Identifier: MIT
/* from_checker: the results of checks, reports on the swarm, and the states of services. */
#include "state.h"

#include <string.h>

#include "common/name.h"
#include "conf/pause.h"
#include "log/log.h"

/* Finds the check that a message refers to. Returns false if a reload has since replaced it. */
static bool find_check(const struct engine *engine, const char *name, uint32_t generation,
                       uint8_t *ret)
{
    const int check = conf_check_index(&engine->conf, name);

    *ret = (uint8_t)check;
    return check >= 0 && generation >= engine->inputs.checks[check].since;
}

static void on_result(struct engine *engine, const struct ipc_result *result)
{
    struct event event = {.type = EVENT_CHECK,
                          .check = {.passed = result->outcome == IPC_OUTCOME_OK,
                                    .is_final = result->outcome == IPC_OUTCOME_GONE,
                                    .stopping = result->stopping,
                                    .is_global = result->is_global != 0}};

    if (!find_check(engine, result->check, result->generation, &event.check.check))
        return;
    /* A run that ends after a move must not replace the text of the failure that caused it. */
    if (engine->running && !engine_check(engine, event.check.check).runs)
        return;
    struct check_status *note = &engine->inputs.checks[event.check.check];
    note->is_starting = result->outcome == IPC_OUTCOME_STARTING;
    note->heard = true;
    note->has_passed |= event.check.passed;
    note->lingers = result->lingers != 0;
    note->is_error = result->outcome == IPC_OUTCOME_ERROR;
    note->heard_at = clock_now();
    memcpy(note->detail, result->detail, sizeof note->detail);
    if (result->outcome != IPC_OUTCOME_UNKNOWN && !note->is_starting)
        step_feed(engine, &event);
    /* `rise` intervals may take many minutes, and the service has not been seen to fail. */
    note->has_stalled = note->has_stalled && event.check.passed &&
                        engine_check(engine, event.check.check).state == CHECK_FAILED;
    if (note->has_stalled)
        step_request_recheck(engine, event.check.check);
}

static void feed_swarm(struct engine *engine)
{
    struct event event = {
        .type = EVENT_SWARM,
        .swarm = {.check = engine->inputs.swarm_check, .report = &engine->inputs.swarm}};

    step_feed(engine, &event);
}

static void on_swarm(struct engine *engine, const struct ipc_swarm *swarm)
{
    uint8_t check;

    if (!find_check(engine, swarm->check, swarm->generation, &check))
        return;
    engine->inputs.swarm_check = check;
    engine->inputs.swarm = (struct swarm_report){.own_key = swarm->own_key,
                                                 .is_current = swarm->is_current != 0,
                                                 .index = swarm->index,
                                                 .count = (uint16_t)swarm->count};
    memcpy(engine->inputs.swarm.exceptions, swarm->exceptions,
           sizeof engine->inputs.swarm.exceptions);
    feed_swarm(engine);
    peering_on_swarm(engine, swarm);
    redundancy_set_stack(&engine->diagnosis.redundancy, &swarm->stack);
}

/* Reports a change of a VIP's service. The core does not act on such changes. */
static void report_service(struct engine *engine, uint8_t vip, enum reason reason)
{
    const struct vip_view view = engine_vip(engine, vip);

    changes_publish(engine, &(struct change){.type = CHANGE_VIP,
                                             .vip = vip,
                                             .node = NODE_NONE,
                                             .from = (uint8_t)view.state,
                                             .to = (uint8_t)view.state,
                                             .reason = reason});
}

static void on_service(struct engine *engine, const struct ipc_service *service)
{
    const uint32_t id = name_id(service->vip);
    const int vip = conf_vip_index(&engine->conf, service->vip);

    if (vip < 0 || !engine->running)
        return;
    struct service_status *note = &engine->inputs.services[vip];
    const bool failed = note->vip == id && note->state == IPC_SERVICE_FAILED;
    *note = (struct service_status){.vip = id, .state = service->state};
    memcpy(note->detail, service->detail, sizeof note->detail);
    memcpy(note->unit, service->unit, sizeof note->unit);
    if (service->state == IPC_SERVICE_FAILED && !failed)
        report_service(engine, (uint8_t)vip, REASON_SERVICE_FAILED);
    else if (service->state == IPC_SERVICE_STARTING && failed)
        note->state = IPC_SERVICE_FAILED; /* a retry counts as failed until it succeeds */
    else if (service->state == IPC_SERVICE_STARTED && failed)
        report_service(engine, (uint8_t)vip, REASON_SERVICE_STARTED);
}

/* Withdraws this node's swarm report after the checker has been lost. */
static void lose_swarm(struct engine *engine)
{
    if (engine->inputs.swarm.is_current) {
        engine->inputs.swarm = (struct swarm_report){.own_key = engine->inputs.swarm.own_key};
        feed_swarm(engine);
    }
}

/* The last check results stay in force until the daemon exits; status shows `checker_lost`. */
void from_checker_gone(void *arg, const char *why)
{
    struct engine *engine = arg;

    lose_swarm(engine);
    log_error("lost the checker: %s; exiting so that the daemon can be restarted", why);
    parent_link_request(&engine->links.parent, IPC_PARENT_RESTART);
}

void from_checker_message(void *arg, const union ipc_checker_report *report)
{
    struct engine *engine = arg;

    if (report->type == IPC_CHECKER_RESULT)
        on_result(engine, &report->result);
    else if (report->type == IPC_CHECKER_SWARM)
        on_swarm(engine, &report->swarm);
    else if (report->type == IPC_CHECKER_SERVICE)
        on_service(engine, &report->service);
    else if (report->type == IPC_CHECKER_HOOK_RESULT)
        cloud_hook_on_result(engine, &report->hook);
    else if (report->type == IPC_CHECKER_NOTIFY_RESULT)
        notify_faults_note(&engine->hooks.notify_faults, &report->notify);
    else if (report->type == IPC_POOL_TENANTS)
        pools_on_tenants(engine, &report->tenants);
    else if (report->type == IPC_POOL_MISTAKES)
        pools_on_mistakes(engine, &report->mistakes);
    /* Only Docker can start the container again, and it may still be down. The report repeats. */
    else if (report->type == IPC_POOL_SOCKET_DELETED && core_is_dispensable(engine->core))
        from_checker_gone(engine, "its mount of Docker's socket is outdated, as after an upgrade");
}

/* Skips a check whose failure raises the priority: a stall must not attract a VIP. */
static void fail_stalled_check(struct engine *engine, uint8_t check)
{
    struct check_status *note = &engine->inputs.checks[check];
    struct event event = {.type = EVENT_CHECK,
                          .check = {.check = check,
                                    .is_final = true,
                                    .is_stall = engine->conf.checks[check].holder_only}};

    if (engine->conf.checks[check].weight > 0)
        return;
    const bool has_failed = engine_check(engine, check).state == CHECK_FAILED;
    if (!has_failed) {
        note->is_error = true;
        note->has_stalled = true;
        ipc_text_set(note->detail, sizeof note->detail, IPC_DETAIL_STALLED);
    }
    if (!has_failed || event.check.is_stall) /* the node must not try again during a stall */
        step_feed(engine, &event);
}

/* Reruns the checks that the stall has failed. A holder_only check may not be running at all. */
static void end_stall(struct engine *engine)
{
    EACH_BIT (check, conf_checks(&engine->conf)) {
        struct event event = {.type = EVENT_CHECK,
                              .check = {.check = check, .passed = true, .is_stall = true}};

        if (engine->conf.checks[check].holder_only)
            step_feed(engine, &event);
        else if (engine->inputs.checks[check].has_stalled)
            step_request_recheck(engine, check);
    }
}

/* The parent replaces a frozen checker, but on a host that thrashes it stalls too. Only the engine
 * and the keeper are locked in memory. */
void from_checker_every_second(struct engine *engine)
{
    struct checker_link *link = &engine->links.checker;
    const bool was_stalled = link->is_stalled;
    const uint32_t checks = conf_checks(&engine->conf);

    if (engine->running && checks != 0)
        checker_link_watch(link, clock_now(), conf_pause_tolerance_s(&engine->conf));
    else
        checker_link_unwatch(link);
    if (was_stalled && !link->is_stalled)
        end_stall(engine);
    if (!link->is_stalled)
        return;
    if (!was_stalled)
        log_warning("the checker does not respond; this node's checks count as failed until they "
                    "pass again");
    lose_swarm(engine);
    EACH_BIT (check, checks)
        fail_stalled_check(engine, check);
}
