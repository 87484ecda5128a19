// SPDX-License-Identifier: MIT
#pragma once

#include "state.h"

uint64_t macs_to_number(const uint8_t mac[static 6]);
void macs_to_bytes(uint64_t number, uint8_t ret[static 6]);
/* Has the node reported this MAC for any of its interfaces? */
bool macs_is_reported(const struct core *core, uint8_t node, uint64_t mac);
/* Returns the peer that has reported this MAC, or NODE_NONE. */
uint8_t macs_owner(const struct core *core, uint64_t mac);
/* Returns the peer's MAC for the VIP. Until that VIP has had its turn in the peer's records,
 * returns the one for another VIP, which is usually the same. */
uint64_t macs_for_vip(const struct core *core, uint8_t node, uint8_t vip);
