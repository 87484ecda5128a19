// SPDX-License-Identifier: MIT
/* clock: the daemon uses CLOCK_BOOTTIME, so that deadlines also expire during a suspend. */
#pragma once

#include "common/span.h"

#include <stdint.h>
#include <stdio.h>
#include <time.h>

#define CLOCK_NEVER_NS UINT64_MAX

static inline uint64_t clock_read_ns(clockid_t id)
{
    struct timespec now;

    (void)clock_gettime(id, &now); /* fails only for an unknown clock */
    return (uint64_t)now.tv_sec * NS_PER_S + (uint64_t)now.tv_nsec;
}

static inline uint64_t clock_now_ns(void)
{
    return clock_read_ns(CLOCK_BOOTTIME);
}

static inline int64_t clock_now_ms(void)
{
    return (int64_t)(clock_now_ns() / NS_PER_MS);
}

/* Returns milliseconds since 1970, for display only. */
static inline int64_t clock_wall_ms(void)
{
    return (int64_t)(clock_read_ns(CLOCK_REALTIME) / NS_PER_MS);
}

struct clock_text {
    char text[48];
};

/* Formats a time as RFC 3339 in UTC, so that hosts agree and no time zone file is needed. */
static inline struct clock_text clock_utc_text(int64_t wall_ms)
{
    const time_t seconds = (time_t)(wall_ms / 1000);
    struct clock_text ret;
    struct tm utc;
    char date[32] = "";

    if (gmtime_r(&seconds, &utc) != nullptr)
        (void)strftime(date, sizeof(date), "%Y-%m-%dT%H:%M:%S", &utc);
    (void)snprintf(ret.text, sizeof(ret.text), "%s.%03dZ", date, (int)(wall_ms % 1000));
    return ret;
}
