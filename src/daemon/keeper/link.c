// SPDX-License-Identifier: MIT
/*
 * link: the interfaces of the VIPs, by the kernel's netlink messages. An interface is known by its
 * name, so one that is deleted and comes back is the same. Where the configuration names none, the
 * route chose it: then it may be renamed, and when it is gone or became a port of a bridge, the VIP
 * follows its network to another interface. A network that does not exist yet, because an address,
 * a cable or a tunnel comes later than the daemon, is looked for in the same way.
 *
 * link_note() writes down what happens; link_settle() acts on the result.
 */
#include "host/clock.h"
#include "keeper.h"

#include "host/host.h"

#include "log/log.h"

#include <net/if.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

/* How often the routes are asked where the network of a VIP is now; and no more than a part in so
 * many of the time, because nothing else goes on meanwhile. */
#define SEEK_EVERY_NS NS_PER_S
#define SEEK_REST     20

/* An empty slot is on no interface. */
static bool is_by_route(const struct keeper *keeper, unsigned vip)
{
    return keeper->conf.vips[vip].interface[0] == '\0' && keeper->conf.vips[vip].address_count > 0;
}

static bool is_on(struct keeper *keeper, unsigned vip, const struct interface *interface)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];

    for (unsigned i = 0; i < section->address_count; i++)
        if (keeper_place(keeper, vip, section->address_first + i) == interface)
            return true;
    return false;
}

/* The VIPs that this interface carries: how many, and are all of them there by their route? */
static unsigned carries(struct keeper *keeper, const struct interface *interface,
                        bool *ret_by_route)
{
    unsigned count = 0;

    *ret_by_route = true;
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        if (!is_on(keeper, vip, interface))
            continue;
        count++;
        *ret_by_route = *ret_by_route && is_by_route(keeper, vip);
    }
    return count;
}

/* --- facts --- */

void link_lost(struct keeper *keeper, struct interface *interface)
{
    interface->went_down = interface->went_down || interface->up;
    interface->up = false;
    interface->state = IPC_LINK_GONE;
    interface->ifindex = 0;
    /* A renamed interface still has its addresses, a deleted one has not. */
    keeper->strays = true;
    for (unsigned i = 0; i < keeper->lookup.count; i++) {
        const struct lookup_entry *entry = &keeper->lookup.entries[i];

        if (keeper_place(keeper, entry->vip, entry->index) == interface)
            keeper->addresses[entry->index].ours = false;
    }
}

static enum ipc_link state_of(const struct kernel_link *link)
{
    if (link->port_of != 0)
        return IPC_LINK_PORT;
    if (!link->set_up)
        return IPC_LINK_DOWN;
    return link->carrier ? IPC_LINK_UP : IPC_LINK_NO_CARRIER;
}

static void found(struct keeper *keeper, struct interface *interface,
                  const struct kernel_link *link)
{
    const enum ipc_link state = state_of(link);
    const bool up = state == IPC_LINK_UP;

    if (interface->ifindex != 0 && interface->ifindex != link->ifindex)
        link_lost(keeper, interface);
    interface->ifindex = link->ifindex;
    interface->ethernet = link->ethernet;
    memcpy(interface->mac, link->mac, sizeof(interface->mac));
    interface->went_down = interface->went_down || (interface->up && !up);
    interface->came_up = interface->came_up || (!interface->up && up);
    interface->up = up;
    interface->state = (uint16_t)state;
    interface->port_of = link->port_of;
}

static struct interface *find_named(struct keeper *keeper, const char *name)
{
    for (unsigned i = 0; i < keeper->interface_count; i++)
        if (strcmp(keeper->interfaces[i].name, name) == 0)
            return &keeper->interfaces[i];
    return NULL;
}

/* One that is waited for by an alternative name, which the link has now beside its own. */
static struct interface *find_by_other_name(struct keeper *keeper, const struct kernel_link *link)
{
    char present[IF_NAMESIZE];

