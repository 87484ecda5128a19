// SPDX-License-Identifier: MIT
/*
 * command: `vipgossip events` and `vipgossip follow`. Each returns its exit code.
 */
#ifndef EVENTS_COMMAND_H
#define EVENTS_COMMAND_H

#include "shared/invocation.h"

int events_command(const struct invocation *invocation);
int follow_command(const struct invocation *invocation);

#endif
