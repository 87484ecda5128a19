// SPDX-License-Identifier: MIT
/*
 * parent_link: the keeper's socket to the parent (ipc/parent.h). The keeper never waits for the
 * parent, and shuts down cleanly if the parent exits.
 */
#ifndef KEEPER_PARENT_LINK_H
#define KEEPER_PARENT_LINK_H

#include "ipc/parent.h"

struct keeper;

struct parent_link {
    int fd;                     /* -1 once the parent has exited */
    struct ipc_places reported; /* the last report that was sent */
    bool is_blocked;            /* a newer report is waiting for room in the socket */
};

/* Sends the first report, then waits for the engine's pidfd. Returns the pidfd, or -1 on
 * failure. */
int parent_link_begin(struct keeper *keeper);

/* Reads the parent's messages. A reload becomes `keeper->reload.offer`; a request to stop sets
 * `keeper->stop_wanted` or ends the loop. */
void parent_link_read(struct keeper *keeper);

/* Sends a report if anything in it has changed. */
void parent_link_report(struct keeper *keeper);

#endif
