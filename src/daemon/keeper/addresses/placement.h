// SPDX-License-Identifier: MIT
/* placement: chooses the interface of each address. */
#pragma once

#include "common/cluster.h"

#include <stdint.h>

struct keeper;

struct placement {
    uint64_t due_ns;       /* next scan of the networks; 0: none scheduled */
    uint64_t search_ns;    /* earliest time of the next search for VIPs without an interface */
    uint64_t spent_ns;     /* time that the current search has taken */
    bool searches_ipv6;    /* the current search has finished IPv4 */
    uint32_t lost_address; /* bit per VIP: the host has lost an address in its network */
    uint32_t lost_network; /* bit per VIP: since then, no search has found that network */
    /* The index of an address of each VIP whose interface did not fit into the table; 0: none. */
    uint16_t misplaced[VIPS_MAX];
};

/* Assigns each address of a VIP to the interface of its network. */
void placement_update(struct keeper *keeper);

uint64_t placement_next_ns(const struct keeper *keeper);
/* Reads the routes if that is due. Returns true if it did, because that can be slow and the caller
 * must then check the deadlines. */
bool placement_due(struct keeper *keeper);
