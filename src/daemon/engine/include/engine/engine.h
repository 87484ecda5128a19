// SPDX-License-Identifier: MIT
/*
 * engine: the unprivileged process. Its libuv loop feeds the core with datagrams, timers and
 * messages, and serves the control socket.
 */
#pragma once

#include "ipc/setup.h"

struct engine_descriptors {
    int keeper;        /* IPC_FD_KEEPER */
    int control;       /* IPC_FD_CONTROL, a listening socket; the engine closes it */
    int due;           /* IPC_FD_DEADLINE; -1: send deadlines as messages */
    int alive;         /* IPC_FD_ALIVE; -1: rely on the keeper's messages instead */
    int events;        /* IPC_FD_EVENTS, or -1 */
    int connections;   /* IPC_FD_CONNECTIONS, or -1 */
    int checker;       /* IPC_FD_CHECKER, or -1 */
    int drained;       /* IPC_FD_STATE, or -1 */
    int parent;        /* IPC_FD_PARENT; may be -1 only if `setup->waits` is set */
    int own_alive;     /* IPC_FD_OWN_ALIVE, or -1 */
    int webhook;       /* IPC_FD_WEBHOOK, or -1 */
    int checker_alive; /* IPC_FD_CHECKER_ALIVE, or -1 */
    int expiry;        /* IPC_FD_EXPIRY, or -1 */
};

/* Runs the engine until the keeper stops it or is lost. Returns the exit code: 0 after a clean
 * shutdown, otherwise nonzero, with the reason in the log. */
int engine_run(const struct ipc_setup *setup, const struct engine_descriptors *descriptors);
