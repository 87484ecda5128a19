// SPDX-License-Identifier: MIT
/*
 * mono: a point in time on the node's monotonic clock (CLOCK_BOOTTIME in the daemon, simulated in
 * tests). It is a distinct type so that it cannot be confused with a duration. Durations are
 * uint64_t nanoseconds, and their names end in _ns.
 */
#pragma once

#include <stdckdint.h>
#include <stdint.h>

#include "common/span.h"

struct mono {
    uint64_t ns;
};

#define MONO_NEVER ((struct mono){UINT64_MAX})

/* Adds a duration, saturating at MONO_NEVER. */
static inline struct mono mono_add(struct mono at, uint64_t span_ns)
{
    return ckd_add(&at.ns, at.ns, span_ns) ? MONO_NEVER : at;
}

/* Subtracts a duration, saturating at 0. */
static inline struct mono mono_sub(struct mono at, uint64_t span_ns)
{
    return (struct mono){span_ns > at.ns ? 0 : at.ns - span_ns};
}

/* Returns the time from `then` to `now`, or 0 if `then` is later. */
static inline uint64_t mono_elapsed(struct mono now, struct mono then)
{
    return now.ns > then.ns ? now.ns - then.ns : 0;
}

static inline bool mono_reached(struct mono now, struct mono deadline)
{
    return now.ns >= deadline.ns;
}

static inline bool mono_before(struct mono a, struct mono b)
{
    return a.ns < b.ns;
}

static inline struct mono mono_min(struct mono a, struct mono b)
{
    return a.ns < b.ns ? a : b;
}

static inline struct mono mono_max(struct mono a, struct mono b)
{
    return a.ns > b.ns ? a : b;
}
