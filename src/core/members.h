// SPDX-License-Identifier: MIT
#ifndef CORE_MEMBERS_H
#define CORE_MEMBERS_H

#include "state.h"

/* Counts the nodes of a new configuration, some of whose slots may be empty. */
void members_count(struct core *core);
/* Is the slot in use by another node? */
bool members_is_peer(const struct core *core, uint8_t node);
void members_init_node(struct core *core, uint8_t node);
void members_draw_relays(struct core *core, uint8_t node, uint8_t relays[static RELAYS_MAX]);
/* Makes a bit mask of VIP states. */
#define IN_STATE(state) (1U << (state))
/* Live nodes, this one among them, whose newest record has the VIP in one of these states. */
uint64_t members_in(const struct core *core, uint8_t vip, unsigned states);
/* Notes where each of this node's VIPs stands in the newest record. */
void members_index_entries(struct core *core, struct member *member);
/* Returns the live nodes, including this one. */
uint64_t members_live(const struct core *core);
/* Returns why the VIPs of `node` are free, or REASON_NONE unless the node is dead or has left. */
enum reason members_why_holder_is_gone(const struct core *core, uint8_t node);
bool members_has_willed(const struct core *core, uint8_t node);
bool members_is_live(const struct core *core, uint8_t node);
/* Not heard directly within the time that it promised itself: unknown and dead nodes too [SPEC
 * R14]. */
bool members_is_unheard(const struct core *core, uint8_t node, struct mono now);
uint64_t members_interval(const struct member *member);
uint64_t members_next(const struct member *member);
void members_set_state(struct core *core, uint8_t node, enum member_state state,
                       enum reason reason);
/* Returns the node's entry for the VIP, or NULL. For this node it is the draft's. */
const struct record_vip *members_entry(const struct core *core, uint8_t node, uint8_t vip);
/* The confirmed incarnation has ended itself; nothing of it counts any more. */
void members_bury(struct core *core, uint8_t node);
/* Another incarnation is the confirmed one from now on [SPEC R23]. */
void members_replace(struct core *core, uint8_t node, uint64_t incarnation);
uint64_t members_mac_number(const uint8_t mac[static 6]);
void members_mac_bytes(uint64_t number, uint8_t ret[static 6]);
/* Has the node told this MAC, for any VIP? */
bool members_has_mac(const struct core *core, uint8_t node, uint64_t mac);
/* The peer that has told this MAC address, or NODE_NONE. */
uint8_t members_by_mac(const struct core *core, const uint8_t mac[static 6]);
/* Filters out of `nodes` the peers that say that they receive nothing [SPEC R78]. */
uint64_t members_receiving(const struct core *core, uint64_t nodes);
/* The live peers among `nodes` that say that they do not hear this node directly. */
uint64_t members_not_hearing(const struct core *core, uint64_t nodes);
/* Does the record name `node` as not heard directly, or is its list too full to tell? */
bool members_may_miss(const struct core *core, const struct record *record, uint8_t node);

#endif
