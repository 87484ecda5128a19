// SPDX-License-Identifier: MIT
/* Functions shared by the files of this folder. */
#pragma once

#include "core/discovery.h"
#include "state.h"

bool contact_address_is_same(const struct ip_address *a, const struct ip_address *b);
bool contact_has_address(const struct contact *contact, const struct ip_address *address);
bool contact_shares_address(const struct contact *a, const struct contact *b);
bool contact_has_same_addresses(const struct contact *a, const struct contact *b);
bool contact_has_same_name(const struct contact *a, const struct contact *b);
/* Hashes the id and the addresses [SPEC J2]. */
uint64_t contact_address_hash(const struct contact *contact);
/* Hashes the whole contact. */
uint64_t contact_hash(const struct contact *contact);
#define TOMBSTONE_LIFE_S 86400U

struct discovery_notice *roster_report(struct discovery *discovery, enum discovery_notice_kind kind,
                                       const struct contact *contact);

/* Returns the index of the peer with this id, or -1. */
int roster_find(const struct discovery *discovery, uint32_t id);
/* Returns the node's state in the core; MEMBER_UNKNOWN until the node is configured. */
enum member_state roster_state(const struct discovery *discovery, uint32_t id);
bool roster_is_live(const struct discovery *discovery, uint32_t id);
/* Is the node alive, and still in the run that `incarnation` identifies? */
bool roster_is_running(const struct discovery *discovery, uint32_t id, uint64_t incarnation);
/* Was the peer admitted too recently for the core to know whether it is alive? */
bool roster_is_joining(const struct discovery *discovery, const struct discovery_peer *peer);
/* Notes a sign at `at` that the peer's daemon runs, other than a heartbeat [SPEC J22]. */
void roster_note_shown(struct discovery_peer *peer, struct mono at);
/* Has the peer given such a sign lately, and sent no heartbeat since? */
bool roster_runs_unheard(const struct discovery *discovery, const struct discovery_peer *peer);
/* Does the peer run unheard, and might it take the VIPs if it were forgotten? */
bool roster_is_contender(const struct discovery *discovery, const struct discovery_peer *peer);
/* May the peer be forgotten without an operator's request? */
bool roster_is_forgettable(const struct discovery *discovery, int peer);
/* Does a live node, or this one, have one of the contact's addresses? */
bool roster_has_live_address(const struct discovery *discovery, const struct contact *contact);
bool roster_is_alone(const struct discovery *discovery);
bool roster_is_full(const struct discovery *discovery);
uint32_t roster_digest(const struct discovery *discovery);
/* Does the running configuration list the same members that discovery knows? */
bool roster_is_configured(const struct discovery *discovery);

void roster_configure(struct discovery *discovery, const struct discovery_config *config,
                      bool is_first);
/* Adds or updates a peer. There must be room. */
void roster_admit(struct discovery *discovery, const struct contact *contact, uint64_t incarnation);
/* Applies a peer's report about a third node. Returns false if the report contradicts the member
 * list; only the third node can resolve that [SPEC J8]. */
bool roster_merge_contact(struct discovery *discovery, const struct contact *contact);
void roster_merge_tombstone(struct discovery *discovery, const struct tombstone *tombstone);
void roster_forget(struct discovery *discovery, int peer, enum discovery_notice_kind why);
/* Forgets the members whose Docker Swarm key is not among the `count` entries of `keys`. */
void roster_follow_swarm(struct discovery *discovery, const uint64_t *keys, unsigned count);
/* Notes which members are alive, and forgets those that were replaced, and old tombstones. */
void roster_expire(struct discovery *discovery);

/* Requests the tests that are due, and forgets the members that have been gone for forget_after.
 * Call after roster_expire(). */
void absence_step(struct discovery *discovery);
struct mono absence_deadline(const struct discovery *discovery);

/* Returns the current nonce for this node's beacons. */
uint64_t admission_nonce(const struct discovery *discovery);
/* Queues a beacon to the addresses of `to`, or a broadcast if `to` is nullptr. */
struct discovery_send *admission_send(struct discovery *discovery, const struct contact *to);
void admission_handle_beacon(struct discovery *discovery, const struct beacon *beacon);
/* Forgets each refusal to admit a node that has not been repeated recently. */
void admission_expire(struct discovery *discovery);
/* Does this node hold a VIP or have a live peer, with no third node disputing its name? */
bool admission_is_established(const struct discovery *discovery);

/* Is this node alone after giving up its name to another host? If so, it runs on its own. */
bool admission_runs_alone(const struct discovery *discovery);

void admission_init(struct discovery *discovery, const struct discovery_config *config);
/* Applies a reload; call before `discovery->self` changes. Returns true if the node was renamed. */
bool admission_configure(struct discovery *discovery, const struct discovery_config *config);
/* Sends a beacon to a host whose own beacon the local firewall may have dropped. */
void admission_handle_overheard(struct discovery *discovery, const struct beacon *beacon);

/* Replaces the seeds (addresses to contact). Returns true if a new one is not a live node's. */
bool join_set_seeds(struct discovery *discovery, const struct discovery_seeds *seeds);
/* Queues a beacon to each seed that is not the address of a live node. */
void join_contact_seeds(struct discovery *discovery);
/* Notes which seed a beacon came from or replies to. Call after admission_handle_beacon(). */
void join_note_beacon(struct discovery *discovery, const struct beacon *beacon);
/* Notes which seeds belong to known nodes, and for how long no host in `join` has replied. */
void join_update(struct discovery *discovery);
