// SPDX-License-Identifier: MIT
#pragma once

#include "state.h"

/* Determines whether another node could take the VIP. Runs before each decision on the VIP. */
void sole_step(struct core *core, uint8_t vip);
/* Notes that `node` has probed the link for a VIP that this node holds [SPEC R74]. */
void sole_on_link_probe(struct core *core, uint8_t vip, uint8_t node);
/* Is ACTION_SOLE due for any VIP? That action must be issued together with a heartbeat. */
bool sole_is_urgent(const struct core *core);
/* Emits ACTION_SOLE for the VIP if due. Call after the heartbeat's ACTION_DEADLINE. */
void sole_send_action(struct core *core, uint8_t vip);
/* Must this node's record have RECORD_SOLE set? */
bool sole_is_published(const struct core *core);
/* Returns when to retry after a fault: before the back-off ends if no node can serve the VIP [SPEC
 * R69]. */
struct mono sole_retry_at(const struct core *core, uint8_t vip);
