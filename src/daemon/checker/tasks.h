// SPDX-License-Identifier: MIT
/*
 * tasks: one for each check of the configuration. A check that is the same in another configuration
 * goes on undisturbed: its program runs on, it keeps its schedule and what it knows.
 */
#ifndef CHECKER_TASKS_H
#define CHECKER_TASKS_H

#include "task.h"

struct tasks {
    uv_loop_t *loop;
    struct fetcher *fetcher;
    int gateway; /* socket */
    void (*report)(void *arg, const struct ipc_result *result);
    void (*tell)(void *arg, const struct ipc_swarm *swarm);
    void *arg;
    struct task *running[CONF_CHECKS_MAX]; /* as the checks of the configuration */
    struct task *ended;                    /* a list: something may still refer to them */
};

/* Ends the tasks of checks that are not in `setup`, and begins those of new ones. `setup` must live
 * until the next one is taken, and the former one until this returns. 0 or -ENOMEM: some of the
 * checks do not run. */
int tasks_take(struct tasks *tasks, const struct ipc_checker_setup *setup);

/* The gateway process has something to say about a gateway. */
void tasks_hear(struct tasks *tasks, const struct ipc_neighbour *answer);

/* Starts the check of that name now, unless it is running. */
void tasks_run_now(struct tasks *tasks, const char *name);

void tasks_end(struct tasks *tasks);
/* Frees the memory of those that have ended, and to which nothing refers any more: all of them once
 * the loop has nothing left to do. */
void tasks_free(struct tasks *tasks);

#endif
