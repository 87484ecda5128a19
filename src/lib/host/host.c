// SPDX-License-Identifier: MIT
#include "host/host.h"

#include "host/rtnetlink.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <stdlib.h>
#include <string.h>

struct reading {
    struct host host;
    struct kernel_route default_ipv4; /* the best default routes so far */
    struct kernel_route default_ipv6;
    bool is_out_of_memory; /* an allocation failed */
};

void host_deinit(struct host *host)
{
    free(host->links);
    free(host->addresses);
    free(host->routes);
    *host = (struct host){};
}

const struct kernel_link *host_find_link(const struct host *host, unsigned ifindex)
{
    for (size_t i = 0; i < host->link_count; i++)
        if (host->links[i].ifindex == ifindex)
            return &host->links[i];
    return nullptr;
}

unsigned host_link_of(const struct host *host, const struct conf_address *address)
{
    for (size_t i = 0; i < host->address_count; i++)
        if (conf_address_equal(&host->addresses[i].address, address))
            return host->addresses[i].ifindex;
    return 0;
}

uint64_t host_find_nodes(const struct host *host, const struct conf *conf)
{
    uint64_t ret = 0;

    for (unsigned node = 0; node < conf->node_count; node++)
        for (size_t i = 0; i < host->address_count; i++)
            if (conf_node_has_address(&conf->nodes[node], &host->addresses[i].address))
                ret |= UINT64_C(1) << node;
    return ret;
}

static bool reaches(const struct kernel_address *from, const struct conf_address *target)
{
    return conf_same_network(from->peer.family != 0 ? &from->peer : &from->address, target,
                             from->address.prefix);
}

/* Returns true if `a` is more likely than `b` to be the main address of their interface. */
static bool outranks(const struct host *host, const struct kernel_address *a,
                     const struct kernel_address *b)
{
    const bool is_ipv4 = a->address.family == AF_INET;
    const struct conf_address *gateway = is_ipv4 ? &host->gateway_ipv4 : &host->gateway_ipv6;

    if (reaches(a, gateway) != reaches(b, gateway))
        return reaches(a, gateway);
    /* A /32 within the other's network is an addition, even if it came before a DHCP lease. */
    if (b->address.prefix == conf_address_bits(&b->address) && reaches(a, &b->address))
        return true;
    /* Linux lists IPv4 addresses oldest first, and IPv6 addresses newest first. */
    return is_ipv4 ? a < b : a > b;
}

bool host_is_main_address(const struct host *host, const struct kernel_address *found)
{
    for (size_t i = 0; i < host->address_count; i++) {
        const struct kernel_address *other = &host->addresses[i];

        if (other != found && other->ifindex == found->ifindex && other->mark != KERNEL_MARK &&
            other->address.family == found->address.family && other->scope == RT_SCOPE_UNIVERSE &&
            outranks(host, other, found))
            return false;
    }
    return found->scope == RT_SCOPE_UNIVERSE;
}

const struct kernel_link *host_find_link_named(const struct host *host, const char *name)
{
    for (size_t i = 0; i < host->link_count; i++)
        if (strcmp(host->links[i].name, name) == 0)
            return &host->links[i];
    return host_find_link(host, if_nametoindex(name)); /* resolves alternative names */
}

unsigned host_link_of_vip(const struct host *host, const struct conf *conf,
                          const struct conf_vip *vip)
{
    if (vip->interface[0] == '\0')
        return local_find_interface(&conf->addresses[vip->address_first], host->routes,
                                    host->route_count);
    const struct kernel_link *named = host_find_link_named(host, vip->interface);

    return named != nullptr ? named->ifindex : 0;
}

/* Stores `item` after the `*count` items of `list`, doubling a full list. Returns the list. */
static void *append(struct reading *reading, void *list, size_t *count, struct iovec item)
{
    const bool is_full = (*count & (*count - 1)) == 0;
    char *ret = is_full ? reallocarray(list, *count == 0 ? 1 : 2 * *count, item.iov_len) : list;

    reading->is_out_of_memory |= ret == nullptr;
    if (ret == nullptr)
        return list;
    memcpy(ret + (*count)++ * item.iov_len, item.iov_base, item.iov_len);
    return ret;
}

static void add_link(void *arg, struct nlmsghdr *message)
{
    struct reading *reading = arg;
    struct host *host = &reading->host;
    struct kernel_link found;

    if (kernel_link_parse(message, &found))
        host->links =
            append(reading, host->links, &host->link_count, (struct iovec){&found, sizeof(found)});
}

static void forget_links(void *arg)
{
    ((struct reading *)arg)->host.link_count = 0;
}

static void add_address(void *arg, struct nlmsghdr *message)
{
    struct reading *reading = arg;
    struct host *host = &reading->host;
    struct kernel_address found;

    if (kernel_address_parse(message, &found))
        host->addresses = append(reading, host->addresses, &host->address_count,
                                 (struct iovec){&found, sizeof(found)});
}

static void forget_addresses(void *arg)
{
    ((struct reading *)arg)->host.address_count = 0;
}

