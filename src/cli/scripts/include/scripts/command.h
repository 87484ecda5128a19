// SPDX-License-Identifier: MIT
/* command: `vipgossip scripts`. */
#ifndef SCRIPTS_COMMAND_H
#define SCRIPTS_COMMAND_H

#include "shared/invocation.h"

/* Serves the listening socket on standard input. Returns an exit code only after an error. */
int scripts_command(const struct invocation *invocation);

#endif
