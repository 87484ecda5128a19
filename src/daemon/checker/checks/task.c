// SPDX-License-Identifier: MIT
#include "checks/task.h"

#include "common/span.h"
#include "conf/pause.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

/* libuv runs timers before it polls, so after a stall the timeout would fire before a reply that
 * arrived in time is read. A run therefore gets one more poll before it times out. */
#define LAST_POLL_MS 1

/* A timeout that fires this late shows that the checker itself has paused. */
#define PAUSED_NS (50 * NS_PER_MS)

/* The maximum interval for a check that is passing, but has not yet passed `rise` times in a row
 * since startup. */
#define RISE_INTERVAL_NS (1000 * NS_PER_MS)

const char *task_target(const struct task *task)
{
    return conf_word(task->conf, &task->check->target, 0);
}

uint64_t task_timeout_ms(const struct task *task)
{
    return task->check->timeout_ns / NS_PER_MS;
}

static void on_due(uv_timer_t *timer);

static void start_in(struct task *task, uint64_t wait_ms)
{
    (void)uv_timer_start(&task->due, on_due, wait_ms, 0);
}

bool task_is_in_start_period(const struct task *task)
{
    return task->takeover_ns != 0 && uv_hrtime() - task->takeover_ns < task->check->start_period_ns;
}

/* Returns the time between two runs. After startup, the node claims no VIP until its checks have
 * passed `rise` times, so a passing check runs at least once a second until then [SPEC R55]. The
 * same holds in the start period, since failures count only from the first success. */
static uint64_t interval_ns(const struct task *task)
{
    const uint64_t interval_ns = task->check->interval_ns;
    const bool rises = (!task->has_risen && task->pass_count > 0) || task_is_in_start_period(task);

    return rises && interval_ns > RISE_INTERVAL_NS ? RISE_INTERVAL_NS : interval_ns;
}

void task_schedule_next(struct task *task)
{
    const uint64_t past_ns = uv_hrtime() - task->started_ns;
    const uint64_t wait_ns = interval_ns(task);

    uv_update_time(task->loop);
    start_in(task, past_ns < wait_ns ? (wait_ns - past_ns) / NS_PER_MS : 0);
}

/* Is systemctl, the hook or a notify script still at work? After a quick move back, a success may
 * then come from the service's old run, which is still stopping. */
static bool is_service_changing(const struct task *task)
{
    return task->holding.starting != 0 || task->all->hook_runs;
}

/* Returns the outcome to report. Only a success of the service's new run ends the start period. */
static enum ipc_outcome apply_start_period(struct task *task, enum ipc_outcome outcome)
{
    if (outcome == IPC_OUTCOME_OK && !task->may_test_old_run && !is_service_changing(task))
        task->takeover_ns = 0;
    const bool has_failed = outcome != IPC_OUTCOME_OK && outcome != IPC_OUTCOME_UNKNOWN;
    return has_failed && task_is_in_start_period(task) ? IPC_OUTCOME_STARTING : outcome;
}

void task_report(struct task *task, enum ipc_outcome outcome, const char *detail)
{
    struct ipc_result result = {.type = IPC_CHECKER_RESULT,
                                .is_global = task->is_global,
                                .lingers = task->lingers && outcome == IPC_OUTCOME_GONE,
                                .stopping =
                                    outcome == IPC_OUTCOME_GONE ? task->stopping : STOPPING_NONE,
                                .outcome = apply_start_period(task, outcome),
                                .generation = task->setup->generation};

    ipc_text_set(result.check, sizeof(result.check), task->check->name);
    ipc_text_set(result.detail, sizeof(result.detail), detail);
    /* A failed send is ignored: the engine is busy or exiting, and the next run reports again. */
    (void)ipc_send(task->all->engine, &result);
}

