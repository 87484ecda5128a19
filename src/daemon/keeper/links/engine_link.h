// SPDX-License-Identifier: MIT
/* engine_link: the keeper's messages to the engine. request.c reads the other direction. */
#pragma once

#include "ipc/ipc.h"

/* The socket itself holds a few hundred messages. An engine that falls behind by this many more has
 * failed. */
#define ENGINE_BACKLOG_MAX 256

struct engine_link {
    int fd;
    int pidfd;
    struct ipc_message backlog[ENGINE_BACKLOG_MAX]; /* a ring, so that sending never allocates */
    unsigned first;
    unsigned unsent;
    int alive_fd;       /* see IPC_FD_ALIVE */
    uint64_t alive_ns;  /* when the watchdog timer must be reset */
    int expiry_fd;      /* see IPC_FD_EXPIRY */
    uint64_t expiry_ns; /* its setting; 0: stopped */
    /* When to kill an engine that missed a deadline and has sent nothing since; CLOCK_NEVER_NS if
     * it has missed none. */
    uint64_t silent_end_ns;
    bool has_stopped; /* the engine has reported a clean shutdown */
    bool is_gone;     /* the engine exited by itself and need not be killed */
    bool has_ended;   /* the keeper no longer serves this engine, and leaves its event loop */
};

/* Sends or queues a message. Ends the loop if neither is possible. */
void engine_link_send(struct engine_link *link, const struct ipc_message *message);
/* Sends a message about a received frame, unless the engine is far behind. */
void engine_link_try_send(struct engine_link *link, const struct ipc_message *message);
/* Sends as much of the backlog as the socket accepts. Ends the loop on an error. */
void engine_link_flush(struct engine_link *link);

/* Resets the keeper's watchdog timer. Without it, an engine whose keeper is frozen would keep
 * claiming addresses that have expired. The timer runs longer while the keeper has no VIP. */
void engine_link_reset_watchdog(struct engine_link *link, uint64_t now_ns, bool has_vip);
/* Sets IPC_FD_EXPIRY to `at_ns`, which may be CLOCK_NEVER_NS. */
void engine_link_set_expiry(struct engine_link *link, uint64_t at_ns);

/* Ends the loop after this iteration, because the engine is faulty or the parent aborts. */
void engine_link_fail(struct engine_link *link);
/* Ends the loop after this iteration, because the engine has closed its socket or exited. */
void engine_link_lose(struct engine_link *link);
