// SPDX-License-Identifier: MIT
/* command: `vipgossip rotate`. Returns its exit code. */
#ifndef ROTATE_COMMAND_H
#define ROTATE_COMMAND_H

#include "shared/invocation.h"

int rotate_command(const struct invocation *invocation);

#endif
