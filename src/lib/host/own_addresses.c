// SPDX-License-Identifier: MIT
#include "host/own_addresses.h"

#include <linux/if_addr.h>
#include <linux/rtnetlink.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

/* Criteria for ranking the addresses of one interface. A higher bit outweighs all lower ones. */
enum merit {
    MERIT_USABLE = 1U << 0,
    MERIT_IN_USE = 1U << 1,    /* already a node address, so it wins a tie */
    MERIT_NETWORK = 1U << 2,   /* its network contains the target */
    MERIT_PERMANENT = 1U << 3, /* not secondary, temporary or deprecated */
    MERIT_PREFIX = 1U << 4,    /* a /32 or /128 may be the VIP of another program */
    MERIT_READY = 1U << 5,     /* duplicate address detection has finished */
    MERIT_FAMILY = 1U << 6,
};

struct choice {
    const struct own_view *view;
    const struct conf_node *former;
    struct conf_node found;
};

/* Returns the merit bits of `candidate` for reaching `target`, or 0 if it is unusable. */
static unsigned rate_address(const struct choice *choice, const struct kernel_address *candidate,
                             const struct conf_address *target)
{
    const struct conf_address *address = &candidate->address;

    if (candidate->scope >= RT_SCOPE_LINK || candidate->mark == KERNEL_MARK ||
        (candidate->flags & IFA_F_DADFAILED) != 0 ||
        conf_has_vip_address(choice->view->conf, address))
        return 0;
    return MERIT_USABLE | (conf_node_has_address(choice->former, address) ? MERIT_IN_USE : 0U) |
           (local_network_contains(address, target) ? MERIT_NETWORK : 0U) |
           ((candidate->flags & (IFA_F_SECONDARY | IFA_F_DEPRECATED)) == 0 ? MERIT_PERMANENT : 0U) |
           (address->prefix < conf_address_bits(address) ? MERIT_PREFIX : 0U) |
           ((candidate->flags & IFA_F_TENTATIVE) == 0 ? MERIT_READY : 0U) |
           (address->family == target->family ? MERIT_FAMILY : 0U);
}

/* True if an address of `family` (AF_UNSPEC: of any) has been chosen on that interface. */
static bool has_chosen_on(const struct choice *choice, unsigned ifindex, uint8_t family)
{
    const struct conf_node *node = &choice->found;

    for (unsigned i = 0; i < node->address_count; i++)
        if (host_link_of(choice->view->host, &node->addresses[i]) == ifindex &&
            (family == AF_UNSPEC || node->addresses[i].family == family))
            return true;
    return false;
}

/* Adds the interface's best address, if there is room. Returns its merit bits, or 0 if none. */
static unsigned add_best(struct choice *choice, unsigned ifindex, const struct conf_address *target)
{
    const struct host *host = choice->view->host;
    struct conf_node *node = &choice->found;
    unsigned best = 0;

    if (node->address_count == CONF_PATHS_MAX)
        return 0;
    for (size_t i = 0; i < host->address_count; i++) {
        const struct kernel_address *candidate = &host->addresses[i];
        struct conf_address *slot = &node->addresses[node->address_count];

        if (candidate->ifindex != ifindex || rate_address(choice, candidate, target) <= best)
            continue;
        best = rate_address(choice, candidate, target);
        *slot = candidate->address;
        slot->prefix = conf_address_bits(slot);
    }
    if (best != 0)
        node->address_count++;
    return best;
}

/* --- the links of the VIPs --- */

/* Adds an address on the link of each VIP of `family`, unless the node has one there. Returns false
 * if a link has no address of that family. */
