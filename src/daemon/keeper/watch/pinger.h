// SPDX-License-Identifier: MIT
/* pinger: verifies routed VIPs through the router. */
#pragma once

#include "base/family.h"

#include "ipc/ipc.h"
#include "ipc/loop.h"

struct keeper;

/* The ICMP sockets. A zeroed struct means that they are closed. */
struct pinger {
    bool is_open;
    int fds[KEEPER_FAMILIES]; /* negative: the socket could not be opened */
    uint64_t paused_until_ns; /* reading pauses until then */
};

/* Opens the sockets even without a routed VIP, because a reload may add one after the sandbox has
 * forbidden raw IP sockets. */
void pinger_open(struct pinger *pinger);

/* Handles IPC_PING. */
void pinger_send(struct keeper *keeper, const struct ipc_message *request);

void pinger_watch(const struct pinger *pinger, struct loop *loop);
void pinger_read(struct keeper *keeper, const struct loop *loop);
/* Reads a batch from each socket, even during a pause. */
void pinger_drain(struct keeper *keeper);
