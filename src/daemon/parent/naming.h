// SPDX-License-Identifier: MIT
/* naming: the name under which this host takes part in an open cluster [SPEC J21]. */
#ifndef PARENT_NAMING_H
#define PARENT_NAMING_H

#include "parent.h"

/* Settles the name once the node has its address, and before its members are recalled. The caller
 * has set conf.identity.is_host_name. */
void naming_start(struct parent *parent);

/* Renames the running node if its host name has arrived, or if it has yielded its name. */
void naming_step(struct parent *parent);

/* When naming_step() is due, or CLOCK_NEVER_NS. */
uint64_t naming_next_ns(const struct parent *parent);

#endif
