// SPDX-License-Identifier: MIT
/*
 * Checks the VIPs' interfaces: their state, routes and MTU, and network managers that may remove a
 * VIP.
 */
#include "facts/model.h"

#include "conf/routed.h"
#include "host/rtnetlink.h"
#include "text/buffer.h"

#include <linux/rtnetlink.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

/* The largest datagram [SPEC D2] with the headers of UDP and IPv6. */
#define MTU_NEEDED 1448

static struct advice_text advise_interface(const struct doctor *doctor, const char *name)
{
    return doctor_advise_setting(doctor, "interface", "VIPGOSSIP_INTERFACE", name);
}

static void say_no_interface(const struct doctor *doctor, const struct conf_vip *vip,
                             struct doctor_line *line)
{
    doctor_say(line, DOCTOR_FAIL, "%s %s: no connected network on this host contains %s",
               vip->pool != 0 ? "pool" : "VIP", conf_vip_section_name(&doctor->conf, vip),
               CONF_ADDRESS_STRING(&doctor->conf.addresses[vip->address_first]));
    doctor_remedy(line,
                  "If the address is wrong, correct it in %s on every node ('ip route' lists this "
                  "host's networks). If it is right, give this host an address in that network%s; "
                  "set %s only if a router sends the address there",
                  advice_configuration(doctor->status),
                  doctor->status->environment ? "" : ", or leave this node out of its `nodes`",
                  advise_interface(doctor, "NAME").text);
}

/* Returns the bridge or bond that the interface is a port of, or nullptr. */
static const struct kernel_link *find_master(const struct host *host,
                                             const struct kernel_link *link)
{
    const struct kernel_link *master = host_find_link(host, link->master);

    return master != nullptr && kernel_is_switch(master->kind) ? master : nullptr;
}

/* Returns " && ip route replace default via 10.0.0.254 dev br0" if the default route uses `link`,
 * or else "". */
static struct advice_text format_route_command(const struct kernel_link *link, const char *to)
{
    struct conf_address gateway = {};
    struct netlink netlink;

    if (netlink_open(&netlink, NETLINK_ROUTE) == 0)
        gateway = host_find_gateway(&netlink, AF_INET, link->ifindex);
    netlink_close(&netlink);
    if (gateway.family == 0)
        return (struct advice_text){""};
    return advice_format(" && ip route replace default via %s dev %s",
                         CONF_ADDRESS_STRING(&gateway), to);
}

/* Returns whether the address must move to the bridge. Of the IPv6 addresses, only the node's own
 * must; the bridge autoconfigures the others. */
static bool belongs_on_bridge(const struct doctor *doctor, const struct conf_address *address)
{
    if (address->family == AF_INET)
        return doctor_find_vip(doctor, address) == nullptr;
    return doctor->self >= 0 && conf_node_has_address(&doctor->conf.nodes[doctor->self], address);
}

/* Writes the commands that move the host's addresses from the port to its bridge, or "". */
static void write_move_commands(const struct doctor *doctor, const struct kernel_link *link,
                                const struct kernel_link *master, char *commands, size_t size)
{
    commands[0] = '\0';
    EACH_HOST_ADDRESS (address, doctor) {
        const char *text = CONF_NETWORK_STRING(&address->address);

        if (address->ifindex != link->ifindex || !belongs_on_bridge(doctor, &address->address))
            continue;
        (void)buffer_append_whole(commands, size,
                                  " && ip address del %s dev %s && ip address add %s dev %s", text,
                                  link->name, text, master->name);
    }
}

/* Reports an interface that is a port of a bridge or bond. The remedy has up to two steps: move the
 * host's address, which is unreachable on the port, and correct any VIP that names the port. */
static void say_port(const struct doctor *doctor, const struct kernel_link *link,
                     const struct kernel_link *master, struct doctor_line *line)
{
    char moves[320];
    char setting[2 * sizeof(struct advice_text) + 16] = "";
    bool is_named = false;

    doctor_say(line, DOCTOR_FAIL, "%s is a port of %s, so addresses on it are unreachable",
               link->name, master->name);
    write_move_commands(doctor, link, master, moves, sizeof(moves));
    EACH_CONF_VIP (vip, doctor)
        is_named = is_named || strcmp(vip->interface, link->name) == 0;
    if (is_named || moves[0] == '\0')
        (void)snprintf(setting, sizeof(setting), "%s, then %s",
                       advise_interface(doctor, master->name).text,
                       advice_apply(doctor->status, ADVICE_HERE).text);
    if (moves[0] == '\0')
        doctor_remedy(line, "Set %s", setting);
    else
        doctor_remedy(
            line,
            "Run 'ip link set %s up%s%s', and make that permanent in the network configuration%s%s",
            master->name, moves, format_route_command(link, master->name).text,
            is_named ? "; also set " : "", setting);
}

