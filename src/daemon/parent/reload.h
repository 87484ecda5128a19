// SPDX-License-Identifier: MIT
/*
 * reload: another configuration while the daemon runs. A short-lived child reads it, because a disk
 * may hang. The parent checks it, gives every node, VIP and check its slot, derives the keyring,
 * and offers the result to keeper and engine. Once the keeper reports that both have switched, the
 * other children get it too. One reload is under way at a time.
 */
#ifndef PARENT_RELOAD_H
#define PARENT_RELOAD_H

#include "parent.h"

/* Reads configuration and keys again; if a reload is under way, after that one. */
void reload_begin(struct parent *parent);

/* Applies `conf`, which is the running one with other members or other own addresses, with the keys
 * that are in memory. No reload may be under way. */
void reload_members(struct parent *parent, const struct conf *conf);

bool reload_is_under_way(const struct parent *parent);

/* Goes on with a reload, in each turn of the loop. */
void reload_step(struct parent *parent);

/* Frees what is left of one, at the end of the daemon. */
void reload_close(struct parent *parent);

#endif
