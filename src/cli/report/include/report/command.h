// SPDX-License-Identifier: MIT
/*
 * `vipgossip report`: everything that a colleague or a bug report needs, without secrets.
 */
#ifndef REPORT_COMMAND_H
#define REPORT_COMMAND_H

#include "shared/invocation.h"

int report_command(const struct invocation *invocation);

#endif
