// SPDX-License-Identifier: MIT
/* dnsmasq can choose its clients by the prefix or the label of an address. A VIP has neither. */
#include "dnsmasq.h"

#include "common/bits.h"
#include "common/name.h"
#include "conf/routed.h"

#include <fnmatch.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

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

            if (link != NULL)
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
           !conf_is_routed(target->interface) && dnsmasq_find_own(review, vip) == NULL;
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
            return host_find_link_named(host, one->label) == NULL;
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

void dnsmasq_review_dns(const struct server *server)
{
    struct targets targets = {0};

    find_targets(server->review, &targets);
    review_labels(server, &targets);
    if (!dnsmasq_options_are_local_only(&server->options))
        return;
    for (const struct target *one = targets.all; one < targets.all + targets.count; one++)
        if (opens_network(server->review, &targets, one))
            report_local_service(server, one);
}
