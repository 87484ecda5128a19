// SPDX-License-Identifier: MIT
#include "checks/task.h"

#include "conf/change.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

static const struct task_kind *const kinds[CONF_CHECK_KIND_COUNT] = {
    [CONF_CHECK_DOCKER] = &check_docker,   [CONF_CHECK_HTTP] = &check_http,
    [CONF_CHECK_TCP] = &check_tcp,         [CONF_CHECK_EXEC] = &check_exec,
    [CONF_CHECK_PROCESS] = &check_process, [CONF_CHECK_INTERFACE] = &check_interface,
    [CONF_CHECK_GATEWAY] = &check_gateway, [CONF_CHECK_CONTAINER] = &check_container,
    [CONF_CHECK_DNS] = &check_dns,
};

static void on_closed(uv_handle_t *timer)
{
    struct task *task = timer->data;

    task->open_timers--;
}

/* Removes and returns the task that already runs this check, or returns nullptr. */
static struct task *detach_task(struct tasks *tasks, const struct conf *conf, unsigned check)
{
    struct conf_reload reload = {.after = conf};

    for (unsigned i = 0; i < CHECKS_MAX; i++) {
        struct task *task = tasks->running[i];

        if (task == nullptr)
            continue;
        reload.before = task->conf;
        if (conf_change_is_same_check(&reload, i, check)) {
            tasks->running[i] = nullptr;
            return task;
        }
    }
    return nullptr;
}

void tasks_free(struct tasks *tasks)
{
    struct task **at = &tasks->ended;

    while (*at != nullptr) {
        struct task *task = *at;

        if (task->open_timers > 0 || task->lingering > 0) {
            at = &task->next;
        } else {
            *at = task->next;
            free(task);
        }
    }
}

static void end_task(struct tasks *tasks, unsigned check)
{
    struct task *task = tasks->running[check];

    if (task == nullptr)
        return;
    if (task->running && task->kind->stop != nullptr)
        task->kind->stop(task);
    task->running = false;
    if (task->kind->end != nullptr)
        task->kind->end(task);
    uv_close((uv_handle_t *)&task->due, on_closed);
    uv_close((uv_handle_t *)&task->timeout, on_closed);
    task->next = tasks->ended;
    tasks->ended = task;
    tasks->running[check] = nullptr;
}

void tasks_end(struct tasks *tasks)
{
    for (unsigned i = 0; i < CHECKS_MAX; i++)
        end_task(tasks, i);
}

static void configure(const struct tasks *tasks, struct task *task, const struct ipc_setup *setup,
                      unsigned check)
{
    task->setup = setup;
    task->conf = &setup->conf;
    task->check = &setup->conf.checks[check];
    task->all = tasks;
    if (task->kind->configure != nullptr)
        task->kind->configure(task);
}

int tasks_configure(struct tasks *tasks, const struct ipc_setup *setup)
{
    struct task *unchanged[CHECKS_MAX] = {nullptr};
    bool has_docker = false;
    int result = 0;

    tasks_free(tasks);
    for (unsigned i = 0; i < setup->conf.check_count; i++)
        unchanged[i] = detach_task(tasks, &setup->conf, i);
    tasks_end(tasks);
    for (unsigned i = 0; i < setup->conf.check_count; i++) {
        const struct conf_check *check = &setup->conf.checks[i];
        struct task *task;

        if (check->kind == CONF_CHECK_NONE)
            continue; /* a reload can leave empty slots */
        if (check->holder_only && unchanged[i] == nullptr)
            continue; /* see tasks_follow() */
        task = unchanged[i] != nullptr ? unchanged[i] : task_new(tasks->loop, kinds[check->kind]);
        tasks->running[i] = task;
        if (task == nullptr) {
            result = -ENOMEM;
            continue;
        }
        configure(tasks, task, setup, i);
        /* Only the first docker check reports the swarm, because a node can be in only one. */
        task->reports_swarm = !has_docker;
        has_docker = has_docker || check->kind == CONF_CHECK_DOCKER;
        if (unchanged[i] != nullptr && !task->running)
            task_schedule_next(task);
    }
    return result;
}

[[nodiscard]] static int follow_check(struct tasks *tasks, const struct ipc_setup *setup,
                                      unsigned index, struct holding holding)
{
    const struct conf_check *check = &setup->conf.checks[index];
    const uint32_t vips = conf_check_vips(&setup->conf, check);

    if ((holding.held & vips) == 0) {
        end_task(tasks, index);
        return 0;
    }
    if (tasks->running[index] == nullptr) {
        tasks->running[index] = task_new(tasks->loop, kinds[check->kind]);
        if (tasks->running[index] == nullptr)
            return -ENOMEM;
        configure(tasks, tasks->running[index], setup, index);
    }
    task_follow(
        tasks->running[index],
        (struct holding){holding.held & vips, holding.starting & vips, holding.failed & vips});
    return 0;
}

int tasks_follow(struct tasks *tasks, const struct ipc_setup *setup, struct holding holding)
{
    int error = 0;

    tasks_free(tasks);
    for (unsigned i = 0; error == 0 && i < setup->conf.check_count; i++)
        if (setup->conf.checks[i].holder_only)
            error = follow_check(tasks, setup, i, holding);
    return error;
}

void tasks_run_now(struct tasks *tasks, const char *name)
{
    for (unsigned i = 0; i < CHECKS_MAX; i++)
        if (tasks->running[i] != nullptr && strcmp(tasks->running[i]->check->name, name) == 0)
            task_run_now(tasks->running[i]);
}

void tasks_pass_reply(struct tasks *tasks, const struct ipc_neighbour *answer)
{
    for (unsigned i = 0; i < CHECKS_MAX; i++)
        if (tasks->running[i] != nullptr)
            gateway_on_reply(tasks->running[i], answer);
}
