// SPDX-License-Identifier: MIT
#ifndef CORE_KEPT_H
#define CORE_KEPT_H

#include "state.h"

/* An earlier run of this node may have left connections behind [SPEC R73]. */
void kept_init(struct core *core, uint8_t vip);
/* This node is about to release the VIP. If another one takes it, this one goes on serving its
 * connections [SPEC R70]. */
void kept_release(struct core *core, uint8_t vip, enum reason reason);
/* This node is about to add the VIP: what is for others is passed on from the first packet on [SPEC
 * R71]. */
void kept_take(struct core *core, uint8_t vip);
/* Another configuration counts from here on. The keeper is told once more, because nodes and
 * addresses may be others. */
void kept_reload(struct core *core, uint8_t vip);
/* What the keeper says of them. */
void kept_answer(struct core *core, const struct event *event);
/* The end of a step; `changed`: a record says something else. */
void kept_step(struct core *core, bool changed);
/* This node passes no connection on, and has none to pass on. */
bool kept_is_idle(const struct core *core, uint8_t vip);
struct mono kept_deadline(const struct core *core);
void kept_view(const struct core *core, uint8_t vip, struct mono now, struct vip_view *ret);

#endif
