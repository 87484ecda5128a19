// SPDX-License-Identifier: MIT
/* Handling the engine's messages, including the switch to a new configuration. */
#ifndef KEEPER_REQUEST_H
#define KEEPER_REQUEST_H

#include "ipc/parent.h"

struct keeper;

/* --- request.c --- */

/* Carries out the engine's messages that have come. */
void request_read(struct keeper *keeper);

/* Enforces the deadlines after a call that may have waited in the kernel. The engine's messages are
 * read before an address is removed, because they may have moved its deadline. */
void request_meet_deadlines(struct keeper *keeper);

/* True if an engine that has ended shut down cleanly. Reads its last messages without carrying
 * anything out, but keeps the wills in them. */
bool request_was_stopped(struct keeper *keeper);

struct reload {
    struct ipc_reload *offer; /* awaits the engine's verdict; NULL: none */
    bool renamed;             /* interface indexes changed in this iteration */
    uint32_t generation;      /* of the configuration: how many reloads were applied */
    uint32_t answered;        /* offers that the engine accepted or refused */
};

/* Handles the engine's verdict: 0 if its later messages use the new configuration, else -errno. */
void reconfigure_finish(struct keeper *keeper, int error);

#endif
