// SPDX-License-Identifier: MIT
/*
 * command: `vipgossip decode`, the only subcommand that knows the protocol between the nodes.
 */
#ifndef DECODE_COMMAND_H
#define DECODE_COMMAND_H

#include "shared/invocation.h"

/* Returns the exit code. */
int decode_command(const struct invocation *invocation);

#endif