void task_done(struct task *task, enum ipc_outcome outcome, const char *detail, ...)
{
    char text[2 * IPC_DETAIL_MAX];
    va_list arguments;

    va_start(arguments, detail);
    (void)vsnprintf(text, sizeof(text), detail, arguments);
    va_end(arguments);
    if (outcome != IPC_OUTCOME_OK)
        task->pass_count = 0;
    else if (!task->has_risen)
        task->has_risen =
            ++task->pass_count >= (task->check->rise_at_start ? task->check->rise : 1U);
    task->run = nullptr;
    task->running = false;
    (void)uv_timer_stop(&task->timeout);
    task_schedule_next(task);
    task_report(task, outcome, text);
}

void task_set_timeout_result(struct task *task, enum ipc_outcome outcome, const char *detail, ...)
{
    va_list arguments;

    va_start(arguments, detail);
    (void)vsnprintf(task->timeout_detail, sizeof(task->timeout_detail), detail, arguments);
    va_end(arguments);
    task->timeout_outcome = outcome;
}

/* Returns how long an overdue run may go on. The service has probably paused together with the
 * checker, and with fall = 1 its timeout would move the VIP after all. */
static uint64_t extension_ms(const struct task *task)
{
    const bool has_paused = uv_hrtime() > task->started_ns + task->check->timeout_ns + PAUSED_NS;

    return has_paused && conf_pause_tolerance_ns(task->conf) != 0 ? task_timeout_ms(task)
                                                                  : LAST_POLL_MS;
}

static void on_timeout(uv_timer_t *timer)
{
    struct task *task = timer->data;

    if (!task->is_overdue) {
        task->is_overdue = true;
        (void)uv_timer_start(&task->timeout, on_timeout, extension_ms(task), 0);
        return;
    }
    if (task->kind->stop != nullptr)
        task->kind->stop(task);
    task_done(task, task->timeout_outcome, "%s", task->timeout_detail);
}

static void on_due(uv_timer_t *timer)
{
    struct task *task = timer->data;

    task->running = true;
    task->is_overdue = false;
    task->may_test_old_run = is_service_changing(task);
    task_set_timeout_result(task, IPC_OUTCOME_FAILED, "timed out after %" PRIu64 " ms",
                            task_timeout_ms(task));
    task->started_ns = uv_hrtime();
    (void)uv_timer_start(&task->timeout, on_timeout, task_timeout_ms(task), 0);
    task->kind->start(task);
}

int task_spawn(struct task *task, struct spawn_plan *plan)
{
    struct spawn *spawn = nullptr;

    plan->lingering = &task->lingering;
    plan->arg = task;
    const int error = spawn_start(task->loop, plan, &spawn);
    task->run = spawn;
    return error;
}

void task_kill(struct task *task)
{
    spawn_kill(task->run);
}

struct task *task_new(uv_loop_t *loop, const struct task_kind *kind)
{
    struct task *task = calloc(1, sizeof(*task) + kind->state_size);

    if (task == nullptr)
        return nullptr;
    *task = (struct task){.loop = loop, .kind = kind, .state = task + 1, .open_timers = 2};
    (void)uv_timer_init(loop, &task->due);
    (void)uv_timer_init(loop, &task->timeout);
    task->due.data = task;
    task->timeout.data = task;
    start_in(task, 0);
    return task;
}

void task_run_now(struct task *task)
{
    if (!task->running)
        start_in(task, 0);
}

void task_follow(struct task *task, struct holding holding)
{
    const struct holding before = task->holding;

    task->holding = holding;
    if ((holding.held & ~before.held) != 0 || (holding.starting & ~before.starting) != 0)
        task->takeover_ns = uv_hrtime();
    /* Without fail_open, the start's retry must get its chance: after a power cut, the first start
     * may fail on every node. */
    if ((holding.failed & ~before.failed) != 0 &&
        conf_find_vip_without_fail_open(task->conf, task->check) == nullptr)
        task->takeover_ns = 0;
    if (before.starting != 0 && holding.starting == 0)
        task_run_now(task);
}

void task_run_within(struct task *task, uint64_t wait_ns)
{
    const uint64_t wait_ms = wait_ns / NS_PER_MS + 1;

    if (wait_ms < uv_timer_get_due_in(&task->due))
        start_in(task, wait_ms);
}
