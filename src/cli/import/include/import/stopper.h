// SPDX-License-Identifier: MIT
/* stopper: refuses the migration of scripts that stop or start keepalived. */
#pragma once

#include "conf/conf.h"

#include <stdio.h>

/* Returns false, after printing each script and its fix, if a failover would be lost with this
 * host's keepalived, or if a script would start that keepalived again. */
bool stopper_accept(const struct conf *conf, FILE *err);
