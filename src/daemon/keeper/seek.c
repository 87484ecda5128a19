// SPDX-License-Identifier: MIT
#include "seek.h"

#include "request.h"
#include "state.h"

#include "host/clock.h"
#include "host/host.h"
#include "log/log.h"

#include <net/if.h>

/* How often the routes are asked where the network of a VIP is now; and no more than a part in so
 * many of the time, because nothing else goes on meanwhile. */
#define SEEK_EVERY_NS NS_PER_S
#define SEEK_REST     20

static const struct conf_address *address_of(const struct keeper *keeper, unsigned vip)
{
    return &keeper->conf.addresses[keeper->conf.vips[vip].address_first];
}

/* Does the route decide where it belongs, and is it of no use where it is? */
static bool is_lost(const struct keeper *keeper, unsigned vip)
{
    const struct interface *interface = &keeper->interfaces[keeper->interface_of[vip]];
    const bool is_there = interface->name[0] != '\0' && interface->state != IPC_LINK_GONE &&
                          interface->state != IPC_LINK_PORT;

    return interfaces_is_by_route(keeper, vip) && !is_there &&
           (interface->name[0] != '\0' || interfaces_is_waiting(keeper, vip)) &&
           keeper->vips[vip].phase == VIP_ABSENT && !keeper->strays;
}

struct search {
    const struct keeper *keeper;
    struct local_route best[CONF_VIPS_MAX]; /* for each lost VIP; to no network: none so far */
};

static void visit_route(void *arg, struct nlmsghdr *message)
{
    struct search *search = arg;
    struct local_route next;

    if (!host_connected_parse(message, &next))
        return;
    for (unsigned vip = 0; vip < search->keeper->conf.vip_count; vip++) {
        const struct local_route routes[] = {search->best[vip], next};
        const struct local_route *best =
            is_lost(search->keeper, vip)
                ? local_find_route(address_of(search->keeper, vip), routes, 2)
                : NULL;

        if (best != NULL)
            search->best[vip] = *best;
    }
}

/* An entry for the interface of that name. If there is none yet: one that no other VIP is on. */
static struct interface *place_for(struct keeper *keeper, unsigned vip, const char *name)
{
    struct interface *place = interfaces_find(keeper, name);

    if (place != NULL)
        return place;
    for (unsigned i = 0; i < keeper->interface_count; i++) {
        struct interface *interface = &keeper->interfaces[i];
        bool by_route;

        if (interfaces_count_vips(keeper, interface, &by_route) <=
            (interfaces_of_vip(keeper, vip) == interface ? 1U : 0U))
            place = interface;
    }
    if (place == NULL)
        place = &keeper->interfaces[keeper->interface_count++];
    interfaces_init(place, name);
    return place;
}

static void move(struct keeper *keeper, unsigned vip, const char *name)
{
    const char *former = interfaces_of_vip(keeper, vip)->name;

    if (former[0] == '\0')
        log_notice("vip %s: its network appeared on %s", keeper->conf.vips[vip].name, name);
    else
        log_notice("vip %s: its network moved to %s from %s; the VIP follows",
                   keeper->conf.vips[vip].name, name, former);
    listen_close(keeper); /* what is to be heard changes */
    keeper->interface_of[vip] = (uint8_t)(place_for(keeper, vip, name) - keeper->interfaces);
    keeper->updates.resync = true;
    placement_update_later(keeper);
}

static bool is_any_lost(const struct keeper *keeper, uint8_t family)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (is_lost(keeper, vip) && address_of(keeper, vip)->family == family)
            return true;
    return false;
}

/* All VIPs of that family in one dump: a router may have the routes of the world. */
static void seek(struct keeper *keeper, uint8_t family)
{
    struct search search = {.keeper = keeper};
    char name[IF_NAMESIZE];

    if (!is_any_lost(keeper, family) ||
        rtnetlink_dump_routes(&keeper->netlink, family, 0, NETLINK_VISITOR(visit_route, &search)) <
            0)
        return;
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const unsigned ifindex = search.best[vip].ifindex;

        if (ifindex != 0 && ifindex != interfaces_of_vip(keeper, vip)->ifindex &&
            if_indextoname(ifindex, name) != NULL)
            move(keeper, vip, name);
    }
}

uint64_t seek_next_ns(const struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (is_lost(keeper, vip))
            return keeper->seek.due_ns;
    return CLOCK_NEVER_NS;
}

void seek_due(struct keeper *keeper)
{
    static const uint8_t families[] = {AF_INET, AF_INET6};
    uint64_t rest_ns = SEEK_EVERY_NS;

    if (clock_now_ns() < seek_next_ns(keeper))
        return;
    for (unsigned i = 0; i < 2 && !keeper->ended; i++) {
        const uint64_t start_ns = clock_now_ns();

        seek(keeper, families[i]);
        rest_ns += (clock_now_ns() - start_ns) * SEEK_REST;
        request_meet_deadlines(keeper);
    }
    keeper->seek.due_ns = clock_now_ns() + rest_ns;
}
