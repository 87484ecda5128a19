// SPDX-License-Identifier: MIT
/*
 * newest: of the events that the daemon remembers, those that fill a terminal.
 */
#ifndef EVENTS_NEWEST_H
#define EVENTS_NEWEST_H

#include "shared/invocation.h"

#include <stddef.h>

#define NEWEST_COUNT 50

/* How many events there are before the newest ones; 0 without a daemon. */
size_t newest_skip(const struct invocation *invocation);

#endif
