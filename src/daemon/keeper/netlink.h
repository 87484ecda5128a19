// SPDX-License-Identifier: MIT
/*
 * netlink: requests to the kernel over rtnetlink. Batches of addresses to add, renew or remove,
 * each with the kernel's own answer; and dumps. Knows nothing of VIPs.
 */
#ifndef KEEPER_NETLINK_H
#define KEEPER_NETLINK_H

#include "conf/conf.h"

#include <errno.h>
#include <linux/netlink.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct kernel_link;
struct nl_msg;
struct nl_sock;

/* The most messages in one batch. IPv6 gets fewer: the kernel's work per address grows with their
 * number, and deadlines wait as long as a batch takes. */
#define NETLINK_BATCH_IPV4 128
#define NETLINK_BATCH_IPV6 16

/* How often a dump is asked for that is interrupted each time; one takes a millisecond or so. */
#define NETLINK_TRIES_MAX 100

enum netlink_verb {
    NETLINK_ADD,    /* a new address; -EEXIST if it is there */
    NETLINK_RENEW,  /* set the lifetime of an address that is there, and repeat our mark */
    NETLINK_REMOVE, /* an address that is not there, or on no interface, counts as removed */
};

struct netlink_item {
    enum netlink_verb verb;
    const struct conf_address *address; /* its own prefix does not count here */
    uint8_t prefix;
    uint8_t scope; /* RT_SCOPE_... of a new IPv4 address, see order.h */
    unsigned ifindex;
    bool source;      /* what the host sends may come from it */
    uint32_t valid_s; /* UINT32_MAX: for ever */
    int error;        /* the kernel's answer: 0 or -errno */
};

struct netlink {
    struct nl_sock *batch; /* requests that are answered at once */
    struct nl_sock *query; /* dumps */
    uint32_t sequence;
    uint32_t port; /* of `batch`: the kernel's messages about IPv4 addresses name their cause */
};

/* 0 or -errno. */
int netlink_open(struct netlink *netlink);
void netlink_close(struct netlink *netlink);

/*
 * Carries `count` items out, at most NETLINK_BATCH_IPV4, in their order and in one system call, and
 * fills the `error` of each. 0 if every item succeeded, else the first error. From `before_ns` on
 * nothing is done (-ETIME). The clock is looked at last of all, because no flag keeps the kernel
 * from adding an address again that is to be renewed and has ended meanwhile.
 */
int netlink_batch(struct netlink *netlink, struct netlink_item *items, size_t count,
                  uint64_t before_ns);

typedef void netlink_visit(void *arg, struct nlmsghdr *message);

/* Something changed while the kernel answered a dump: is it to be asked again at once? `tries`
 * counts how often that was so. Not for a keeper that holds addresses, whose deadlines would wait:
 * it asks again in a later turn. */
static inline bool netlink_is_interrupted(int result, unsigned *tries)
{
    return result == -EINTR && ++*tries < NETLINK_TRIES_MAX;
}

/* Calls `visit` for each answer to a dump of addresses or links. 0 or -errno; -EINTR: the answers
 * may be incomplete, see above. */
int netlink_dump_addresses(struct netlink *netlink, netlink_visit *visit, void *arg);
int netlink_dump_ipv4_addresses(struct netlink *netlink, netlink_visit *visit, void *arg);
int netlink_dump_links(struct netlink *netlink, netlink_visit *visit, void *arg);
/* One link. May be called while a dump is read. 0 or -errno; -ENODEV: there is none. */
int netlink_get_link(struct netlink *netlink, unsigned ifindex, struct kernel_link *ret);
/* The unicast routes of the main table, of one family, through one interface (0: through any). */
int netlink_dump_routes(struct netlink *netlink, uint8_t family, unsigned ifindex,
                        netlink_visit *visit, void *arg);
/* A route to the network of an IPv4 address that has no other one, with that address as source: it
 * goes with the address. Any other route there is better. 0 or -errno. */
int netlink_add_network(struct netlink *netlink, const struct conf_address *address,
                        unsigned ifindex);
/* A route of the configuration. */
struct netlink_route {
    const struct conf_route *route;
    unsigned ifindex; /* 0: the kernel finds it by the gateway */
    uint32_t valid_s; /* IPv6 alone; 0: for ever */
    bool renew;       /* IPv6: it is there, and gets this lifetime; -EEXIST says that it has it */
};
/* 0 or -errno; -EEXIST: the kernel has one to that network with that metric, whosever it is. */
int netlink_add_route(struct netlink *netlink, const struct netlink_route *route);
/* Removes one to that network with that metric, if it has our mark. -ESRCH: there is none. */
int netlink_remove_route(struct netlink *netlink, const struct conf_route *route);
/* The entry of one neighbour, if the kernel has one. */
int netlink_get_neighbour(struct netlink *netlink, const struct conf_address *address,
                          unsigned ifindex, netlink_visit *visit, void *arg);
/* The IPv6 settings of an interface, for kernel_forwarding_parse(). */
int netlink_get_ipv6_settings(struct netlink *netlink, unsigned ifindex, netlink_visit *visit,
                              void *arg);

#endif
