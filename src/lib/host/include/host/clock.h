// SPDX-License-Identifier: MIT
/*
 * clock: the daemon's CLOCK_BOOTTIME, which keeps running during suspend, so deadlines pass then
 * too.
 */
#ifndef HOST_CLOCK_H
#define HOST_CLOCK_H

#include "common/span.h"

#include <stdint.h>
#include <time.h>

#define CLOCK_NEVER_NS UINT64_MAX

static inline uint64_t clock_now_ns(void)
{
    struct timespec now;

    (void)clock_gettime(CLOCK_BOOTTIME, &now);
    return (uint64_t)now.tv_sec * NS_PER_S + (uint64_t)now.tv_nsec;
}

/* CLOCK_MONOTONIC in microseconds: systemd's. */
static inline uint64_t clock_monotonic_us(void)
{
    struct timespec now;

    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * UINT64_C(1000000) + (uint64_t)now.tv_nsec / 1000;
}

#endif
