// SPDX-License-Identifier: MIT
/*
 * rtnetlink: reads and changes links, addresses and routes, without any knowledge of VIPs. An int
 * result is 0 or -errno. host/kernel.h parses the messages that visitors receive.
 */
#pragma once

#include "host/kernel.h"
#include "host/netlink.h"

/* Maximum addresses per batch. Deadlines cannot be enforced during a batch, and the kernel's cost
 * per IPv6 address grows with their number, so IPv6 batches are smaller. */
#define RTNETLINK_BATCH_IPV4 128
#define RTNETLINK_BATCH_IPV6 16

enum rtnetlink_verb {
    RTNETLINK_ADD,    /* fails with -EEXIST if the address exists */
    RTNETLINK_RENEW,  /* sets the lifetime and the mark again */
    RTNETLINK_REMOVE, /* also succeeds if the address or its interface is gone */
};

struct rtnetlink_item {
    enum rtnetlink_verb verb;
    const struct conf_address *address; /* its prefix is ignored in favour of `prefix` */
    const struct conf_address *peer;    /* of a point-to-point address, or nullptr */
    uint8_t prefix;
    uint8_t scope; /* RT_SCOPE_... of a new IPv4 address */
    unsigned ifindex;
    bool source;      /* usable as a source address */
    uint32_t metric;  /* 0: none */
    uint32_t valid_s; /* lifetime; UINT32_MAX: unlimited */
    int error;        /* the kernel's reply: 0 or -errno */
};

/* Builds the request for one item. For an IPv6 address with a metric, use
 * rtnetlink_change_addresses() instead. */
struct nl_msg *rtnetlink_address_request(const struct rtnetlink_item *item);

/*
 * Applies at most RTNETLINK_BATCH_IPV4 items in order, in one system call. Sets each item's `error`
 * and returns the first one. Fails with -ETIME, without any change, once `before_ns` has passed.
 * The clock is read just before sending, because a late renewal would recreate an expired address
 * and no netlink flag prevents that.
 */
[[nodiscard]] int rtnetlink_change_addresses(struct netlink *netlink, struct rtnetlink_item *items,
                                             size_t count, uint64_t before_ns);

/* Visits the addresses of one family, or of both with AF_UNSPEC. */
[[nodiscard]] int rtnetlink_dump_addresses(struct netlink *netlink, uint8_t family,
                                           struct netlink_visitor visitor);
[[nodiscard]] int rtnetlink_dump_links(struct netlink *netlink, struct netlink_visitor visitor);
/* Visits the unicast routes of the main table through one interface (0: through any). */
[[nodiscard]] int rtnetlink_dump_routes(struct netlink *netlink, uint8_t family, unsigned ifindex,
                                        struct netlink_visitor visitor);

/* Looks up one link; may be called during a dump. Returns -ENODEV if there is no such link. */
[[nodiscard]] int rtnetlink_get_link(struct netlink *netlink, unsigned ifindex,
                                     struct kernel_link *ret);
[[nodiscard]] int rtnetlink_get_link_named(struct netlink *netlink, const char *name,
                                           struct kernel_link *ret);

/* Looks up a neighbour on one interface (0: on any). Returns -ENOENT if there is no entry. */
[[nodiscard]] int rtnetlink_get_neighbour(struct netlink *netlink,
                                          const struct conf_address *address, unsigned ifindex,
                                          struct kernel_neighbour *ret);

/* True if the interface forwards IPv6 packets. */
bool rtnetlink_forwards_ipv6(struct netlink *netlink, unsigned ifindex);

/* A packet whose route is wanted. Only `to` is required. */
struct rtnetlink_packet {
    struct conf_address to;
    struct conf_address from;
    unsigned in_ifindex; /* where it arrives; 0: this host sends it */
    uint8_t protocol;
    unsigned flags; /* RTM_F_... */
};

struct rtnetlink_path {
    uint8_t type; /* RTN_UNSPEC if there is no route */
    unsigned ifindex;
    bool has_gateway;
    struct conf_address gateway; /* family 0 if there is none of the route's family */
    struct conf_address source;  /* family 0 if there is none */
};

/* Looks up a route as `ip route get` does, with all routing rules applied. */
struct rtnetlink_path rtnetlink_find_path(struct netlink *netlink, struct rtnetlink_packet packet);
#define RTNETLINK_PATH(netlink, ...) \
    rtnetlink_find_path(netlink, (struct rtnetlink_packet){__VA_ARGS__})

/* True if the kernel accepts packets to `address` that arrive on this interface (0: that this host
 * sends). */
bool rtnetlink_is_local(struct netlink *netlink, const struct conf_address *address,
                        unsigned ifindex);

/* Adds a lowest-priority route to the network of an IPv4 address. The address is the route's
 * source, so the kernel removes both together. */
[[nodiscard]] int rtnetlink_add_network(struct netlink *netlink, const struct conf_address *address,
                                        unsigned ifindex);

struct rtnetlink_route {
    const struct conf_route *route;
    unsigned ifindex; /* 0: the kernel derives it from the gateway */
    uint32_t valid_s; /* IPv6 only; 0: unlimited */
    bool renew;       /* IPv6: renew the lifetime; -EEXIST then means success */
};
/* Adds a route. Returns -EEXIST if any route has the same network and metric. */
[[nodiscard]] int rtnetlink_add_route(struct netlink *netlink, const struct rtnetlink_route *route);
/* Removes vipgossip's route with this network and metric. Returns -ESRCH if there is none. */
[[nodiscard]] int rtnetlink_remove_route(struct netlink *netlink, const struct conf_route *route);
