// SPDX-License-Identifier: MIT
#pragma once

#include "state.h"

/* Notes that `mac` answers for the VIP. Returns true if that is a silent holder's kernel which this
 * node does not wait for. */
bool leftover_on_frame(struct core *core, const struct event *event, uint64_t mac);
/* In mode quorum, might a node that this one has never heard have left the addresses behind? No
 * mark covers such a node. */
bool leftover_may_predate_start(const struct core *core, uint8_t vip);
/* Notes that a frame arrived on the VIP's link at `at` or later. */
void leftover_on_reception(struct core *core, uint8_t vip, struct mono at);
/* Marks silent holders, probes them, and decides which claims must wait. */
void leftover_step(struct core *core);
struct mono leftover_deadline(const struct core *core);
void leftover_reload(struct core *core, const struct core_reload *reload);
