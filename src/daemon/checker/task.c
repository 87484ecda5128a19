// SPDX-License-Identifier: MIT
#include "task.h"

#include "gateway.h"

#include "common/span.h"
#include "conf/change.h"

#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* libuv runs its timers before it reads. A process that was not scheduled for a while sees the
 * timeout before an answer that came in time. So it looks once more. */
#define LAST_LOOK_MS 1

/* Between two looks at a check that has passed, but not often enough since the start. */
#define RISING_NS (1000 * NS_PER_MS)

static const struct task_kind *const kinds[CONF_CHECK_KIND_COUNT] = {
    [CONF_CHECK_DOCKER] = &check_docker,   [CONF_CHECK_HTTP] = &check_http,
    [CONF_CHECK_TCP] = &check_tcp,         [CONF_CHECK_EXEC] = &check_exec,
    [CONF_CHECK_PROCESS] = &check_process, [CONF_CHECK_INTERFACE] = &check_interface,
    [CONF_CHECK_GATEWAY] = &check_gateway, [CONF_CHECK_CONTAINER] = &check_container,
    [CONF_CHECK_DNS] = &check_dns,
};

static void on_due(uv_timer_t *timer);

static void start_in(struct task *task, uint64_t wait_ms)
{
    (void)uv_timer_start(&task->due, on_due, wait_ms, 0);
}

static void count(struct task *task, const struct ipc_result *result)
{
    if (result->outcome != IPC_OUTCOME_OK)
        task->passed = 0;
    else if (!task->has_risen)
        task->has_risen = ++task->passed >= (task->check->rise_at_start ? task->check->rise : 1U);
}

/* From one start to the next. While a check rises, the node waits for it and claims nothing, so
 * until then it runs at least each second [SPEC R55]. */
static uint64_t interval_ns(const struct task *task)
{
    const uint64_t interval_ns = task->check->interval_ns;
    const bool rises = !task->has_risen && task->passed > 0;

    return rises && interval_ns > RISING_NS ? RISING_NS : interval_ns;
}

/* One interval after the last start. */
static void wait_for_next(struct task *task)
{
    const uint64_t past_ns = uv_hrtime() - task->started_ns;
    const uint64_t wait_ns = interval_ns(task);

    uv_update_time(task->loop);
    start_in(task, past_ns < wait_ns ? (wait_ns - past_ns) / NS_PER_MS : 0);
}

/* Has run, or is given up. */
static void finish(struct task *task, const struct ipc_result *result)
{
    count(task, result);
    task->running = false;
    (void)uv_timer_stop(&task->limit);
    wait_for_next(task);
    task->report(task->arg, result);
}

static struct ipc_result result_of(const struct task *task, enum ipc_outcome outcome,
                                   const char *detail)
{
    struct ipc_result result = {.outcome = outcome};

    ipc_text_set(result.check, sizeof(result.check), task->check->name);
    ipc_text_set(result.detail, sizeof(result.detail), detail);
    return result;
}

void task_report(struct task *task, enum ipc_outcome outcome, const char *detail)
{
    const struct ipc_result result = result_of(task, outcome, detail);

    task->report(task->arg, &result);
}

static void finish_with(struct task *task, enum ipc_outcome outcome, const char *detail)
{
    struct ipc_result result = result_of(task, outcome, detail);
    const uint64_t took_us = (uv_hrtime() - task->started_ns) / NS_PER_US;

    result.took_us = took_us > UINT32_MAX ? UINT32_MAX : (uint32_t)took_us;
    finish(task, &result);
}

void task_done(struct task *task, enum ipc_outcome outcome, const char *detail, ...)
{
    char text[2 * IPC_DETAIL_MAX];
    va_list arguments;

    va_start(arguments, detail);
    (void)vsnprintf(text, sizeof(text), detail, arguments);
    va_end(arguments);
    task->run = NULL;
    finish_with(task, outcome, text);
}

void task_expect(struct task *task, enum ipc_outcome outcome, const char *detail, ...)
{
    va_list arguments;

    va_start(arguments, detail);
    (void)vsnprintf(task->late_result.detail, sizeof(task->late_result.detail), detail, arguments);
    va_end(arguments);
    task->late_result.outcome = (uint16_t)outcome;
}

static void on_limit(uv_timer_t *timer)
{
    struct task *task = timer->data;
    char text[64];

    if (!task->late) {
        task->late = true;
        (void)uv_timer_start(&task->limit, on_limit, LAST_LOOK_MS, 0);
        return;
    }
    task->kind->stop(task);
    task->run = NULL;
    if (task->late_result.detail[0] != '\0') {
        finish_with(task, (enum ipc_outcome)task->late_result.outcome, task->late_result.detail);
        return;
    }
    (void)snprintf(text, sizeof(text), "timed out after %" PRIu64 " ms",
                   task->check->timeout_ns / NS_PER_MS);
    finish_with(task, IPC_OUTCOME_FAILED, text);
}

static void on_due(uv_timer_t *timer)
{
    struct task *task = timer->data;

    task->running = true;
    task->late = false;
    task->late_result.detail[0] = '\0';
    task->started_ns = uv_hrtime();
    (void)uv_timer_start(&task->limit, on_limit, task->check->timeout_ns / NS_PER_MS, 0);
    task->kind->start(task);
}

/* Starts it, and again every interval. loop, conf, check, node, fetcher, gateway, report and arg
 * are set. */
