// SPDX-License-Identifier: MIT
/*
 * listing: finds the TCP connections of VIPs on this host: its own sockets (sockets.c), and what it
 * forwards by DNAT, such as the published ports of containers (tracked.c). Listing switches no
 * connection tracking on.
 */
#ifndef CONNECTIONS_LISTING_H
#define CONNECTIONS_LISTING_H

#include "channel.h"
#include "flows.h"

/* One walk through the kernel's tables serves several VIPs. */
struct listing {
    const struct conf *conf;
    uint32_t vips;   /* bit per VIP */
    bool is_preview; /* before a release: only routed connections are wanted, but also by SNAT */
    struct flows flows[CONF_VIPS_MAX];
};

/* Fills `listing->flows`. Returns 0, or -errno if the sockets cannot be listed. */
int listing_run(struct channels *kernel, struct listing *listing);

/* Aborts the socket of a connection, where the kernel can (CONFIG_INET_DIAG_DESTROY). */
void listing_abort(struct netlink *diag, const struct flow *flow);

#endif
