// SPDX-License-Identifier: MIT
/* resolver: confines the child that looks up a name of `join`, and so parses replies of DNS. */
#ifndef PARENT_RESOLVER_H
#define PARENT_RESOLVER_H

#include "launch/privilege.h"

/* Gives up everything that getaddrinfo() does not need, above all the key file and the right to
 * start programs. Returns 0 or -errno. */
int resolver_confine(const struct privilege_user *user);

#endif