    /* A message from before the rename says nothing about the present name. */
    if (if_indextoname(link->ifindex, present) == NULL || strcmp(present, link->name) != 0)
        return NULL;
    for (unsigned i = 0; i < keeper->interface_count; i++) {
        struct interface *interface = &keeper->interfaces[i];

        if (interface->ifindex == 0 && interface->name[0] != '\0' &&
            if_nametoindex(interface->name) == link->ifindex)
            return interface;
    }
    return NULL;
}

/* The interface of `from` has the name of `to` now: one entry for all VIPs on it. */
static void join(struct keeper *keeper, struct interface *from, struct interface *to)
{
    listen_close(keeper); /* what is to be heard changes */
    to->went_down = to->went_down || from->went_down || (from->up && !to->up);
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (keeper_interface(keeper, vip) == from)
            keeper->interface_of[vip] = (uint8_t)(to - keeper->interfaces);
    for (unsigned i = 0; i < keeper->conf.address_count; i++)
        if (keeper->addresses[i].place == from - keeper->interfaces + 1)
            keeper->addresses[i].place = (uint8_t)(to - keeper->interfaces + 1);
    keeper_interface_init(from, "");
}

/* It has another name now, of which `there` is the entry if there is one. Where nobody chose it by
 * its name it is the same. */
static void renamed(struct keeper *keeper, struct interface *interface, struct interface *there,
                    const struct kernel_link *link)
{
    bool by_route;

    if (carries(keeper, interface, &by_route) == 0 || !by_route) {
        link_lost(keeper, interface);
        return;
    }
    log_notice("interface %s is called %s now", interface->name, link->name);
    if (there != NULL) {
        join(keeper, interface, there);
        return;
    }
    (void)snprintf(interface->name, sizeof(interface->name), "%s", link->name);
    found(keeper, interface, link);
}

/* The entry of the link; `there` is the one of its own name, or NULL. */
static struct interface *take_other_name(struct keeper *keeper, struct interface *there,
                                         const struct kernel_link *link)
{
    struct interface *waiting = find_by_other_name(keeper, link);

    if (waiting == NULL || waiting == there)
        return there;
    log_info("interface %s is another name of %s", waiting->name, link->name);
    if (there != NULL) {
        join(keeper, waiting, there);
        return there;
    }
    (void)snprintf(waiting->name, sizeof(waiting->name), "%s", link->name);
    return waiting;
}

void link_note(struct keeper *keeper, const struct kernel_link *link, bool gone)
{
    struct interface *there = gone ? NULL : find_named(keeper, link->name);

    if (!gone)
        there = take_other_name(keeper, there, link);
    if (there != NULL)
        found(keeper, there, link);
    for (unsigned i = 0; i < keeper->interface_count; i++) {
        struct interface *interface = &keeper->interfaces[i];

        if (interface == there || interface->ifindex != link->ifindex)
            continue;
        if (gone)
            link_lost(keeper, interface);
        else
            renamed(keeper, interface, there, link);
    }
}

/* --- acts --- */

static void tell(struct keeper *keeper, unsigned vip, const struct interface *interface,
                 enum ipc_link state)
{
    const bool is_nowhere = state == IPC_LINK_GONE && interface->name[0] == '\0';
    struct ipc_message message = {.type = IPC_LINK,
                                  .vip = (uint16_t)vip,
                                  .reason = (uint16_t)(is_nowhere ? IPC_LINK_NOWHERE : state)};

    memcpy(message.interface, interface->name, sizeof(message.interface));
    if (state == IPC_LINK_PORT && if_indextoname(interface->port_of, message.port_of) == NULL)
        (void)snprintf(message.port_of, sizeof(message.port_of), "?");
    if (memcmp(&message, &keeper->links_told[vip], sizeof(message)) == 0)
        return;
    keeper->links_told[vip] = message;
    keeper_tell(keeper, &message);
}

