// SPDX-License-Identifier: MIT
/*
 * move: brings addresses to this node, for as long as the node holds their VIP.
 */
#ifndef CLOUD_MOVE_H
#define CLOUD_MOVE_H

#include "cloud.h"

#include <stddef.h>

/* Moves the addresses side by side, until call->deadline_ms at the latest. Prints one line and
 * returns the hook's exit code. */
int move_all(struct call *call, struct move *moves, size_t count);

#endif
