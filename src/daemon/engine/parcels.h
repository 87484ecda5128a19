// SPDX-License-Identifier: MIT
/*
 * parcels: connects the connections process to the core, to the keeper and to its peers.
 */
#ifndef ENGINE_PARCELS_H
#define ENGINE_PARCELS_H

#include "state.h"

/* Opens the link on `fd`. Returns 0 or -errno. */
int parcels_open(struct engine *engine, int fd);

/* Passes a datagram on if it is a parcel. False: it is something else. */
bool parcels_receive(struct engine *engine, const uint8_t *bytes, size_t length);

/* Orders the removals that have waited long enough. Runs each time before the loop waits. */
void parcels_step(struct engine *engine);

#endif
