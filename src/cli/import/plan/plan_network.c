// SPDX-License-Identifier: MIT
/*
 * The settings that depend on the hosts' networks: heartbeat interfaces, and whether a VIP is
 * routed. The files say little about networks, so import also inspects the host that it runs on.
 */
#include "plan/steps.h"

#include "conf/routed.h"

#include <string.h>

/* An ordered set of interface names. */
struct links {
    const char *names[CONF_PATHS_MAX + 2 * VIPS_MAX];
    unsigned count;
};

/* Returns true if the instance has a unicast_peer address that can be used in `join`. */
static bool is_unicast(const struct instance *instance)
{
    for (const struct member *member = instance->peers; member != nullptr; member = member->next)
        if (member->is_address && !conf_address_is_link_local_v6(&member->value.ip))
            return true;
    return false;
}

static bool has_vip_on(const struct plan *plan, unsigned node, const char *interface)
{
    for (const struct plan_vip *vip = plan->vips; vip < plan->vips + plan->vip_count; vip++)
        if (vip->instances[node] != nullptr && strcmp(vip->devices[node], interface) == 0)
            return true;
    return false;
}

static void add_heartbeat_interface(struct plan *plan, const char *interface)
{
    if (value_is_among(plan->heartbeat_interfaces, plan->heartbeat_interface_count, interface))
        return;
    if (plan->heartbeat_interface_count < CONF_PATHS_MAX)
        plan->heartbeat_interfaces[plan->heartbeat_interface_count++] = interface;
    else
        note_add(plan->notes, &(struct note){.severity = NOTE_REVIEW},
                 "interface %.32s: heartbeats use at most %d interfaces. Make sure that "
                 "heartbeat_interface names one that reaches every host.",
                 interface, CONF_PATHS_MAX);
}

/* Makes sure that the nodes can discover each other. Without `join`, they search only on the links
 * of the VIPs. */
static void plan_discovery(struct plan *plan, const struct plan_vip *vip, unsigned node)
{
    const struct instance *instance = vip->instances[node];
    const char *interface = plan_interface(plan, node, instance);
    const struct note what = {.severity = NOTE_REVIEW, .place = instance->place};

    if (is_unicast(instance))
        return;
    if (!value_is_interface(plan->arena, interface) || conf_is_routed(interface)) {
        if (conf_is_routed(vip->devices[node]))
            note_add(plan->notes, &what,
                     "%s is on lo, and the file does not say how the hosts reach each other. Set "
                     "join to "
                     "their addresses.",
                     vip->name);
        return;
    }
    if (!has_vip_on(plan, node, interface))
        add_heartbeat_interface(plan, interface);
    if (plan_sees_interface(plan, node, interface) &&
        !plan_has_host_address(plan, interface, AF_UNSPEC))
        note_add(plan->notes, &what,
                 "interface %.32s: this host has no address there, or only a link-local one, which "
                 "heartbeats cannot use. Give each host an address there, or set join to their "
                 "addresses in another network.",
                 interface);
}

/* Returns the position of an interface, or the count if it is not there. */
static unsigned find_link(const struct links *links, const char *name)
{
    unsigned i = 0;

    while (i < links->count && strcmp(links->names[i], name) != 0)
        i++;
    return i;
}

static void add_link(struct plan *plan, struct links *links, const char *name)
{
    if (name != nullptr && value_is_interface(plan->arena, name) && !conf_is_routed(name) &&
        find_link(links, name) == links->count)
        links->names[links->count++] = name;
}

static void add_vip_links(struct plan *plan, struct links *links, unsigned node, int family)
{
    for (const struct plan_vip *vip = plan->vips; vip < plan->vips + plan->vip_count; vip++)
        if ((vip->addresses[0].value.ip.family == AF_INET6) == (family == AF_INET6))
            add_link(plan, links,
                     vip->instances[node] != nullptr ? vip->devices[node] : vip->interface);
}

/*
 * Makes sure that heartbeats use VRRP's interfaces, the only ones known to reach the other hosts.
 * The daemon uses the first CONF_PATHS_MAX of: heartbeat_interface, the links of IPv4 VIPs, those
 * of IPv6 VIPs, and the routes to `join`. heartbeat_interface is set only if necessary.
 */
