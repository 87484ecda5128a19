// SPDX-License-Identifier: MIT
#include "host/locate.h"

#include "common/bits.h"
#include "conf/endpoint.h"
#include "conf/environment.h"
#include "host/host.h"

#include "conf/members.h"
#include "log/log.h"
#include "text/buffer.h"

#include <net/if.h>
#include <stdio.h>
#include <string.h>

#define LIST_BYTES        512
#define DESCRIPTION_BYTES (2 * LIST_BYTES + 32)

[[nodiscard]] static int read_host(struct host *ret)
{
    const int result = host_read(ret);

    if (result < 0)
        log_error("cannot list this host's interfaces, addresses and routes: %s",
                  strerror(-result));
    return result;
}

/* Formats the configured and the local addresses for the log. */
static const char *describe_addresses(const struct conf *conf, const struct host *host,
                                      char ret[static DESCRIPTION_BYTES])
{
    char configured[LIST_BYTES];
    char here[LIST_BYTES] = "";

    local_list_nodes(conf, configured, sizeof(configured));
    for (size_t i = 0; i < host->address_count; i++)
        (void)buffer_append_or_mark(here, sizeof(here), "%s%s", buffer_separator(here, ", "),
                                    CONF_ADDRESS_STRING(&host->addresses[i].address));
    (void)snprintf(ret, DESCRIPTION_BYTES, "configured: %s; on this host: %s", configured,
                   here[0] != '\0' ? here : "none");
    return ret;
}

bool locate_has_vip_address(const struct conf *conf)
{
    struct host host;
    bool ret = false;

    (void)read_host(&host);
    for (size_t i = 0; i < host.address_count; i++)
        ret |= conf_has_vip_address(conf, &host.addresses[i].address);
    host_deinit(&host);
    return ret;
}

void locate_log_none(const struct conf *conf)
{
    struct host host;
    char text[DESCRIPTION_BYTES];

    if (conf->is_open && locate_has_vip_address(conf)) {
        log_warning("a VIP is this host's own address; give the VIP an unused address, then "
                    "restart vipgossipd");
    } else if (conf->is_open) {
        log_warning("this host has no address on the link of a VIP yet; waiting for one. If none "
                    "is expected, correct the VIP's address, set its interface, or set join");
    } else if (read_host(&host) == 0) {
        log_warning("this host has no node address yet; waiting for one (%s). If none is expected, "
                    "correct the addresses or name this node with -n NODE or VIPGOSSIP_NODE, then "
                    "restart vipgossipd",
                    describe_addresses(conf, &host, text));
        host_deinit(&host);
    }
}

static int find_self_by_address(const struct conf *conf, const struct host *host)
{
    const uint64_t nodes = host_find_nodes(host, conf);
    char names[LIST_BYTES] = "";
    char text[DESCRIPTION_BYTES];

    if (__builtin_popcountll(nodes) <= 1)
        return nodes != 0 ? __builtin_ctzll(nodes) : LOCATE_NONE;
    EACH_BIT (node, nodes)
        (void)buffer_append_whole(names, sizeof(names), "%s%s", buffer_separator(names, ", "),
                                  conf->nodes[node].name);
    log_error("this host has the addresses of several nodes: %s (%s); correct the addresses, or "
              "name this node with -n NODE or VIPGOSSIP_NODE",
              names, describe_addresses(conf, host, text));
    return LOCATE_SEVERAL;
}

static int find_self_by_name(const struct conf *conf, const struct host *host)
{
    const int self = conf_node_index(conf, conf->self_name);

    if (self < 0) {
        log_error("\"%s\" is not a configured node", conf->self_name);
        return LOCATE_FAILED;
    }
    if (conf->nodes[self].address_count == 0)
        return LOCATE_NONE;
    if ((host_find_nodes(host, conf) >> self & 1) == 0)
        log_warning("this host has none of the addresses of node %s yet; waiting for one",
                    conf->self_name);
    return self;
}

int locate_self(const struct conf *conf)
{
    struct host host;

    if (read_host(&host) < 0)
        return LOCATE_FAILED;
    const int self = conf->self_name[0] != '\0' ? find_self_by_name(conf, &host)
                                                : find_self_by_address(conf, &host);
    host_deinit(&host);
    return self;
}

/* Leaves `name` empty if no connected network contains the VIP's first address yet. */
static void find_by_route(const struct conf *conf, const struct conf_vip *vip,
                          const struct host *host, char name[static IF_NAMESIZE])
{
    const struct conf_address *address = &conf->addresses[vip->address_first];
    const unsigned ifindex = local_find_interface(address, host->routes, host->route_count);

    if (ifindex == 0 || if_indextoname(ifindex, name) == nullptr)
        name[0] = '\0';
}