static void check_link(const struct doctor *doctor, const char *name, struct doctor_line *line)
{
    const struct kernel_link *link = host_find_link_named(&doctor->host, name);
    const struct kernel_link *master = link != nullptr ? find_master(&doctor->host, link) : nullptr;

    if (link == nullptr) {
        doctor_say(line, DOCTOR_FAIL, "there is no interface %s", name);
        doctor_remedy(line, "Correct the interface in %s ('ip link' lists them)",
                      advice_configuration(doctor->status));
    } else if (!link->up) {
        doctor_say(line, DOCTOR_FAIL, "%s is down", name);
        doctor_remedy(line, "Run 'ip link set %s up', and restore its static routes", name);
    } else if (!link->carrier) {
        doctor_say(line, DOCTOR_FAIL, "%s has no carrier", name);
        doctor_remedy(line,
                      "Check its cable and the switch port; 'ip link show %s' shows LOWER_UP when "
                      "it has a carrier",
                      name);
    } else if (master != nullptr) {
        say_port(doctor, link, master, line);
    } else if (conf_is_routed(name)) {
        doctor_say(line, DOCTOR_OK,
                   "%s is up; a routing daemon or cloud hook must route its VIPs here", name);
    } else if (!link->ethernet) {
        doctor_say(line, DOCTOR_WARN, "%s is not Ethernet, so a failover cannot be announced on it",
                   name);
        doctor_remedy(line,
                      "Put the VIP on another interface, or route its traffic on %s to the holder",
                      name);
    } else {
        doctor_say(line, DOCTOR_OK, "%s is up", name);
    }
}

void doctor_interface(const struct doctor *doctor, struct doctor_line *line)
{
    uint8_t reported_pool = 0;

    EACH_CONF_VIP (vip, doctor) {
        if (doctor_vip_interface(doctor, vip)[0] != '\0' || !doctor_is_candidate(doctor, vip) ||
            (vip->pool != 0 && vip->pool == reported_pool))
            continue;
        say_no_interface(doctor, vip, line);
        reported_pool = vip->pool;
    }
    doctor_each_interface(doctor, 0, line, check_link);
}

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

/* Notes a detour unless `to` is reached by an interface that has an address in its network. */
static void look_up_route(struct doctor *doctor, struct netlink *netlink,
                          const struct conf_address *to)
{
    const struct host *host = &doctor->host;
    struct doctor_detour found = {.to = *to};

    EACH_HOST_ADDRESS (own, doctor) {
        const struct kernel_link *link = host_find_link(host, own->ifindex);

        if (link == nullptr || !link->carrier || link->master != 0 || own->scope >= RT_SCOPE_LINK ||
            !local_network_contains(&own->address, to))
            continue;
        const unsigned egress = RTNETLINK_PATH(netlink, .from = own->address, .to = *to).ifindex;

        if (egress == own->ifindex || egress <= KERNEL_LOOPBACK ||
            (found.actual != nullptr && found.actual->ifindex == own->ifindex))
            return;
        found.expected = link;
        found.actual = host_find_link(host, egress);
    }
    if (found.actual != nullptr)
        doctor->detour = found;
}

