// SPDX-License-Identifier: MIT
/*
 * members: the nodes of an open cluster. The engine finds them and asks for a list; the parent
 * checks it, derives their keys and applies it as a reload.
 */
#ifndef PARENT_MEMBERS_H
#define PARENT_MEMBERS_H

#include "parent.h"

/* Adds the members of the last run to the first configuration. */
void members_recall(struct ipc_setup *setup);

/* Takes the engine's list. False: it is not valid. */
bool members_take(struct parent *parent, const struct ipc_members *message, size_t length);

/* Applies what waits, as soon as no other reload is under way. Due at `members.look_ns` too. */
void members_apply(struct parent *parent);

#endif
