// SPDX-License-Identifier: MIT
/*
 * deadline: removes a VIP whose deadline has passed, and starts the renewals of the others.
 *
 * In mode available the deadline is in a timer that the engine sets with each heartbeat
 * [IPC_FD_DUE]. It wakes the keeper only when the engine is late. In mode quorum, where the
 * lifetime in the kernel follows from the deadline, a message tells it.
 */
#ifndef KEEPER_DEADLINE_H
#define KEEPER_DEADLINE_H

#include "common/span.h"

#include <stdbool.h>
#include <stdint.h>

struct keeper;

/* An engine that has lost addresses for being late may be swapped out, or stuck for good. */
#define DEADLINE_SILENCE_NS (2 * NS_PER_S)

struct deadline {
    int fd;          /* that of IPC_FD_DUE */
    uint64_t due_ns; /* it expires then, as was read last; 0: it does not run */
};

/* Resets the timer after it has expired. */
void deadline_clear(struct keeper *keeper);

/* The engine moves the deadlines of mode available without waking this process: reads them. */
void deadline_refresh(struct keeper *keeper);

/* Returns when the VIP has to be looked at next, if nothing wakes this process before. */
uint64_t deadline_next_ns(const struct keeper *keeper, unsigned vip, uint64_t now_ns);

bool deadline_has_passed(struct keeper *keeper);
/* Removes, or begins to renew, whatever is due. */
void deadline_enforce(struct keeper *keeper);

#endif
