// SPDX-License-Identifier: MIT
/*
 * Runs the hook and the notify scripts, one call at a time and with a timeout. Every result is
 * logged. The engine also gets those of notify scripts, and of the events on which a hook may move
 * addresses.
 */
#pragma once

#include "conf/conf.h"
#include "ipc/checker.h"

#include <limits.h>
#include <uv.h>

struct spawn;

enum hook_state {
    HOOK_IDLE,  /* ready for the next call, which kills an overdue one */
    HOOK_RUNS,  /* a call is in progress */
    HOOK_HANGS, /* too many killed calls have not exited */
};

/* The current call of a notify script. */
struct hook_notify {
    struct ipc_notify_result result; /* `type` is 0 during a call of the hook */
    bool lacks_user;
    bool *has_started; /* shared with the child; mapped at the first call */
};

struct hook {
    uv_loop_t *loop;
    int engine;              /* socket to the engine */
    const struct conf *conf; /* a change takes effect with the next call */
    const char *node;        /* this node's name */
    uint32_t generation;     /* of `conf` */
    bool is_in_container;
    struct hook_notify notify;
    uv_timer_t timer;
    struct spawn *spawn;         /* the current call */
    const char *event;           /* name of the current call's event */
    char program[PATH_MAX];      /* copied, because a reload may replace `conf` */
    char vip[CONF_NAME_MAX + 1]; /* the VIP whose addresses the call may move, or empty */
    uint64_t timeout_ms;
    bool is_overdue;            /* the current call has run past its timeout */
    unsigned lingering;         /* killed programs that have not exited yet */
    void (*changed)(void *arg); /* called when hook_state() changes outside hook_call() */
    void *arg;
};

/* The caller sets loop, engine, changed and arg first, and conf, node and generation before
 * hook_call(). */
void hook_open(struct hook *hook);
/* Kills the current call. `hook` must stay valid until the loop has run once more. */
void hook_close(struct hook *hook);

enum hook_state hook_state(const struct hook *hook);
/* Runs the hook or notify script for an event. The state must be HOOK_IDLE, and remains HOOK_IDLE
 * if no program is started. */
void hook_call(struct hook *hook, const struct ipc_hook_call *call);