struct interface *link_weakest(struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];

    for (unsigned i = 0; i < section->address_count; i++) {
        struct interface *interface = keeper_place(keeper, vip, section->address_first + i);

        if (!interface->up)
            return interface;
    }
    return keeper_interface(keeper, vip);
}

void link_tell(struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const struct interface *interface = link_weakest(keeper, vip);

        if (keeper->conf.vips[vip].address_count > 0)
            tell(keeper, vip, interface, (enum ipc_link)interface->state);
    }
}

void link_tell_anew(struct keeper *keeper)
{
    memset(keeper->links_told, 0, sizeof(keeper->links_told));
    link_tell(keeper);
}

/* Removes the rest of a VIP whose interface is down: when the link comes back, another node may
 * hold it. */
static void settle_down(struct keeper *keeper, unsigned vip, const struct interface *interface)
{
    const struct ipc_message lost = {.type = IPC_LOST,
                                     .vip = (uint16_t)vip,
                                     .address = keeper->conf.vips[vip].address_first,
                                     .reason = IPC_LOST_LINK};

    keeper->losses[vip].reason = 0;
    tell(keeper, vip, interface, interface->up ? IPC_LINK_DOWN : (enum ipc_link)interface->state);
    if (keeper->vips[vip].phase != VIP_HELD)
        return;
    (void)holding_remove(keeper, vip);
    keeper_tell(keeper, &lost);
}

void link_release(struct keeper *keeper, unsigned vip)
{
    settle_down(keeper, vip, keeper_interface(keeper, vip));
}

/* In words, for the log. */
static const char *trouble(const struct interface *interface, char text[static 64])
{
    char master[IF_NAMESIZE] = "another one";

    switch (interface->up ? IPC_LINK_DOWN : (enum ipc_link)interface->state) {
    case IPC_LINK_NO_CARRIER:
        return "has no carrier";
    case IPC_LINK_GONE:
        return "is not there";
    case IPC_LINK_PORT:
        (void)if_indextoname(interface->port_of, master);
        (void)snprintf(text, 64, "is a port of %s, where nobody reaches an address", master);
        return text;
    case IPC_LINK_DOWN:
    case IPC_LINK_UP:
    case IPC_LINK_NOWHERE:
    case IPC_LINK_COUNT:
        break;
    }
    return "is down";
}

static void settle(struct keeper *keeper, struct interface *interface)
{
    const bool went_down = interface->went_down;
    const bool came_up = interface->came_up && interface->up;
    char text[64];

    interface->went_down = false;
    interface->came_up = false;
    if (went_down)
        log_warning("interface %s %s", interface->name, trouble(interface, text));
    if (came_up)
        log_notice("interface %s is up", interface->name);
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (went_down && is_on(keeper, vip, interface))
            settle_down(keeper, vip, interface);
}

bool link_is_pending(const struct keeper *keeper)
{
    for (unsigned i = 0; i < keeper->interface_count; i++)
        if (keeper->interfaces[i].went_down || keeper->interfaces[i].came_up)
            return true;
    return keeper->strays;
}

void link_settle(struct keeper *keeper)
{
    if (keeper->strays)
        (void)holding_remove_strays(keeper);
    for (unsigned i = 0; i < keeper->interface_count; i++)
        settle(keeper, &keeper->interfaces[i]);
    link_tell(keeper);
}

void link_begin(struct interface *interface)
{
    char text[64];

    interface->came_up = false;
    interface->went_down = false;
    if (!interface->up && interface->name[0] != '\0')
        log_warning("interface %s %s; waiting for it", interface->name, trouble(interface, text));
}

/* --- finding the interface of a network --- */

static const struct conf_address *address_of(const struct keeper *keeper, unsigned vip)
{
    return &keeper->conf.addresses[keeper->conf.vips[vip].address_first];
}

/* Has no route said yet where it belongs, on a node that is to hold it? */
static bool is_nowhere(const struct keeper *keeper, unsigned vip)
{
    return is_by_route(keeper, vip) &&
           keeper->interfaces[keeper->interface_of[vip]].name[0] == '\0' &&
           (keeper->conf.vips[vip].candidates >> keeper->self & 1) != 0;
}

