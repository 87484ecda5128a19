// SPDX-License-Identifier: MIT
/*
 * A VIP may have addresses in several networks, such as an internal and an external one. Without a
 * configured interface, each address goes on the interface of its own network, or else on that of
 * the first address. They still move together: if one interface is down, the VIP cannot be held.
 *
 * Peers know one MAC address per VIP, so conflicts are detected only on the first interface.
 */
#include "addresses/placement.h"

#include "addresses/inspect.h"
#include "addresses/settle.h"
#include "addresses/updates.h"
#include "arp/listen.h"
#include "base/interfaces.h"
#include "state.h"

#include "common/clock.h"
#include "host/host.h"
#include "log/log.h"

#include <net/if.h>
#include <string.h>
#include <sys/socket.h>

/* Minimum interval between two scans of the networks. */
#define SCAN_EVERY_NS NS_PER_S

struct search {
    const struct keeper *keeper;
    struct local_route best[CONF_ADDRESSES_MAX]; /* zeroed until a route is found */
};

static void update_later(struct keeper *keeper)
{
    if (keeper->placement.due_ns == 0)
        keeper->placement.due_ns = clock_now_ns() + SCAN_EVERY_NS;
}

static bool may_span_interfaces(const struct keeper *keeper, unsigned vip)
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

    if (!host_connected_parse(message, &next))
        return;
    const uint32_t metric = next.metric;
    for (unsigned vip = 0; vip < conf->vip_count; vip++) {
        const unsigned first_ifindex =
            search->keeper->interfaces[search->keeper->interface_of[vip]].ifindex;
        const unsigned first = conf->vips[vip].address_first;
        const unsigned count =
            may_span_interfaces(search->keeper, vip) ? conf->vips[vip].address_count : 0;

        /* If two interfaces share a network (wired and wireless), prefer that of the first
         * address. */
        next.metric = next.ifindex == first_ifindex ? 0 : metric / 2 + 1;
        for (unsigned i = first; i < first + count; i++) {
            const struct local_route routes[] = {search->best[i], next};
            const struct local_route *best = local_find_route(&conf->addresses[i], routes, 2);

            if (best != nullptr)
                search->best[i] = *best;
        }
    }
}

/* Returns the value for `other_interface` of the VIP's address with that index. */
static uint8_t choose_interface(struct keeper *keeper, unsigned vip, unsigned index,
                                const struct local_route *route)
{
    const struct interface *first = interfaces_of_vip(keeper, vip);
    char name[IF_NAMESIZE];

    if (route->ifindex == 0 || if_indextoname(route->ifindex, name) == nullptr ||
        strcmp(name, first->name) == 0)
        return 0;
    const struct interface *place = updates_watch_interface(keeper, name);
    if (place != nullptr)
        return (uint8_t)(place - keeper->interfaces + 1);
    log_warning("vip %s: too many interfaces; its addresses stay on %s",
                keeper->conf.vips[vip].name, first->name);
    keeper->placement.misplaced[vip] = (uint16_t)index;
    return 0;
}

static void assign_interface(struct keeper *keeper, unsigned vip, unsigned index, uint8_t place)
{
    struct address *address = &keeper->addresses[index];

    if (address->ours)
        settle_release_vip(keeper, vip); /* the engine then claims it again */
    if (address->ours) {
        update_later(keeper); /* removal failed, so retry later */
        return;
    }
    listen_close(keeper); /* the socket filters change */
    address->other_interface = place;
    keeper->updates.resync = true;
    log_notice("vip %s: %s is placed on %s", keeper->conf.vips[vip].name,
               CONF_ADDRESS_STRING(&keeper->conf.addresses[index]),
               interfaces_of_address(keeper, vip, index)->name);
}

