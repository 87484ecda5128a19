// SPDX-License-Identifier: MIT
#include "network.h"

#include "state.h"

#include "host/host.h"
#include "log/log.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

struct search {
    const struct conf *conf;
    const struct conf_vip *section;
    bool is_there[CONF_ADDRESSES_MAX]; /* a network that contains the address */
};

static bool may_need(const struct conf_address *address)
{
    return address->family == AF_INET && address->prefix < 32;
}

static void visit_route(void *arg, struct nlmsghdr *message)
{
    struct search *search = arg;
    struct local_route route;

    if (!host_connected_parse(message, &route))
        return;
    for (unsigned i = 0; i < search->section->address_count; i++)
        if (local_find_route(&search->conf->addresses[search->section->address_first + i], &route,
                             1) != NULL)
            search->is_there[i] = true;
}

static void add_route(struct keeper *keeper, unsigned vip, const struct conf_address *address)
{
    const struct interface *interface = interfaces_of_vip(keeper, vip);
    const int result = rtnetlink_add_network(&keeper->netlink, address, interface->ifindex);
    char text[CONF_ADDRESS_TEXT];

    if (result < 0 && result != -EEXIST)
        log_warning("vip %s: cannot add a route to the network of %s on %s: %s",
                    keeper->conf.vips[vip].name, conf_address_text(address, true, text),
                    interface->name, strerror(-result));
}

void network_add(struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    const struct conf_address *addresses = &keeper->conf.addresses[section->address_first];
    struct search search = {.conf = &keeper->conf, .section = section};
    bool any = false;

    for (unsigned i = 0; i < section->address_count && section->interface[0] != '\0'; i++)
        any = any || may_need(&addresses[i]);
    if (!any)
        return;
    /* A route too many, where this fails, does no harm: any other one there is better. */
    (void)rtnetlink_dump_routes(&keeper->netlink, AF_INET, interfaces_of_vip(keeper, vip)->ifindex,
                                NETLINK_VISITOR(visit_route, &search));
    for (unsigned i = 0; i < section->address_count; i++)
        if (may_need(&addresses[i]) && !search.is_there[i])
            add_route(keeper, vip, &addresses[i]);
}
