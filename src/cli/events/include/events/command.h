// SPDX-License-Identifier: MIT
/*
 * command: the subcommands that report changes as they happen, or afterwards.
 * Each returns its exit code.
 */
#ifndef EVENTS_COMMAND_H
#define EVENTS_COMMAND_H

#include "shared/invocation.h"

int events_command(const struct invocation *invocation);
int follow_command(const struct invocation *invocation);

#endif
