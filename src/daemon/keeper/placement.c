// SPDX-License-Identifier: MIT
#include "placement.h"

#include "link_state.h"
#include "state.h"

#include "host/clock.h"
#include "host/host.h"
#include "log/log.h"

#include <net/if.h>
#include <string.h>
#include <sys/socket.h>

/* Between two looks at the networks, however often something changes. */
#define REST_NS NS_PER_S

struct search {
    const struct keeper *keeper;
    struct local_route best[CONF_ADDRESSES_MAX]; /* to no network: none so far */
};

static bool may_spread(const struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];

    return section->interface[0] == '\0' && section->address_count > 1 &&
           keeper->interfaces[keeper->interface_of[vip]].name[0] != '\0';
}

static void visit_route(void *arg, struct nlmsghdr *message)
{
    struct search *search = arg;
    const struct conf *conf = &search->keeper->conf;
    struct local_route next;
    uint32_t metric;

    if (!host_connected_parse(message, &next))
        return;
    metric = next.metric;
    for (unsigned vip = 0; vip < conf->vip_count; vip++) {
        const unsigned first_ifindex =
            search->keeper->interfaces[search->keeper->interface_of[vip]].ifindex;
        const unsigned first = conf->vips[vip].address_first;
        const unsigned count = may_spread(search->keeper, vip) ? conf->vips[vip].address_count : 0;

        /* Of two interfaces in one network, a cable and a wireless one say, the first address has
         * chosen already. */
        next.metric = next.ifindex == first_ifindex ? 0 : metric / 2 + 1;
        for (unsigned i = first; i < first + count; i++) {
            const struct local_route routes[] = {search->best[i], next};
            const struct local_route *best = local_find_route(&conf->addresses[i], routes, 2);

            if (best != NULL)
                search->best[i] = *best;
        }
    }
}

static int find_networks(struct keeper *keeper, struct search *ret)
{
    static const uint8_t families[] = {AF_INET, AF_INET6};
    int result = 0;

    *ret = (struct search){.keeper = keeper};
    for (unsigned i = 0; i < 2 && result == 0; i++)
        result = rtnetlink_dump_routes(&keeper->netlink, families[i], 0,
                                       NETLINK_VISITOR(visit_route, ret));
    return result;
}

/* Where the address is to be, as struct address has it. */
static uint8_t choose_place(struct keeper *keeper, unsigned vip, const struct local_route *route)
{
    const struct interface *first = interfaces_of_vip(keeper, vip);
    const struct interface *place;
    char name[IF_NAMESIZE];

    if (route->ifindex == 0 || if_indextoname(route->ifindex, name) == NULL ||
        strcmp(name, first->name) == 0)
        return 0;
    place = link_state_entry(keeper, name);
    if (place == NULL)
        log_warning("vip %s: too many interfaces; its addresses stay on %s",
                    keeper->conf.vips[vip].name, first->name);
    return place == NULL ? 0 : (uint8_t)(place - keeper->interfaces + 1);
}

static void put(struct keeper *keeper, unsigned vip, unsigned index, uint8_t place)
{
    struct address *address = &keeper->addresses[index];
    char text[CONF_ADDRESS_TEXT];

    if (address->ours)
        link_release(keeper, vip); /* it is claimed again on the right interface */
    if (address->ours) {
        placement_update_later(
            keeper); /* the kernel does not let go of it, and must not be left with it */
        return;
    }
    listen_close(keeper); /* what is to be heard changes */
    address->place = place;
    keeper->updates.resync = true;
    log_notice("vip %s: %s is placed on %s", keeper->conf.vips[vip].name,
               conf_address_text(&keeper->conf.addresses[index], false, text),
               interfaces_of_address(keeper, vip, index)->name);
}

static void place_vip(struct keeper *keeper, unsigned vip, const struct search *search)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];

    for (unsigned i = 1; i < section->address_count; i++) {
        const unsigned index = section->address_first + i;
        const uint8_t place = choose_place(keeper, vip, &search->best[index]);

        if (place != keeper->addresses[index].place)
            put(keeper, vip, index, place);
    }
}

void placement_update(struct keeper *keeper)
{
    struct search search;
    bool any = false;

    keeper->placement.due_ns = 0;
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        any = any || may_spread(keeper, vip);
    if (!any)
        return;
    if (find_networks(keeper, &search) < 0) {
        placement_update_later(keeper);
        return;
    }
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (may_spread(keeper, vip))
            place_vip(keeper, vip, &search);
    if (keeper->updates.resync)
        (void)updates_compare(keeper); /* of an interface that is new here nothing is known yet */
}

void placement_update_later(struct keeper *keeper)
{
    if (keeper->placement.due_ns == 0)
        keeper->placement.due_ns = clock_now_ns() + REST_NS;
}

uint64_t placement_next_ns(const struct keeper *keeper)
{
    return keeper->placement.due_ns == 0 ? CLOCK_NEVER_NS : keeper->placement.due_ns;
}

bool placement_due(struct keeper *keeper)
{
    if (clock_now_ns() < placement_next_ns(keeper))
        return false;
    placement_update(keeper);
    return true;
}
