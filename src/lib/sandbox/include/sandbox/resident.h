// SPDX-License-Identifier: MIT
/*
 * resident: locks a process in memory, so that it never waits for the disk. A host that is short of
 * memory drops the pages of programs even without swap.
 *
 * The kernel refuses to extend a locked mapping beyond RLIMIT_MEMLOCK. So the stack and the heap
 * always grow unlocked, and the limit can fail a lock but never an allocation.
 */
#pragma once

/* A larger allocation may stay unlocked, and is given back when it is freed. It must be
 * short-lived, such as a reply with all events. */
#define RESIDENT_BLOCK_MAX (256 * 1024)

struct resident {
    const char *process;  /* its name in the log, such as "engine" */
    const void *heap_end; /* where the heap ended when it was last locked */
    bool is_locked;       /* false if any part of the process may be paged out */
};

/* Locks all that the process has mapped. If the limit is too low, logs that and leaves the memory
 * as it is, including earlier locks. Call it once, after the large allocations and before
 * sandbox_filter_calls(). The process must have only one thread. */
void resident_lock(struct resident *resident, const char *process);

/* Locks what the heap has gained since the last call. Call it before each wait: it makes no system
 * call unless the heap has grown. */
void resident_follow_heap(struct resident *resident);
