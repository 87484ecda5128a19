// SPDX-License-Identifier: MIT
/* announce: sends gratuitous ARP and neighbour advertisements. */
#pragma once

#include "base/vip.h"

struct keeper;

/* Starts an announcement of one address, or of ALL_ADDRESSES. */
void announce_start(struct vip *vip, uint16_t index);
/* Starts a quick repeat of the last announcement. */
void announce_repeat(struct vip *vip);
/* Sends the next batch of announcements. */
void announce_step(struct keeper *keeper, unsigned vip);
