// SPDX-License-Identifier: MIT
#include "checks/route.h"

#include "conf/routed.h"
#include "facts/cluster.h"
#include "facts/host.h"
#include "status/network.h"

#include <string.h>
#include <sys/socket.h>

/* Returns whether the keeper adds a route for the address's network. */
static bool adds_network_route(const struct conf_vip *vip, const struct conf_address *address)
{
    return vip->interface[0] != '\0' && address->family == AF_INET && address->prefix < 32;
}

static void say_not_a_host_address(const struct conf_vip *vip, const struct conf_address *address,
                                   const struct local_route *route, struct doctor_line *line)
{
    char network[CONF_ADDRESS_TEXT];

    doctor_say(line, DOCTOR_FAIL, "%s of VIP %s is the network or broadcast address of %s",
               CONF_ADDRESS_STRING(address), vip->name,
               conf_address_text(&route->network, true, network));
    doctor_remedy(line, "Give VIP \"%s\" a host address in %s", vip->name, network);
}

static void say_detour(const struct doctor_detour *detour, struct doctor_line *line)
{
    char text[CONF_ADDRESS_TEXT];

    if (detour->expected == nullptr)
        return;
    doctor_say(line, DOCTOR_WARN,
               "the route to %s leaves by %s, although its network is on %s, so heartbeats and "
               "replies to clients may be lost",
               conf_address_text(&detour->to, false, text), detour->actual->name,
               detour->expected->name);
    doctor_remedy(line,
                  "If %s is a VPN, exclude this network from its routes (see 'ip route get %s' and "
                  "'ip rule')",
                  detour->actual->name, text);
}

/* A host that has never had a default route may serve only its own networks. */
static void check_default_routes(const struct doctor *doctor, struct doctor_line *line)
{
    const struct snapshot_list *lost = &doctor->status->lost_default_routes;

    for (size_t i = 0; i < lost->count; i++) {
        doctor_say(line, DOCTOR_WARN, "this host " ADVICE_LOST_ROUTE, lost->items[i]);
        doctor_remedy(line, "To restore it, " ADVICE_RESTORE_ROUTE);
    }
}

/* The daemon adds a VIP's routes only on the holder, so a standby would find out too late. */
static void check_route_interfaces(const struct doctor *doctor, const struct conf_vip *vip,
                                   struct doctor_line *line)
{
    for (unsigned i = 0; i < vip->route_count; i++) {
        const struct conf_route *route = &doctor->conf.routes[vip->route_first + i];
        const struct kernel_link *link = host_find_link_named(&doctor->host, route->interface);

        if (route->interface[0] == '\0' || (link != nullptr && link->up))
            continue;
        doctor_say(line, DOCTOR_WARN, "the route %s of VIP %s cannot be added here: %s %s",
                   CONF_ROUTE_STRING(route), vip->name, route->interface,
                   link != nullptr ? "is down" : "does not exist");
        doctor_remedy(line, "Bring %s up, or correct the route in %s", route->interface,
                      advice_configuration(doctor->status));
    }
}

void doctor_route(const struct doctor *doctor, struct doctor_line *line)
{
    const struct host *host = &doctor->host;
    char text[CONF_ADDRESS_TEXT];
    unsigned count = 0;
    bool any_routed = false;

    say_detour(&doctor->detour, line);
    check_default_routes(doctor, line);
    EACH_CONF_VIP (vip, doctor) {
        const char *name = doctor_vip_interface(doctor, vip);

        if (doctor_is_candidate(doctor, vip))
            check_route_interfaces(doctor, vip, line);
        if (conf_is_routed(vip->interface)) {
            any_routed = true;
            continue;
        }
        if (name[0] == '\0')
            continue;
        EACH_VIP_ADDRESS (address, doctor, vip) {
            const struct local_route *route =
                local_find_route(address, host->routes, host->route_count);
            const struct kernel_link *link =
                route != nullptr ? host_find_link(host, route->ifindex) : nullptr;

            count++;
            if (route != nullptr && conf_address_is_non_host(address, route->network.prefix))
                say_not_a_host_address(vip, address, route, line);
            if (link == nullptr && adds_network_route(vip, address))
                continue;
            if (link != nullptr && (vip->interface[0] == '\0' || strcmp(link->name, name) == 0))
                continue; /* without `interface`, each address goes where its route is */
            doctor_say(line, DOCTOR_WARN, "%s of VIP %s is placed on %s, but %s%s",
                       conf_address_text(address, false, text), vip->name, name,
                       link != nullptr ? "its network is on " : "no connected network contains it",
                       link != nullptr ? link->name : "");
            doctor_remedy(line,
                          "Unless the address is routed there, correct the interface or address of "
                          "VIP \"%s\" (see 'ip route get %s')",
                          vip->name, text);
        }
    }
    if (count > 0)
        doctor_say(line, DOCTOR_OK, "a connected network contains the address%s of every VIP%s",
                   count == 1 ? "" : "es", any_routed ? " that is not routed" : "");
    else if (any_routed)
        doctor_say(line, DOCTOR_OK, "a routed VIP needs no connected network");
    else
        doctor_say(line, DOCTOR_SKIP, "no VIP's interface is known");
}
