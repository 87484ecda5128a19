// SPDX-License-Identifier: MIT
#include "host/identity.h"

#include "common/name.h"
#include "conf/endpoint.h"
#include "conf/members.h"
#include "host/host.h"
#include "host/source.h"

#include <arpa/inet.h>
#include <limits.h>
#include <linux/if_addr.h>
#include <linux/rtnetlink.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* The interface that has the address, or 0. */
static unsigned link_of(const struct host *host, const struct conf_address *address)
{
    for (size_t i = 0; i < host->address_count; i++)
        if (conf_address_equal(&host->addresses[i].address, address))
            return host->addresses[i].ifindex;
    return 0;
}

static unsigned count_here(const struct host *host, const struct conf_node *node)
{
    unsigned count = 0;

    for (unsigned i = 0; i < node->address_count; i++)
        count += link_of(host, &node->addresses[i]) != 0 ? 1 : 0;
    return count;
}

/* How well the address suits a node that serves `vip`; 0: not at all. A lone address may be the VIP
 * of another program, and secondary, temporary and deprecated ones are likely to go. */
static unsigned grade(const struct conf *conf, const struct kernel_address *candidate,
                      const struct conf_address *vip)
{
    const struct conf_address *address = &candidate->address;
    const bool is_lone = address->prefix == (address->family == AF_INET ? 32 : 128);

    if (candidate->scope >= RT_SCOPE_LINK || candidate->mark == KERNEL_MARK ||
        (candidate->flags & IFA_F_DADFAILED) != 0 || conf_has_vip_address(conf, address))
        return 0;
    return 1 + (address->family == vip->family ? 8U : 0) + (is_lone ? 0 : 4U) +
           ((candidate->flags & (IFA_F_SECONDARY | IFA_F_DEPRECATED)) != 0 ? 0 : 2U) +
           (local_find_route(vip, &(struct local_route){.network = *address}, 1) != NULL ? 1U : 0);
}

/* Has the node an address on that interface, of that family or, with AF_UNSPEC, of any? */
static bool is_on(const struct host *host, const struct conf_node *node, unsigned ifindex,
                  uint8_t family)
{
    for (unsigned i = 0; i < node->address_count; i++)
        if (link_of(host, &node->addresses[i]) == ifindex &&
            (family == AF_UNSPEC || node->addresses[i].family == family))
            return true;
    return false;
}

/* Adds the best address of that interface, if there is room. */
static void add_best(const struct conf *conf, const struct host *host, unsigned ifindex,
                     const struct conf_address *vip, struct conf_node *node)
{
    unsigned best = 0;

    if (node->address_count == CONF_PATHS_MAX)
        return;
    for (size_t i = 0; i < host->address_count; i++) {
        const struct kernel_address *candidate = &host->addresses[i];
        struct conf_address *slot = &node->addresses[node->address_count];

        if (candidate->ifindex != ifindex || grade(conf, candidate, vip) <= best)
            continue;
        best = grade(conf, candidate, vip);
        *slot = candidate->address;
        slot->prefix = slot->family == AF_INET ? 32 : 128;
    }
    if (best != 0)
        node->address_count++;
}

static unsigned link_of_vip(const struct conf *conf, const struct host *host,
                            const struct conf_vip *vip)
{
    const struct host_link *named =
        vip->interface[0] != '\0' ? host_find_link_named(host, vip->interface) : NULL;

    if (vip->interface[0] != '\0')
        return named != NULL ? named->ifindex : 0;
    return local_find_interface(&conf->addresses[vip->address_first], host->routes,
                                host->route_count);
}

/* For a host without an address on a VIP's link: the way to a seed, or the default route. */
static void add_elsewhere(const struct conf *conf, const struct host *host, struct conf_node *node)
{
    for (unsigned i = 0; i < conf->join.count && node->address_count == 0; i++) {
        struct conf_address seed;
        struct conf_address source;

        if (conf_address_parse(conf_word(conf, &conf->join, i), &seed) &&
            source_find(&seed, &source))
            add_best(conf, host, link_of(host, &source), &source, node);
    }
    if (node->address_count == 0)
        add_best(conf, host, host->default_ifindex_ipv4, &(struct conf_address){.family = AF_INET},
                 node);
    if (node->address_count == 0)
        add_best(conf, host, host->default_ifindex_ipv6, &(struct conf_address){.family = AF_INET6},
                 node);
}

static int compare_addresses(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(struct conf_address));
}

/* Adds an address on each link of the VIPs of that family, unless the node has one there. Returns
 * whether each that it looked for was there, and of that family. */
static bool add_on_links(const struct conf *conf, const struct host *host, uint8_t family,
                         struct conf_node *node)
{
    bool is_complete = true;

    for (unsigned i = 0; i < conf->vip_count; i++) {
        const struct conf_vip *vip = &conf->vips[i];
        const struct conf_address *address = &conf->addresses[vip->address_first];

        if (vip->address_count == 0 || address->family != family)
            continue;
        const unsigned ifindex = link_of_vip(conf, host, vip);
        if (ifindex == 0 || ifindex == KERNEL_LOOPBACK || is_on(host, node, ifindex, AF_UNSPEC) ||
            node->address_count == CONF_PATHS_MAX)
            continue;
        add_best(conf, host, ifindex, address, node);
        is_complete &= is_on(host, node, ifindex, family);
    }
    return is_complete;
}

