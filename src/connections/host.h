// SPDX-License-Identifier: MIT
/*
 * host: what this feature needs of the host's own addresses and routes.
 */
#ifndef CONNECTIONS_HOST_H
#define CONNECTIONS_HOST_H

#include "channel.h"
#include "table.h"

#include "conf/conf.h"

/* The link of a VIP, and who is on it. */
struct host_link {
    const struct conf *conf;
    uint32_t ifindex;
    uint64_t wanted; /* bit per node to which something is to be passed on */
    struct table_node places[CONF_NODES_MAX];
    uint8_t own[4]; /* this host's own IPv4 address there, or zero */
};

/* Fills `places` and `own`. A node behind a router is not on the link. Returns a bit for each node
 * found. */
uint64_t host_find_nodes(struct channel *route, struct host_link *link);

/* The addresses of a VIP on the loopback interface, where the host has them for the connections
 * that it goes on serving: nobody learns of them there. */
struct host_served {
    struct channel *route;
    struct batch *batch;
    const struct conf_address *addresses;
    unsigned count; /* CONF_ADDRESSES_MAX at most */
};

/* Adds or renews them; the kernel removes them when `left_s` is over. 0 or -errno; -EEXIST: the
 * loopback interface has another program's copy of one of them. */
int host_serve(const struct host_served *served, uint32_t left_s);

/* Is one of them there? */
bool host_serves(const struct host_served *served);

/* The end of it: `left_s` 0 at once, else when that is over. 0 or -errno. */
int host_serve_no_more(const struct host_served *served, uint32_t left_s);

#endif
