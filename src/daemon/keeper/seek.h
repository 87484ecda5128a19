// SPDX-License-Identifier: MIT
/*
 * seek: finds the interface of a VIP that the routes place. When its interface is gone or has
 * become a port of a bridge, the VIP follows its network to another one. A network that comes later
 * than the daemon is looked for in the same way.
 */
#ifndef KEEPER_SEEK_H
#define KEEPER_SEEK_H

#include <stdint.h>

struct keeper;

struct seek {
    uint64_t due_ns; /* the routes are read no sooner */
};

uint64_t seek_next_ns(const struct keeper *keeper);
void seek_due(struct keeper *keeper);

#endif
