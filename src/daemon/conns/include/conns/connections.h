// SPDX-License-Identifier: MIT
/*
 * The conns process preserves the TCP connections of a VIP across a switchover, and resets those
 * that cannot be preserved. It gets its configuration from the parent and its commands from the
 * engine (ipc/connections.h). If it fails, the daemon hands over the VIPs without their connections
 * and exits.
 */
#pragma once

#include "ipc/setup.h"
#include "launch/privilege.h"

struct connections_setup {
    const struct ipc_setup *setup;
    int parent_fd; /* see ipc/parent.h */
    int engine_fd;
    int checker_fd; /* see ipc/ports.h */
    int alive_fd;   /* see ipc/alive.h */
    struct privilege_user user;
};

/* Runs the conns process until both the parent and the engine have closed their sockets, and
 * returns the exit code. Call it in a forked child with CAP_NET_ADMIN. It sends the parent
 * IPC_PARENT_READY when it is ready; exit code 0 without that message means that this kernel cannot
 * preserve connections. */
int connections_main(const struct connections_setup *setup);

/* Deletes the conntrack entries that translate packets between this node's UDP port and a peer's. A
 * container that was started without the host's network leaves such an entry. The peers' heartbeats
 * then refresh it for ever, and never reach this node. A NAT rule that is still wanted creates its
 * entry again. Needs CAP_NET_ADMIN, and does nothing without it. */
void connections_reclaim_port(const struct conf *conf, uint8_t self);

/* Removes the addresses, routes, rules and devices that a stopped daemon left behind to preserve
 * connections. Returns 0 or -errno. */
[[nodiscard]] int connections_clean_up(void);
