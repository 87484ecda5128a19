// SPDX-License-Identifier: MIT
/*
 * parent_link: the keeper's socket to the parent (ipc/parent.h). The keeper never waits for the
 * parent, and shuts down cleanly without it.
 */
#ifndef KEEPER_PARENT_LINK_H
#define KEEPER_PARENT_LINK_H

#include "ipc/parent.h"

struct keeper;

struct parent_link {
    int fd;                 /* -1: the parent has ended */
    struct ipc_places told; /* the last report */
    bool is_blocked;        /* a newer one waits for room in the socket */
};

/* Sends the first report and waits for the engine's pidfd. Returns it, or -1: the start has failed.
 */
int parent_link_begin(struct keeper *keeper);

/* Takes the parent's messages: an offer becomes `keeper->reload.offer`, and an order to stop sets
 * `keeper->stop_wanted` or ends the loop. */
void parent_link_read(struct keeper *keeper);

/* Sends a report if anything in it has changed. */
void parent_link_report(struct keeper *keeper);

#endif
