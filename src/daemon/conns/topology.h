// SPDX-License-Identifier: MIT
/*
 * place: the interface of a VIP, as the kernel has it now.
 */
#ifndef CONNECTIONS_TOPOLOGY_H
#define CONNECTIONS_TOPOLOGY_H

#include "channel.h"
#include "flows.h"
#include "list.h"

#include "host/kernel.h"

#define PLACE_OWN_MAX 128

struct place {
    struct kernel_link link;
    struct list_host host;
    struct conf_address source;   /* an own address there, of the family of the VIP's first; or 0 */
    bool has[CONF_ADDRESSES_MAX]; /* which addresses of the VIP, from 0, are there */
    bool has_duplicate;           /* another program has one of them on another interface */
    unsigned own_count;
    struct conf_address own[PLACE_OWN_MAX]; /* of the whole host, but for this VIP's */
};

/* Returns 0 or -errno. */
int place_find(struct netlink *route, struct vip_ref vip, const char *name, struct place *ret);

/* True if the client is this host itself. */
bool place_is_local(const struct place *place, struct vip_ref vip, const struct flow *flow);

/* --- routes --- */

#define ROUTING_LINKS_MAX   64
#define ROUTING_TARGETS_MAX 64

enum routing_target {
    ROUTING_HERE,     /* this host, or a container or network that is behind this host alone */
    ROUTING_VIP_LINK, /* a host on the link of a VIP, or behind a router on it */
    ROUTING_UNREACHABLE,
};

/* The lookups of one listing, cached. Set `route` and `conf`, and zero the rest. */
struct routing_targets {
    struct netlink *route;
    const struct conf *conf;
    bool has_links;
    unsigned link_count;
    uint32_t links[ROUTING_LINKS_MAX];
    struct {
        struct conf_address address;
        enum routing_target target;
    } known[ROUTING_TARGETS_MAX];
};

/* Returns where the address is to which DNAT sends a connection. */
enum routing_target routing_find_target(struct routing_targets *targets,
                                        const struct conf_address *address);

/* The checks of one list. Set the first four fields, and zero the rest. */
struct routing_check {
    struct netlink *route;
    const struct place *place;
    struct vip_ref vip;
    uint64_t end_ns; /* the list cannot wait longer; the holder notices the rest (rules.h) */
    struct flow last;
    bool last_works;
};

/* Returns whether this host, with the VIP parked, still receives the packets of the connection and
 * can reply. Call it in the order of a sorted list, so that each client is looked up once. */
bool routing_works(struct routing_check *check, const struct flow *flow);

/* Forgets the MAC addresses that this host learnt for the VIP before it became the holder. */
void routing_forget_holder(struct channels *kernel, const struct place *place, struct vip_ref vip);

#endif
