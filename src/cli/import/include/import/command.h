// SPDX-License-Identifier: MIT
/* command: `vipgossip import`. */
#ifndef IMPORT_COMMAND_H
#define IMPORT_COMMAND_H

#include "shared/invocation.h"

/* Returns the exit code. */
int import_command(const struct invocation *invocation);

#endif
