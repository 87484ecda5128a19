// SPDX-License-Identifier: MIT
#include "common/number.h"

#include <limits.h>
#include <stdckdint.h>
#include <stdlib.h>

/* Returns UINT_MAX if the character is not a digit in any base up to 16. */
static unsigned digit_value(char character)
{
    if (character >= '0' && character <= '9')
        return (unsigned)(character - '0');
    if (character >= 'a' && character <= 'f')
        return (unsigned)(character - 'a') + 10;
    if (character >= 'A' && character <= 'F')
        return (unsigned)(character - 'A') + 10;
    return UINT_MAX;
}

size_t number_scan(const char *text, unsigned base, uint64_t *ret)
{
    uint64_t number = 0;
    size_t length = 0;

    for (unsigned digit; (digit = digit_value(text[length])) < base; length++)
        if (ckd_mul(&number, number, base) || ckd_add(&number, number, digit))
            number = UINT64_MAX;
    *ret = number;
    return length;
}

bool number_parse(const char *text, uint64_t max, uint64_t *ret)
{
    uint64_t number;
    const size_t length = number_scan(text, 10, &number);

    if (length == 0 || text[length] != '\0' || number > max)
        return false;
    *ret = number;
    return true;
}

bool number_next(const char **text, unsigned base, uint64_t *ret)
{
    const char *start = *text;
    char *end;

    *ret = strtoull(start, &end, (int)base);
    *text = end;
    return end != start;
}

int64_t number_leading(const char *text, unsigned base)
{
    return strtoll(text, nullptr, (int)base);
}
