// SPDX-License-Identifier: MIT
#include "common/span.h"

#include "common/array.h"
#include "common/number.h"

#include <string.h>

#define DIGITS_MAX 9 /* small enough that even a number of weeks cannot overflow */

int64_t span_parse_ms(const char *text)
{
    static const struct {
        const char *word;
        int64_t ms;
    } units[] = {{"ms", 1},      {"s", 1000},    {"sec", 1000},   {"m", 60000},
                 {"min", 60000}, {"h", 3600000}, {"d", 86400000}, {"w", 604800000}};
    uint64_t number;
    const size_t digits = number_scan(text, 10, &number);

    if (digits == 0 || (text[0] == '0' && digits > 1))
        return -1;
    for (size_t i = 0; i < ARRAY_SIZE(units); i++)
        if (strcmp(text + digits, units[i].word) == 0)
            return digits > DIGITS_MAX ? SPAN_TOO_LONG : (int64_t)number * units[i].ms;
    return -1;
}
