// SPDX-License-Identifier: MIT
/* Lists in the value of an environment variable. */
#pragma once

#include "conf/image.h"

#define CONF_ITEM_MAX IMAGE_ITEM_MAX

/* Copies the next item of a list separated by commas or spaces, truncated to CONF_ITEM_MAX, and
 * advances `*text`. Returns the item's full length, or 0 at the end. */
size_t conf_list_next(const char **text, char ret[static CONF_ITEM_MAX + 1]);
