// SPDX-License-Identifier: MIT
/*
 * pinger: verifies routed VIPs through the router [SPEC E2]. A standby pings the VIP and the
 * holder, and tells its engine what comes back. A holder confirms each ping to its VIP, and sends
 * that only to an address of the configuration.
 */
#ifndef KEEPER_PINGER_H
#define KEEPER_PINGER_H

#include "ipc/ipc.h"

#include <poll.h>

#define PINGER_SOURCES 2 /* index 0: IPv4, 1: IPv6 */

struct keeper;

/* All zero: closed. */
struct pinger {
    bool is_open;
    int fds[PINGER_SOURCES]; /* negative: this host lacks the family */
    uint64_t quiet_ns;       /* nothing is read before */
};

/* Opens the sockets, routed VIP or not: a reload may add one, and the sandbox allows no new socket.
 */
void pinger_open(struct pinger *pinger);

/* Carries out IPC_PING. */
void pinger_send(struct keeper *keeper, const struct ipc_message *request);

/* Fills PINGER_SOURCES entries for poll(). */
void pinger_sources(const struct pinger *pinger, struct pollfd *ret);
/* When sockets that are left alone are polled again. */
uint64_t pinger_next_ns(const struct keeper *keeper);
void pinger_read(struct keeper *keeper, const struct pollfd *sources);

void pinger_close(struct pinger *pinger);

#endif
