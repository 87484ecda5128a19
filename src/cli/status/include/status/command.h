// SPDX-License-Identifier: MIT
/*
 * command: the subcommands that show the state of the cluster.
 * Each returns its exit code.
 */
#ifndef STATUS_COMMAND_H
#define STATUS_COMMAND_H

#include "shared/invocation.h"

int status_command(const struct invocation *invocation);
int metrics_command(const struct invocation *invocation);

#endif
