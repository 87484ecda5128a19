// SPDX-License-Identifier: MIT
/*
 * command: `vipgossip report`, one text that a colleague or a bug report needs, without secrets.
 */
#ifndef REPORT_COMMAND_H
#define REPORT_COMMAND_H

#include "shared/invocation.h"

/* Returns the exit code. */
int report_command(const struct invocation *invocation);

#endif