static bool add_on_links(struct choice *choice, uint8_t family)
{
    const struct conf *conf = choice->view->conf;
    bool is_complete = true;

    for (unsigned i = 0; i < conf->vip_count; i++) {
        const struct conf_vip *vip = &conf->vips[i];
        const struct conf_address *address = &conf->addresses[vip->address_first];

        if (vip->address_count == 0 || address->family != family)
            continue;
        const unsigned ifindex = host_link_of_vip(choice->view->host, conf, vip);
        if (ifindex == 0 || ifindex == KERNEL_LOOPBACK ||
            has_chosen_on(choice, ifindex, AF_UNSPEC) ||
            choice->found.address_count == CONF_PATHS_MAX)
            continue;
        is_complete &= (add_best(choice, ifindex, address) & MERIT_FAMILY) != 0;
    }
    return is_complete;
}

/* Adds an address, preferably IPv4, on each heartbeat_interface that exists. Returns false if one
 * has no address. */
static bool add_on_named_links(struct choice *choice)
{
    const struct conf *conf = choice->view->conf;
    bool is_complete = true;

    for (unsigned i = 0; i < conf->heartbeat_interfaces.count; i++) {
        const struct kernel_link *link = host_find_link_named(
            choice->view->host, conf_word(conf, &conf->heartbeat_interfaces, i));

        if (link != nullptr && !has_chosen_on(choice, link->ifindex, AF_UNSPEC))
            is_complete &=
                add_best(choice, link->ifindex, &(struct conf_address){.family = AF_INET}) != 0;
    }
    return is_complete;
}

/* --- fallback to other links --- */

/* True if the node may use an address on a link without a VIP. Otherwise it waits for a VIP's link,
 * because it would not find the cluster on another network. */
static bool may_use_other_link(const struct choice *choice)
{
    const struct conf *conf = choice->view->conf;

    if (conf->heartbeat_interfaces.count > 0)
        return conf->join.count > 0;
    for (unsigned i = 0; i < conf->vip_count; i++)
        if (conf->vips[i].interface[0] != '\0' &&
            host_link_of_vip(choice->view->host, conf, &conf->vips[i]) != 0)
            return true;
    return conf->join.count > 0 || choice->former->witness;
}

/* Adds the source address for the first reachable IP address in `join`, or else an address on the
 * default route's interface. */
static void add_on_other_link(struct choice *choice)
{
    const struct conf *conf = choice->view->conf;
    const struct host *host = choice->view->host;

    for (unsigned i = 0; i < conf->join.count && choice->found.address_count == 0; i++) {
        struct conf_address seed;
        struct conf_address source;

        if (conf_address_parse(conf_word(conf, &conf->join, i), &seed) &&
            choice->view->find_source(&seed, &source))
            (void)add_best(choice, host_link_of(host, &source), &source);
    }
    if (choice->found.address_count == 0)
        (void)add_best(choice, host->default_ifindex_ipv4,
                       &(struct conf_address){.family = AF_INET});
    if (choice->found.address_count == 0)
        (void)add_best(choice, host->default_ifindex_ipv6,
                       &(struct conf_address){.family = AF_INET6});
}

/* --- additional paths, to the hosts in `join` and to other nodes --- */

/* Adds the source address for `peer`, unless `peer` is this host or that interface already has a
 * node address of the family. The default route is used only with `by_default`. */
static void add_path_to(struct choice *choice, const struct conf_address *peer, bool by_default)
{
    const struct host *host = choice->view->host;
    const unsigned default_ifindex =
        peer->family == AF_INET ? host->default_ifindex_ipv4 : host->default_ifindex_ipv6;
    struct conf_address source;

    if (host_link_of(host, peer) != 0 || !choice->view->find_source(peer, &source))
        return;
    const unsigned ifindex = host_link_of(host, &source);
    if (ifindex == KERNEL_LOOPBACK || has_chosen_on(choice, ifindex, peer->family) ||
        conf_has_vip_address(choice->view->conf, &source))
        return;
    if (by_default || ifindex != default_ifindex ||
        local_find_route(peer, host->routes, host->route_count) != nullptr)
        (void)add_best(choice, ifindex, &source);
}

