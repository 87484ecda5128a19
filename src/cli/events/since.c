// SPDX-License-Identifier: MIT
#include "events/since.h"

#include "common/array.h"
#include "common/span.h"

#include <ctype.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

/* Parses a duration. Leading zeros, as in "05m", are allowed, as they are in times and dates. */
static int64_t parse_span_ms(const char *text)
{
    while (text[0] == '0' && isdigit((unsigned char)text[1]))
        text++;
    const int64_t ms = span_parse_ms(text);

    return ms != SPAN_TOO_LONG ? ms : -1;
}

/* Parses what follows the seconds: an optional ".123", then nothing, "Z" or "+01:00". `ret_zone_s`
 * receives the offset from UTC, if there is one. Returns false for anything else. */
static bool parse_fraction_and_zone(const char *rest, int64_t *ret_ms, long *ret_zone_s,
                                    bool *ret_has_zone)
{
    struct tm zone = {.tm_sec = 0};

    if (*rest == '.') {
        *ret_ms = (int64_t)(strtod(rest, nullptr) * 1000 + 0.5);
        rest += 1 + strspn(rest + 1, "0123456789");
    }
    *ret_has_zone = *rest != '\0';
    if (*rest == '\0' || strcmp(rest, "Z") == 0)
        return true;
    const char *end = *rest == '+' || *rest == '-' ? strptime(rest + 1, "%H:%M", &zone) : nullptr;
    *ret_zone_s = (zone.tm_hour * 60L + zone.tm_min) * 60L * (*rest == '-' ? -1 : 1);
    return end != nullptr && *end == '\0';
}

static int64_t parse_date_ms(const char *text)
{
    static const char *const forms[] = {"%Y-%m-%dT%H:%M:%S", "%Y-%m-%d %H:%M:%S", "%Y-%m-%dT%H:%M",
                                        "%Y-%m-%d %H:%M", "%Y-%m-%d"};

    for (size_t i = 0; i < ARRAY_SIZE(forms); i++) {
        struct tm date = {.tm_isdst = -1};
        const char *rest = strptime(text, forms[i], &date);
        int64_t fraction_ms = 0;
        long zone_s = 0;
        bool has_zone = false;

        if (rest != nullptr && parse_fraction_and_zone(rest, &fraction_ms, &zone_s, &has_zone))
            return ((has_zone ? timegm(&date) : mktime(&date)) - zone_s) * INT64_C(1000) +
                   fraction_ms;
    }
    return -1;
}

/* Returns the latest occurrence of a time of day. */
static int64_t parse_clock_ms(const char *text, int64_t now_ms)
{
    const time_t now = (time_t)(now_ms / 1000);
    struct tm date;

    if (localtime_r(&now, &date) == nullptr)
        return -1;
    date.tm_sec = 0;
    date.tm_isdst = -1;
    const char *rest = strptime(text, "%H:%M", &date);
    if (rest != nullptr && *rest == ':')
        rest = strptime(rest, ":%S", &date);
    if (rest == nullptr || *rest != '\0')
        return -1;
    struct tm today = date;
    if (mktime(&today) > now)
        date.tm_mday--;
    return (int64_t)mktime(&date) * 1000;
}

int64_t since_parse_ms(const char *text, int64_t now_ms)
{
    const int64_t span_ms = parse_span_ms(text);
    const int64_t clock_ms = parse_clock_ms(text, now_ms);

    if (span_ms >= 0)
        return span_ms < now_ms ? now_ms - span_ms : 0;
    return clock_ms >= 0 ? clock_ms : parse_date_ms(text);
}
