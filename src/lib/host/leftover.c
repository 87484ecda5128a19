// SPDX-License-Identifier: MIT
#include "host/leftover.h"

#include <linux/if_addr.h>
#include <sys/socket.h>

#define MAIN_ADDRESS "it is the interface's main address"

/* Returns the interface on which the keeper would put `address`, or 0. */
static unsigned find_own_link(const struct conf *conf, const struct host *host,
                              const struct conf_vip *vip, const struct conf_address *address)
{
    const unsigned routed = local_find_interface(address, host->routes, host->route_count);

    return vip->interface[0] == '\0' && routed != 0 ? routed : host_link_of_vip(host, conf, vip);
}

/* Returns the VIP of which `found` is a leftover, or nullptr. */
static const struct conf_vip *find_vip(const struct conf *conf, const struct host *host,
                                       const struct kernel_address *found)
{
    const struct kernel_link *link = host_find_link(host, found->ifindex);

    if (link == nullptr || found->valid_s != UINT32_MAX || found->mark == KERNEL_MARK)
        return nullptr;
    const struct conf_vip *vip = conf_find_vip(conf, &found->address, link->name);

    if (vip == nullptr || vip->pool != 0)
        return nullptr;
    return find_own_link(conf, host, vip, &found->address) == link->ifindex ? vip : nullptr;
}

bool leftover_matches(const struct conf *conf, const struct host *host,
                      const struct kernel_address *found)
{
    return find_vip(conf, host, found) != nullptr;
}

/* Returns true if an address that is not a VIP can stand in for `found` on its interface. A
 * link-local address cannot stand in for a global one. Unless `target` is nullptr, the address must
 * also have `target` in its network. */
static bool has_substitute(const struct conf *conf, const struct host *host,
                           const struct kernel_address *found, const struct conf_address *target)
{
    for (size_t i = 0; i < host->address_count; i++) {
        const struct kernel_address *other = &host->addresses[i];

        if (other->ifindex == found->ifindex && other->address.family == found->address.family &&
            other->scope <= found->scope && other->mark != KERNEL_MARK &&
            !conf_has_vip_address(conf, &other->address) &&
            (target == nullptr ||
             conf_same_network(&other->address, target, other->address.prefix)))
            return true;
    }
    return false;
}

/* Returns true if the interface's route to `target` would go with `found`. */
static bool provides_route(const struct conf *conf, const struct host *host,
                           const struct kernel_address *found, const struct conf_address *target)
{
    return found->address.prefix < conf_address_bits(&found->address) &&
           conf_same_network(&found->address, target, found->address.prefix) &&
           !has_substitute(conf, host, found, target);
}

/* The configuration has already refused a VIP that is a node's own address. */
static bool carries_heartbeats(const struct conf *conf, const struct host *host,
                               const struct kernel_address *found)
{
    for (unsigned node = 0; node < conf->node_count; node++)
        for (unsigned path = 0; path < conf->nodes[node].address_count; path++)
            if (provides_route(conf, host, found, &conf->nodes[node].addresses[path]))
                return true;
    return false;
}

/* Unless `conf` is nullptr, its leftovers do not count, because they are deleted first. */
static bool takes_others_along(const struct conf *conf, const struct host *host,
                               const struct kernel_address *found)
{
    for (size_t i = 0; i < host->address_count; i++)
        if (kernel_address_is_secondary_of(&host->addresses[i], found) &&
            (conf == nullptr || !leftover_matches(conf, host, &host->addresses[i])))
            return true;
    return false;
}

/* keepalived adds an IPv4 address with the configured prefix length, and an IPv6 address without
 * duplicate address detection. */
static bool looks_like_keepalived(const struct conf *conf, const struct conf_vip *vip,
                                  const struct kernel_address *found)
{
    if (found->address.family == AF_INET6)
        return (found->flags & IFA_F_NODAD) != 0;
    for (unsigned i = 0; i < vip->address_count; i++) {
        const struct conf_address *address = &conf->addresses[vip->address_first + i];

        if (conf_address_equal(address, &found->address))
            return address->prefix == found->address.prefix;
    }
    return false;
}

/* Returns what the host would certainly lose with `found`. `conf` is for takes_others_along(). */
static const char *find_loss(const struct conf *conf, const struct host *host,
                             const struct kernel_address *found)
{
    const unsigned uplink =
        found->address.family == AF_INET ? host->default_ifindex_ipv4 : host->default_ifindex_ipv6;

    if (takes_others_along(conf, host, found))
        return "it is the primary address of its network, and other addresses would go with it";
    if (found->is_route_source)
        return "a route has it as its source address, and would go with it";
    return found->ifindex == uplink && host_is_main_address(host, found) ? MAIN_ADDRESS : nullptr;
}

const char *leftover_why_needed(const struct conf *conf, const struct host *host,
                                const struct kernel_address *found)
{
    const struct kernel_link *link = host_find_link(host, found->ifindex);
    const struct conf_vip *vip =
        conf_find_vip(conf, &found->address, link != nullptr ? link->name : "");
    const char *loss = find_loss(conf, host, found);

    if (vip == nullptr)
        return loss;
    if (!has_substitute(conf, host, found, nullptr))
        return "the interface has no other address of that family";
    if (loss != nullptr)
        return loss;
    if (carries_heartbeats(conf, host, found))
        return "heartbeats need the route to its network";
    if (vip->interface[0] == '\0' &&
        provides_route(conf, host, found, &conf->addresses[vip->address_first]))
        return "the VIP would have no interface without the route to its network";
    if (host_is_main_address(host, found))
        return MAIN_ADDRESS;
    if (provides_route(conf, host, found, &found->address) &&
        !looks_like_keepalived(conf, vip, found))
        return "it is the only address in its network, and keepalived would add it differently";
    return nullptr;
}

const char *leftover_why_needed_alone(const struct conf *conf, const struct host *host,
                                      const struct kernel_address *found)
{
    const struct kernel_link *link = host_find_link(host, found->ifindex);
    const char *loss = find_loss(nullptr, host, found);

    /* An interface without neighbours, such as kube-ipvs0, needs no address of its own. */
    if (loss != nullptr || conf == nullptr || (link != nullptr && link->isolated))
        return loss;
    return leftover_why_needed(conf, host, found);
}
