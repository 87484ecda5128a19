// SPDX-License-Identifier: MIT
/* default_route: finds the default route that the kernel uses. */
#pragma once

#include "host/kernel.h"
#include "host/netlink.h"

/* Replaces `best`, which starts zeroed, if `route` is a default route that the kernel prefers. */
void default_route_choose(struct kernel_route *best, const struct kernel_route *route);

/* Returns the gateway of an interface's best default route that has one. Its family is 0 if there
 * is none. */
struct conf_address default_route_gateway(struct netlink *netlink, uint8_t family,
                                          unsigned ifindex);
