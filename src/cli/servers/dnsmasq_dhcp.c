// SPDX-License-Identifier: MIT
/*
 * dnsmasq serves a dhcp-range on the interface that has an address in its network, and takes the
 * network's size from that address. A VIP is a /32 or /128. For IPv4, a netmask in the range makes
 * up for that. For IPv6 no option does, so the host needs an address of its own.
 */
#include "dnsmasq.h"

#include "common/bits.h"

#include <fnmatch.h>
#include <stdio.h>
#include <sys/socket.h>

/* Returns true if dnsmasq listens on the VIP, but not on the host's own address beside it. */
static bool listens_on_vip_only(const struct server *server, const struct conf_address *vip,
                                const struct kernel_address *own)
{
    const struct dnsmasq_options *options = &server->options;
    const struct kernel_link *link = host_find_link(server->review->host, own->ifindex);

    if (link != NULL && dnsmasq_options_have_interface(options, link->name))
        return false;
    return dnsmasq_options_have_address(options, vip) &&
           !dnsmasq_options_have_address(options, &own->address);
}

/* Reports an IPv4 range that dnsmasq could not serve on the VIP, and then returns true. */
static bool review_ipv4(const struct server *server, const struct dnsmasq_range *range,
                        const struct conf_address *vip)
{
    static const struct conf_address ones = {.family = AF_INET, .bytes = {255, 255, 255, 255}};
    const struct kernel_address *own = dnsmasq_find_own(server->review, vip);
    const unsigned prefix = own != NULL ? own->address.prefix : vip->prefix;
    const struct conf_address netmask = conf_network_bound(ones, prefix, false);
    struct conf_address end;
    char problem[REVIEW_TEXT_MAX];
    char remedy[REVIEW_TEXT_MAX];

    if (range->has_netmask || !conf_same_network(&range->start, vip, prefix))
        return false;
    if (own != NULL && !listens_on_vip_only(server, vip, own))
        return false;
    /* dnsmasq refuses to start if the range does not fit into the network of its netmask. */
    if (conf_address_parse(range->end, &end) && !conf_same_network(&end, vip, prefix))
        return false;
    (void)snprintf(problem, sizeof(problem),
                   "%s will refuse DHCP leases, because it takes its netmask from the VIP %s, "
                   "which is added as a /32",
                   server->name, CONF_ADDRESS_STRING(vip));
    (void)snprintf(remedy, sizeof(remedy),
                   "On every node, insert the netmask in dhcp-range, as in %s,%s,%s, and restart "
                   "%s where it runs",
                   CONF_ADDRESS_STRING(&range->start), range->end, CONF_ADDRESS_STRING(&netmask),
                   server->name);
    server->review->report(server->review->arg, problem, remedy);
    return true;
}

static bool is_range_of(const struct dnsmasq_range *range, const struct conf_address *vip,
                        const char *interface)
{
    if (range->constructor[0] == '\0')
        return conf_same_network(&range->start, vip, range->start.prefix);
    return vip->family == AF_INET6 && !conf_address_is_link_local_v6(vip) &&
           vip->prefix <= range->start.prefix &&
           (interface[0] == '\0' || fnmatch(range->constructor, interface, 0) == 0);
}

/* Reports an IPv6 range that dnsmasq could not serve on the VIP, and then returns true. */
static bool review_ipv6(const struct server *server, const struct dnsmasq_range *range,
                        const struct conf_address *vip, const char *interface)
{
    const struct conf_address network = conf_network_bound(*vip, range->start.prefix, false);
    char problem[REVIEW_TEXT_MAX];
    char remedy[REVIEW_TEXT_MAX];

    if (!is_range_of(range, vip, interface) || dnsmasq_find_own(server->review, vip) != NULL)
        return false;
    (void)snprintf(problem, sizeof(problem),
                   "%s will not advertise the prefix of the VIP %s or give DHCPv6 leases there, "
                   "because the VIP is added as a /128",
                   server->name, CONF_ADDRESS_STRING(vip));
    (void)snprintf(remedy, sizeof(remedy),
                   "Give each node its own static address in %s/%u; %s then advertises a standby "
                   "as a router too, so run it only on the holder unless the standbys can route",
                   CONF_ADDRESS_STRING(&network), range->start.prefix, server->name);
    server->review->report(server->review->arg, problem, remedy);
    return true;
}

/* Reports the range once, for the first VIP that it depends on. */
static void review_range(const struct server *server, const struct dnsmasq_range *range)
{
    const struct conf *conf = server->review->conf;

    EACH_BIT (slot, server->review->vips) {
        const struct conf_vip *vip = &conf->vips[slot];

        for (unsigned i = 0; i < vip->address_count; i++) {
            const struct conf_address *address = &conf->addresses[vip->address_first + i];
            const bool is_reported = range->start.family == AF_INET
                                         ? review_ipv4(server, range, address)
                                         : review_ipv6(server, range, address, vip->interface);

            if (is_reported)
                return;
        }
    }
}

void dnsmasq_review_dhcp(const struct server *server)
{
    for (unsigned i = 0; i < server->options.range_count; i++)
        review_range(server, &server->options.ranges[i]);
}
