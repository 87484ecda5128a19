// SPDX-License-Identifier: MIT
/*
 * wait: waits until this host has an address of a node, or the name of its node for itself. DHCP, a
 * switch after a power cut or a tunnel may be slower than the daemon, and without an address it is
 * unknown which node this is. Meanwhile an engine that takes part in nothing answers `vipgossip
 * status`.
 */
#ifndef KEEPER_WAIT_H
#define KEEPER_WAIT_H

#include "ipc/setup.h"

struct wait {
    struct ipc_setup *setup; /* with conf and keys; what else the engine needs is filled in */
    int control_fd;
    int signal_fd;
    int due_fd;
    int alive_fd;
    bool from_environment; /* which may leave this host to be added: host/adapt.h */
};

enum wait_end {
    WAIT_FAILED = -1, /* the log says why */
    WAIT_STOPPED,     /* a signal asked the daemon to stop */
    WAIT_OVER,        /* the address is there, or the time is over */
};

/* `ret_self` is what place_find_self() says then. */
enum wait_end wait_for_self(const struct wait *wait, int *ret_self);

/* Another host runs under the name of node `self` [keeper/twin.h]: until CLOCK_BOOTTIME is
 * `retry_ns`. */
enum wait_end wait_for_name(const struct wait *wait, int self, uint64_t retry_ns);

#endif
