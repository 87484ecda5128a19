// SPDX-License-Identifier: MIT
/* command: `vipgossip migrate`. Returns its exit code. */
#ifndef MIGRATE_COMMAND_H
#define MIGRATE_COMMAND_H

#include "shared/invocation.h"

int migrate_command(const struct invocation *invocation);

#endif
