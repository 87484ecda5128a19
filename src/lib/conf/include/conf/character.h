// SPDX-License-Identifier: MIT
/* Unicode characters that are easy to paste into a file and hard to see there. */
#pragma once

#include <stdint.h>

/* Returns true for white space, including non-breaking and wide spaces and the byte order mark. */
static inline bool conf_is_blank(uint32_t code)
{
    return code == ' ' || code == '\t' || code == '\n' || code == '\r' || code == 0xa0 ||
           (code >= 0x2000 && code <= 0x200a) || code == 0x202f || code == 0x205f ||
           code == 0x3000 || code == 0xfeff;
}

/* Returns true for non-ASCII control characters, the soft hyphen and zero-width characters. */
static inline bool conf_is_invisible(uint32_t code)
{
    return (code >= 0x80 && code < 0xa0) || code == 0xad || (code >= 0x200b && code <= 0x200f) ||
           (code >= 0x2028 && code <= 0x202e) || (code >= 0x2060 && code <= 0x206f);
}
