// SPDX-License-Identifier: MIT
/* command: `vipgossip migrate`. */
#ifndef MIGRATE_COMMAND_H
#define MIGRATE_COMMAND_H

#include "shared/invocation.h"

/* Returns the exit code. */
int migrate_command(const struct invocation *invocation);

#endif
