// SPDX-License-Identifier: MIT
/* step: runs the core. */
#pragma once

#include "core/core.h"
#include "wire/wire.h"

struct engine;

struct step {
    bool ending;      /* shutting down: the core gets no more events */
    int exit_code;    /* valid once `ending` is set */
    bool cannot_send; /* the last heartbeat could not be sent to any node */
    struct actions actions;
    struct datagram datagrams[EGRESS_DATAGRAMS_MAX];
};

/* --- step.c --- */

/* Passes one event to the core, and executes the resulting actions in the order that core/action.h
 * specifies. Not reentrant. */
void step_feed(struct engine *engine, struct event *event);

/* Stops passing events to the core, and sets the exit code. Only the first call has an effect. */
void step_end(struct engine *engine, int exit_code);

/* Resets the parent's watchdog. The timeout is longer if no other node could take over this node's
 * VIPs, so that it keeps them through a stall. */
void step_reset_watchdog(const struct engine *engine);
/* Asks the checker to run a check now. Does nothing if memory is short. */
void step_request_recheck(struct engine *engine, uint8_t check);

/* --- changes.c --- */

/* Finds the cause of a change, and passes both to the webhook, the hook and the history. */
void changes_publish(struct engine *engine, const struct change *change);