/* Otherwise the link is still to come, and another network would hide the cluster. */
static bool may_be_elsewhere(const struct conf *conf, const struct host *host,
                             const struct conf_node *self)
{
    for (unsigned i = 0; i < conf->vip_count; i++)
        if (conf->vips[i].interface[0] != '\0' && link_of_vip(conf, host, &conf->vips[i]) != 0)
            return true;
    return conf->join.count > 0 || self->witness;
}

/* An address that stood in for a late one stays: it may be the only path to nodes that still wait
 * for theirs. */
static void add_former(const struct host *host, const struct conf_node *self,
                       struct conf_node *node)
{
    for (unsigned i = 0; i < self->address_count && node->address_count < CONF_PATHS_MAX; i++) {
        const struct conf_address *address = &self->addresses[i];
        const unsigned ifindex = link_of(host, address);

        if (ifindex != 0 && !is_on(host, node, ifindex, address->family))
            node->addresses[node->address_count++] = *address;
    }
}

/* Returns whether no better address is to be expected. */
static bool choose_addresses(const struct conf *conf, const struct host *host,
                             struct conf_node *self)
{
    struct conf_node found = {.address_count = 0};
    /* By family, so that nodes agree on one whatever the order of the VIPs in their files. */
    bool is_complete = add_on_links(conf, host, AF_INET, &found);

    is_complete &= add_on_links(conf, host, AF_INET6, &found);
    if (found.address_count == 0 && may_be_elsewhere(conf, host, self))
        add_elsewhere(conf, host, &found);
    if (found.address_count == 0)
        return false;
    add_former(host, self, &found);
    /* Paths lead from the first address to the first, so all nodes need one order of networks. */
    qsort(found.addresses, found.address_count, sizeof(found.addresses[0]), compare_addresses);
    memcpy(self->addresses, found.addresses, sizeof(self->addresses));
    self->address_count = found.address_count;
    return is_complete;
}

static int find_name(struct conf *conf, const struct host *host, struct conf_error *error)
{
    char name[HOST_NAME_MAX + 1] = "";

    for (unsigned i = 0; i < conf->node_count; i++) {
        if (count_here(host, &conf->nodes[i]) > 0) {
            memcpy(conf->self_name, conf->nodes[i].name, sizeof(conf->self_name));
            return 0;
        }
    }
    (void)gethostname(name, sizeof(name) - 1);
    const size_t length = strlen(name);
    if (length == 0 || length > CONF_NAME_MAX || strspn(name, NAME_CHARACTERS) != length) {
        (void)snprintf(error->text, sizeof(error->text),
                       "the host name is not a valid node name (1 to %d letters, digits and . _ : "
                       "-); change it, or use -n NODE or VIPGOSSIP_NODE",
                       CONF_NAME_MAX);
        return -1;
    }
    memcpy(conf->self_name, name, length + 1);
    return 0;
}

static int find_node(struct conf *conf, const struct host *host, const struct conf_node *former,
                     struct conf_error *error)
{
    struct conf_node added = {.priority = CONF_PRIORITY_DEFAULT, .joined = true};

    if (conf->self_name[0] == '\0' && find_name(conf, host, error) < 0)
        return -1;
    int index = conf_node_index(conf, conf->self_name);
    memcpy(added.name, conf->self_name, sizeof(added.name));
    if (index < 0)
        index = conf_members_add(conf, &added);
    if (index < 0) {
        (void)snprintf(error->text, sizeof(error->text),
                       "%s would be node number %d, but a cluster has at most %d nodes", added.name,
                       CONF_NODES_MAX + 1, CONF_NODES_MAX);
        return -1;
    }
    struct conf_node *self = &conf->nodes[index];
    if (!self->joined)
        return 0;
    if (former != NULL) {
        memcpy(self->addresses, former->addresses, sizeof(self->addresses));
        self->address_count = former->address_count;
    }
    if (former != NULL && count_here(host, former) == former->address_count)
        return 0;
    return choose_addresses(conf, host, self) ? 0 : IDENTITY_INCOMPLETE;
}

int identity_find(struct conf *conf, const struct conf_node *former, struct conf_error *error)
{
    struct host host;
    int result = host_read(&host);

    if (result < 0) {
        (void)snprintf(error->text, sizeof(error->text),
                       "cannot list this host's interfaces, addresses and routes: %s",
                       strerror(-result));
        return -1;
    }
    if (conf->is_open)
        result = find_node(conf, &host, former, error);
    const int self = conf->self_name[0] != '\0' ? conf_node_index(conf, conf->self_name) : -1;
    memset(conf->own_links, 0, sizeof(conf->own_links));
    for (unsigned i = 0; self >= 0 && i < conf->nodes[self].address_count; i++)
        conf->own_links[i] = link_of(&host, &conf->nodes[self].addresses[i]);
    host_deinit(&host);
    return result;
}
