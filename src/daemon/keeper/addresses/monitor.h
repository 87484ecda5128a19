// SPDX-License-Identifier: MIT
/* monitor: receives netlink notifications about links and addresses. */
#pragma once

#include "host/rtnetlink.h"

struct monitor {
    struct nl_sock *socket;
};

/* Subscribes to link and address notifications. Returns 0 or -errno. */
[[nodiscard]] int monitor_open(struct monitor *monitor);
void monitor_close(struct monitor *monitor);
int monitor_fd(const struct monitor *monitor);

/* Visits the pending notifications without blocking. Returns 0, or -ENOBUFS if some were lost and
 * the caller needs a dump. */
[[nodiscard]] int monitor_read(struct monitor *monitor, netlink_visit *visit, void *arg);
