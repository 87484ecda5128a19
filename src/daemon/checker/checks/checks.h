// SPDX-License-Identifier: MIT
/* checks: runs the configured checks, each as a task. Every kind of check implements task.h. */
#pragma once

#include "conf/conf.h"
#include "ipc/checker.h"

#include <uv.h>

struct fetcher;
struct task;
struct watchers;

/* What holder_only checks follow. Each field has one bit per VIP. */
struct holding {
    uint32_t held;     /* the VIP is on this host */
    uint32_t starting; /* its units are being started */
    uint32_t failed;   /* its units have failed to start */
};

struct tasks {
    uv_loop_t *loop;
    struct fetcher *fetcher;
    struct watchers *watchers;
    int engine;                       /* socket to the engine */
    int gateway;                      /* socket to the gateway process */
    struct task *running[CHECKS_MAX]; /* indexed like `conf.checks` */
    struct task *ended;               /* list of tasks that are waiting to be freed */
    bool hook_runs;                   /* the hook or a notify script is running */
};

/* Ends the tasks of removed checks and starts those of new ones; unchanged checks keep their
 * schedule and state. `setup` must stay valid until the next call returns. Returns 0 or -ENOMEM. */
[[nodiscard]] int tasks_configure(struct tasks *tasks, const struct ipc_setup *setup);

/* Starts and ends the tasks of holder_only checks. Call this after tasks_configure(), and whenever
 * `holding` may have changed. Returns 0 or -ENOMEM. */
[[nodiscard]] int tasks_follow(struct tasks *tasks, const struct ipc_setup *setup,
                               struct holding holding);

/* Passes a reply from the gateway process to the gateway checks. */
void tasks_pass_reply(struct tasks *tasks, const struct ipc_neighbour *answer);

/* Runs the named check now, unless a run is in progress. */
void tasks_run_now(struct tasks *tasks, const char *name);

void tasks_end(struct tasks *tasks);
/* Frees the ended tasks that are no longer in use. After the loop has finished, none is in use. */
void tasks_free(struct tasks *tasks);
