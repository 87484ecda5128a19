// SPDX-License-Identifier: MIT
/*
 * Finds each dnsmasq of this host, and reviews its services.
 *
 * dnsmasq serves a dhcp-range on the interface that has an address in its network, and takes the
 * network's size from that address. A VIP is a /32 or /128. For IPv4, a netmask in the range makes
 * up for that. For IPv6 no option does, so the host needs an address of its own.
 *
 * dnsmasq can also choose its DNS clients by the prefix or the label of an address. A VIP has
 * neither.
 */
#include "servers/review.h"

#include "dnsmasq_options.h"

#include "common/bits.h"
#include "common/name.h"
#include "conf/routed.h"
#include "servers/running.h"

#include <fnmatch.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

struct server {
    const struct review *review;
    const char *name; /* nullptr until a process is found */
    struct dnsmasq_options options;
};

/* Returns an address of this host, other than a VIP, whose network contains `address`; or nullptr.
 */
static const struct kernel_address *find_own(const struct review *review,
                                             const struct conf_address *address)
{
    for (size_t i = 0; i < review->host->address_count; i++) {
        const struct kernel_address *own = &review->host->addresses[i];

        if (conf_same_network(&own->address, address, own->address.prefix) &&
            !conf_has_vip_address(review->conf, &own->address))
            return own;
    }
    return nullptr;
}

/* --- DHCP --- */

/* Returns true if dnsmasq listens on the VIP, but not on the host's own address beside it. */
static bool listens_on_vip_only(const struct server *server, const struct conf_address *vip,
                                const struct kernel_address *own)
{
    const struct dnsmasq_options *options = &server->options;
    const struct kernel_link *link = host_find_link(server->review->host, own->ifindex);

    if (link != nullptr && dnsmasq_options_have_interface(options, link->name))
        return false;
    return dnsmasq_options_have_address(options, vip) &&
           !dnsmasq_options_have_address(options, &own->address);
}

