// SPDX-License-Identifier: MIT
/*
 * The container check passes if a container of the service runs on this host and, if the container
 * has a health check, is healthy. A run refreshes the view of the service's containers, which
 * normally takes just a ping. Changes between two runs are reported at once.
 */
#include "checks/task.h"
#include "docker/docker_networks.h"
#include "docker/docker_ports.h"
#include "docker/docker_summary.h"
#include "docker/docker_view.h"

#include <inttypes.h>
#include <string.h>

struct container_check {
    struct view *view;
    struct containers_summary reported;
    struct probes probes;    /* of the containers that are stopping */
    uint64_t name_search_ns; /* time of the last search for a similar name, or 0 */
};

static enum ipc_outcome outcome_of(const struct containers_summary *summary)
{
    return summary->serves ? IPC_OUTCOME_OK : IPC_OUTCOME_GONE;
}

/* Probes the containers that are stopping, and returns the best result. Only a change of the view
 * ends a probe, so this is safe in a probe's callback. */
static enum stopping probe_stopping(struct container_check *check_state)
{
    enum stopping best = STOPPING_NONE;

    for (struct container *each = check_state->view->containers.first; each != nullptr;
         each = each->next) {
        if (container_lingers_at(each) == UINT64_MAX || each->facts[CONTAINER_ENTRY] == nullptr)
            continue;
        const struct service_ports ports = ports_of_service(each);
        const enum stopping state =
            ports_judge_stopping(probes_request(&check_state->probes, &ports.tcp));

        if (networks_list_ports(each, false, (struct ipc_port[IPC_PORTS_MAX]){}) > 0)
            each->wanted_facts |= networks_needed_facts(each);
        best = state > best ? state : best;
    }
    probes_end_unused(&check_state->probes);
    return best;
}

/* Reports the summary, and ends the current run if `ends_run`. */
static void report_summary(struct task *task, bool ends_run)
{
    struct container_check *check_state = task->state;
    const struct view *view = check_state->view;
    const struct containers_summary summary = containers_judge(&view->containers, uv_hrtime());

    check_state->reported = summary;
    task->lingers = summary.lingers;
    task->is_global = summary.is_global;
    task->stopping = probe_stopping(check_state);
    if (ends_run)
        task_done(task, outcome_of(&summary), "%s%s", summary.detail,
                  view->subscriber.watcher->is_refused ? " (polling: Docker refuses /events)" : "");
    else
        task_report(task, outcome_of(&summary), summary.detail);
    if (!task->running && !summary.serves && summary.wait_ns > 0)
        task_run_within(task, summary.wait_ns);
}

static void on_probed(void *arg)
{
    struct task *task = arg;
    struct container_check *check_state = task->state;

    if (task->stopping != STOPPING_NONE && !check_state->reported.serves &&
        check_state->view->error[0] == '\0')
        report_summary(task, false);
}

static void on_similar_names(void *arg, const struct fetch_reply *reply)
{
    struct task *task = arg;
    const struct container_check *check_state = task->state;

    containers_find_similar(&check_state->view->containers, reply->body, reply->length);
    report_summary(task, true);
}

/* Ends a run. If nothing matches, first looks for a similar name to suggest, since the configured
 * name may just lack the Swarm stack's prefix. */
static void end_run(struct task *task, const struct containers_summary *summary)
{
    struct container_check *check_state = task->state;
    const struct fetch_plan plan = {
        .body_max = VIEW_REPLY_MAX, .done = on_similar_names, .arg = task};
    char path[CONTAINERS_PATH_SIZE];

    if (summary->count == 0 && (check_state->name_search_ns == 0 ||
                                uv_hrtime() - check_state->name_search_ns > VIEW_LIST_EVERY_NS)) {
        check_state->name_search_ns = uv_hrtime();
        containers_query_path(CONTAINERS_SIMILAR, task_target(task), path);
        task->run = docker_get(&check_state->view->subscriber.watcher->docker, path, plan);
    }
    if (task->run == nullptr)
        report_summary(task, true);
}

static void on_change(void *arg, enum view_cause cause)
{
    struct task *task = arg;
    struct container_check *check_state = task->state;
    const struct view *view = check_state->view;
    const struct containers_summary summary = containers_judge(&view->containers, uv_hrtime());
    const enum stopping stopping = probe_stopping(check_state);
    const bool is_awaited = task->running && !view->subscriber.is_waiting;
    const bool is_known = view->is_listed && view->error[0] == '\0' && !summary.is_pending;

    if (is_awaited && task->run == nullptr && view->error[0] != '\0') {
        task_done(task, IPC_OUTCOME_ERROR, "%s", view->error);
        return;
    }
    /* Inspection blocks while Docker works on a container. If it times out, the list counts. */
    if (is_awaited && view->is_listed)
        task_set_timeout_result(task, outcome_of(&summary), "%s", summary.detail);
    else if (is_awaited)
        task_set_timeout_result(
            task, IPC_OUTCOME_ERROR,
            "Docker replies to /_ping, but has not listed the containers within %" PRIu64 " ms",
            task_timeout_ms(task));
    if (is_awaited && task->run == nullptr && is_known)
        end_run(task, &summary);
    else if ((!summary.serves && stopping != task->stopping) ||
             (is_known ? strcmp(summary.detail, check_state->reported.detail) != 0
                       : check_state->reported.serves && !summary.serves))
        report_summary(task, false);
    /* An event shows that Docker works again, so do not wait for the interval. */
    if (cause == VIEW_EVENT && (!view->is_listed || view->error[0] != '\0'))
        task_run_now(task);
}

static void start(struct task *task)
{
    struct container_check *check_state = task->state;

    if (check_state->view == nullptr)
        check_state->view = view_new(
            task->all->watchers, conf_word(task->conf, &task->check->socket, 0), task_target(task));
    if (check_state->view == nullptr) {
        task_done(task, IPC_OUTCOME_ERROR, "out of memory");
        return;
    }
    check_state->view->changed = on_change;
    check_state->view->arg = task;
    check_state->probes.loop = task->loop;
    check_state->probes.changed = on_probed;
    check_state->probes.arg = task;
    task_set_timeout_result(task, IPC_OUTCOME_ERROR, DOCKER_HANGS_TEXT, task_timeout_ms(task));
    watch_ping(&check_state->view->subscriber, task->check->interval_ns);
}

static void stop(struct task *task)
{
    struct container_check *check_state = task->state;

    watch_cancel(&check_state->view->subscriber);
    fetch_stop(task->run);
    if (!check_state->view->is_listed)
        check_state->reported.detail[0] = '\0'; /* so that a late list is reported */
    else if (task->timeout_outcome == IPC_OUTCOME_OK)
        check_state->reported.serves = true;
}

static void end(struct task *task)
{
    struct container_check *check_state = task->state;

    probes_end_unused(&check_state->probes);
    view_close(check_state->view);
}

const struct task_kind check_container = {
    .state_size = sizeof(struct container_check), .start = start, .stop = stop, .end = end};
