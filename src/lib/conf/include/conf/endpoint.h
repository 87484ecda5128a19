// SPDX-License-Identifier: MIT
/* Converts between configured addresses and socket addresses. */
#pragma once

#include "conf/conf.h"

#include <netinet/in.h>

union endpoint {
    struct sockaddr any;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
};

/* Returns the length of the socket address. */
socklen_t endpoint_fill(const struct conf_address *address, uint16_t port, union endpoint *ret);

/* Returns false if `name` is neither IPv4 nor IPv6. */
bool endpoint_read(const struct sockaddr *name, struct conf_address *ret);

#define ENDPOINT_ANY_PORT 9 /* arbitrary port for a connect() that only looks up a route */

/* Finds the kernel's source address for `to`, and sends nothing. Returns false without a route. */
bool endpoint_find_source(const struct conf_address *to, struct conf_address *ret);
