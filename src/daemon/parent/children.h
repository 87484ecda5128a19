// SPDX-License-Identifier: MIT
/*
 * children: starts each child with its descriptors and its rights. Engine and checker are programs
 * of their own; the others are forks of the parent, with which they share their memory.
 */
#ifndef PARENT_CHILDREN_H
#define PARENT_CHILDREN_H

#include "parent.h"

/* Prepares the table of children and the sockets between them. 0 or -errno. */
int children_init(struct parent *parent);

/* Starts all that the configuration needs, and drops the parent's rights. 0, or -1 with the reason
 * in the log. */
int children_start(struct parent *parent);

/* Starts the engine alone and without keys, for a setup that `waits`. 0 or -1, likewise. */
int children_start_engine(struct parent *parent);

/* Is this one of those that are replaced, and does the configuration need it? */
bool children_is_wanted(const struct parent *parent, enum child_id id);

/* Starts one of those that are replaced. 0 or -1, likewise. */
int children_replace(struct parent *parent, enum child_id id);

/* Gives a new running configuration to all but keeper and engine. A checker that does not fit it is
 * replaced. */
void children_reconfigure(struct parent *parent, bool checker_fits);

/* Has a checker that was started for `conf` the groups that it needs for `other`, and no more? */
bool children_checker_fits(const struct privilege_user *user, const struct conf *conf,
                           const struct conf *other);

#endif
