// SPDX-License-Identifier: MIT
#include "checks/sysctl.h"

#include "conf/routed.h"
#include "facts/files.h"
#include "facts/host.h"
#include "status/network.h"

#include <linux/rtnetlink.h>
#include <string.h>
#include <sys/socket.h>

/* Adds a finding if there was no VIP of that family with a known interface to check. */
static void say_if_unchecked(const struct doctor *doctor, uint8_t family, struct doctor_line *line)
{
    if (line->detail[0] != '\0')
        return;
    if (!doctor_has_family(doctor, family))
        doctor_say(line, DOCTOR_OK, "no VIP is an %s address", family == AF_INET ? "IPv4" : "IPv6");
    else
        doctor_say(line, DOCTOR_SKIP, "no VIP's interface is known");
}

/* Returns whether each VIP of the interface is in one of that interface's connected networks. */
static bool all_vips_are_on_link(const struct doctor *doctor, const char *interface)
{
    const struct host *host = &doctor->host;
    const struct kernel_link *link = host_find_link_named(host, interface);

    EACH_CONF_VIP (vip, doctor) {
        const unsigned routed = local_find_interface(&doctor->conf.addresses[vip->address_first],
                                                     host->routes, host->route_count);

        if (strcmp(doctor_vip_interface(doctor, vip), interface) == 0 &&
            (link == nullptr || routed != link->ifindex))
            return false;
    }
    return true;
}

/* Returns whether a VIP on this interface has, or would get, scope host. */
static bool has_scope_host(const struct doctor *doctor, const char *interface)
{
    const struct kernel_link *link = host_find_link_named(&doctor->host, interface);

    EACH_HOST_ADDRESS (address, doctor)
        if (link != nullptr && address->ifindex == link->ifindex &&
            address->scope == RT_SCOPE_HOST &&
            doctor_find_vip(doctor, &address->address) != nullptr)
            return true;
    return !doctor_has_own_ipv4(doctor, interface);
}

/* If the interface is lo, adds an "ok" finding and returns true. No client packets arrive on lo, so
 * its settings do not matter. */
static bool say_routed(const char *interface, struct doctor_line *line)
{
    if (!conf_is_routed(interface))
        return false;
    doctor_say(line, DOCTOR_OK, "any value works for a routed VIP");
    return true;
}

/* See arp_ignore() in net/ipv4/arp.c: 3 ignores addresses with scope host, and 2 requires the
 * sender and the VIP to share a network of the interface. */
static void visit_arp_ignore(const struct doctor *doctor, const char *interface,
                             struct doctor_line *line)
{
    const long value = doctor_read_sysctl(doctor, interface, "arp_ignore");

    if (say_routed(interface, line))
        return;
    if (value < 0) {
        doctor_say(line, DOCTOR_SKIP, "cannot read arp_ignore of %s", interface);
    } else if (value >= 8 || (value == 3 && has_scope_host(doctor, interface)) ||
               (value == 2 && !all_vips_are_on_link(doctor, interface))) {
        doctor_say(line, DOCTOR_FAIL,
                   "arp_ignore of %s is %ld, so this host does not answer ARP requests for a VIP",
                   interface, value);
        doctor_remedy(line,
                      "Run 'sysctl -w net.ipv4.conf.%s.arp_ignore=1 "
                      "net.ipv4.conf.all.arp_ignore=0', and correct the setting in /etc/sysctl.d",
                      advice_sysctl_name(interface).text);
    } else {
        doctor_say(line, DOCTOR_OK, "%ld on %s: ARP requests for a VIP are answered", value,
                   interface);
    }
    if (doctor_read_sysctl(doctor, interface, "drop_gratuitous_arp") > 0) {
        doctor_say(line, DOCTOR_WARN,
                   "drop_gratuitous_arp is on for %s, so after a failover this host keeps sending "
                   "to the former holder",
                   interface);
        doctor_remedy(line,
                      "Run 'sysctl -w net.ipv4.conf.%s.drop_gratuitous_arp=0 "
                      "net.ipv4.conf.all.drop_gratuitous_arp=0'",
                      advice_sysctl_name(interface).text);
    }
}

/* Returns a VIP on `interface` that lies in the network of `route`, if that route uses another
 * interface. Otherwise returns nullptr. */
static const struct conf_vip *find_vip_in_network(const struct doctor *doctor,
                                                  const char *interface,
                                                  const struct local_route *route)
{
    const struct kernel_link *link = host_find_link_named(&doctor->host, interface);

    EACH_CONF_VIP (vip, doctor) {
        if (strcmp(doctor_vip_interface(doctor, vip), interface) != 0 || link == nullptr ||
            link->ifindex == route->ifindex)
            continue;
        EACH_VIP_ADDRESS (address, doctor, vip)
            if (local_find_route(address, route, 1) != nullptr)
                return vip;
    }
    return nullptr;
}

/* By default Linux answers ARP on each interface for all of the host's addresses. The other nodes
 * allow for that, but clients may end up on the slower interface. */
static void visit_neighbours(const struct doctor *doctor, const char *interface,
                             struct doctor_line *line)
{
    for (size_t i = 0; i < doctor->host.route_count; i++) {
        const struct local_route *route = &doctor->host.routes[i];
        const struct conf_vip *vip = find_vip_in_network(doctor, interface, route);
        const struct kernel_link *other = host_find_link(&doctor->host, route->ifindex);

        if (route->network.family != AF_INET || vip == nullptr || other == nullptr ||
            !other->ethernet || doctor_read_sysctl(doctor, other->name, "arp_ignore") != 0)
            continue;
        doctor_say(line, DOCTOR_OK,
                   "%s also answers for VIP %s; 'sysctl -w net.ipv4.conf.%s.arp_ignore=1 "
                   "net.ipv4.conf.%s.arp_announce=2' would leave that to %s",
                   other->name, vip->name, advice_sysctl_name(other->name).text,
                   advice_sysctl_name(other->name).text, interface);
    }
}

