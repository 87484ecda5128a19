// SPDX-License-Identifier: MIT
#ifndef CORE_KEPT_H
#define CORE_KEPT_H

#include "state.h"

/* Starts with the connections that an earlier run of this node may have left [SPEC R73]. */
void kept_init(struct core *core, uint8_t vip);
/* Lets the `ordered` VIPs and their groups keep connections for `keep_ns` from now, and withdraws
 * that from VIPs that are no longer drained. A further drain never shortens the time. */
void kept_drain(struct core *core, uint64_t ordered, uint64_t keep_ns);
/* Decides what becomes of the connections of a VIP that this node is about to release [SPEC R70].
 */
void kept_release(struct core *core, uint8_t vip, enum reason reason);
/* Applies a new configuration. `nodes` has a bit for each slot that was emptied or filled. */
void kept_reload(struct core *core, uint8_t vip, uint64_t nodes);
/* Takes a report of the connections process. */
void kept_answer(struct core *core, const struct event *event);
/* Orders what has changed, at the end of a step. `changed`: the arbiters have run. */
void kept_step(struct core *core, bool changed);
struct mono kept_deadline(const struct core *core);
void kept_view(const struct core *core, uint8_t vip, struct mono now, struct vip_view *ret);

#endif
