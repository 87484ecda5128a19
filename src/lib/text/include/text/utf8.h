// SPDX-License-Identifier: MIT
/* utf8: makes untrusted text safe for terminals, logs and JSON. */
#pragma once

#include <stddef.h>
#include <stdint.h>

/* Decodes the first character of `text` into `ret`. Returns its length, or 0 if it is invalid. */
size_t utf8_decode(const char *text, uint32_t *ret);

/* Returns the length of the byte order mark with which `text` begins, or 0 if it has none. */
size_t utf8_bom_length(const char *text);

/* Returns the length of the prefix of `text` that is valid UTF-8 without control characters (C0,
 * DEL, C1, line separators and bidirectional controls). */
size_t utf8_printable_length(const char *text);

/* Replaces invalid bytes and control characters with '?', and drops a truncated last character. */
void utf8_clean(char *text);
