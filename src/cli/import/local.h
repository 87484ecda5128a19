// SPDX-License-Identifier: MIT
/*
 * local: what this host knows of a file that is its own. A file that sends by multicast does not
 * say the address of its host, but the host does.
 */
#ifndef IMPORT_LOCAL_H
#define IMPORT_LOCAL_H

#include "pool.h"

/* Is `path` the configuration that keepalived has on this host? */
bool local_is_own(const char *path);

/* What this host is called, up to the first dot. */
const char *local_name(struct pool *pool);

/*
 * Address number `index` of an interface, IPv4 ones first, without those that are link-local. NULL:
 * there are not so many.
 */
const char *local_address(struct pool *pool, const char *interface, unsigned index);

#endif
