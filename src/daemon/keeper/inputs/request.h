// SPDX-License-Identifier: MIT
/* Handling the engine's messages, including the switch to a new configuration. */
#pragma once

#include "ipc/parent.h"

struct keeper;

/* Handles the engine's pending messages. */
void request_read(struct keeper *keeper);

/* Enforces the deadlines after a call that may have blocked. Reads the engine's messages before
 * removing an address, because they may extend its deadline. */
void request_meet_deadlines(struct keeper *keeper);

/* True if the exited engine shut down cleanly. Drains its remaining messages, storing any wills but
 * executing no requests. */
bool request_was_stopped(struct keeper *keeper);

struct reload {
    struct ipc_reload *offer; /* awaits the engine's decision; NULL: none */
    uint32_t generation;      /* number of reloads applied */
    uint32_t answered;        /* offers that the engine accepted or refused */
};

/* Applies the pending reload if the engine accepted it (`error` is 0), otherwise discards it. */
void reconfigure_finish(struct keeper *keeper, int error);
