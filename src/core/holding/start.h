// SPDX-License-Identifier: MIT
/* Startup and clean shutdown of a node: start.c and stop.c. */
#pragma once

#include "state.h"

void start_init(struct core *core);
/* Handles a change of the VIP's interface. A peer may have taken over while it was down. */
void start_link_changed(struct core *core, uint8_t vip, bool is_up);
/* Handles a change of core->mute. */
void start_mute_changed(struct core *core);
/* Probes the peers after a reload has added a node or a VIP. */
void start_probe_new_nodes(struct core *core, const struct core_reload *reload);
/* Probes all peers after a start or an outage. Only these restart preempt_delay. */
void start_after_outage(struct core *core);
void start_step(struct core *core, bool timer);
struct mono start_deadline(const struct core *core);

void stop_begin(struct core *core);
/* Continues the shutdown, in PHASE_STOPPING and PHASE_LEAVING. */
void stop_step(struct core *core, bool timer);
void stop_retire(struct core *core, uint64_t vips);