/* Reports an IPv4 range that dnsmasq could not serve on the VIP, and then returns true. */
static bool review_ipv4(const struct server *server, const struct dnsmasq_range *range,
                        const struct conf_address *vip)
{
    static const struct conf_address ones = {.family = AF_INET, .bytes = {255, 255, 255, 255}};
    const struct kernel_address *own = find_own(server->review, vip);
    const unsigned prefix = own != nullptr ? own->address.prefix : vip->prefix;
    const struct conf_address netmask = conf_network_bound(ones, prefix, false);
    struct conf_address end;
    char problem[REVIEW_TEXT_MAX];
    char remedy[REVIEW_TEXT_MAX];

    if (range->has_netmask || !conf_same_network(&range->start, vip, prefix))
        return false;
    if (own != nullptr && !listens_on_vip_only(server, vip, own))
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

    if (!is_range_of(range, vip, interface) || find_own(server->review, vip) != nullptr)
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

/* --- DNS --- */

/* An address of a VIP, and the interface of this host that would get it. */
struct target {
    const struct conf_address *address;
    const char *interface;
};

struct targets {
    unsigned count;
    struct target all[CONF_ADDRESSES_MAX];
};

static void find_targets(const struct review *review, struct targets *ret)
{
    const struct host *host = review->host;

    EACH_BIT (slot, review->vips) {
        const struct conf_vip *vip = &review->conf->vips[slot];

        for (unsigned i = 0; i < vip->address_count; i++) {
            const struct conf_address *address = &review->conf->addresses[vip->address_first + i];
            const unsigned routed = local_find_interface(address, host->routes, host->route_count);
            const struct kernel_link *link = vip->interface[0] != '\0'
                                                 ? host_find_link_named(host, vip->interface)
                                                 : host_find_link(host, routed);

            if (link != nullptr)
                ret->all[ret->count++] = (struct target){address, link->name};
        }
    }
}

/* Returns true if the target is the first VIP in a network where the host has only VIPs. */
static bool opens_network(const struct review *review, const struct targets *targets,
                          const struct target *target)
{
    const struct conf_address *vip = target->address;

    for (const struct target *other = targets->all; other < target; other++)
        if (conf_same_network(other->address, vip, other->address->prefix))
            return false;
    return vip->prefix < conf_address_bits(vip) && !conf_address_is_link_local_v6(vip) &&
           !conf_is_routed(target->interface) && find_own(review, vip) == nullptr;
}

/* The first remedy admits exactly the clients that keepalived's VIP did. */
static void report_local_service(const struct server *server, const struct target *target)
{
    const struct conf_address *vip = target->address;
    const struct conf_address network = conf_network_bound(*vip, vip->prefix, false);
    char problem[REVIEW_TEXT_MAX];
    char remedy[REVIEW_TEXT_MAX];
    char alternative[REVIEW_TEXT_MAX / 2] = "";

    (void)snprintf(problem, sizeof(problem),
                   "%s will ignore DNS clients in %s/%u, because it has local-service and the VIP "
                   "%s is added as a /%d",
                   server->name, CONF_ADDRESS_STRING(&network), vip->prefix,
                   CONF_ADDRESS_STRING(vip), (int)conf_address_bits(vip));
    /* The replies need a route to the VIP's network, which the daemon adds only for IPv4. */
    if (vip->family == AF_INET)
        (void)snprintf(
            alternative, sizeof(alternative),
            "; or, if a firewall keeps untrusted clients out, override local-service on "
            "every node with interface=%s and such a line for each other interface that %s "
            "serves, and restart it",
            target->interface, server->name);
    (void)snprintf(remedy, sizeof(remedy), "Give each node its own static address in %s/%u%s",
                   CONF_ADDRESS_STRING(&network), vip->prefix, alternative);
    server->review->report(server->review->arg, problem, remedy);
}

/* Returns true if an interface option may name the label that the target has, or used to have. */
static bool is_label_of(const struct host *host, const char *pattern, const struct target *target)
{
    const size_t length = strlen(target->interface);
    bool is_in_use = false;

    for (size_t i = 0; i < host->address_count; i++) {
        const struct kernel_address *one = &host->addresses[i];

        if (one->label[0] == '\0' || fnmatch(pattern, one->label, 0) != 0)
            continue;
        if (conf_address_equal(&one->address, target->address))
            return host_find_link_named(host, one->label) == nullptr;
        is_in_use = true;
    }
    return !is_in_use && strncmp(pattern, target->interface, length) == 0 && pattern[length] == ':';
}

/* An interface option makes dnsmasq listen on lo too, but listen-address does not. So the remedy
 * adds lo. */
static void report_label(const struct server *server, const char *label,
                         const struct target *target)
{
    const char *shown = name_is_valid(label) ? label : "LABEL";
    char problem[REVIEW_TEXT_MAX];
    char remedy[REVIEW_TEXT_MAX];

    (void)snprintf(problem, sizeof(problem),
                   "%s will not answer on the VIP %s, because interface=%s names an address label, "
                   "and a VIP gets no label",
                   server->name, CONF_ADDRESS_STRING(target->address), shown);
    (void)snprintf(
        remedy, sizeof(remedy),
        "On every node, replace interface=%s with the two lines listen-address=%s (or "
        "whichever VIP had that label) and interface=lo, replace any bind-interfaces with "
        "bind-dynamic, and restart %s where it runs",
        shown, CONF_ADDRESS_STRING(target->address), server->name);
    server->review->report(server->review->arg, problem, remedy);
}

static void review_labels(const struct server *server, const struct targets *targets)
{
    const struct dnsmasq_options *options = &server->options;
    bool is_reported[DNSMASQ_VALUES_MAX] = {false};

    /* Without keepalived, there is no record of which VIP had which label. The labels are therefore
     * matched to the VIPs in order. */
    for (const struct target *one = targets->all; one < targets->all + targets->count; one++) {
        if (one->address->family != AF_INET ||
            dnsmasq_options_have_address(options, one->address) ||
            dnsmasq_options_have_interface(options, one->interface))
            continue;
        for (unsigned i = 0; i < options->interface_count; i++) {
            if (is_reported[i] || !is_label_of(server->review->host, options->interfaces[i], one))
                continue;
            report_label(server, options->interfaces[i], one);
            is_reported[i] = true;
            break;
        }
    }
}

static void review_dns(const struct server *server)
{
    struct targets targets = {};

    find_targets(server->review, &targets);
    review_labels(server, &targets);
    if (!dnsmasq_options_are_local_only(&server->options))
        return;
    for (const struct target *one = targets.all; one < targets.all + targets.count; one++)
        if (opens_network(server->review, &targets, one))
            report_local_service(server, one);
}

/* --- servers --- */

static void review_services(const struct server *server)
{
    for (unsigned i = 0; i < server->options.range_count; i++)
        review_range(server, &server->options.ranges[i]);
    review_dns(server);
}

static void review_process(void *arg, long pid, const char *name)
{
    struct server *server = arg;

    server->name = name;
    dnsmasq_options_read_process(server->review->root, pid, name, &server->options);
    review_services(server);
}

void dnsmasq_review(const struct review *review)
{
    static const char *const names[] = {"dnsmasq", "pihole-FTL", nullptr};
    struct server server = {.review = review};

    running_each_process(review->root, names, review_process, &server);
    if (server.name != nullptr)
        return;
    /* A standby may start dnsmasq only when it gets the VIP. */
    server.name = "dnsmasq";
    dnsmasq_options_read_installed(review->root, &server.options);
    review_services(&server);
}