/*
 * Extracts a connected route. Skips vipgossip's own routes, which come and go with a VIP; routes
 * through the loopback interface, which has no neighbours; and the route that Linux adds for an
 * IPv6 /128 address, such as a copy of a VIP on a dummy interface.
 */
static bool read_connected(const struct kernel_route *route, struct local_route *ret)
{
    if (!route->is_direct || route->network.prefix == 0 || route->protocol == KERNEL_MARK ||
        route->ifindex <= KERNEL_LOOPBACK ||
        (route->protocol == RTPROT_KERNEL && route->network.prefix == 128))
        return false;
    *ret = (struct local_route){
        .network = route->network, .ifindex = route->ifindex, .metric = route->metric};
    return true;
}

bool host_connected_parse(struct nlmsghdr *message, struct local_route *ret)
{
    struct kernel_route route;

    return kernel_route_parse(message, &route) && read_connected(&route, ret);
}

/* Replaces `best`, which starts zeroed, if `route` is a default route that the kernel prefers. */
static void choose_default(struct kernel_route *best, const struct kernel_route *route)
{
    if (route->network.prefix == 0 && (best->ifindex == 0 || route->metric < best->metric))
        *best = *route;
}

struct gateway_search {
    unsigned ifindex;
    struct kernel_route best;
};

/* A multipath route matches the request by any next hop, but only its first is parsed. */
static void visit_gateway(void *arg, struct nlmsghdr *message)
{
    struct gateway_search *search = arg;
    struct kernel_route route;

    if (kernel_route_parse(message, &route) && route.ifindex == search->ifindex &&
        route.gateway.family != 0)
        choose_default(&search->best, &route);
}

struct conf_address host_find_gateway(struct netlink *netlink, uint8_t family, unsigned ifindex)
{
    struct gateway_search search = {.ifindex = ifindex};

    (void)rtnetlink_dump_routes(netlink, family, ifindex, NETLINK_VISITOR(visit_gateway, &search));
    return search.best.gateway;
}

/* The route that the kernel adds for an address's own network does not count. */
static void note_source(struct host *host, const struct kernel_route *route)
{
    if (route->source.family == 0 || route->protocol == RTPROT_KERNEL)
        return;
    for (size_t i = 0; i < host->address_count; i++)
        if (conf_address_equal(&host->addresses[i].address, &route->source))
            host->addresses[i].is_route_source = true;
}

/* Keeps connected routes only: a router may have a million others. */
static void add_route(void *arg, struct nlmsghdr *message)
{
    struct reading *reading = arg;
    struct host *host = &reading->host;
    struct kernel_route route;
    struct local_route found;

    if (!kernel_route_parse(message, &route))
        return;
    choose_default(
        route.network.family == AF_INET ? &reading->default_ipv4 : &reading->default_ipv6, &route);
    note_source(host, &route);
    if (read_connected(&route, &found))
        host->routes = append(reading, host->routes, &host->route_count,
                              (struct iovec){&found, sizeof(found)});
}

/* True also for a dump that was interrupted on every attempt: on a host that changes so often, any
 * snapshot would soon be stale. */
static bool is_dump_usable(int result)
{
    return result == 0 || result == -EINTR;
}

int host_read(struct host *ret)
{
    struct reading reading = {};
    const struct netlink_visitor links = {add_link, &reading, forget_links};
    const struct netlink_visitor addresses = {add_address, &reading, forget_addresses};
    struct netlink netlink;
    int result = netlink_open(&netlink, NETLINK_ROUTE);

    if (is_dump_usable(result))
        result = rtnetlink_dump_links(&netlink, links);
    if (is_dump_usable(result))
        result = rtnetlink_dump_addresses(&netlink, AF_UNSPEC, addresses);
    if (is_dump_usable(result))
        result = rtnetlink_dump_routes(&netlink, AF_INET, 0, NETLINK_VISITOR(add_route, &reading));
    if (is_dump_usable(result))
        result = rtnetlink_dump_routes(&netlink, AF_INET6, 0, NETLINK_VISITOR(add_route, &reading));
    netlink_close(&netlink);
    reading.host.default_ifindex_ipv4 = reading.default_ipv4.ifindex;
    reading.host.default_ifindex_ipv6 = reading.default_ipv6.ifindex;
    reading.host.gateway_ipv4 = reading.default_ipv4.gateway;
    reading.host.gateway_ipv6 = reading.default_ipv6.gateway;
    if (is_dump_usable(result))
        result = reading.is_out_of_memory ? -ENOMEM : 0;
    if (result < 0)
        host_deinit(&reading.host);
    *ret = reading.host;
    return result;
}

bool host_find_neighbour(const struct conf_address *address, uint8_t ret_mac[KERNEL_MAC_BYTES],
                         bool *ret_failed)
{
    struct kernel_neighbour found = {};
    struct netlink netlink;

    if (netlink_open(&netlink, NETLINK_ROUTE) == 0)
        (void)rtnetlink_get_neighbour(&netlink, address, 0, &found);
    netlink_close(&netlink);
    *ret_failed = found.is_unresolved;
    if (found.has_mac)
        memcpy(ret_mac, found.mac, KERNEL_MAC_BYTES);
    return found.has_mac;
}
