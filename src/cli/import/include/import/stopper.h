// SPDX-License-Identifier: MIT
/* stopper: finds checks that cause a failover only by stopping keepalived. */
#pragma once

#include "conf/conf.h"

#include <stdio.h>

/* Returns the line of a shell script that plainly stops or kills keepalived, and after which the
 * script neither fails nor drains. Returns 0 if there is none. `is_failure_enough` is false for a
 * check whose weight moves no VIP, so that only a drain counts. */
int stopper_find_line(const char *script, bool is_failure_enough);

/* Returns false, after printing each script and its fix, if a check has such a line. `leads` has,
 * for each VIP, how far this node's priority is above that of the next node; 0 if unknown. */
bool stopper_accept_checks(const struct conf *conf, const int leads[static VIPS_MAX], FILE *err);
