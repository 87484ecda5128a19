// SPDX-License-Identifier: MIT
/* host: a read-only snapshot of this host's links, addresses and connected networks. */
#pragma once

#include "host/kernel.h"
#include "host/local.h"
#include "host/netlink.h"

struct host {
    size_t link_count;
    size_t address_count;
    size_t route_count;
    struct kernel_link *links;
    struct kernel_address *addresses;
    struct local_route *routes;    /* connected routes only */
    unsigned default_ifindex_ipv4; /* interface of the best default route; 0: none */
    unsigned default_ifindex_ipv6;
    struct conf_address gateway_ipv4; /* gateway of that route; family 0: none */
    struct conf_address gateway_ipv6;
};

/* Takes a snapshot, to be freed with host_deinit(). Returns 0, or -errno with `ret` empty. */
[[nodiscard]] int host_read(struct host *ret);
void host_deinit(struct host *host);

/* Returns a pointer to the link within `host`, or nullptr. */
const struct kernel_link *host_find_link(const struct host *host, unsigned ifindex);
const struct kernel_link *host_find_link_named(const struct host *host, const char *name);

/* Returns the index of the interface that has the address, or 0. */
unsigned host_link_of(const struct host *host, const struct conf_address *address);

/* Returns one bit for each node that has one of the host's addresses. */
uint64_t host_find_nodes(const struct host *host, const struct conf *conf);
/* Returns true if `found`, an address of `host`, is the main global address of its family on its
 * interface. That is the oldest one in the gateway's network, or else the oldest of all. */
bool host_is_main_address(const struct host *host, const struct kernel_address *found);

/* Returns the index of the VIP's configured interface. Without one, returns that of the interface
 * whose network has the VIP's first address. Returns 0 if there is no such interface. */
unsigned host_link_of_vip(const struct host *host, const struct conf *conf,
                          const struct conf_vip *vip);

/* Parses RTM_NEWROUTE. Returns false unless it is a connected route of the main table. */
bool host_connected_parse(struct nlmsghdr *message, struct local_route *ret);

/* Returns the gateway of an interface's best default route that has one. Its family is 0 if there
 * is none. */
struct conf_address host_find_gateway(struct netlink *netlink, uint8_t family, unsigned ifindex);
/* Looks up `address` in the kernel's neighbour table. Returns false if no MAC address is known;
 * `ret_failed` then says whether the kernel has tried to resolve it. */
bool host_find_neighbour(const struct conf_address *address, uint8_t ret_mac[KERNEL_MAC_BYTES],
                         bool *ret_failed);
