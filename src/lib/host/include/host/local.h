// SPDX-License-Identifier: MIT
/* local: matches addresses against connected routes, and lists them. Does no I/O. */
#pragma once

#include "conf/conf.h"

#include <stddef.h>
#include <stdint.h>

/* A connected route. */
struct local_route {
    struct conf_address network;
    unsigned ifindex;
    uint32_t metric;
};

/* Always false for a default route, and for the IPv6 link-local network, which every link has. */
bool local_network_contains(const struct conf_address *network, const struct conf_address *address);

/* Returns the connected route whose network contains `address`, or nullptr. The longest prefix
 * wins, then the lowest metric, then the first in the list. */
const struct local_route *local_find_route(const struct conf_address *address,
                                           const struct local_route *routes, size_t count);

/* Returns the interface index of the route that local_find_route() finds, or 0. */
unsigned local_find_interface(const struct conf_address *address, const struct local_route *routes,
                              size_t count);

/* Formats a list as "10.0.0.1, 10.0.0.2" or "none". A truncated list ends in "...". */
void local_list_addresses(const struct conf_address *addresses, size_t count, char *text,
                          size_t size);
/* Formats the addresses of all nodes likewise. */
void local_list_nodes(const struct conf *conf, char *text, size_t size);
