// SPDX-License-Identifier: MIT
#ifndef CORE_ROSTER_H
#define CORE_ROSTER_H

#include "core/discovery.h"
#include "core/view.h"

#define TOMBSTONE_LIFE_S 86400U

struct discovery_news *roster_tell(struct discovery *discovery, enum discovery_news_kind kind,
                                   const struct contact *contact);

/* The index of the peer with that id, or -1. */
int roster_find(const struct discovery *discovery, uint32_t id);
/* As the core sees it; MEMBER_UNKNOWN until the node is configured. */
enum member_state roster_state(const struct discovery *discovery, uint32_t id);
bool roster_is_live(const struct discovery *discovery, uint32_t id);
/* Is it live as that incarnation? */
bool roster_runs(const struct discovery *discovery, uint32_t id, uint64_t incarnation);
/* Was the peer admitted a moment ago, so that the core cannot know yet whether it lives? */
bool roster_is_joining(const struct discovery *discovery, const struct discovery_peer *peer);
bool roster_is_alone(const struct discovery *discovery);
bool roster_is_full(const struct discovery *discovery);
uint32_t roster_digest(const struct discovery *discovery);
/* Does the running configuration have the members that it should? */
bool roster_is_configured(const struct discovery *discovery);

void roster_configure(struct discovery *discovery, const struct discovery_config *config,
                      bool is_first);
/* Adds or updates a peer. There must be room. */
void roster_admit(struct discovery *discovery, const struct contact *contact, uint64_t incarnation);
/* Takes what a peer says about a third node. False: this node knows otherwise, and only that node
 * itself can settle it [SPEC J8]. */
bool roster_take_contact(struct discovery *discovery, const struct contact *contact);
void roster_take_tombstone(struct discovery *discovery, const struct tombstone *tombstone);
void roster_forget(struct discovery *discovery, int peer, enum discovery_news_kind why);
/* Forgets who is not among the `count` keys of the swarm. */
void roster_take_swarm(struct discovery *discovery, const uint64_t *keys, unsigned count);
/* Notes who lives, and forgets who has been gone for long enough. */
void roster_age(struct discovery *discovery);

#endif
