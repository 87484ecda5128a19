// SPDX-License-Identifier: MIT
#pragma once

#include "state.h"

/* Returns the holder and the other live candidates that have the VIP's role, or 0 if no other has
 * it or several may. */
uint64_t primaries_find(const struct core *core, uint8_t vip);
/* Has that lasted longer than a switchover does? */
bool primaries_have_lasted(const struct core *core, uint8_t vip, struct mono now);
/* Returns until when this node, a second primary, leaves the VIP to a holder whose daemon may be
 * restarting. 0: it does not. */
struct mono primaries_wait_ends(const struct core *core, uint8_t vip);

void primaries_step(struct core *core);
void primaries_reload(struct core *core, const struct core_reload *reload);
struct mono primaries_deadline(const struct core *core);
