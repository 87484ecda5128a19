// SPDX-License-Identifier: MIT
#include "checks/interface.h"

#include "conf/routed.h"
#include "facts/cluster.h"
#include "facts/host.h"
#include "findings/remedy.h"
#include "status/network.h"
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
    doctor_advise(
        line, "%s",
        advice_for_no_network(doctor->status, ADVICE_HERE, advise_interface(doctor, "NAME").text)
            .text);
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

/* Returns whether the address must move from the port to its bridge. Of the IPv6 addresses, only
 * the node's own must; the bridge autoconfigures the others. */
static bool must_move(const struct doctor *doctor, const struct kernel_link *port,
                      const struct kernel_address *own)
{
    if (own->ifindex != port->ifindex)
        return false;
    if (own->address.family == AF_INET)
        return doctor_find_vip(doctor, &own->address) == nullptr;
    return doctor->self >= 0 &&
           conf_node_has_address(&doctor->conf.nodes[doctor->self], &own->address);
}

#define MOVES_BYTES 4096

/* Writes the commands that move the host's addresses from the port to its bridge, or "". They
 * delete backwards, because a primary address would take its secondary ones along. */
static void write_move_commands(const struct doctor *doctor, const struct kernel_link *link,
                                const struct kernel_link *master, char ret[static MOVES_BYTES])
{
    const struct kernel_address *all = doctor->host.addresses;
    bool fits = true;

    ret[0] = '\0';
    for (size_t i = doctor->host.address_count; i-- > 0;)
        if (must_move(doctor, link, &all[i]))
            fits &= buffer_append_whole(ret, MOVES_BYTES, " && ip address del %s dev %s",
                                        CONF_NETWORK_STRING(&all[i].address), link->name);
    EACH_HOST_ADDRESS (own, doctor)
        if (must_move(doctor, link, own))
            fits &= buffer_append_whole(ret, MOVES_BYTES, " && ip address add %s dev %s",
                                        CONF_NETWORK_STRING(&own->address), master->name);
    if (!fits) /* a part of the commands would lose addresses */
        ret[0] = '\0';
}

/* Reports an interface that is a port of a bridge or bond. The remedy has up to two steps: move the
 * host's address, which is unreachable on the port, and correct any VIP that names the port. */
static void say_port(const struct doctor *doctor, const struct kernel_link *link,
                     const struct kernel_link *master, struct doctor_line *line)
{
    char moves[MOVES_BYTES];
    char setting[2 * sizeof(struct advice_text) + 16] = "";
    bool is_named = false;

    doctor_say(line, DOCTOR_FAIL, "%s is a port of %s, so addresses on it are unreachable",
               link->name, master->name);
    write_move_commands(doctor, link, master, moves);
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
        doctor_advise(line, "%s; 'ip link' lists the interfaces",
                      advice_for_missing_link(doctor->status, ADVICE_HERE).text);
    } else if (!link->up) {
        doctor_say(line, DOCTOR_FAIL, "%s is down", name);
        doctor_advise(line, "%s", advice_for_down_link(name, ADVICE_HERE).text);
    } else if (!link->carrier) {
        doctor_say(line, DOCTOR_FAIL, "%s has no carrier", name);
        doctor_advise(line, "%s", ADVICE_NO_CARRIER);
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