void link_name_nowhere(const struct keeper *keeper)
{
    char text[CONF_ADDRESS_TEXT];

    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (is_nowhere(keeper, vip))
            log_warning("vip %s: no connected network of this host contains %s; waiting for one. A "
                        "node that is never to hold it is left out of `nodes` in the vip section; "
                        "`interface` there names one that has the address without a network",
                        keeper->conf.vips[vip].name,
                        conf_address_text(address_of(keeper, vip), false, text));
}

/* Does the route decide where it belongs, and is it of no use where it is? */
static bool is_lost(const struct keeper *keeper, unsigned vip)
{
    const struct interface *interface = &keeper->interfaces[keeper->interface_of[vip]];
    const bool is_there = interface->name[0] != '\0' && interface->state != IPC_LINK_GONE &&
                          interface->state != IPC_LINK_PORT;

    return is_by_route(keeper, vip) && !is_there &&
           (interface->name[0] != '\0' || is_nowhere(keeper, vip)) &&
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
    struct interface *place = find_named(keeper, name);

    if (place != NULL)
        return place;
    for (unsigned i = 0; i < keeper->interface_count; i++) {
        struct interface *interface = &keeper->interfaces[i];
        bool by_route;

        if (carries(keeper, interface, &by_route) <=
            (keeper_interface(keeper, vip) == interface ? 1U : 0U))
            place = interface;
    }
    if (place == NULL)
        place = &keeper->interfaces[keeper->interface_count++];
    keeper_interface_init(place, name);
    return place;
}

struct interface *link_place(struct keeper *keeper, const char *name)
{
    struct interface *place = find_named(keeper, name);
    bool by_route;

    for (unsigned i = 0; i < keeper->interface_count && place == NULL; i++)
        if (carries(keeper, &keeper->interfaces[i], &by_route) == 0)
            place = &keeper->interfaces[i];
    if (place != NULL && strcmp(place->name, name) == 0)
        return place;
    if (place == NULL && keeper->interface_count < CONF_VIPS_MAX)
        place = &keeper->interfaces[keeper->interface_count++];
    if (place != NULL) {
        listen_close(keeper); /* it may listen where it was before */
        keeper_interface_init(place, name);
    }
    return place;
}

static void move(struct keeper *keeper, unsigned vip, const char *name)
{
    const char *former = keeper_interface(keeper, vip)->name;

    if (former[0] == '\0')
        log_notice("vip %s: its network is there now, on %s", keeper->conf.vips[vip].name, name);
    else
        log_notice("vip %s: its network is on %s now, no longer on %s, and the VIP follows it",
                   keeper->conf.vips[vip].name, name, former);
    listen_close(keeper); /* what is to be heard changes */
    keeper->interface_of[vip] = (uint8_t)(place_for(keeper, vip, name) - keeper->interfaces);
    keeper->resync = true;
    spread_later(keeper);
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

        if (ifindex != 0 && ifindex != keeper_interface(keeper, vip)->ifindex &&
            if_indextoname(ifindex, name) != NULL)
            move(keeper, vip, name);
    }
}

uint64_t link_next_ns(const struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (is_lost(keeper, vip))
            return keeper->seek_ns;
    return CLOCK_NEVER_NS;
}

void link_due(struct keeper *keeper)
{
    static const uint8_t families[] = {AF_INET, AF_INET6};
    uint64_t rest_ns = SEEK_EVERY_NS;

    if (clock_now_ns() < link_next_ns(keeper))
        return;
    for (unsigned i = 0; i < 2 && !keeper->ended; i++) {
        const uint64_t start_ns = clock_now_ns();

        seek(keeper, families[i]);
        rest_ns += (clock_now_ns() - start_ns) * SEEK_REST;
        keeper_due_after_wait(keeper);
    }
    keeper->seek_ns = clock_now_ns() + rest_ns;
}
