// SPDX-License-Identifier: MIT
#pragma once

#include "state.h"

/* Notes which link the VIP is on; see event.frame.bypassed_link. */
void reach_set_link(struct core *core, uint8_t vip, uint32_t link);
/* Handles EVENT_REACH. Returns the bitmask of VIPs from whose link this node is no longer cut off.
 */
uint64_t reach_handle(struct core *core, const struct event *event);
/* Decides for which VIPs this node stands back. Runs before the record is composed. */
void reach_judge(struct core *core);
/* Starts the rounds that are due. Runs after the VIP state machines. */
void reach_step(struct core *core);
/* Returns until when a claim from `holder` waits for a test of the link that `began` then, or 0. */
struct mono reach_test_ends(const struct core *core, uint8_t vip, uint8_t holder,
                            struct mono began);
/* Returns what this node's record says about the VIP's link. */
struct record_contact reach_contact(const struct core *core, uint8_t vip);
/* Returns the live nodes that report being cut off from the VIP's link. */
uint64_t reach_cut_off_nodes(const struct core *core, uint8_t vip);
/* Does the node report that it stays cut off only because no peer is left to reply? */
bool reach_is_untested(const struct core *core, uint8_t vip, uint8_t node);
struct mono reach_deadline(const struct core *core);
void reach_reload(struct core *core, const struct core_reload *reload);
