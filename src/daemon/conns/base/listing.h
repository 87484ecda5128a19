// SPDX-License-Identifier: MIT
/*
 * Finds the TCP connections of VIPs on this host: local sockets, and connections forwarded by DNAT,
 * such as those to published container ports.
 */
#pragma once

#include "base/conntrack.h"
#include "base/topology.h"

/* A request for the connections of several VIPs, which share one pass over the kernel's tables. */
struct listing {
    const struct conf *conf;
    uint32_t vips; /* a bit for each VIP to list */
    /* A dump can skip sockets while the kernel's table changes. If one of these VIPs has none, a
     * second dump confirms that. */
    uint32_t confirmed_vips;
    bool is_nat_only; /* before a release: list only NAT connections, including SNAT */
    uint64_t idle_ms; /* if not 0, list only sockets that have received nothing for this long */
    struct flows flows[VIPS_MAX];
};

/* Fills `listing->flows`, which may have duplicates. Returns 0, or -errno if the sockets cannot be
 * listed. */
[[nodiscard]] int listing_run(struct channels *kernel, struct listing *listing);

/* The two halves of listing_run(), for a caller that sweeps the conntrack table itself. */
[[nodiscard]] int listing_add_sockets(struct netlink *diag, struct listing *listing);
void listing_add_entry(struct listing *listing, struct routing_targets *targets,
                       const struct conntrack_entry *entry);

/* Returns the one of `vips` that has the address, or VIPS_MAX. A connection records no interface,
 * so a link-local address that several VIPs share matches none of them. */
unsigned listing_find_vip(const struct conf *conf, uint32_t vips,
                          const struct conf_address *address);
/* Converts an entry whose destination is a VIP. The result's kind is not determined. */
struct flow listing_flow_of(const struct conntrack_entry *entry);
/* Returns true if DNAT leads the entry to a server that depends on this host. */
bool listing_is_served(struct routing_targets *targets, const struct conntrack_entry *entry);

/* Aborts a connection's socket, if the kernel supports that (CONFIG_INET_DIAG_DESTROY). */
void listing_abort_socket(struct channels *kernel, const struct flow *flow);
/* Aborts the sockets of the VIP's connections that have received nothing for `idle_ms`, except
 * those in `spared`, which is sorted. Adds them to `aborted`. */
void listing_abort_all(struct channels *kernel, struct vip_ref vip, uint64_t idle_ms,
                       const struct flows *spared, struct flows *aborted);
