// SPDX-License-Identifier: MIT
/*
 * Runs each check periodically. For every run, the check's implementation (struct task_kind) calls
 * task_done() exactly once, unless the run is stopped first. A run that exceeds its timeout is
 * stopped and counts as failed, unless task_set_timeout_result() has set another result.
 */
#pragma once

#include "base/spawn.h"
#include "checks/checks.h"

/* A kind of check. Only `start` is required. */
struct task_kind {
    size_t state_size; /* size of `task->state`, which starts out zeroed */
    /* Called before the first run and after each reload, which invalidates pointers into `conf`. */
    void (*configure)(struct task *task);
    void (*start)(struct task *task);
    /* Abandons the current run, which must not call task_done() afterwards. */
    void (*stop)(struct task *task);
    /* Cancels any work that goes on between runs. */
    void (*end)(struct task *task);
};

struct task {
    uv_loop_t *loop;
    const struct ipc_setup *setup;
    const struct conf *conf; /* for conf_word() */
    const struct conf_check *check;
    const struct tasks *all;
    const struct task_kind *kind;
    uv_timer_t due;
    uv_timer_t timeout;
    unsigned open_timers;
    bool running;
    bool lingers;                     /* see struct ipc_result */
    bool is_global;                   /* likewise */
    enum stopping stopping;           /* likewise */
    bool is_overdue;                  /* the timeout has expired, and the run gets one last poll */
    bool has_risen;                   /* the check has passed `rise` times in a row since startup */
    unsigned pass_count;              /* consecutive passes, counted until `has_risen` */
    uint64_t started_ns;              /* start of the last run, by uv_hrtime() */
    void *run;                        /* type-specific data for the current run */
    void *state;                      /* type-specific data that persists between runs */
    unsigned lingering;               /* killed programs that have not exited yet */
    enum ipc_outcome timeout_outcome; /* see task_set_timeout_result() */
    char timeout_detail[IPC_DETAIL_MAX];
    bool reports_swarm;
    struct holding holding; /* holder_only: of the check's VIPs */
    uint64_t takeover_ns;   /* holder_only: when the start period began; 0 if it was ended */
    /* holder_only: systemctl or a script was at work when this run of the check began, so a success
     * may come from a service that is still stopping. */
    bool may_test_old_run;
    struct task *next; /* in the list of ended tasks */
};

/* Returns a task whose first run is due at once, or nullptr if out of memory. */
struct task *task_new(uv_loop_t *loop, const struct task_kind *kind);
/* Schedules the next run one interval after the start of the last one. */
void task_schedule_next(struct task *task);

/* Returns the first word of the check's target: a URL, an address, a name or a path. */
const char *task_target(const struct task *task);
uint64_t task_timeout_ms(const struct task *task);

/* Tells a holder_only check the state of its VIPs. A takeover, or a start of their units, begins
 * the start period, and a failed start may end it [SPEC R165]. */
void task_follow(struct task *task, struct holding holding);
bool task_is_in_start_period(const struct task *task);

/* Starts the program of the current run, whose `ended` gets the task. Returns 0 or -errno. */
[[nodiscard]] int task_spawn(struct task *task, struct spawn_plan *plan);
/* The `stop` function of a check that calls task_spawn(). */
void task_kill(struct task *task);
/* Starts a run now, unless one is in progress. */
void task_run_now(struct task *task);
/* Starts the next run in `wait_ns`, unless it is due sooner. Call it after task_done(). */
void task_run_within(struct task *task, uint64_t wait_ns);

/* Ends the current run and reports its result. `detail` is shown to the operator. */
[[gnu::format(printf, 3, 4)]]
void task_done(struct task *task, enum ipc_outcome outcome, const char *detail, ...);

/* Reports a result without ending the current run, if there is one. */
void task_report(struct task *task, enum ipc_outcome outcome, const char *detail);

/* Sets the result to report if the current run times out. */
[[gnu::format(printf, 3, 4)]]
void task_set_timeout_result(struct task *task, enum ipc_outcome outcome, const char *detail, ...);

extern const struct task_kind check_container, check_dns, check_docker, check_exec, check_gateway,
    check_http, check_interface, check_process, check_tcp;

/* Completes a gateway check if it is waiting for this reply from the gateway process. */
void gateway_on_reply(struct task *task, const struct ipc_neighbour *answer);
