// SPDX-License-Identifier: MIT
/*
 * request: the engine's messages, one after the other. Each is checked before use. An invalid one
 * ends the daemon, because the engine is faulty or compromised.
 */
#ifndef KEEPER_REQUEST_H
#define KEEPER_REQUEST_H

#include <stdbool.h>

struct keeper;

/* Carries out the engine's messages that have come. */
void request_read(struct keeper *keeper);

/* Enforces the deadlines after a call that may have waited in the kernel. The engine's messages are
 * read before an address is removed, because they may have moved its deadline. */
void request_meet_deadlines(struct keeper *keeper);

/* True if an engine that has ended shut down cleanly. Reads its last messages without carrying
 * anything out, but keeps the wills in them. */
bool request_was_stopped(struct keeper *keeper);

#endif
