// SPDX-License-Identifier: MIT
/*
 * systemd: support for the unit. This is the sd_notify(3) protocol, and `vipgossipd --groups`,
 * which the unit runs as root before each start and reload. The daemon's own user cannot change
 * its groups, yet a Docker check needs the group of Docker's socket.
 */
#pragma once

#include "conf/conf.h"

/* Sends a text such as "READY=1\nSTATUS=..." to NOTIFY_SOCKET, if that is set. */
void notify_send(const char *text);

/* Returns the interval for "WATCHDOG=1", half of WATCHDOG_USEC, or 0 if there is no watchdog. */
uint64_t notify_watchdog_ns(void);

/* Runs usermod(8) to add the unit's user to the groups that may write to the checks' sockets.
 * Returns 0, or logs the reason and returns -1. */
int groups_join(const struct conf *conf);
