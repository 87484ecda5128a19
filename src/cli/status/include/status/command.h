// SPDX-License-Identifier: MIT
/*
 * command: `vipgossip status` and `vipgossip metrics`. Each returns its exit code.
 */
#ifndef STATUS_COMMAND_H
#define STATUS_COMMAND_H

#include "shared/invocation.h"

int status_command(const struct invocation *invocation);
int metrics_command(const struct invocation *invocation);

#endif
