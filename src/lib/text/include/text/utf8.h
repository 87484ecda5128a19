// SPDX-License-Identifier: MIT
/* utf8: makes text from outside safe for a terminal, a log and JSON. */
#ifndef TEXT_UTF8_H
#define TEXT_UTF8_H

#include <stddef.h>
#include <stdint.h>

/* Decodes the first character of `text` into `ret`. Returns its bytes; 0: it is not valid UTF-8. */
size_t utf8_decode(const char *text, uint32_t *ret);

/*
 * Returns how many bytes at the start of `text` are valid UTF-8 without control characters: C0,
 * DEL, C1, and those that end a line or change the direction of writing.
 */
size_t utf8_printable(const char *text);

/* Replaces every other byte with '?', and drops a last character that truncation has split. */
void utf8_clean(char *text);

#endif
