// SPDX-License-Identifier: MIT
/* network_route: the route to a VIP's network, on a host that has no address of its own there. */
#pragma once

struct keeper;

/* A follower hook; see followers.c. */
void network_route_add(struct keeper *keeper, unsigned vip);