static void place_vip(struct keeper *keeper, unsigned vip, const struct search *search)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];

    for (unsigned i = 1; i < section->address_count; i++) {
        const unsigned index = section->address_first + i;
        const uint8_t place = choose_interface(keeper, vip, i, &search->best[index]);

        if (place != keeper->addresses[index].other_interface)
            assign_interface(keeper, vip, index, place);
    }
}

void placement_update(struct keeper *keeper)
{
    struct search search = {.keeper = keeper};
    bool any = false;

    keeper->placement.due_ns = 0;
    memset(keeper->placement.misplaced, 0, sizeof(keeper->placement.misplaced));
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        any = any || may_span_interfaces(keeper, vip);
    if (!any)
        return;
    for (unsigned i = 0; i < KEEPER_FAMILIES; i++) {
        if (rtnetlink_dump_routes(&keeper->netlink, KEEPER_FAMILY(i), 0,
                                  NETLINK_VISITOR(visit_route, &search)) < 0) {
            update_later(keeper);
            return;
        }
    }
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (may_span_interfaces(keeper, vip))
            place_vip(keeper, vip, &search);
    if (keeper->updates.resync)
        (void)updates_resync(keeper); /* a new interface's state is still unknown */
}

/* --- finding a VIP's interface from the routes --- */

/* Minimum interval between searches. A search blocks the loop, so SEARCH_PAUSE_FACTOR times the
 * duration of the last search is added. */
#define SEARCH_EVERY_NS     NS_PER_S
#define SEARCH_PAUSE_FACTOR 20

/* True if the VIP has no configured interface, and the one found by its route is unusable. */
static bool has_lost_interface(const struct keeper *keeper, unsigned vip)
{
    const struct interface *interface = &keeper->interfaces[keeper->interface_of[vip]];
    const bool is_there = interface->name[0] != '\0' && interface->state != IPC_LINK_GONE &&
                          interface->state != IPC_LINK_PORT &&
                          (keeper->placement.lost_network >> vip & 1) == 0;

    return interfaces_is_by_route(keeper, vip) && !is_there &&
           (interface->name[0] != '\0' || interfaces_is_waiting(keeper, vip)) &&
           keeper->vips[vip].phase == VIP_ABSENT && !keeper->has_misplaced;
}

static bool needs_interface(const struct keeper *keeper, unsigned vip)
{
    return has_lost_interface(keeper, vip) || (keeper->placement.lost_address >> vip & 1) != 0;
}

struct lost_search {
    const struct keeper *keeper;
    struct local_route best[VIPS_MAX]; /* for VIPs where needs_interface(); zeroed until found */
};

static void visit_lost_route(void *arg, struct nlmsghdr *message)
{
    struct lost_search *search = arg;
    struct local_route next;

    if (!host_connected_parse(message, &next))
        return;
    for (unsigned vip = 0; vip < search->keeper->conf.vip_count; vip++) {
        const struct local_route routes[] = {search->best[vip], next};
        const struct local_route *best =
            needs_interface(search->keeper, vip)
                ? local_find_route(conf_first_address(&search->keeper->conf, vip), routes, 2)
                : nullptr;

        if (best != nullptr)
            search->best[vip] = *best;
    }
}

/* Returns the entry for that interface name, or else one that no other VIP needs, or nullptr. */
static struct interface *find_entry(struct keeper *keeper, unsigned vip, const char *name)
{
    struct interface *place = interfaces_find(keeper, name);

    if (place != nullptr)
        return place;
    for (unsigned i = 0; i < keeper->interface_count; i++) {
        struct interface *interface = &keeper->interfaces[i];
        bool by_route;

        if (interfaces_count_vips(keeper, interface, &by_route) <=
            (interfaces_of_vip(keeper, vip) == interface ? 1U : 0U))
            place = interface;
    }
    if (place == nullptr && keeper->interface_count < VIPS_MAX) {
        place = &keeper->interfaces[keeper->interface_count++];
        interfaces_init(place, name);
    }
    return place;
}

