// SPDX-License-Identifier: MIT
/*
 * convert: a msgpack value as a JSON value.
 */
#ifndef SHARED_CONVERT_H
#define SHARED_CONVERT_H

#include <jansson.h>
#include <stddef.h>

#define CONVERT_DEPTH_MAX 16 /* maps and arrays inside each other */

/*
 * Reads the first value of `bytes`. Returns 1, a new reference and how many bytes it took; 0 if
 * more bytes are needed; -1 for what is no msgpack or what JSON cannot say: a key that is no
 * string, a key used twice, binary data, extensions, more than CONVERT_DEPTH_MAX levels. Strings
 * that are not UTF-8 get a '?' for each byte beyond ASCII; integers beyond 2^63 - 1 become reals;
 * NaN and infinity become null. Memory is used in proportion to `length`.
 */
int convert_value(const char *bytes, size_t length, size_t *ret_taken, json_t **ret);

#endif
