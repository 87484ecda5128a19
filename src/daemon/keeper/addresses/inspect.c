// SPDX-License-Identifier: MIT
/*
 * inspect: finds the faults of the host's network that deserve a warning, but no move. A provider
 * may withdraw an IPv6 prefix from all nodes at once, and the IPv4 address of the same VIP must
 * then still fail over.
 */
#include "addresses/inspect.h"

#include "links/engine_link.h"
#include "state.h"

#include "conf/routed.h"
#include "host/local.h"

#include <net/if.h>
#include <sys/socket.h>

static bool is_unplugged(struct keeper *keeper, const char *name)
{
    const unsigned ifindex = if_nametoindex(name);
    struct kernel_link link;

    return ifindex != 0 && rtnetlink_get_link(&keeper->netlink, ifindex, &link) == 0 &&
           !(link.up && link.carrier);
}

static void inspect_heartbeat_links(struct keeper *keeper)
{
    struct ipc_message message = {.type = IPC_UNPLUGGED};

    for (unsigned i = 0; i < keeper->conf.heartbeat_interfaces.count; i++)
        if (is_unplugged(keeper, keeper->conf.heartbeat_names[i]))
            message.heartbeat_links |= UINT32_C(1) << i;
    if (message.heartbeat_links != keeper->inspection.unplugged)
        engine_link_send(&keeper->engine, &message);
    keeper->inspection.unplugged = message.heartbeat_links;
}

struct survey {
    const struct conf *conf;
    bool has_network[CONF_ADDRESSES_MAX];
};

static void visit_address(void *arg, struct nlmsghdr *message)
{
    struct survey *survey = arg;
    const struct conf *conf = survey->conf;
    struct kernel_address own;

    if (!kernel_address_parse(message, &own) || own.mark == KERNEL_MARK ||
        conf_has_vip_address(conf, &own.address))
        return;
    for (unsigned i = 0; i < conf->address_count; i++)
        if (local_network_contains(&own.address, &conf->addresses[i]))
            survey->has_network[i] = true;
}

/* An address whose network the host has never had may be routed to it. */
static void inspect_networks(struct keeper *keeper, unsigned vip, const struct survey *survey)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    struct ipc_message message = {.type = IPC_NETWORK_LOST, .vip = (uint16_t)vip};

    for (unsigned i = 1; i < section->address_count; i++) {
        const unsigned index = section->address_first + i;
        struct address *address = &keeper->addresses[index];

        if (survey->has_network[index])
            address->had_network = true;
        else if (address->had_network &&
                 inspect_needs_network(section, &keeper->conf.addresses[index]))
            message.address = (uint16_t)i;
    }
    if (message.address != keeper->inspection.lost_networks[vip])
        engine_link_send(&keeper->engine, &message);
    keeper->inspection.lost_networks[vip] = message.address;
}

static void inspect_placement(struct keeper *keeper, unsigned vip)
{
    const struct ipc_message message = {
        .type = IPC_MISPLACED, .vip = (uint16_t)vip, .address = keeper->placement.misplaced[vip]};

    if (message.address != keeper->inspection.misplaced[vip])
        engine_link_send(&keeper->engine, &message);
    keeper->inspection.misplaced[vip] = message.address;
}

static bool has_further_addresses(const struct conf *conf)
{
    for (unsigned vip = 0; vip < conf->vip_count; vip++)
        if (conf->vips[vip].address_count > 1)
            return true;
    return false;
}

bool inspect_needs_network(const struct conf_vip *vip, const struct conf_address *address)
{
    return vip->interface[0] == '\0' || (!conf_is_routed(vip->interface) &&
                                         (address->family != AF_INET || address->prefix == 32));
}

void inspect_host(struct keeper *keeper)
{
    struct survey survey = {.conf = &keeper->conf};

    inspect_heartbeat_links(keeper);
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        inspect_placement(keeper, vip);
    if (!has_further_addresses(&keeper->conf) ||
        rtnetlink_dump_addresses(&keeper->netlink, AF_UNSPEC,
                                 NETLINK_VISITOR(visit_address, &survey)) < 0)
        return;
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        inspect_networks(keeper, vip, &survey);
}
