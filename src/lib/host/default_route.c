// SPDX-License-Identifier: MIT
#include "host/default_route.h"

#include "host/rtnetlink.h"

void default_route_choose(struct kernel_route *best, const struct kernel_route *route)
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
        default_route_choose(&search->best, &route);
}

struct conf_address default_route_gateway(struct netlink *netlink, uint8_t family, unsigned ifindex)
{
    struct gateway_search search = {.ifindex = ifindex};

    (void)rtnetlink_dump_routes(netlink, family, ifindex, NETLINK_VISITOR(visit_gateway, &search));
    return search.best.gateway;
}
