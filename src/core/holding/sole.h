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
/* Might a silent holder still have the addresses? It extends their lifetime while no other node can
 * take over [SPEC R49]. */
bool sole_may_linger(const struct core *core, uint8_t vip);
/* Notes that `mac` answers for the VIP. Returns true if that is only what a killed holder has left
 * behind, for which a healthy node does not wait. */
bool sole_is_leftover(struct core *core, uint8_t vip, uint64_t mac);
/* Returns when to retry after a fault: before the back-off ends if no node can serve the VIP [SPEC
 * R69]. */
struct mono sole_retry_at(const struct core *core, uint8_t vip);
/* Notes the id and MAC of the holder that the last run knew, or ID_NONE once that is outdated. */
void sole_recall(struct core *core, uint8_t vip, uint32_t holder, uint64_t mac);
