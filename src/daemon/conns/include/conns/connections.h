// SPDX-License-Identifier: MIT
/*
 * The conns process keeps the TCP connections of a VIP alive across a switchover, and resets those
 * that cannot be kept. It gets its configuration from the parent and its orders from the engine
 * (ipc/connections.h). If it fails, the daemon hands over the VIPs without them and exits.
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

/* Runs the process, in a fork with CAP_NET_ADMIN, until both the parent and the engine have closed
 * their sockets, and returns the exit code. It sends the parent one byte when it is ready. Exit
 * code 0 without that byte means that this kernel cannot keep connections. */
int connections_main(const struct connections_setup *setup);

/* Removes everything that a stopped daemon left behind for kept connections. Returns 0 or
 * -errno. */
int connections_clean_up(void);

#endif
