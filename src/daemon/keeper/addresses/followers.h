// SPDX-License-Identifier: MIT
/* followers: kernel objects that move with a VIP, such as its routes. */
#pragma once

#include "conf/conf.h"

struct keeper;

/* Removes what an earlier run left behind. Does not need virtual_mac_open(). */
void followers_remove_leftovers(struct keeper *keeper);

/* Adds the followers of a held VIP. Called again after a reload. */
void followers_add(struct keeper *keeper, unsigned vip);
void followers_remove(struct keeper *keeper, unsigned vip);

/* Removes objects that the new configuration `after` no longer has. `replaced` has a bit for each
 * VIP slot that the reload reassigns. */
void followers_before_reload(struct keeper *keeper, const struct conf *after, uint32_t replaced);
void followers_after_reload(struct keeper *keeper);

uint64_t followers_next_ns(const struct keeper *keeper);
void followers_step(struct keeper *keeper);