/* If the table is full, the VIP stays without a usable interface, which status reports. */
static void move_vip(struct keeper *keeper, unsigned vip, const char *name)
{
    const char *former = interfaces_of_vip(keeper, vip)->name;
    struct interface *place = find_entry(keeper, vip, name);

    if (place == nullptr)
        return;
    if (former[0] == '\0')
        log_notice("vip %s: its network appeared on %s", keeper->conf.vips[vip].name, name);
    else
        log_notice("vip %s: its network moved to %s from %s; the VIP follows",
                   keeper->conf.vips[vip].name, name, former);
    listen_close(keeper); /* the socket filters change */
    if (strcmp(place->name, name) != 0)
        interfaces_init(place, name);
    keeper->interface_of[vip] = (uint8_t)(place - keeper->interfaces);
    keeper->updates.resync = true;
    update_later(keeper);
}

static bool any_needs_interface(const struct keeper *keeper, uint8_t family)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (needs_interface(keeper, vip) &&
            conf_first_address(&keeper->conf, vip)->family == family)
            return true;
    return false;
}

/* Uses one dump for all VIPs of the family, since a router may have a full routing table. */
static void search_routes(struct keeper *keeper, uint8_t family)
{
    struct placement *placement = &keeper->placement;
    struct lost_search search = {.keeper = keeper};
    char name[IF_NAMESIZE];

    if (!any_needs_interface(keeper, family) ||
        rtnetlink_dump_routes(&keeper->netlink, family, 0,
                              NETLINK_VISITOR(visit_lost_route, &search)) < 0)
        return;
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const unsigned ifindex = search.best[vip].ifindex;
        const uint32_t bit = UINT32_C(1) << vip;
        const bool is_elsewhere = ifindex != interfaces_of_vip(keeper, vip)->ifindex;

        if (ifindex != 0 && is_elsewhere && has_lost_interface(keeper, vip) &&
            if_indextoname(ifindex, name) != nullptr)
            move_vip(keeper, vip, name);
        if (ifindex != 0)
            placement->lost_address &= ~bit;
        else if (conf_first_address(&keeper->conf, vip)->family == family)
            placement->lost_network |= bit;
    }
    placement->lost_network &= placement->lost_address;
    settle_all(keeper);
}

static uint64_t search_next_ns(const struct keeper *keeper)
{
    if (keeper->placement.searches_ipv6)
        return 0;
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (needs_interface(keeper, vip))
            return keeper->placement.search_ns;
    return CLOCK_NEVER_NS;
}

/* Dumps one family per loop iteration, so that deadlines are enforced in between. */
static void search_step(struct keeper *keeper)
{
    struct placement *placement = &keeper->placement;
    const uint64_t start_ns = clock_now_ns();

    search_routes(keeper, placement->searches_ipv6 ? AF_INET6 : AF_INET);
    placement->spent_ns += clock_now_ns() - start_ns;
    placement->searches_ipv6 = !placement->searches_ipv6;
    if (placement->searches_ipv6)
        return;
    placement->search_ns =
        clock_now_ns() + SEARCH_EVERY_NS + placement->spent_ns * SEARCH_PAUSE_FACTOR;
    placement->spent_ns = 0;
}

uint64_t placement_next_ns(const struct keeper *keeper)
{
    const uint64_t due_ns = keeper->placement.due_ns;
    const uint64_t seek_ns = search_next_ns(keeper);

    return due_ns != 0 && due_ns < seek_ns ? due_ns : seek_ns;
}

bool placement_due(struct keeper *keeper)
{
    if (keeper->updates.networks_changed)
        update_later(keeper);
    keeper->updates.networks_changed = false;
    if (clock_now_ns() >= search_next_ns(keeper)) {
        search_step(keeper);
    } else if (clock_now_ns() >= placement_next_ns(keeper)) {
        placement_update(keeper);
        inspect_host(keeper);
    } else {
        return false;
    }
    return true;
}