static void retain_vrrp_links(struct plan *plan, unsigned node)
{
    struct links all = {.count = 0}, vrrp = {.count = 0};
    unsigned used = 0;

    for (unsigned i = 0; i < plan->heartbeat_interface_count; i++)
        add_link(plan, &all, plan->heartbeat_interfaces[i]);
    add_vip_links(plan, &all, node, AF_INET);
    add_vip_links(plan, &all, node, AF_INET6);
    for (const struct plan_vip *vip = plan->vips; vip < plan->vips + plan->vip_count; vip++) {
        const struct instance *instance = vip->instances[node];

        /* Skip unicast instances of a closed cluster: it uses the nodes' listed addresses. */
        if (instance != nullptr && (plan->join_count > 0 || !is_unicast(instance)))
            add_link(plan, &vrrp, plan_interface(plan, node, instance));
    }
    for (unsigned i = 0; i < vrrp.count; i++) {
        add_link(plan, &all, vrrp.names[i]);
        used += find_link(&all, vrrp.names[i]) < CONF_PATHS_MAX ? 1 : 0;
    }
    if (vrrp.count > CONF_PATHS_MAX && used > 0) {
        note_add(plan->notes, &(struct note){.severity = NOTE_INFO},
                 "heartbeats use only %s, %s, %s and %s. If a host is on none of these networks, "
                 "set heartbeat_interface to interfaces that reach every host.",
                 all.names[0], all.names[1], all.names[2], all.names[3]);
        return;
    }
    for (unsigned i = 0; used < vrrp.count && i < vrrp.count; i++)
        add_heartbeat_interface(plan, vrrp.names[i]);
}

/* Returns true if the VRRP settings imply that the other hosts are on the VIP's link. */
static bool is_link_shared(struct plan *plan, const struct plan_vip *vip, unsigned node)
{
    const struct instance *instance = vip->instances[node];

    for (const struct member *member = instance->peers; member != nullptr; member = member->next)
        if (member->is_address && plan_is_on_link(plan, vip->devices[node], &member->value))
            return true;
    return !is_unicast(instance) &&
           strcmp(vip->devices[node], plan_interface(plan, node, instance)) == 0;
}

/* Warns of a VIP that may be a hosting provider's floating IP. Standbys verify a VIP by ARP, and
 * would report such an address as unreachable. */
static void note_floating(struct plan *plan, const struct plan_vip *vip, unsigned node)
{
    const struct value_address *address = &vip->addresses[0].value;
    const char *device = vip->devices[node];

    if (!plan_sees_interface(plan, node, device) || value_has_network(address) ||
        conf_address_is_link_local_v6(&address->ip) || vip->mac != nullptr ||
        !plan_has_host_address(plan, device, address->ip.family) ||
        plan_is_on_link(plan, device, address) || is_link_shared(plan, vip, node))
        return;
    note_add(plan->notes, REVIEW_OF(vip),
             "%s is outside the networks of %s. If a provider or a router routes it to the "
             "holder, set interface = \"lo\"; otherwise status reports it as unreachable. If the "
             "hosts share that link and ARP moves the address, change nothing.",
             address->text, device);
}

/* Warns of an IPv4 prefix on lo: under keepalived, the holder answers for the whole subnet. */
static void note_local_networks(struct plan *plan, const struct plan_vip *vip)
{
    for (unsigned i = 0; i < vip->address_count; i++) {
        const struct value_address *address = &vip->addresses[i].value;

        if (address->ip.family == AF_INET && value_has_network(address))
            note_add(plan->notes, REVIEW_OF(vip),
                     "%s/%u on lo: under keepalived the holder answers for the whole network, in "
                     "the result for this address only. Add the others that clients use.",
                     address->text, address->prefix);
    }
}

void plan_networks(struct plan *plan)
{
    for (const struct plan_vip *vip = plan->vips; vip < plan->vips + plan->vip_count; vip++) {
        EACH_BIT (node, vip->candidates) {
            plan_discovery(plan, vip, node);
            if (conf_is_routed(vip->devices[node]))
                note_local_networks(plan, vip);
            else
                note_floating(plan, vip, node);
        }
    }
    for (unsigned node = 0; node < plan->node_count; node++)
        retain_vrrp_links(plan, node);
}
