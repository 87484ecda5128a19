// SPDX-License-Identifier: MIT
#ifndef CORE_JOIN_H
#define CORE_JOIN_H

#include "core/discovery.h"

/* Replaces the seeds. Returns whether a new one is not the address of a live node. */
bool join_take_seeds(struct discovery *discovery, const struct discovery_seeds *seeds);
/* Appends a call to each seed that is not the address of a live node. */
void join_call_seeds(struct discovery *discovery);
/* Notes which seed a beacon came from, or came back from. After admission_take(). */
void join_take_beacon(struct discovery *discovery, const struct beacon *beacon);
/* Notes which seeds are addresses of nodes, and since when `join` has no answer. */
void join_age(struct discovery *discovery);

#endif
