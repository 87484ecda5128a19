// SPDX-License-Identifier: MIT
/*
 * command: the entry point of `vipgossip decode`.
 */
#ifndef DECODE_COMMAND_H
#define DECODE_COMMAND_H

#include "shared/invocation.h"

int decode_command(const struct invocation *invocation);

#endif