void doctor_find_detour(struct doctor *doctor)
{
    const struct conf *conf = &doctor->conf;
    struct netlink netlink;

    if (netlink_open(&netlink, NETLINK_ROUTE) == 0) {
        /* A held VIP is local, so two adjacent addresses stand for its clients. */
        for (unsigned i = 0; i < 2U * conf->address_count; i++) {
            struct conf_address client = conf->addresses[i / 2];

            client.bytes[client.family == AF_INET ? 3 : 15] ^= (uint8_t)(1 + i % 2);
            look_up_route(doctor, &netlink, &client);
        }
        for (unsigned i = 0; i < conf->node_count; i++)
            for (unsigned path = 0; path < conf->nodes[i].address_count; path++)
                look_up_route(doctor, &netlink, &conf->nodes[i].addresses[path]);
    }
    netlink_close(&netlink);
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

void doctor_mtu(const struct doctor *doctor, struct doctor_line *line)
{
    const struct conf_node *self = &doctor->conf.nodes[doctor->self];

    EACH_HOST_ADDRESS (address, doctor) {
        const struct kernel_link *link = host_find_link(&doctor->host, address->ifindex);

        if (link == nullptr || !conf_node_has_address(self, &address->address))
            continue;
        if (link->mtu >= MTU_NEEDED) {
            doctor_say(line, DOCTOR_OK, "%u on %s", (unsigned)link->mtu, link->name);
            continue;
        }
        doctor_say(line, DOCTOR_WARN,
                   "the MTU is %u on %s, so large heartbeats are fragmented, and firewalls often "
                   "drop fragments",
                   (unsigned)link->mtu, link->name);
        doctor_remedy(line, "Run 'ip link set %s mtu 1500' if the network supports it", link->name);
    }
    if (line->detail[0] == '\0')
        doctor_say(line, DOCTOR_SKIP, "this host has none of the node's addresses");
}

/* Returns whether networkd keeps foreign addresses on this link. The last setting in the link's
 * file and its drop-ins wins. */
static bool networkd_spares_foreign(const struct doctor *doctor, const char *state, char *file,
                                    size_t size)
{
    char dropins[2048] = "";
    char all[2048 + DOCTOR_PATH_MAX];
    char text[DOCTOR_FILE_MAX];
    char value[32];
    bool ret = false;
    char *rest = nullptr;

    (void)doctor_find_value(state, "NETWORK_FILE", file, size);
    (void)doctor_find_value(state, "NETWORK_FILE_DROPINS", dropins, sizeof(dropins));
    (void)snprintf(all, sizeof(all), "%s %s", file, dropins);
    for (char *path = strtok_r(all, " \"", &rest); path != nullptr;
         path = strtok_r(nullptr, " \"", &rest)) {
        (void)doctor_read(doctor, text, sizeof(text), "%s", path);
        if (doctor_find_value(text, "KeepConfiguration", value, sizeof(value)) && value[0] != '\0')
            ret = doctor_is_yes(value);
    }
    return ret;
}

/* Adds a finding and returns true if networkd manages the link. */
static bool check_networkd(const struct doctor *doctor, const struct kernel_link *link,
                           struct doctor_line *line)
{
    char state[4096];
    char value[32];
    char file[256] = "";

    if (!doctor_read(doctor, state, sizeof(state), "/run/systemd/netif/links/%u", link->ifindex) ||
        !doctor_find_value(state, "ADMIN_STATE", value, sizeof(value)) ||
        (strcmp(value, "configured") != 0 && strcmp(value, "configuring") != 0))
        return false;
    if (networkd_spares_foreign(doctor, state, file, sizeof(file))) {
        doctor_say(line, DOCTOR_OK, "systemd-networkd manages %s and keeps foreign addresses",
                   link->name);
        return true;
    }
    doctor_say(line, DOCTOR_WARN,
               "systemd-networkd manages %s, and 'networkctl reconfigure' briefly removes the VIPs",
               link->name);
    doctor_remedy(
        line,
        "Add '[Network]' and 'KeepConfiguration=yes' to /etc/systemd/network/%s.d/vipgossip.conf, "
        "then run 'networkctl reload' (this also keeps expired DHCP addresses)",
        basename(file));
    return true;
}

static bool check_network_manager(const struct doctor *doctor, const struct kernel_link *link,
                                  struct doctor_line *line)
{
    char state[4096];
    char uuid[64];

    if (!doctor_read(doctor, state, sizeof(state), "/run/NetworkManager/devices/%u",
                     link->ifindex) ||
        !doctor_find_value(state, "connection-uuid", uuid, sizeof(uuid)) || uuid[0] == '\0')
        return false;
    doctor_say(line, DOCTOR_WARN,
               "NetworkManager manages %s, and reapplying its connection briefly removes the VIPs",
               link->name);
    doctor_remedy(line, "Use %s before 'nmcli device reapply %s' or 'nmcli connection up'",
                  doctor_quote(doctor, RUN_TOOL("drain --wait 10s")).text, link->name);
    return true;
}

static void check_managers(const struct doctor *doctor, const char *name, struct doctor_line *line)
{
    const struct kernel_link *link = host_find_link_named(&doctor->host, name);
    char state[4096];
    char value[64];

    if (link == nullptr)
        return;
    bool found = check_networkd(doctor, link, line);
    found = check_network_manager(doctor, link, line) || found;
    if (doctor_read(doctor, state, sizeof(state), "/run/network/ifstate") &&
        doctor_find_value(state, name, value, sizeof(value)) && value[0] != '\0') {
        doctor_say(line, DOCTOR_OK, "ifupdown manages %s; 'ifdown %s' also removes the VIPs", name,
                   name);
        found = true;
    }
    if (doctor_find_process(doctor, "dhcpcd") != 0) {
        doctor_say(line, DOCTOR_OK, "dhcpcd is running, and removes only its own addresses");
        found = true;
    }
    if (!found)
        doctor_say(line, DOCTOR_OK, "no network manager detected for %s", name);
}

void doctor_manager(const struct doctor *doctor, struct doctor_line *line)
{
    doctor_each_interface(doctor, 0, line, check_managers);
    if (line->detail[0] == '\0')
        doctor_say(line, DOCTOR_SKIP, "no VIP's interface is known");
}
