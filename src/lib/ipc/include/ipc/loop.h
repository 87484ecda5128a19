// SPDX-License-Identifier: MIT
/*
 * loop: the event loop of the processes that do not use libuv. In each iteration the modules add
 * their descriptors and deadlines to a fresh `struct loop`, and the process waits once. It then
 * calls the modules itself, because their order matters. Times are those of clock_now_ns().
 */
#pragma once

#include "conf/conf.h"

#include <poll.h>

/* The keeper needs the most: two packet sockets per VIP, and its fixed descriptors. */
#define LOOP_SOURCES_MAX (2 * VIPS_MAX + 24)

struct loop {
    uint64_t now_ns; /* the time passed to loop_begin() */
    uint64_t wake_ns;
    unsigned count;
    struct pollfd sources[LOOP_SOURCES_MAX];
};

/* What loop_wait_exactly() keeps between iterations. */
struct loop_waiter {
    int timer_fd; /* a CLOCK_BOOTTIME timerfd */
    int epoll_fd; /* -1: wait in poll() */
    unsigned count;
    int fds[LOOP_SOURCES_MAX]; /* those that may be in the epoll set */
};

void loop_begin(struct loop *loop, uint64_t now_ns);

/* Watches `fd` for the poll(2) `events`. A negative `fd` is ignored. */
void loop_watch(struct loop *loop, int fd, short events);

/* Watches `fd` for input, but not before `from_ns`. This pauses a flooded socket. */
void loop_watch_from(struct loop *loop, int fd, uint64_t from_ns);

/* Ends the wait at `at_ns` at the latest. UINT64_MAX means never. */
void loop_wake_at(struct loop *loop, uint64_t at_ns);

/* Resets the watchdog timer of a mostly idle process, and wakes up in time to do so again. */
void loop_reset_watchdog(struct loop *loop, int alive_fd);

/* Waits, rounding the deadline up to a millisecond. Returns 0 or -errno. */
[[nodiscard]] int loop_wait(struct loop *loop);

/* Returns 0 or -errno, without cleanup: the process exits. */
[[nodiscard]] int loop_waiter_open(struct loop_waiter *waiter);

/* Waits until the exact deadline, and needs no new page from the kernel for that. A descriptor that
 * another process shares must not be closed while it is watched. Returns 0 or -errno. */
[[nodiscard]] int loop_wait_exactly(struct loop *loop, struct loop_waiter *waiter);

/* Returns the events that the wait reported for `fd`, or 0. */
int loop_events(const struct loop *loop, int fd);
