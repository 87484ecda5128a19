// SPDX-License-Identifier: MIT
#include "image/list.h"

#include <string.h>

#define SEPARATORS ", \t\r\n\"'[]" /* also quotes (docker --env-file) and JSON brackets */

size_t conf_list_next(const char **text, char ret[static CONF_ITEM_MAX + 1])
{
    const char *begin = *text + strspn(*text, SEPARATORS);
    const size_t length = strcspn(begin, SEPARATORS);
    const size_t copied = length < CONF_ITEM_MAX ? length : CONF_ITEM_MAX;
    memcpy(ret, begin, copied);
    ret[copied] = '\0';
    *text = begin + length;
    return length;
}
