// SPDX-License-Identifier: MIT
#pragma once

#include "state.h"

/* Is this node a second primary for the VIP or its group? Then only a take gives it the VIP. */
bool primaries_is_second(const struct core *core, uint8_t vip);
/* Returns the bitmask of the live nodes that are second primaries for the VIP. */
uint64_t primaries_live_seconds(const struct core *core, uint8_t vip);

/* Notes what the stored events say of this node, as far as they have been read. A restart of its
 * daemon neither ends its time as a second primary, nor makes a promoted replica one. */
void primaries_recall(struct core *core, uint8_t vip, bool was_second, uint64_t failed_checks);
void primaries_step(struct core *core);
void primaries_reload(struct core *core, const struct core_reload *reload);
struct mono primaries_deadline(const struct core *core);
