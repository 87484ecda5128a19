// SPDX-License-Identifier: MIT
/* span: durations. They are uint64_t nanoseconds, and their names end in _ns. */
#pragma once

#include <stdint.h>

#define NS_PER_US UINT64_C(1000)
#define NS_PER_MS UINT64_C(1000000)
#define NS_PER_S  UINT64_C(1000000000)
#define NS_PER_M  (60 * NS_PER_S)

/* How long to wait for a killed process, which exits at once unless blocked on disk I/O. */
#define KILLED_WAIT_MS 500

#define SPAN_TOO_LONG INT64_MAX

/* Parses a duration: a whole number without a leading 0, followed by ms, s, sec, m, min, h, d or w.
 * Returns milliseconds, SPAN_TOO_LONG for more than nine digits, or -1 if `text` is invalid. */
int64_t span_parse_ms(const char *text);

static inline uint64_t span_max(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

/* The same for milliseconds, which are signed. */
static inline int64_t span_max_ms(int64_t a_ms, int64_t b_ms)
{
    return a_ms > b_ms ? a_ms : b_ms;
}

static inline uint64_t span_min(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}