static void add_paths_to_seeds(struct choice *choice)
{
    const struct own_view *view = choice->view;

    for (unsigned i = 0; i < view->conf->join.count; i++) {
        struct conf_address seed;

        if (conf_address_parse(conf_word(view->conf, &view->conf->join, i), &seed))
            add_path_to(choice, &seed, true);
    }
    for (unsigned i = 0; i < view->seeds.count; i++)
        add_path_to(choice, &view->seeds.addresses[i], true);
}

/* Adds paths to the other nodes, so that a node without `join` uses the same networks as those with
 * it. Skips the first of a node's several addresses, so that both sides order their paths alike. */
static void add_paths_to_members(struct choice *choice)
{
    const struct conf *conf = choice->view->conf;

    for (unsigned n = 0; n < conf->node_count; n++) {
        const struct conf_node *member = &conf->nodes[n];

        if (!member->joined || member == choice->former)
            continue;
        for (unsigned i = member->address_count > 1 ? 1 : 0; i < member->address_count; i++)
            add_path_to(choice, &member->addresses[i], false);
    }
}

/* Retains the previously chosen addresses `first` to `end` that the host still has, unless their
 * interface has a better one. */
static void add_former(struct choice *choice, unsigned first, unsigned end)
{
    struct conf_node *node = &choice->found;

    for (unsigned i = first; i < end && node->address_count < CONF_PATHS_MAX; i++) {
        const struct conf_address *address = &choice->former->addresses[i];
        const unsigned ifindex = host_link_of(choice->view->host, address);

        if (ifindex != 0 && !has_chosen_on(choice, ifindex, address->family))
            node->addresses[node->address_count++] = *address;
    }
}

/* --- ordering --- */

static int compare_addresses(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(struct conf_address));
}

/* Sorts the addresses. Two nodes' addresses are paired by position, so all nodes must order their
 * networks alike. The additional addresses, `first` to `end`, go last, because one host's public
 * address may sort before its private one and another's after. heartbeat_interface does not affect
 * the order, since it may be set on only some nodes. */
static void sort_addresses(const struct choice *choice, unsigned first, unsigned end,
                           struct conf_node *ret)
{
    const struct conf_node *found = &choice->found;
    const size_t size = sizeof(ret->addresses[0]);
    const unsigned further = end - first;
    const unsigned others = found->address_count - further;

    memset(ret->addresses, 0, sizeof(ret->addresses));
    memcpy(ret->addresses, found->addresses, first * size);
    memcpy(ret->addresses + first, found->addresses + end, (others - first) * size);
    memcpy(ret->addresses + others, found->addresses + first, further * size);
    qsort(ret->addresses, others, size, compare_addresses);
    qsort(ret->addresses + others, further, size, compare_addresses);
    ret->address_count = found->address_count;
    ret->unicast_only_count = (uint8_t)further;
}

bool own_addresses_choose(const struct own_view *view, struct conf_node *self)
{
    const unsigned former_further = (unsigned)(self->address_count - self->unicast_only_count);
    struct choice choice = {.view = view, .former = self};
    bool is_complete = add_on_named_links(&choice);

    /* IPv4 first, so that nodes choose the same family regardless of the order of their VIPs. */
    is_complete &= add_on_links(&choice, AF_INET);
    is_complete &= add_on_links(&choice, AF_INET6);
    if (choice.found.address_count == 0 && may_use_other_link(&choice))
        add_on_other_link(&choice);
    if (choice.found.address_count == 0)
        return false;
    const unsigned first = choice.found.address_count;
    add_paths_to_seeds(&choice);
    add_paths_to_members(&choice);
    if (!view->seeds.is_complete)
        add_former(&choice, former_further, self->address_count);
    const unsigned end = choice.found.address_count;
    /* Retain a fallback address: it may be the only path to nodes whose link is not up yet. */
    add_former(&choice, 0, former_further);
    sort_addresses(&choice, first, end, self);
    return is_complete;
}
