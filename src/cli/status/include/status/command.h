// SPDX-License-Identifier: MIT
/* command: `vipgossip status`, which returns its exit code. */
#pragma once

#include "shared/invocation.h"

int status_command(const struct invocation *invocation);
