// SPDX-License-Identifier: MIT
/*
 * clock: the engine's time source. CLOCK_BOOTTIME lets a node notice how long it was suspended. The
 * timer is a timerfd, because libuv's timers have only millisecond resolution and run before the
 * sockets are read.
 */
#pragma once

#include <uv.h>

#include "common/clock.h"
#include "core/mono.h"

struct mono clock_now(void);
/* Reads CLOCK_MONOTONIC_RAW, which NTP never slews. */
struct mono clock_raw(void);

struct clock_timer {
    uv_poll_t poll;
    int fd;
    struct mono armed; /* expiry time; MONO_NEVER if stopped */
    void (*expired)(void *arg);
    void *arg;
};

/* Creates a stopped timer. Once expired, it calls expired(arg) in every loop iteration until it is
 * set again; setting clears the expiry [timerfd_create(2)], which saves a read(). Returns 0 or
 * -errno. `timer` must stay valid until the loop has run after clock_timer_close(). */
[[nodiscard]] int clock_timer_open(struct clock_timer *timer, uv_loop_t *loop,
                                   void (*expired)(void *arg), void *arg);

/* Arms the timer for `at`, which may be in the past but must not be MONO_NEVER. */
void clock_timer_set(struct clock_timer *timer, struct mono at);

void clock_timer_close(struct clock_timer *timer);
