// SPDX-License-Identifier: MIT
/*
 * number: parses integers. A `base` is 8, 10 or 16. A number that is too large for its type becomes
 * the type's largest value, so that it fails the caller's range check instead of wrapping around.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

/* The strict functions accept only digits. Use them for formats that vipgossip defines. */

/* Parses the digits at the start of `text`, and returns how many there are. If there are none,
 * `*ret` is 0. */
size_t number_scan(const char *text, unsigned base, uint64_t *ret);

/* Returns true if all of `text` is a decimal number of at most `max`, and then stores it. */
bool number_parse(const char *text, uint64_t max, uint64_t *ret);

/* The lenient functions also accept leading white space, a sign and, in base 16, "0x". Use them for
 * text that the kernel or another program has written. */

/* Parses the number at `*text`, and moves `*text` past it. A negative number is stored in two's
 * complement. Returns false if there is no number; `*ret` is then 0, and `*text` is unchanged. */
bool number_next(const char **text, unsigned base, uint64_t *ret);

/* Returns the number at the start of `text`, or 0 if there is none. Ignores what follows it. */
int64_t number_leading(const char *text, unsigned base);
