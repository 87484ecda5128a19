// SPDX-License-Identifier: MIT
/*
 * clock: the daemon uses CLOCK_BOOTTIME, so that deadlines also expire during a suspend.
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

/* Returns CLOCK_MONOTONIC in microseconds, as systemd expects it. */
static inline uint64_t clock_monotonic_us(void)
{
    struct timespec now;

    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * UINT64_C(1000000) + (uint64_t)now.tv_nsec / 1000;
}

#endif
