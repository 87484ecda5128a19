// SPDX-License-Identifier: MIT
#pragma once

#include "state.h"

uint64_t macs_to_number(const uint8_t mac[static 6]);
void macs_to_bytes(uint64_t number, uint8_t ret[static 6]);
/* Moves the MAC to the front of a list of `count`, evicting the oldest. */
void macs_remember(uint64_t *macs, uint8_t count, uint64_t mac);
/* Has the node reported this MAC for any of its interfaces? */
bool macs_is_reported(const struct core *core, uint8_t node, uint64_t mac);
/* Returns the peer that has reported this MAC, or NODE_NONE. */
uint8_t macs_owner(const struct core *core, uint64_t mac);
/* Did a member that this node has forgotten report this MAC? [SPEC J24] */
bool macs_is_former(const struct core *core, uint64_t mac);
/* Remembers the MACs of the members that a reload removes. Call before conflict_reload(). */
void macs_reload(struct core *core, const struct core_reload *reload);
/* Returns the peer's MAC for the VIP. Until that VIP has had its turn in the peer's records,
 * returns the one for another VIP, which is usually the same. */
uint64_t macs_for_vip(const struct core *core, uint8_t node, uint8_t vip);
