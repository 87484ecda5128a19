// SPDX-License-Identifier: MIT
/*
 * `vipgossip report`: collects diagnostics for a support request or bug report, without secrets.
 */
#ifndef REPORT_COMMAND_H
#define REPORT_COMMAND_H

#include "shared/invocation.h"

int report_command(const struct invocation *invocation);

#endif
