// SPDX-License-Identifier: MIT
#include "conf/unit.h"

#include <ctype.h>
#include <string.h>

bool conf_unit_is_asked(const char *text, const char *unit)
{
    const size_t length = strcspn(unit, "@.");
    if (length == 0 || strstr(text, "is-failed") != NULL)
        return false;
    for (const char *at = text; *at != '\0'; at++) {
        if (strncmp(at, unit, length) != 0 || (at > text && isalpha((unsigned char)at[-1])))
            continue;
        const char *end = at + length + (at[length] == 'd'); /* mysqld is of mysql.service */
        if (!isalpha((unsigned char)*end))
            return true;
    }
    return false;
}
