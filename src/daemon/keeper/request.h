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
    struct ipc_reload *offer; /* the engine has it too, and has not answered; NULL: there is none */
    bool renamed;             /* in this turn: the interfaces have other indexes now */
    uint32_t generation;      /* of the configuration: how many reloads were applied */
    uint32_t answered;        /* how many the engine has taken or refused */
};

/* Takes the engine's answer: 0, all its messages from here on mean the new configuration; or
 * -errno. */
void reconfigure_finish(struct keeper *keeper, int error);

#endif
