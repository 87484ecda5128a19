// SPDX-License-Identifier: MIT
/*
 * network_route: if the node has no address of its own in a VIP's network, replies would take
 * another path, so a route is added. The kernel removes it with the address.
 *
 * This applies only if the interface is configured (otherwise such a route exists), and only to
 * IPv4, where the kernel ties a route to its source address.
 */
#include "routes/network_route.h"

#include "base/interfaces.h"
#include "state.h"

#include "host/host.h"
#include "log/log.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

struct search {
    const struct conf_address *addresses;
    unsigned count;
    bool is_connected[CONF_ADDRESSES_MAX]; /* a connected route contains the address */
};

static bool may_need_route(const struct conf_address *address)
{
    return address->family == AF_INET && address->prefix < 32;
}

static void visit_route(void *arg, struct nlmsghdr *message)
{
    struct search *search = arg;
    struct local_route route;

    if (!host_connected_parse(message, &route))
        return;
    for (unsigned i = 0; i < search->count; i++)
        search->is_connected[i] |= local_network_contains(&route.network, &search->addresses[i]);
}

void network_route_add(struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    const struct conf_address *addresses = &keeper->conf.addresses[section->address_first];
    const struct interface *interface = interfaces_of_vip(keeper, vip);
    struct search search = {.addresses = addresses, .count = section->address_count};
    bool any = false;

    for (unsigned i = 0; i < section->address_count && section->interface[0] != '\0'; i++)
        any = any || may_need_route(&addresses[i]);
    if (!any)
        return;
    /* If the dump fails, a redundant route is harmless: any other one takes precedence. */
    (void)rtnetlink_dump_routes(&keeper->netlink, AF_INET, interface->ifindex,
                                NETLINK_VISITOR(visit_route, &search));
    for (unsigned i = 0; i < section->address_count; i++) {
        if (!may_need_route(&addresses[i]) || search.is_connected[i])
            continue;
        const int result =
            rtnetlink_add_network(&keeper->netlink, &addresses[i], interface->ifindex);

        if (result < 0 && result != -EEXIST)
            log_warning("vip %s: cannot add a route to the network of %s on %s: %s", section->name,
                        CONF_NETWORK_STRING(&addresses[i]), interface->name, strerror(-result));
    }
}
