// SPDX-License-Identifier: MIT
/* pool: what the status says about the addresses of pools, for text, metrics and problems. */
#pragma once

#include "status/snapshot.h"

#include <stdio.h>

#define ADDRESS_LABEL   "vipgossip.address"
#define PORTS_LABEL     "vipgossip.ports"
#define EGRESS_LABEL    "vipgossip.egress"
#define ADVICE_REDEPLOY ", and deploy it again"

/* Has room for every address of a pool, and for every port of an address. */
struct pool_text {
    char text[VIPS_MAX * CONF_ADDRESS_TEXT];
};

/* Returns true if a service requests the address, but none of its containers is ready, so that no
 * node can hold it. */
bool pool_lacks_container(const struct snapshot_vip *vip);
/* Returns true if the address lacks a container only because one is still starting. */
bool pool_is_starting(const struct snapshot_vip *vip);
/* Returns true if the address is unused, and is neither a node's nor a gateway's. */
bool pool_is_available(const struct snapshot_vip *vip);

/* Returns the free addresses of all pools: "192.168.4.100, 192.168.4.102-192.168.4.115", or "". */
struct pool_text pool_free_ranges(const struct snapshot *facts);
/* Returns the mapped ports as the label has them: "443,53/udp", or "". */
struct pool_text pool_ports(const struct snapshot_vip *vip);

/* Returns true if a service on this node connects out from its address. */
bool pool_has_egress_here(const struct snapshot *facts);
/* Prints a line for each address whose service has EGRESS_LABEL. */
void pool_print_egress(const struct snapshot *facts, FILE *out);
