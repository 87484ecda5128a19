// SPDX-License-Identifier: MIT
/* Address conflicts with foreign hosts: conflict.c and conflict_probe.c. */
#pragma once

#include "state.h"

/* How long after its last frame a foreign host is reported to peers: several idle heartbeat
 * intervals. */
#define CONFLICT_REPORT_NS (20 * NS_PER_S)

/* Starts probing a newly detected foreign host. */
void conflict_probe_start(struct core *core, uint8_t vip);
/* Notes a frame from the foreign host. */
void conflict_probe_frame(struct core *core, const struct event *event);
/* Sends the probe that is due. Returns whether the host has given up the address. */
bool conflict_probe_step(struct core *core, uint8_t vip);
struct mono conflict_probe_deadline(const struct core *core, uint8_t vip);
/* Is there a conflict, and no sign that the other host has given up the address? */
bool conflict_lasts(const struct core *core, uint8_t vip, struct mono now);
/* Checks whether a VIP's reloaded addresses are already in use. Returns when to announce them. */
struct mono conflict_vet_start(struct core *core, uint8_t vip);
/* Notes that the default gateway has one of the VIP's addresses. */
void conflict_vet_router(struct core *core, uint8_t vip);
void conflict_vet_step(struct core *core, uint8_t vip);
struct mono conflict_vet_deadline(const struct core *core, uint8_t vip);

/* Handles EVENT_FRAME: some host uses an address of the VIP. */
void conflict_on_frame(struct core *core, const struct event *event);
/* Forgets the foreign host, which has released the VIP. */
void conflict_freed(struct core *core, uint8_t vip);
/* Notes that keepalived has no claim to the VIPs any more. */
void conflict_migrated(struct core *core);
/* Sets the MAC of the VIP's interface; all zero if it has none. */
void conflict_set_own_mac(struct core *core, uint8_t vip, const uint8_t mac[static 6]);
/* Notes the MAC of another interface of this host that is in a VIP's network. */
void conflict_add_other_mac(struct core *core, const uint8_t mac[static 6]);
/* Notes that the node has restarted. */
void conflict_forget(struct core *core, uint8_t node);
/* Checks a new record from `node` for MAC addresses and address conflicts. */
void conflict_on_record(struct core *core, uint8_t node);
/* Adds one VIP's link report (its MAC addresses and probe results) to the next record. */
void conflict_compose(const struct core *core, struct record *draft);
/* Is there a change of a VIP's MAC addresses or probe results that must be sent at once? */
bool conflict_is_urgent(const struct core *core);
/* Selects the VIP whose MAC addresses are reported next. Call after a heartbeat. */
void conflict_on_published(struct core *core);
void conflict_step(struct core *core);
struct mono conflict_deadline(const struct core *core);
void conflict_reload(struct core *core, const struct core_reload *reload);
