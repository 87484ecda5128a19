// SPDX-License-Identifier: MIT
#pragma once

#include "state.h"

/* Updates core->spread if a record has changed, and then returns true. Compose the draft first. */
bool spread_step(struct core *core);
/* Returns until when a claim waits for nodes that are about to become eligible, or 0. A node waits
 * for one interval at most, and only once: from spread_begin_wait() on [SPEC R156]. */
struct mono spread_awaits_peers(const struct core *core, uint8_t vip);
void spread_begin_wait(struct core *core, uint8_t vip);
/* Notes how recently an earlier run of this node held the VIP. */
void spread_recall(struct core *core, uint8_t vip, int64_t held);
