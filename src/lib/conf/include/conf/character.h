// SPDX-License-Identifier: MIT
/* Characters that look like a blank, or like nothing. */
#ifndef CONF_CHARACTER_H
#define CONF_CHARACTER_H

#include <stdbool.h>
#include <stdint.h>

/* Looks like a blank: non-breaking and wide ones, and a byte order mark within the text. */
bool conf_is_blank(uint32_t code);
/* Looks like nothing at all. */
bool conf_is_invisible(uint32_t code);

#endif
