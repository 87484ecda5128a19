// SPDX-License-Identifier: MIT
/* notify: reports the daemon's state to systemd and feeds its watchdog, as in sd_notify(3). */
#pragma once

#include <stdint.h>

/* Sends a text such as "READY=1\nSTATUS=..." to NOTIFY_SOCKET, if that is set. */
void notify_send(const char *text);

/* Returns the interval for "WATCHDOG=1", half of WATCHDOG_USEC, or 0 if there is no watchdog. */
uint64_t notify_watchdog_ns(void);
