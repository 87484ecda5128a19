// SPDX-License-Identifier: MIT
/*
 * rtnetlink: reads and changes links, addresses and routes. Knows nothing of VIPs. Functions that
 * return an int return 0 or -errno. host/kernel.h parses what the visitors get.
 */
#ifndef HOST_RTNETLINK_H
#define HOST_RTNETLINK_H

#include "host/kernel.h"
#include "host/netlink.h"

/* The most addresses in one batch. IPv6 gets fewer: the kernel's work per address grows with their
 * number, and deadlines wait as long as a batch takes. */
#define RTNETLINK_BATCH_IPV4 128
#define RTNETLINK_BATCH_IPV6 16

enum rtnetlink_verb {
    RTNETLINK_ADD,    /* a new address; -EEXIST if it is there */
    RTNETLINK_RENEW,  /* set the lifetime of an address that is there, and repeat our mark */
    RTNETLINK_REMOVE, /* an address that is not there, or on no interface, counts as removed */
};

struct rtnetlink_item {
    enum rtnetlink_verb verb;
    const struct conf_address *address; /* its own prefix does not count here */
    uint8_t prefix;
    uint8_t scope; /* RT_SCOPE_... of a new IPv4 address */
    unsigned ifindex;
    bool source;      /* usable as a source address */
    uint32_t metric;  /* 0: none */
    uint32_t valid_s; /* UINT32_MAX: for ever */
    int error;        /* the kernel's reply: 0 or -errno */
};

/* Builds the request of one item. An IPv6 address with a metric needs the function below. */
struct nl_msg *rtnetlink_address_request(const struct rtnetlink_item *item);

/*
 * Carries out at most RTNETLINK_BATCH_IPV4 items, in their order and in one system call, and fills
 * the `error` of each. Returns the first error. From `before_ns` on nothing is done (-ETIME). The
 * clock is read last of all, because no flag keeps the kernel from adding an address again that is
 * to be renewed and has expired meanwhile.
 */
int rtnetlink_change_addresses(struct netlink *netlink, struct rtnetlink_item *items, size_t count,
                               uint64_t before_ns);

/* `family` may be AF_UNSPEC. */
int rtnetlink_dump_addresses(struct netlink *netlink, uint8_t family,
                             struct netlink_visitor visitor);
int rtnetlink_dump_links(struct netlink *netlink, struct netlink_visitor visitor);
/* Visits the unicast routes of the main table through one interface (0: through any). */
int rtnetlink_dump_routes(struct netlink *netlink, uint8_t family, unsigned ifindex,
                          struct netlink_visitor visitor);

/* These may be called during a dump. -ENODEV: there is no such link. */
int rtnetlink_get_link(struct netlink *netlink, unsigned ifindex, struct kernel_link *ret);
int rtnetlink_get_link_named(struct netlink *netlink, const char *name, struct kernel_link *ret);

/* Looks up a neighbour on one interface (0: on any). -ENOENT: the kernel has no entry. */
int rtnetlink_get_neighbour(struct netlink *netlink, const struct conf_address *address,
                            unsigned ifindex, struct kernel_neighbour *ret);

/* True if the interface forwards IPv6 packets. */
bool rtnetlink_forwards_ipv6(struct netlink *netlink, unsigned ifindex);

/* True if the kernel accepts packets for the address that arrive on this interface. */
bool rtnetlink_is_local(struct netlink *netlink, const struct conf_address *address,
                        unsigned ifindex);

/* Adds a route to the network of an IPv4 address, with that address as source, so that it goes with
 * the address. Any other route to that network takes precedence. */
int rtnetlink_add_network(struct netlink *netlink, const struct conf_address *address,
                          unsigned ifindex);

/* A route of the configuration. */
struct rtnetlink_route {
    const struct conf_route *route;
    unsigned ifindex; /* 0: the kernel finds it by the gateway */
    uint32_t valid_s; /* IPv6 alone; 0: for ever */
    bool renew;       /* IPv6: renew the lifetime; -EEXIST is success */
};
/* -EEXIST: the kernel has a route to that network with that metric, ours or not. */
int rtnetlink_add_route(struct netlink *netlink, const struct rtnetlink_route *route);
/* Removes a route to that network with that metric, if it has our mark. -ESRCH: there is none. */
int rtnetlink_remove_route(struct netlink *netlink, const struct conf_route *route);

#endif
