// SPDX-License-Identifier: MIT
#include "host/adapt.h"

#include "conf/environment.h"
#include "host/host.h"
#include "host/source.h"

#include "log/log.h"

#include <string.h>

static bool is_here(const struct conf *conf, const struct host *host)
{
    for (size_t i = 0; i < host->address_count; i++)
        for (unsigned node = 0; node < conf->node_count; node++)
            if (local_has_node(&conf->nodes[node], &host->addresses[i].address, 1))
                return true;
    return false;
}

static void add_self(struct conf *conf)
{
    struct conf_address source;
    char text[CONF_ADDRESS_TEXT];

    for (unsigned node = 0; node < conf->node_count; node++) {
        /* keepalived may still hold a VIP here. */
        if (!source_find(&conf->nodes[node].addresses[0], &source) ||
            conf_has_vip_address(conf, &source))
            continue;
        if (conf_add_self(conf, &source) >= 0)
            log_info("this host is not in the list of peers; adding it as %s",
                     conf_address_text(&source, false, text));
        return;
    }
}

/* True unless only other interfaces have a connected network that contains the address. */
static bool fits(const struct conf_address *address, const struct host *host, unsigned ifindex)
{
    bool is_elsewhere = false;

    for (size_t i = 0; i < host->route_count; i++) {
        if (local_find_interface(address, &host->routes[i], 1) == 0)
            continue;
        if (host->routes[i].ifindex == ifindex)
            return true;
        is_elsewhere = true;
    }
    return !is_elsewhere;
}

static void check_interface(const struct conf *conf, struct conf_vip *vip, const struct host *host)
{
    const struct host_link *link = host_find_link_named(host, vip->interface);
    bool is_good = link != NULL;

    for (unsigned i = 0; i < vip->address_count && is_good; i++)
        is_good = fits(&conf->addresses[vip->address_first + i], host, link->ifindex);
    if (is_good || vip->interface[0] == '\0')
        return;
    log_warning("KEEPALIVED_INTERFACE: %s is %s; using the interface that has the route to the VIP",
                vip->interface,
                link == NULL ? "not an interface of this host" : "not on the VIP's network");
    memset(vip->interface, 0, sizeof(vip->interface));
}

void adapt_to_host(struct conf *conf)
{
    struct host host;

    if (!conf_environment_may_lack_self() && !conf_environment_guesses_interface())
        return;
    if (host_read(&host) < 0)
        return;
    if (conf_environment_may_lack_self() && !conf->is_open && !is_here(conf, &host))
        add_self(conf);
    for (unsigned vip = 0; vip < conf->vip_count; vip++)
        if (conf_environment_guesses_interface())
            check_interface(conf, &conf->vips[vip], &host);
    host_deinit(&host);
}