static void task_begin(struct task *task)
{
    task->kind = kinds[task->check->kind];
    (void)uv_timer_init(task->loop, &task->due);
    (void)uv_timer_init(task->loop, &task->limit);
    task->due.data = task;
    task->limit.data = task;
    task->open_timers = 2;
    start_in(task, 0);
}

void task_run_now(struct task *task)
{
    if (!task->running)
        start_in(task, 0);
}

void task_run_within(struct task *task, uint64_t wait_ns)
{
    const uint64_t wait_ms = wait_ns / NS_PER_MS + 1;

    if (wait_ms < uv_timer_get_due_in(&task->due))
        start_in(task, wait_ms);
}

/* The same check stands in another configuration, to which conf, check and node refer now. What
 * runs runs on; the next start is due as this configuration says. */
static void task_go_on(struct task *task)
{
    /* The checker compares the addresses that a swarm names with those of the VIPs. */
    task->docker.looks = 0;
    task->docker.address[0] = '\0';
    if (!task->running)
        wait_for_next(task);
}

static void on_closed(uv_handle_t *timer)
{
    struct task *task = timer->data;

    task->open_timers--;
}

/* Gives up what runs, and starts nothing more. */
static void task_end(struct task *task)
{
    if (task->running)
        task->kind->stop(task);
    task->running = false;
    if (task->kind->end != NULL)
        task->kind->end(task);
    uv_close((uv_handle_t *)&task->due, on_closed);
    uv_close((uv_handle_t *)&task->limit, on_closed);
}

/* Is an ended task, or a program of it, still in use by the loop? */
static bool task_is_in_use(const struct task *task)
{
    return task->open_timers > 0 || task->lingering > 0;
}

/* --- all tasks --- */

/* The task that runs the same check already, which is taken out of `running`; or NULL. */
static struct task *take_out(struct tasks *tasks, const struct conf *conf, unsigned check)
{
    struct conf_reload reload = {.after = conf};

    for (unsigned i = 0; i < CONF_CHECKS_MAX; i++) {
        struct task *task = tasks->running[i];

        if (task == NULL)
            continue;
        reload.before = task->conf;
        if (conf_change_is_same_check(&reload, i, check)) {
            tasks->running[i] = NULL;
            return task;
        }
    }
    return NULL;
}

void tasks_free(struct tasks *tasks)
{
    struct task **at = &tasks->ended;

    while (*at != NULL) {
        struct task *task = *at;

        if (task_is_in_use(task)) {
            at = &task->next;
        } else {
            *at = task->next;
            free(task);
        }
    }
}

void tasks_end(struct tasks *tasks)
{
    for (unsigned i = 0; i < CONF_CHECKS_MAX; i++) {
        struct task *task = tasks->running[i];

        if (task == NULL)
            continue;
        task_end(task);
        task->next = tasks->ended;
        tasks->ended = task;
        tasks->running[i] = NULL;
    }
}

/* What a task uses of its surroundings. */
static void place(const struct tasks *tasks, struct task *task,
                  const struct ipc_checker_setup *setup, unsigned check)
{
    task->loop = tasks->loop;
    task->conf = &setup->conf;
    task->check = &setup->conf.checks[check];
    task->node = setup->conf.nodes[setup->self].name;
    task->fetcher = tasks->fetcher;
    task->gateway = tasks->gateway;
    task->report = tasks->report;
    task->arg = tasks->arg;
}

/* The node is in the swarm of the first Docker engine, so that one alone tells of it. */
static void choose_teller(const struct tasks *tasks)
{
    bool is_first = true;

    for (unsigned i = 0; i < CONF_CHECKS_MAX; i++) {
        struct task *task = tasks->running[i];

        if (task == NULL || task->check->kind != CONF_CHECK_DOCKER)
            continue;
        task->tell = is_first ? tasks->tell : NULL;
        is_first = false;
    }
}

int tasks_take(struct tasks *tasks, const struct ipc_checker_setup *setup)
{
    struct task *stay[CONF_CHECKS_MAX] = {NULL};
    int result = 0;

    tasks_free(tasks);
    for (unsigned i = 0; i < setup->conf.check_count; i++)
        stay[i] = take_out(tasks, &setup->conf, i);
    tasks_end(tasks);
    for (unsigned i = 0; i < setup->conf.check_count; i++) {
        struct task *task;

        if (setup->conf.checks[i].kind == CONF_CHECK_NONE)
            continue; /* an empty slot, after a reload */
        task = stay[i] != NULL ? stay[i] : calloc(1, sizeof(*task));
        tasks->running[i] = task;
        if (task == NULL) {
            result = -ENOMEM;
            continue;
        }
        place(tasks, task, setup, i);
        if (stay[i] != NULL)
            task_go_on(task);
        else
            task_begin(task);
    }
    choose_teller(tasks);
    return result;
}

void tasks_run_now(struct tasks *tasks, const char *name)
{
    for (unsigned i = 0; i < CONF_CHECKS_MAX; i++)
        if (tasks->running[i] != NULL && strcmp(tasks->running[i]->check->name, name) == 0)
            task_run_now(tasks->running[i]);
}

void tasks_hear(struct tasks *tasks, const struct ipc_neighbour *answer)
{
    for (unsigned i = 0; i < CONF_CHECKS_MAX; i++)
        if (tasks->running[i] != NULL)
            gateway_answer(tasks->running[i], answer);
}
