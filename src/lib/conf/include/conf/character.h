// SPDX-License-Identifier: MIT
/* UTF-8, as far as the scanner and messages need it: what looks like a blank, or like nothing. */
#ifndef CONF_CHARACTER_H
#define CONF_CHARACTER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The character that `text` begins with: its bytes and, in `ret`, its code point; 0: no UTF-8. */
size_t conf_character(const char *text, uint32_t *ret);
/* Looks like a blank: non-breaking and wide ones, and a byte order mark within the text. */
bool conf_is_blank(uint32_t code);
/* Looks like nothing at all. */
bool conf_is_invisible(uint32_t code);

#endif
