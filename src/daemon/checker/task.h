// SPDX-License-Identifier: MIT
/*
 * task: one check, again and again. It is started when it is due, at once at first; a kind of check
 * says how, and calls task_done() exactly once for each start that was not given up. A start that
 * takes longer than the timeout is given up and has failed, unless the kind has said otherwise.
 */
#ifndef CHECKER_TASK_H
#define CHECKER_TASK_H

#include "conf/conf.h"
#include "ipc/checker.h"

#include <stdbool.h>
#include <uv.h>

struct fetcher;
struct task;

/* A kind of check. Only `start` is required. */
struct task_kind {
    size_t state_size; /* of `task->state`, which starts out zeroed */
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
    const struct conf *conf; /* all of it, for conf_word() */
    const struct conf_check *check;
    const char *node; /* this node's name */
    struct fetcher *fetcher;
    int gateway; /* socket to the gateway process */
    const struct task_kind *kind;
    uv_timer_t due;
    uv_timer_t limit;
    unsigned open_timers;
    bool running;
    bool late;           /* the timeout is over; what has come meanwhile is still looked at */
    bool has_risen;      /* it has passed `rise` times in a row */
    unsigned passed;     /* times in a row, before that */
    uint64_t started_ns; /* uv_hrtime() */
    void *run;           /* of the kind, while it runs */
    void *state;         /* of the kind, from one run to the next */
    unsigned lingering;  /* exec: see struct spawn_plan */
    struct {
        uint16_t outcome;            /* enum ipc_outcome */
        char detail[IPC_DETAIL_MAX]; /* empty: it has failed, as every kind says it */
    } timeout_result;                /* what it means that the running start takes too long */
    void (*report)(void *arg, const struct ipc_result *result);
    void (*report_swarm)(void *arg,
                         const struct ipc_swarm *swarm); /* docker; NULL: another one does */
    void *arg;
    struct task *next; /* of those that have ended */
};

/* Returns the first word of the check's target: a URL, an address, a name or a path. */
const char *task_target(const struct task *task);
uint64_t task_timeout_ms(const struct task *task);

/* Starts a run now, unless one is under way. */
void task_run_now(struct task *task);
/* After task_done(): starts the next run in `wait_ns`, unless it is due sooner. */
void task_run_within(struct task *task, uint64_t wait_ns);

/* The outcome of the running start. `detail` is for people. */
void task_done(struct task *task, enum ipc_outcome outcome, const char *detail, ...)
    __attribute__((format(printf, 3, 4)));

/* Reports a result that no run has found; one that is under way goes on. */
void task_report(struct task *task, enum ipc_outcome outcome, const char *detail);

/* The result if the rest of the running start takes too long. Valid until the next start. */
void task_expect(struct task *task, enum ipc_outcome outcome, const char *detail, ...)
    __attribute__((format(printf, 3, 4)));

/* Of a Unix socket, for task_done(): the doctor knows these words, and what to type. */
#define TASK_DENIED "permission denied on %s: run 'vipgossip doctor'"

/* Each in the file of its name. */
extern const struct task_kind check_container, check_dns, check_docker, check_exec, check_gateway,
    check_http, check_interface, check_process, check_tcp;

/* --- all tasks --- */

struct tasks {
    uv_loop_t *loop;
    struct fetcher *fetcher;
    int gateway; /* socket */
    void (*report)(void *arg, const struct ipc_result *result);
    void (*report_swarm)(void *arg, const struct ipc_swarm *swarm);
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
