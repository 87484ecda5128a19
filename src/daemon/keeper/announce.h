// SPDX-License-Identifier: MIT
/*
 * announce: gratuitous ARP and neighbour advertisements for every address of a VIP or for one. They
 * go to everybody, then to the default gateway alone. They are sent in pieces, each only while this
 * node may hold the VIP: a late one would undo the announcement of the next holder.
 */
#ifndef KEEPER_ANNOUNCE_H
#define KEEPER_ANNOUNCE_H

struct keeper;

/* Sends a piece of a round of announcements. */
void announce_step(struct keeper *keeper, unsigned vip);

#endif
