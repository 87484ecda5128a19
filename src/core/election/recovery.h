// SPDX-License-Identifier: MIT
#pragma once

#include "state.h"

/* Begins and ends this node's tries. Fill in core->draft first, and again if this returns true. */
bool recovery_step(struct core *core);
struct mono recovery_deadline(const struct core *core);
void recovery_reload(struct core *core, const struct core_reload *reload);

/* Returns how ready this node may be for the VIP during a try. A check can cover several VIPs, and
 * the try for one of them must not put the others at risk [SPEC R166]. */
enum vip_ready recovery_readiness(const struct core *core, uint8_t vip);

/* Returns true if the holder may be healthy only because it is trying, so that the outage has not
 * ended yet. The VIP must have a healthy holder. `unserved_since` is MONO_NEVER without an outage.
 */
bool recovery_is_unconfirmed(const struct core *core, uint8_t vip, struct mono unserved_since,
                             struct mono now);
