// SPDX-License-Identifier: MIT
/* Queries the kernel about a VIP's interface, and about the routes to its clients and servers. */
#pragma once

#include "base/channel.h"
#include "base/flows.h"

#include "host/kernel.h"
#include "host/sender.h"

#define HOST_ADDRESSES_MAX 128

/* How to reach a node on the VIP's link. */
struct link_host {
    uint8_t mac[6];
    uint8_t ipv4[4]; /* zero if the node has no IPv4 address there */
};

struct vip_link {
    struct kernel_link device;
    struct link_host host;
    struct sender sender;
    struct conf_address source;           /* source address for pings, or zero */
    bool has_address[CONF_ADDRESSES_MAX]; /* which of the VIP's addresses are on the link */
    bool has_duplicate;                   /* one of them is also on another interface */
    unsigned host_address_count;
    struct conf_address
        host_addresses[HOST_ADDRESSES_MAX]; /* all host addresses except this VIP's */
};

/* Reads the current state of the interface `name`. Returns 0 or -errno. */
[[nodiscard]] int vip_link_read(struct netlink *route, struct vip_ref vip, const char *name,
                                struct vip_link *ret);

/* Returns true if the client is this host itself. */
bool vip_link_has_client(const struct vip_link *link, struct vip_ref vip, const struct flow *flow);

#define ROUTING_LINKS_MAX   64
#define ROUTING_TARGETS_MAX 64

enum routing_target {
    ROUTING_HERE,     /* this host, or a container or network that only this host reaches */
    ROUTING_VIP_LINK, /* a host on the link of a VIP, or behind a router on it */
    ROUTING_UNREACHABLE,
};

struct routing_place {
    struct conf_address address;
    enum routing_target target;
    uint32_t container_link; /* see routing_find_container_link() */
};

/* Caches route lookups while connections are listed. Set `route` and `conf`, and zero the rest. */
struct routing_targets {
    struct netlink *route;
    const struct conf *conf;
    bool has_links;
    unsigned link_count;
    uint32_t links[ROUTING_LINKS_MAX];
    struct routing_place known[ROUTING_TARGETS_MAX];
};

/* Determines where the target address of a DNAT connection is. */
enum routing_target routing_find_target(struct routing_targets *targets,
                                        const struct conf_address *address);

/* Returns the interface whose network has the address, or 0 if the address is this host's, behind a
 * router, or on the link of a VIP. */
uint32_t routing_find_container_link(struct routing_targets *targets,
                                     const struct conf_address *address);

/* Returns the source address that this host uses for the neighbours of an IPv6 VIP, or else the
 * VIP. A UDP socket on the wildcard address replies from there. */
struct conf_address routing_local_source(struct netlink *route, const struct conf_address *vip);

/* Returns the gateway of the default route; its family is 0 if there is none. */
struct conf_address routing_gateway(struct netlink *route, uint8_t family);

/* Returns true if a routing rule applies to packets from the VIP, which is local, but not to the
 * container's replies: those are routed before their source is translated back. */
bool routing_replies_miss_rule(struct netlink *route, const struct conf_address *vip,
                               const struct conf_address *container);

/* The context for routing_has_path(). Set the first four fields, and zero the rest. */
struct routing_check {
    struct netlink *route;
    const struct vip_link *link;
    struct vip_ref vip;
    uint64_t end_ns; /* deadline for lookups; the holder resets broken connections later */
    struct flow last;
    bool last_works;
};

/* Returns whether this host, after releasing the VIP, still receives the packets of the connection
 * and can reply. Pass the connections in sorted order, so that each client is looked up only
 * once. */
bool routing_has_path(struct routing_check *check, const struct flow *flow);

/* Deletes the neighbour entries that this host learned for the VIP before it became the holder. */
void routing_flush_neighbours(struct channels *kernel, const struct vip_link *link,
                              struct vip_ref vip);
