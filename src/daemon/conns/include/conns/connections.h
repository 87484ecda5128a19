// SPDX-License-Identifier: MIT
/*
 * connections: the process that keeps the TCP connections of a VIP alive over a planned move, and
 * resets the clients of those that cannot be kept. The parent starts it and gives it the
 * configuration; its orders come from the engine (ipc/connections.h). If it fails, the VIPs are
 * handed over without their connections and the daemon ends.
 */
#ifndef CONNECTIONS_CONNECTIONS_H
#define CONNECTIONS_CONNECTIONS_H

#include "ipc/setup.h"
#include "launch/privilege.h"

struct connections_setup {
    const struct ipc_setup *setup;
    int parent_fd; /* see ipc/parent.h */
    int engine_fd;
    int alive_fd; /* see ipc/alive.h */
    struct privilege_user user;
};

/* Runs the process, in a fork that has CAP_NET_ADMIN, until both parent and engine have closed
 * their sockets. It first sends the parent a byte. Returns its exit code; 0 without that byte: this
 * kernel cannot keep connections. */
int connections_main(const struct connections_setup *setup);

/* Removes all that a stopped daemon has left on this host for kept connections. 0 or -errno. */
int connections_clean_up(void);

#endif
