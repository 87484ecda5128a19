// SPDX-License-Identifier: MIT
/* handover: whether vipgossipd would serve what the running keepalived serves. */
#pragma once

#include "conf/conf.h"

#include <stdio.h>

/* Returns false, after printing the cause and a way out, if it would not. `is_unit_up` says whether
 * the migration would stop keepalived's unit. May take as long as keepalived needs for a failover.
 */
bool handover_is_safe(const struct conf *conf, bool is_unit_up, FILE *err);
