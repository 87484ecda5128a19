// SPDX-License-Identifier: MIT
/*
 * alive: watchdog timers. A process shows that its loop is running by rearming a timerfd, which
 * wakes no other process and cannot block. The parent watches the timer of each child, and the
 * engine watches those of the keeper and the checker.
 */
#pragma once

#include <stdint.h>

/* The keeper's watchdog interval while it holds addresses, and while it holds none. */
#define IPC_ALIVE_S      1U
#define IPC_ALIVE_IDLE_S 4U

/* The watchdog interval of a mostly idle process, and its longest sleep. */
#define IPC_ALIVE_SLEEP_S  8U
#define IPC_ALIVE_SLEEP_MS 7500

/* A child is frozen if the parent finds its timer expired this many times, a second apart, beyond a
 * tolerated pause. */
#define IPC_ALIVE_FROZEN_CHECKS 8U

/* Returns a new timer, or -errno. */
[[nodiscard]] int ipc_alive_open(void);

/* Resets the timer. The caller must do so again within `next_s` seconds. */
void ipc_alive_reset(int fd, unsigned next_s);

/* Returns the time until the timer expires, or 0. */
uint64_t ipc_alive_left_ns(int fd);

/* Returns false if the timer has expired. */
bool ipc_alive_check(int fd);
