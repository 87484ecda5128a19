// SPDX-License-Identifier: MIT
/*
 * network: a VIP in a network of its own, as where a provider gives few addresses and the nodes
 * have none of them. The prefix says who its neighbours are. Without a route to them, answers would
 * take another way. The kernel removes the route with the address.
 *
 * Only where the interface is named (else a route to the network has chosen it), and for IPv4,
 * where the kernel ties a route to its source address.
 */
#ifndef KEEPER_NETWORK_H
#define KEEPER_NETWORK_H

struct keeper;

/* A follower, see followers.h. */
void network_add(struct keeper *keeper, unsigned vip);

#endif
