// SPDX-License-Identifier: MIT
#ifndef CORE_CONFLICT_PROBE_H
#define CORE_CONFLICT_PROBE_H

#include "state.h"

/* Starts to probe the host that has just been named. */
void conflict_probe_start(struct core *core, uint8_t vip);
/* Notes a frame of that host. */
void conflict_probe_frame(struct core *core, const struct event *event);
/* Sends the probe that is due. Returns whether the host has given up the address. */
bool conflict_probe_step(struct core *core, uint8_t vip);
struct mono conflict_probe_deadline(const struct core *core, uint8_t vip);

#endif
