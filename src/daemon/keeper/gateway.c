// SPDX-License-Identifier: MIT
#include "gateway.h"

#include "host/clock.h"

#include <string.h>

struct search {
    unsigned ifindex;
    struct conf_address address; /* family 0: none so far */
};

/* The first default route through the interface that has a gateway; the kernel lists the best
 * metric first. */
static void visit_route(void *arg, struct nlmsghdr *message)
{
    struct search *search = arg;
    struct kernel_route route;

    if (search->address.family == 0 && kernel_route_parse(message, &route) &&
        route.network.prefix == 0 && route.ifindex == search->ifindex)
        search->address = route.gateway;
}

void gateway_refresh(struct gateway *gateway, struct netlink *netlink, uint8_t family,
                     unsigned ifindex)
{
    struct search search = {.ifindex = ifindex};
    struct kernel_neighbour neighbour = {0};
    const uint64_t now_ns = clock_now_ns();

    if (gateway->asked_ns != 0 && now_ns - gateway->asked_ns < NS_PER_S)
        return;
    gateway->asked_ns = now_ns;
    (void)rtnetlink_dump_routes(netlink, family, ifindex, NETLINK_VISITOR(visit_route, &search));
    gateway->exists = search.address.family != 0;
    gateway->address = search.address;
    if (gateway->exists)
        (void)rtnetlink_get_neighbour(netlink, &search.address, ifindex, &neighbour);
    gateway->known = neighbour.has_mac;
    memcpy(gateway->mac, neighbour.mac, FRAME_MAC_BYTES);
}

void gateway_hear(struct gateway *gateway, const struct frame_binding *binding)
{
    struct gateway_proxy *proxy = &gateway->proxy;

    if (memcmp(binding->mac, proxy->mac, FRAME_MAC_BYTES) != 0)
        return;
    for (unsigned i = 0; i < proxy->sample_count; i++)
        proxy->is_proven |= conf_address_equal(&binding->address, &proxy->samples[i]);
}
