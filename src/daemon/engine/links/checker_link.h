// SPDX-License-Identifier: MIT
/* checker_link: the engine's socket to the checker, and its view of the checker's watchdog timer.
 */
#pragma once

#include "core/mono.h"
#include "ipc/channel_uv.h"
#include "ipc/checker.h"

struct checker_link_handlers {
    void (*message)(void *arg, const union ipc_checker_report *report);
    /* Called when the link is lost for good. `why` is a phrase for the log. */
    void (*gone)(void *arg, const char *why);
    void *arg;
};

/* How many events may queue here while the hook is busy, in addition to those in the socket. */
#define CHECKER_CALLS_MAX 256

struct checker_link {
    struct channel channel;
    union ipc_checker_report inbox;
    struct ipc_hook_call *call[CHECKER_CALLS_MAX]; /* a ring of unsent events */
    unsigned first;
    unsigned count;
    bool is_lost; /* the checker has exited, or sent an invalid message */
    struct checker_link_handlers handlers;
    int alive_fd;             /* IPC_FD_CHECKER_ALIVE, or -1; set by the caller */
    struct mono expired_at;   /* when that timer was last found expired; 0 while it runs */
    uint64_t overdue_ns;      /* how long the engine has watched it stay expired */
    struct mono forked_until; /* until then, that timer may run only because of a fork */
    bool is_stalled;          /* see checker_link_watch() */
};

/* Details of a check for the status. The core holds the check's state. */
struct check_status {
    uint32_t since; /* the configuration generation in which the check last changed */
    bool heard;
    bool has_passed;      /* at some time since the start */
    bool lingers;         /* see struct ipc_result */
    bool is_error;        /* the last result was IPC_OUTCOME_ERROR */
    bool is_starting;     /* the last result was IPC_OUTCOME_STARTING */
    bool has_stalled;     /* it has failed for a stall of the checker, and has only passed since */
    struct mono heard_at; /* the time of the last result */
    char detail[IPC_DETAIL_MAX];
};

/* The last reported state of a VIP's services. */
struct service_status {
    uint32_t vip; /* id of the VIP; detects a slot that a reload has reused */
    enum ipc_service_state state;
    char detail[IPC_DETAIL_MAX];
    char unit[CONF_UNIT_MAX + 1]; /* see ipc_service.unit */
};

/* Starts reading `fd`, which the caller still owns and which may be -1. Returns 0 or -errno. `link`
 * must stay allocated until the loop has run after checker_link_close(). */
[[nodiscard]] int checker_link_open(struct checker_link *link, uv_loop_t *loop, int fd,
                                    const struct checker_link_handlers *handlers);
void checker_link_close(struct checker_link *link);

/* Sets `is_stalled` while the checker's loop has not run for longer than the parent needs to
 * replace a frozen checker. `pause_s` is the tolerated pause. Call it every second. */
void checker_link_watch(struct checker_link *link, struct mono now, unsigned pause_s);
/* Forgets a stall. Call it instead of checker_link_watch() while no check is configured. */
void checker_link_unwatch(struct checker_link *link);

/* Queues an event for the hook, and takes ownership of `call`. Never blocks: beyond
 * CHECKER_CALLS_MAX the oldest event is dropped with a warning. */
void checker_link_send(struct checker_link *link, struct ipc_hook_call *call);
