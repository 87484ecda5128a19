// SPDX-License-Identifier: MIT
/*
 * Finds the TCP connections of VIPs on this host: local sockets, and connections forwarded by DNAT,
 * such as those to published container ports. Listing never turns on connection tracking.
 */
#pragma once

#include "base/channel.h"
#include "base/flows.h"

/* A request for the connections of several VIPs, which share one pass over the kernel's tables. */
struct listing {
    const struct conf *conf;
    uint32_t vips;    /* a bit for each VIP to list */
    bool is_nat_only; /* before a release: list only NAT connections, including SNAT */
    uint64_t idle_ms; /* if not 0, list only sockets that have received nothing for this long */
    struct flows flows[VIPS_MAX];
};

/* Fills `listing->flows`. Returns 0, or -errno if the sockets cannot be listed. */
[[nodiscard]] int listing_run(struct channels *kernel, struct listing *listing);

/* A conntrack entry. Its ports are in host byte order, and 0 if the protocol has none. */
struct conntrack_entry {
    struct conf_address client;
    struct conf_address source;  /* the client after NAT */
    struct conf_address address; /* the destination that the client chose */
    struct conf_address target;  /* the destination after NAT */
    uint16_t client_port;
    uint16_t source_port;
    uint16_t port;
    uint16_t target_port;
    uint8_t protocol;
    bool is_translated;       /* by DNAT */
    bool is_established;      /* TCP, and its handshake is complete */
    bool is_connecting;       /* TCP, and its SYN has had no reply */
    bool is_open;             /* TCP, and neither closed nor reset */
    bool has_zone;            /* the client's direction is in a conntrack zone */
    uint32_t labels[4];       /* a bit for each; none if both directions are in a zone */
    const struct nlattr *key; /* identifies the entry to the kernel */
};

/* Deletes the conntrack entries for which `is_outdated` returns true. */
void listing_purge_conntrack(struct netlink *netfilter,
                             bool (*is_outdated)(void *arg, const struct conntrack_entry *entry),
                             void *arg);

/* Sets or clears a label, from 0 to 127, of an entry that has labels. Call it from `is_outdated`.
 */
void listing_set_label(struct netlink *netfilter, const struct conntrack_entry *entry,
                       unsigned label, bool is_set);
bool listing_has_label(const struct conntrack_entry *entry, unsigned label);

/* Aborts a connection's socket, if the kernel supports that (CONFIG_INET_DIAG_DESTROY). */
void listing_abort_socket(struct netlink *diag, const struct flow *flow);
/* Aborts the sockets of the VIP's connections that have received nothing for `idle_ms`, except
 * those in `spared`, which is sorted. Adds them to `aborted`. */
void listing_abort_all(struct netlink *diag, struct vip_ref vip, uint64_t idle_ms,
                       const struct flows *spared, struct flows *aborted);
