// SPDX-License-Identifier: MIT
#pragma once

#include "state.h"

/* Initialises the state, adopting any connections that a previous run has left [SPEC R73]. */
void preserve_init(struct core *core, uint8_t vip);
/* Decides what happens to the connections of a VIP that is about to be released [SPEC R70]. */
void preserve_release(struct core *core, uint8_t vip, enum reason reason);
/* Applies a new configuration. */
void preserve_reload(struct core *core, uint8_t vip, const struct core_reload *reload);
/* Handles a report from the connections process. */
void preserve_handle_report(struct core *core, const struct event *event);
/* Tells the connections process what has changed. Call at the end of a step; `changed` is true if
 * the VIP state machines have run. */
void preserve_step(struct core *core, bool changed);
struct mono preserve_deadline(const struct core *core);
void preserve_view(const struct core *core, uint8_t vip, struct mono now, struct vip_view *ret);
