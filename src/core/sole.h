// SPDX-License-Identifier: MIT
#ifndef CORE_SOLE_H
#define CORE_SOLE_H

#include "state.h"

/* Finds out whether another node could take the VIP. Runs before each decision about it. */
void sole_step(struct core *core, uint8_t vip);
/* Notes that `node` has probed the link for a VIP that this node holds [SPEC R74]. */
void sole_probed(struct core *core, uint8_t vip, uint8_t node);
/* Does the keeper need a new order for any VIP? A heartbeat has to go with it. */
bool sole_is_urgent(const struct core *core);
/* Gives that order for one VIP, after the heartbeat's deadline. */
void sole_order(struct core *core, uint8_t vip);
/* Does the own record have to say RECORD_SOLE? */
bool sole_is_told(const struct core *core);
/* May a silent sole holder still have the addresses? [SPEC R49] */
bool sole_may_linger(const struct core *core, uint8_t vip);
/* Returns when a fault ends: sooner than its back-off if no node can serve the VIP [SPEC R69]. */
struct mono sole_retry_at(const struct core *core, uint8_t vip);

#endif
