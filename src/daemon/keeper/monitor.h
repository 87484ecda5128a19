// SPDX-License-Identifier: MIT
/*
 * monitor: the kernel's netlink messages about links and addresses.
 */
#ifndef KEEPER_MONITOR_H
#define KEEPER_MONITOR_H

#include "host/rtnetlink.h"

struct monitor {
    struct nl_sock *socket;
};

/* From here on messages queue up. 0 or -errno. */
int monitor_open(struct monitor *monitor);
void monitor_close(struct monitor *monitor);
int monitor_fd(const struct monitor *monitor);

/*
 * Calls `visit` for all waiting messages; never waits. 0, or -ENOBUFS: messages were lost, and only
 * a dump tells the present state.
 */
int monitor_read(struct monitor *monitor, netlink_visit *visit, void *arg);

#endif