/* Resolves an alternative name (enp1s0 for eth0), since netlink reports the primary one. An unknown
 * name is kept, because the interface may appear later. */
static void find_by_name(const struct conf_vip *vip, char name[static IF_NAMESIZE])
{
    const unsigned ifindex = if_nametoindex(vip->interface);

    if (ifindex == 0 || if_indextoname(ifindex, name) == nullptr)
        memcpy(name, vip->interface, sizeof(vip->interface));
    else if (strcmp(name, vip->interface) != 0)
        log_info("vip %s: %s is an alternative name of %s", vip->name, vip->interface, name);
}

/* Warns of a VIP that is a network or broadcast address, which clients cannot reach. */
static void warn_of_non_host_address(const struct conf *conf, const struct conf_vip *vip,
                                     const struct host *host)
{
    for (unsigned i = 0; i < vip->address_count; i++) {
        const struct conf_address *address = &conf->addresses[vip->address_first + i];
        const struct local_route *route =
            local_find_route(address, host->routes, host->route_count);

        if (route != nullptr && conf_address_is_non_host(address, route->network.prefix))
            log_warning("vip %s: %s is the network or broadcast address of %s, so clients cannot "
                        "reach it; give the VIP a host address",
                        vip->name, CONF_ADDRESS_STRING(address),
                        CONF_NETWORK_STRING(&route->network));
    }
}

int locate_interfaces(const struct conf *conf, int self, struct vip_interfaces *ret)
{
    const bool is_witness = conf_stays_witness(conf, (unsigned)self);
    struct host host;

    if (read_host(&host) < 0)
        return -1;
    *ret = (struct vip_interfaces){};
    for (unsigned i = 0; i < conf->vip_count && !is_witness; i++) {
        const struct conf_vip *vip = &conf->vips[i];

        if (vip->interface[0] != '\0')
            find_by_name(vip, ret->names[i]);
        else
            find_by_route(conf, vip, &host, ret->names[i]);
        warn_of_non_host_address(conf, vip, &host);
    }
    host_deinit(&host);
    return 0;
}

/* --- environment variables of keepalived's container images --- */

static void add_self(struct conf *conf)
{
    struct conf_address source;

    for (unsigned node = 0; node < conf->node_count; node++) {
        /* Skip a VIP as the source address; keepalived may still hold one here. */
        if (!endpoint_find_source(&conf->nodes[node].addresses[0], &source) ||
            conf_has_vip_address(conf, &source))
            continue;
        if (conf_add_self(conf, &source) >= 0)
            log_info("this host is not in the list of peers; adding it as %s",
                     CONF_ADDRESS_STRING(&source));
        return;
    }
}

/* False if the address is in a connected network of another interface, but in none of `ifindex`. */
static bool fits_interface(const struct conf_address *address, const struct host *host,
                           unsigned ifindex)
{
    bool is_elsewhere = false;

    for (size_t i = 0; i < host->route_count; i++) {
        if (!local_network_contains(&host->routes[i].network, address))
            continue;
        if (host->routes[i].ifindex == ifindex)
            return true;
        is_elsewhere = true;
    }
    return !is_elsewhere;
}

static void check_interface(const struct conf *conf, struct conf_vip *vip, const struct host *host)
{
    const struct kernel_link *link = host_find_link_named(host, vip->interface);
    bool is_good = link != nullptr;

    for (unsigned i = 0; i < vip->address_count && is_good; i++)
        is_good = fits_interface(&conf->addresses[vip->address_first + i], host, link->ifindex);
    if (is_good || vip->interface[0] == '\0')
        return;
    log_warning("KEEPALIVED_INTERFACE: %s is %s; using the interface that has the route to the VIP",
                vip->interface,
                link == nullptr ? "not an interface of this host" : "not on the VIP's network");
    memset(vip->interface, 0, sizeof(vip->interface));
}

void locate_adapt_conf(struct conf *conf)
{
    struct host host;

    conf_environment_adapt(conf);
    if (!conf_environment_may_lack_self() && !conf_environment_guesses_interface())
        return;
    if (host_read(&host) < 0)
        return;
    if (conf_environment_may_lack_self() && !conf->is_open && host_find_nodes(&host, conf) == 0)
        add_self(conf);
    for (unsigned vip = 0; vip < conf->vip_count; vip++)
        if (conf_environment_guesses_interface())
            check_interface(conf, &conf->vips[vip], &host);
    host_deinit(&host);
}
