// SPDX-License-Identifier: MIT
#ifndef CORE_DISSENT_H
#define CORE_DISSENT_H

#include "state.h"

/* Decides for each VIP whether this node has the cluster's addresses. Runs before the election. */
void dissent_step(struct core *core);
/* Returns the priority to publish in place of `priority`. */
uint8_t dissent_priority(const struct core *core, uint8_t vip, uint8_t priority);

#endif
