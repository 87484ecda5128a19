// SPDX-License-Identifier: MIT
/*
 * address_order: the position and scope of a VIP among the IPv4 addresses of its interface.
 *
 * Linux sorts these by scope, narrowest (host) first, and then by age. SIOCGIFADDR, REDIRECT and
 * many programs treat the first one as the host's address, and source selection picks the first one
 * with a wide enough scope (inet_select_addr). A VIP therefore gets the widest scope of the host's
 * own addresses on the interface, and sorts after them. If there are none, host scope keeps the VIP
 * from becoming a source address. When the host's addresses change, the VIP is added again.
 *
 * IPv6 needs none of this: a deprecated address is not chosen as a source.
 */
#include "addresses/address_order.h"

#include "base/interfaces.h"
#include "base/lookup.h"
#include "state.h"

#include <linux/rtnetlink.h>
#include <string.h>
#include <sys/socket.h>

/* The scopes seen during a dump. Smaller values are wider; RT_SCOPE_NOWHERE means no address. */
struct survey {
    struct keeper *keeper;
    uint8_t widest[VIPS_MAX];           /* per interface: widest scope of its own addresses */
    uint8_t before[CONF_ADDRESSES_MAX]; /* `widest` when the dump reached the address */
    uint8_t found[CONF_ADDRESSES_MAX];  /* the address's actual scope */
};

/* True for one of the host's own IPv4 addresses. The VIPs of another vipgossipd do not count;
 * otherwise the two daemons would keep reordering their addresses. */
static bool is_host_address(const struct keeper *keeper, const struct kernel_address *address)
{
    if (address->address.family != AF_INET)
        return false;
    if (keeper->kernel_has_mark)
        return address->mark != KERNEL_MARK;
    return !kernel_address_looks_ours(address) ||
           conf_node_has_address(&keeper->conf.nodes[keeper->self], &address->address);
}

static void visit_address(void *arg, struct nlmsghdr *message)
{
    struct survey *survey = arg;
    const struct keeper *keeper = survey->keeper;
    struct kernel_address address;

    if (!kernel_address_parse(message, &address) || address.address.family != AF_INET)
        return;
    const struct lookup_entry *entry = lookup_find(&keeper->lookup, &address.address);
    for (unsigned i = 0; i < keeper->interface_count; i++) {
        const struct interface *interface = &keeper->interfaces[i];

        if (interface->ifindex != address.ifindex)
            continue;
        if (entry == nullptr && is_host_address(keeper, &address) &&
            address.scope < survey->widest[i])
            survey->widest[i] = address.scope;
        if (entry != nullptr &&
            interfaces_of_address(survey->keeper, entry->vip, entry->index) == interface) {
            survey->before[entry->index] = survey->widest[i];
            survey->found[entry->index] = address.scope;
        }
    }
}

uint8_t order_scope(struct keeper *keeper, unsigned vip, unsigned index)
{
    const uint8_t widest = interfaces_of_address(keeper, vip, index)->widest_scope;

    if (keeper->conf.addresses[index].family != AF_INET || keeper->conf.vips[vip].source)
        return RT_SCOPE_UNIVERSE;
    return widest < RT_SCOPE_HOST ? widest : RT_SCOPE_HOST;
}

static bool is_misplaced(const struct survey *survey, const struct lookup_entry *entry)
{
    struct keeper *keeper = survey->keeper;
    const unsigned index = entry->index;

    return survey->found[index] != RT_SCOPE_NOWHERE &&
           (survey->found[index] != order_scope(keeper, entry->vip, index) ||
            survey->before[index] !=
                interfaces_of_address(keeper, entry->vip, index)->widest_scope);
}

static void begin_survey(void *arg)
{
    struct survey *survey = arg;

    memset(survey->widest, RT_SCOPE_NOWHERE, sizeof(survey->widest));
    memset(survey->found, RT_SCOPE_NOWHERE, sizeof(survey->found));
}

int order_survey(struct keeper *keeper, struct order *ret)
{
    struct survey survey = {.keeper = keeper};

    begin_survey(&survey);
    const int result = rtnetlink_dump_addresses(
        &keeper->netlink, AF_INET, (struct netlink_visitor){visit_address, &survey, begin_survey});
    for (unsigned i = 0; i < keeper->interface_count; i++) {
        keeper->interfaces[i].widest_scope = survey.widest[i];
        keeper->interfaces[i].scope_ifindex = result == 0 ? keeper->interfaces[i].ifindex : 0;
    }
    for (unsigned i = 0; i < keeper->lookup.count; i++)
        ret->misplaced[keeper->lookup.entries[i].index] =
            is_misplaced(&survey, &keeper->lookup.entries[i]);
    return result;
}

bool order_is_stale(const struct keeper *keeper)
{
    for (unsigned i = 0; i < keeper->interface_count; i++)
        if (keeper->interfaces[i].scope_ifindex != keeper->interfaces[i].ifindex)
            return true;
    return false;
}

void order_prepare(struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    struct order order;

    /* An existing address retains its position, which may now be wrong. */
    for (unsigned i = 0; i < section->address_count; i++)
        if (keeper->addresses[section->address_first + i].ours)
            keeper->vips[vip].check_order = true;
    if ((keeper->updates.resync || order_is_stale(keeper)) && order_survey(keeper, &order) < 0)
        keeper->vips[vip].check_order = true;
}

void order_invalidate(struct keeper *keeper)
{
    for (unsigned i = 0; i < keeper->interface_count; i++)
        keeper->interfaces[i].scope_ifindex = 0;
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (keeper->vips[vip].phase == VIP_HELD)
            keeper->vips[vip].check_order = true;
}

void order_note_address(struct keeper *keeper, const struct kernel_address *address)
{
    for (unsigned i = 0; i < keeper->interface_count; i++)
        if (keeper->interfaces[i].ifindex == address->ifindex && is_host_address(keeper, address))
            order_invalidate(keeper);
}
