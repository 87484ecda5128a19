// SPDX-License-Identifier: MIT
/* parent_link: the messages between the keeper and the parent. */
#pragma once

#include "ipc/parent.h"

struct keeper;

/* The keeper never waits for the parent, and shuts down cleanly if the parent exits. */
struct parent_link {
    int fd;                           /* -1 once the parent has exited */
    struct ipc_keeper_state reported; /* the last report that was sent */
    bool is_blocked;                  /* a newer report waits for the socket to become writable */
};

/* Sends the parent the first report (struct ipc_keeper_state), then waits for the engine's pidfd.
 * Returns the pidfd, or -1 on failure. */
int parent_link_begin(struct keeper *keeper);

/* Reads the parent's messages. A reload becomes `keeper->reload.offer`; a request to stop sets
 * `keeper->stop_wanted` or ends the loop. */
void parent_link_receive(struct keeper *keeper);

/* Sends the parent the VIPs' interfaces and the reload counters, if they have changed. */
void parent_link_report(struct keeper *keeper);
