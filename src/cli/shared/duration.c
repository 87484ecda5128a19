// SPDX-License-Identifier: MIT
#include "shared/duration.h"

#include "common/array.h"
#include "common/span.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

#define DURATION_MAX_MS INT64_C(86400000)

/* Two units that are shown together, such as hours and minutes. */
struct scale {
    int64_t size_s;
    const char *major;
    int64_t rest_s; /* size of the minor unit */
    const char *minor;
};

static const struct scale scales[] = {
    {86400, "d", 3600, "h"},
    {3600, "h", 60, "m"},
    {60, "m", 1, "s"},
};

[[gnu::format(printf, 1, 2)]]
static struct duration_text print(const char *format, ...)
{
    struct duration_text ret;
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(ret.text, sizeof(ret.text), format, arguments);
    va_end(arguments);
    return ret;
}

struct duration_text duration_from_ms(int64_t ms)
{
    const int64_t seconds = ms / 1000;

    if (ms < 0)
        return print("-");
    if (ms < 1000)
        return print("%" PRId64 " ms", ms);
    if (ms < 10000)
        return print("%" PRId64 ".%" PRId64 " s", seconds, ms % 1000 / 100);
    for (size_t i = 0; i < ARRAY_SIZE(scales); i++) {
        const struct scale *scale = &scales[i];
        const int64_t whole = seconds / scale->size_s;
        const int64_t rest = seconds % scale->size_s / scale->rest_s;

        if (whole > 0 && rest > 0)
            return print("%" PRId64 " %s %" PRId64 " %s", whole, scale->major, rest, scale->minor);
        if (whole > 0)
            return print("%" PRId64 " %s", whole, scale->major);
    }
    return print("%" PRId64 " s", seconds);
}

struct duration_text duration_from_us(int64_t us)
{
    if (us < 0)
        return print("-");
    if (us < 1000)
        return print("%" PRId64 " us", us);
    if (us < 10000)
        return print("%" PRId64 ".%" PRId64 " ms", us / 1000, us % 1000 / 100);
    return duration_from_ms(us / 1000);
}

int64_t duration_parse_ms(const char *text)
{
    const int64_t ms = span_parse_ms(text);

    return ms <= DURATION_MAX_MS ? ms : -1;
}
