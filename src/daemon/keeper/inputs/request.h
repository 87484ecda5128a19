// SPDX-License-Identifier: MIT
/* request: handles the engine's messages. */
#pragma once

struct keeper;

/* Handles the engine's pending messages. */
void request_read(struct keeper *keeper);

/* Enforces the deadlines after a call that may have blocked. Reads the engine's messages before
 * removing an address, because they may extend its deadline. */
void request_meet_deadlines(struct keeper *keeper);

/* True if the exited engine shut down cleanly. Drains its remaining messages, storing any wills but
 * executing no requests. */
bool request_was_stopped(struct keeper *keeper);
