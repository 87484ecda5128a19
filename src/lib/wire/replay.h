// SPDX-License-Identifier: MIT
/* replay: detects replayed counters as in RFC 6479 [SPEC D5], and measures loss. */
#pragma once

#include "wire/wire.h"

#define REPLAY_WINDOW 64U /* a counter this far behind the newest is rejected */

/* Returns an empty window for that incarnation. */
struct replay_window replay_empty(uint64_t incarnation);
/* Returns true if the counter is fresh. */
bool replay_is_new(const struct replay_window *window, uint64_t counter);
/* Marks a counter as seen. replay_is_new() must have returned true for it. */
void replay_accept(struct replay_window *window, uint64_t counter);
/* Returns the recent loss in tenths of a percent, or -1 if there are too few samples. */
int replay_loss_permille(const struct replay_window *window);