void doctor_arp_ignore(const struct doctor *doctor, struct doctor_line *line)
{
    doctor_each_interface(doctor, AF_INET, line, visit_arp_ignore);
    doctor_each_interface(doctor, AF_INET, line, visit_neighbours);
    say_if_unchecked(doctor, AF_INET, line);
}

/* Returns whether an IPv4 VIP is permanently configured on an interface where the host does not
 * answer ARP for it. Addresses that vipgossip adds there have a lifetime, so they do not count. */
static bool has_permanent_silent_address(const struct doctor *doctor)
{
    EACH_HOST_ADDRESS (address, doctor)
        if (address->address.family == AF_INET && address->valid_s == UINT32_MAX &&
            doctor_is_silent_copy(doctor, address))
            return true;
    return false;
}

static void visit_arp_announce(const struct doctor *doctor, const char *interface,
                               struct doctor_line *line)
{
    const long value = doctor_read_sysctl(doctor, interface, "arp_announce");

    if (value < 0) {
        doctor_say(line, DOCTOR_SKIP, "cannot read arp_announce of %s", interface);
    } else if (value < 2 && !conf_is_routed(interface) && has_permanent_silent_address(doctor)) {
        doctor_say(line, DOCTOR_WARN,
                   "arp_announce of %s is %ld and another interface has a VIP, so ARP requests "
                   "from this standby may claim it",
                   interface, value);
        doctor_remedy(line, "Run 'sysctl -w net.ipv4.conf.all.arp_announce=2'");
    } else {
        doctor_say(line, DOCTOR_OK,
                   "%ld on %s: any value works, because vipgossipd sends its own announcements",
                   value, interface);
    }
}

void doctor_arp_announce(const struct doctor *doctor, struct doctor_line *line)
{
    doctor_each_interface(doctor, AF_INET, line, visit_arp_announce);
    say_if_unchecked(doctor, AF_INET, line);
}

/* rp_filter checks the route back to the sender, so it matters only if replies leave by another
 * interface. */
static void visit_rp_filter(const struct doctor *doctor, const char *interface,
                            struct doctor_line *line)
{
    const long value = doctor_read_sysctl(doctor, interface, "rp_filter");
    const struct kernel_link *link = host_find_link_named(&doctor->host, interface);
    const unsigned way_out = doctor->host.default_ifindex_ipv4;
    const struct kernel_link *out = host_find_link(&doctor->host, way_out);

    if (say_routed(interface, line))
        return;
    if (value < 0) {
        doctor_say(line, DOCTOR_SKIP, "cannot read rp_filter of %s", interface);
        return;
    }
    if (value != 1 || link == nullptr || out == nullptr || link->ifindex == way_out) {
        doctor_say(line, DOCTOR_OK, "%ld on %s: VIP traffic is not dropped", value, interface);
        return;
    }
    doctor_say(line, DOCTOR_WARN,
               "rp_filter of %s is strict and the default route uses %s, so packets from remote "
               "clients on %s are dropped",
               interface, out->name, interface);
    doctor_remedy(line, "Run 'sysctl -w net.ipv4.conf.%s.rp_filter=2'",
                  advice_sysctl_name(interface).text);
}

void doctor_rp_filter(const struct doctor *doctor, struct doctor_line *line)
{
    doctor_each_interface(doctor, AF_INET, line, visit_rp_filter);
    say_if_unchecked(doctor, AF_INET, line);
}

void doctor_nonlocal_bind(const struct doctor *doctor, struct doctor_line *line)
{
    const bool ipv6 = !doctor_has_family(doctor, AF_INET) && doctor_has_family(doctor, AF_INET6);
    const char *family = ipv6 ? "ipv6" : "ipv4";
    const long value = doctor_read_number(doctor, "/proc/sys/net/%s/ip_nonlocal_bind", family);

    if (value < 0)
        doctor_say(line, DOCTOR_SKIP, "cannot read net.%s.ip_nonlocal_bind", family);
    else if (value == 0)
        doctor_say(line, DOCTOR_OK,
                   "0: fine for services on 0.0.0.0; those that bind to the VIP need 'sysctl -w "
                   "net.%s.ip_nonlocal_bind=1'",
                   family);
    else
        doctor_say(line, DOCTOR_OK, "%ld: services can bind to the VIP on a standby", value);
}

void doctor_promote_secondaries(const struct doctor *, struct doctor_line *line)
{
    doctor_say(line, DOCTOR_OK,
               "does not matter: a VIP is added as a /32, so it is never a secondary address");
}

static void visit_ipv6(const struct doctor *doctor, const char *interface, struct doctor_line *line)
{
    const long disabled =
        doctor_read_number(doctor, "/proc/sys/net/ipv6/conf/%s/disable_ipv6", interface);

    if (disabled == 0) {
        doctor_say(line, DOCTOR_OK, "IPv6 is enabled on %s", interface);
        return;
    }
    doctor_say(line, DOCTOR_FAIL, "IPv6 is disabled on %s, so the VIP cannot be added", interface);
    doctor_advise(line, "%s", advice_for_no_ipv6(interface, ADVICE_HERE).text);
}

void doctor_ipv6(const struct doctor *doctor, struct doctor_line *line)
{
    doctor_each_interface(doctor, AF_INET6, line, visit_ipv6);
    say_if_unchecked(doctor, AF_INET6, line);
}
