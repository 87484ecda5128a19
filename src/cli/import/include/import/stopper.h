// SPDX-License-Identifier: MIT
/* stopper: finds checks that cause a failover only by stopping keepalived. */
#pragma once

#include "conf/conf.h"

#include <stdbool.h>
#include <stdio.h>

/* Returns the line of a shell script that plainly stops or kills keepalived, and after which the
 * script neither fails nor drains. Returns 0 if there is none. */
int stopper_find_line(const char *script, bool has_weight);

/* Returns false, after printing each script and its fix, if a check has such a line. */
bool stopper_accept_checks(const struct conf *conf, FILE *err);
