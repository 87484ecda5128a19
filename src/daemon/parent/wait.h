// SPDX-License-Identifier: MIT
/*
 * wait: waits until this host has an address of a node, or the name of its node for itself. DHCP, a
 * switch after a power cut or a tunnel may be slower than the daemon, and without an address it is
 * unknown which node this is. Meanwhile an engine that takes part in nothing answers `vipgossip
 * status`.
 */
#ifndef PARENT_WAIT_H
#define PARENT_WAIT_H

#include "parent.h"

enum wait_end {
    WAIT_FAILED = -1, /* the log says why */
    WAIT_STOPPED,     /* a signal asked the daemon to stop */
    WAIT_OVER,        /* the address is there, or the time is over */
};

/* Both need the control socket and the configuration in `parent`. `ret_self` is what
 * place_find_self() says then. */
enum wait_end wait_for_self(struct parent *parent, int *ret_self);

/* Another host runs under the name of this node [duplicate.h]: until CLOCK_BOOTTIME is
 * `retry_ns`. */
enum wait_end wait_for_name(struct parent *parent, uint64_t retry_ns);

#endif
