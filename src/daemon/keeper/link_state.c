// SPDX-License-Identifier: MIT
#include "link_state.h"

#include "state.h"

#include "log/log.h"

#include <net/if.h>
#include <stdio.h>
#include <string.h>

void link_state_lose(struct keeper *keeper, struct interface *interface)
{
    interface->went_down = interface->went_down || interface->up;
    interface->up = false;
    interface->state = IPC_LINK_GONE;
    interface->ifindex = 0;
    /* A renamed interface still has its addresses, a deleted one has not. */
    keeper->strays = true;
    for (unsigned i = 0; i < keeper->lookup.count; i++) {
        const struct lookup_entry *entry = &keeper->lookup.entries[i];

        if (interfaces_of_address(keeper, entry->vip, entry->index) == interface)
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
        link_state_lose(keeper, interface);
    interface->ifindex = link->ifindex;
    interface->ethernet = link->ethernet;
    memcpy(interface->mac, link->mac, sizeof(interface->mac));
    interface->went_down = interface->went_down || (interface->up && !up);
    interface->came_up = interface->came_up || (!interface->up && up);
    interface->up = up;
    interface->state = (uint16_t)state;
    interface->port_of = link->port_of;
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
        if (interfaces_of_vip(keeper, vip) == from)
            keeper->interface_of[vip] = (uint8_t)(to - keeper->interfaces);
    for (unsigned i = 0; i < keeper->conf.address_count; i++)
        if (keeper->addresses[i].place == from - keeper->interfaces + 1)
            keeper->addresses[i].place = (uint8_t)(to - keeper->interfaces + 1);
    interfaces_init(from, "");
}

/* It has another name now, of which `there` is the entry if there is one. Where nobody chose it by
 * its name it is the same. */
static void renamed(struct keeper *keeper, struct interface *interface, struct interface *there,
                    const struct kernel_link *link)
{
    bool by_route;

    if (interfaces_count_vips(keeper, interface, &by_route) == 0 || !by_route) {
        link_state_lose(keeper, interface);
        return;
    }
    log_notice("interface %s was renamed to %s", interface->name, link->name);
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
    log_info("interface %s is an alternative name of %s", waiting->name, link->name);
    if (there != NULL) {
        join(keeper, waiting, there);
        return there;
    }
    (void)snprintf(waiting->name, sizeof(waiting->name), "%s", link->name);
    return waiting;
}

void link_state_note(struct keeper *keeper, const struct kernel_link *link, bool gone)
{
    struct interface *there = gone ? NULL : interfaces_find(keeper, link->name);

    if (!gone)
        there = take_other_name(keeper, there, link);
    if (there != NULL)
        found(keeper, there, link);
    for (unsigned i = 0; i < keeper->interface_count; i++) {
        struct interface *interface = &keeper->interfaces[i];

        if (interface == there || interface->ifindex != link->ifindex)
            continue;
        if (gone)
            link_state_lose(keeper, interface);
        else
            renamed(keeper, interface, there, link);
    }
}

struct interface *link_state_entry(struct keeper *keeper, const char *name)
{
    struct interface *place = interfaces_find(keeper, name);
    bool by_route;

    for (unsigned i = 0; i < keeper->interface_count && place == NULL; i++)
        if (interfaces_count_vips(keeper, &keeper->interfaces[i], &by_route) == 0)
            place = &keeper->interfaces[i];
    if (place != NULL && strcmp(place->name, name) == 0)
        return place;
    if (place == NULL && keeper->interface_count < CONF_VIPS_MAX)
        place = &keeper->interfaces[keeper->interface_count++];
    if (place != NULL) {
        listen_close(keeper); /* it may listen where it was before */
        interfaces_init(place, name);
    }
    return place;
}
