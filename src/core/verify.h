// SPDX-License-Identifier: MIT
#ifndef CORE_VERIFY_H
#define CORE_VERIFY_H

#include "state.h"

void verify_step(struct core *core);
struct mono verify_deadline(const struct core *core);
/* A frame of another host says that it has that address of the VIP. */
void verify_frame(struct core *core, const struct event *event, uint64_t mac);
/* Takes EVENT_PING. */
void verify_ping(struct core *core, const struct event *event);
/* A newer record of that node tells of that VIP. */
void verify_heard(struct core *core, uint8_t node, uint8_t vip);
/* The node is dead or has left: its statement does not count. */
void verify_lost(struct core *core, uint8_t node);
/* Another incarnation: statements of the former one do not count. */
void verify_forget(struct core *core, uint8_t node);
/* Time since the last standby stopped verifying the present holder; VIEW_UNKNOWN_NS: none ever
 * did. */
uint64_t verify_lost_ns(const struct core *core, uint8_t vip, struct mono now);
/* Fills the own record with what this node has found out about the VIP. */
void verify_compose(const struct core *core, uint8_t vip, struct record_link *link);
/* Does the holder answer that node, by its newest record? */
enum verified verify_result(const struct core *core, uint8_t vip, uint8_t node);
/* `former` was the configuration before the reload. */
void verify_reload(struct core *core, const struct core_config *former,
                   const struct core_reload *reload);

#endif
