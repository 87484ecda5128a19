// SPDX-License-Identifier: MIT
/*
 * newest: of the events that the daemon remembers, those that fill a terminal.
 */
#ifndef TOOL_NEWEST_H
#define TOOL_NEWEST_H

#include "tool/tool.h"

#include <stddef.h>

#define NEWEST_COUNT 50

/* How many events there are before the newest ones; 0 without a daemon. */
size_t newest_skip(const struct invocation *invocation);

#endif
