// SPDX-License-Identifier: MIT
#ifndef CORE_NAMESAKE_H
#define CORE_NAMESAKE_H

#include "core/discovery.h"

/* Does a third node know another host by this node's name? */
bool namesake_is_disowned(const struct discovery *discovery);
/* Does this node hold a VIP or have a live peer, under a name that no third node disputes? */
bool namesake_is_established(const struct discovery *discovery);
/* Does this node keep its name against the sender, which has the same? */
bool namesake_keeps_name(const struct discovery *discovery, const struct beacon *beacon);
/* Gives the name up, or takes it back, after a fresh beacon whose refusal has been noted. */
void namesake_take(struct discovery *discovery, const struct beacon *beacon);

/* A beacon of a host that yields, at a node that yields too. */
void namesake_take_yielding(struct discovery *discovery, const struct beacon *beacon);

/* Does this node yield, and hear no host that could serve in its place? Then it serves alone. */
bool namesake_stands_in(const struct discovery *discovery);

void namesake_init(struct discovery *discovery, const struct discovery_config *config);
/* Runs before `discovery->self` changes. Returns whether the node has another name now. */
bool namesake_configure(struct discovery *discovery, const struct discovery_config *config);

#endif
