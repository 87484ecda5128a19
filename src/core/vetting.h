// SPDX-License-Identifier: MIT
#ifndef CORE_VETTING_H
#define CORE_VETTING_H

#include "state.h"

/* Starts to probe a VIP whose addresses a reload has changed. Returns when to announce them. */
struct mono vetting_start(struct core *core, uint8_t vip);
/* Notes that the default gateway, which is no node, has an address of the VIP. */
void vetting_hear_router(struct core *core, uint8_t vip);
/* Must this node probe the VIP before it claims it? */
bool vetting_has_doubts(const struct core *core, uint8_t vip);
void vetting_step(struct core *core, uint8_t vip);
struct mono vetting_deadline(const struct core *core, uint8_t vip);

#endif
