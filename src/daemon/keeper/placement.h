// SPDX-License-Identifier: MIT
/*
 * placement: a VIP whose addresses lie in several networks, an inside and an outside one say. Where
 * the route decides, each address belongs on the interface of its own network; one that no
 * connected network has goes along with the first. They move together all the same: where one of
 * the interfaces carries nothing, the VIP cannot be held.
 *
 * Other hosts are told the MAC address of one interface for each VIP, so only what speaks for the
 * addresses there is listened for.
 */
#ifndef KEEPER_PLACEMENT_H
#define KEEPER_PLACEMENT_H

#include <stdbool.h>
#include <stdint.h>

struct keeper;

struct placement {
    uint64_t due_ns; /* when the networks are looked up; 0: not due */
};

/* Puts the addresses of each VIP where their networks are. */
void placement_update(struct keeper *keeper);
/* Does the same within a second: a network may have come or gone. */
void placement_update_later(struct keeper *keeper);

uint64_t placement_next_ns(const struct keeper *keeper);
/* Returns true if it may have read the routes, which may take long. */
bool placement_due(struct keeper *keeper);

#endif
