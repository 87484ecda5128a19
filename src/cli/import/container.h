// SPDX-License-Identifier: MIT
/*
 * container: what the usual keepalived containers take from their environment, out of a compose
 * file, a 'docker run' or a file of variables, as the keepalived.conf that they make of it.
 */
#ifndef IMPORT_CONTAINER_H
#define IMPORT_CONTAINER_H

#include "pool.h"

/* Is `text` such a file, and no keepalived.conf? */
bool container_is(const char *text);

/* Does it start a container with a keepalived.conf that is a file of its own? */
bool container_mounts(const char *text);

/*
 * The configuration of the next container in `text`, from `at` on, which moves behind it; NULL:
 * there is none.
 */
const char *container_next(struct pool *pool, const char **at);

#endif
