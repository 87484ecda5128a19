// SPDX-License-Identifier: MIT
/*
 * conntrack: reads and edits the kernel's table of tracked connections. Reading takes microseconds
 * for each entry that passes the filter, so callers share a sweep where they can. Nothing here
 * turns on connection tracking.
 */
#pragma once

#include "base/channel.h"

#include "conf/conf.h"

#include <sys/socket.h>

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
    bool is_masqueraded;      /* by SNAT */
    bool is_established;      /* TCP, and its handshake is complete */
    bool is_connecting;       /* TCP, and its SYN has had no reply */
    bool is_open;             /* TCP, and neither closed nor reset */
    bool has_zone;            /* the client's direction is in a conntrack zone */
    uint32_t labels[4];       /* a bit for each; none if both directions are in a zone */
    const struct nlattr *key; /* identifies the entry to the kernel */
};

/* The entries that a caller needs; {} stands for all. The kernel omits the others if it can, so the
 * visitor must still test each entry. */
struct conntrack_filter {
    uint8_t family;                     /* the next three fields need it */
    const struct conf_address *address; /* the destination that the client chose */
    uint8_t protocol;
    uint16_t port; /* of both ends; needs `protocol` */
    bool is_translated;
    bool is_open; /* saves only the parsing, as the kernel cannot test it */
};

struct conntrack_visitor {
    bool (*is_outdated)(void *arg, const struct conntrack_entry *entry);
    void *arg;
};

/* Returns the narrowest filter that passes all entries whose destination is one of `vips`. */
struct conntrack_filter conntrack_filter_vips(const struct conf *conf, uint32_t vips);

/* Returns true if the kernel can filter by the address. Many invert that test for IPv6. */
static inline bool conntrack_filters_address(const struct conntrack_filter *filter)
{
    return filter->address != nullptr && filter->family == AF_INET;
}

/* Returns the number of entries, without reading them. */
uint32_t conntrack_count(struct netlink *netfilter);

/* Reads the table once, and deletes the entries for which the visitor returns true. */
void conntrack_sweep(struct channels *kernel, struct conntrack_filter filter,
                     struct conntrack_visitor visitor);

/* Sets or clears a label, from 0 to 127, of an entry that has labels. Call it from a visitor. */
void conntrack_set_label(struct netlink *netfilter, const struct conntrack_entry *entry,
                         unsigned label, bool is_set);
bool conntrack_has_label(const struct conntrack_entry *entry, unsigned label);
