// SPDX-License-Identifier: MIT
/* Address conflicts with foreign hosts: conflict.c and conflict_probe.c. */
#ifndef CORE_CONFLICT_H
#define CORE_CONFLICT_H

#include "state.h"

/* Starts probing a newly detected foreign host. */
void conflict_probe_start(struct core *core, uint8_t vip);
/* Notes a frame from the foreign host. */
void conflict_probe_frame(struct core *core, const struct event *event);
/* Sends the probe that is due. Returns whether the host has given up the address. */
bool conflict_probe_step(struct core *core, uint8_t vip);
struct mono conflict_probe_deadline(const struct core *core, uint8_t vip);
/* Starts to probe a VIP whose addresses a reload has changed. Returns when to announce them. */
struct mono conflict_vet_start(struct core *core, uint8_t vip);
/* Notes that the default gateway has one of the VIP's addresses. */
void conflict_vet_router(struct core *core, uint8_t vip);
/* Must this node probe the VIP before it claims it? */
bool conflict_vet_needs_probe(const struct core *core, uint8_t vip);
void conflict_vet_step(struct core *core, uint8_t vip);
struct mono conflict_vet_deadline(const struct core *core, uint8_t vip);

/* Handles EVENT_FRAME: some host uses an address of the VIP. */
void conflict_frame(struct core *core, const struct event *event);
/* Forgets the foreign host, which has released the VIP. */
void conflict_freed(struct core *core, uint8_t vip);
/* Sets the MAC of the VIP's interface; all zero if it has none. */
void conflict_own(struct core *core, uint8_t vip, const uint8_t mac[static 6]);
/* Notes the MAC of another local interface in a VIP's network. */
void conflict_other(struct core *core, const uint8_t mac[static 6]);
/* Handles a newer record of the node. */
void conflict_heard(struct core *core, uint8_t node);
/* Adds the link report to the draft. Call after the VIPs and the missing nodes are filled in. */
void conflict_compose(const struct core *core, struct record *draft);
/* Must the link report be sent at once? */
bool conflict_is_urgent(const struct core *core);
/* Advances to the next VIP after a heartbeat. */
void conflict_published(struct core *core);
void conflict_step(struct core *core);
struct mono conflict_deadline(const struct core *core);
void conflict_reload(struct core *core, const struct core_reload *reload);

#endif
