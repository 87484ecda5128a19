// SPDX-License-Identifier: MIT
#ifndef CORE_VERIFY_H
#define CORE_VERIFY_H

#include "state.h"

void verify_step(struct core *core);
struct mono verify_deadline(const struct core *core);
/* Handles a frame in which `mac` uses an address of the VIP. */
void verify_frame(struct core *core, const struct event *event, uint64_t mac);
void verify_ping(struct core *core, const struct event *event);
/* Handles the node's link report for the VIP. */
void verify_heard(struct core *core, uint8_t node, uint8_t vip);
/* Notes that a node that died or left no longer verifies any holder. */
void verify_lost(struct core *core, uint8_t node);
/* Discards the results of a restarted node. */
void verify_forget(struct core *core, uint8_t node);
/* Returns the time since a standby last verified the current holder, or VIEW_UNKNOWN_NS. */
uint64_t verify_lost_ns(const struct core *core, uint8_t vip, struct mono now);
/* Adds this node's result for the VIP to the link report. */
void verify_compose(const struct core *core, uint8_t vip, struct record_link *link);
/* Returns the node's latest result for the current holder. */
enum verified verify_result(const struct core *core, uint8_t vip, uint8_t node);
void verify_reload(struct core *core, const struct core_config *former,
                   const struct core_reload *reload);

#endif
