// SPDX-License-Identifier: MIT
/*
 * hook: calls the program of the configuration for each event, one call at a time, each within its
 * timeout. Its end is logged, and reported if the call may have had to move addresses.
 */
#ifndef CHECKER_HOOK_H
#define CHECKER_HOOK_H

#include "conf/conf.h"
#include "ipc/checker.h"

#include <limits.h>
#include <uv.h>

struct spawn;

enum hook_state {
    HOOK_FREE,  /* for the next call */
    HOOK_RUNS,  /* a call does */
    HOOK_HANGS, /* too many calls that were killed have not ended */
};

struct hook {
    uv_loop_t *loop;
    const struct conf *conf; /* of the next call */
    const char *node;        /* this node's name */
    uv_timer_t limit;
    struct spawn *spawn;         /* the call that runs */
    const char *event;           /* what it is for */
    char program[PATH_MAX];      /* it may be another one than that of `conf` */
    char vip[CONF_NAME_MAX + 1]; /* whose addresses the call may move; empty: none */
    uint64_t timeout_ms;
    unsigned lingering;         /* see struct spawn_plan */
    void (*changed)(void *arg); /* hook_state(), but for hook_call() */
    void (*ended)(void *arg, const struct ipc_hook_result *result);
    void *arg;
};

/* loop, changed, ended and arg are set; conf and node too before the first call. */
void hook_open(struct hook *hook);
/* Ends what runs. `hook` must live until the loop has run once more. */
void hook_close(struct hook *hook);

enum hook_state hook_state(const struct hook *hook);
/* Calls it for this event. The hook must be free; it is free afterwards if there is none, or it
 * cannot be started. */
void hook_call(struct hook *hook, const struct ipc_news *news);

#endif
