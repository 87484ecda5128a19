// SPDX-License-Identifier: MIT
#include "base/interfaces.h"

#include "base/lookup.h"
#include "state.h"

#include <stdio.h>
#include <string.h>

void interfaces_init(struct interface *interface, const char *name)
{
    *interface = (struct interface){.state = IPC_LINK_GONE};
    (void)snprintf(interface->name, sizeof(interface->name), "%s", name);
    for (unsigned family = 0; family < KEEPER_FAMILIES; family++)
        interface->listen_fds[family] = -1;
}

struct interface *interfaces_of_vip(struct keeper *keeper, unsigned vip)
{
    return &keeper->interfaces[keeper->interface_of[vip]];
}

struct interface *interfaces_of_address(struct keeper *keeper, unsigned vip, unsigned address)
{
    const uint8_t place = keeper->addresses[address].other_interface;

    return place == 0 ? interfaces_of_vip(keeper, vip) : &keeper->interfaces[place - 1];
}

const struct lookup_entry *interfaces_find_address(struct keeper *keeper, unsigned ifindex,
                                                   const struct conf_address *address)
{
    const struct lookup_entry *entry = lookup_find(&keeper->lookup, address);

    while (entry != nullptr &&
           interfaces_of_address(keeper, entry->vip, entry->index)->ifindex != ifindex)
        entry = lookup_next(&keeper->lookup, entry);
    return entry;
}

struct interface *interfaces_first_down(struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];

    for (unsigned i = 0; i < section->address_count; i++) {
        struct interface *interface =
            interfaces_of_address(keeper, vip, section->address_first + i);

        if (!interface->up)
            return interface;
    }
    return interfaces_of_vip(keeper, vip);
}

struct interface *interfaces_find(struct keeper *keeper, const char *name)
{
    for (unsigned i = 0; i < keeper->interface_count; i++)
        if (strcmp(keeper->interfaces[i].name, name) == 0)
            return &keeper->interfaces[i];
    return nullptr;
}

bool interfaces_is_by_route(const struct keeper *keeper, unsigned vip)
{
    return keeper->conf.vips[vip].interface[0] == '\0' && keeper->conf.vips[vip].address_count > 0;
}

bool interfaces_has_vip(struct keeper *keeper, unsigned vip, const struct interface *interface)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];

    for (unsigned i = 0; i < section->address_count; i++)
        if (interfaces_of_address(keeper, vip, section->address_first + i) == interface)
            return true;
    return false;
}

unsigned interfaces_count_vips(struct keeper *keeper, const struct interface *interface,
                               bool *ret_by_route)
{
    unsigned count = 0;

    *ret_by_route = true;
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        if (!interfaces_has_vip(keeper, vip, interface))
            continue;
        count++;
        *ret_by_route = *ret_by_route && interfaces_is_by_route(keeper, vip);
    }
    return count;
}

bool interfaces_is_waiting(const struct keeper *keeper, unsigned vip)
{
    return interfaces_is_by_route(keeper, vip) &&
           keeper->interfaces[keeper->interface_of[vip]].name[0] == '\0' &&
           (keeper->conf.vips[vip].candidates >> keeper->self & 1) != 0;
}

const struct address *interfaces_foreign_address(const struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];

    for (unsigned i = 0; i < section->address_count; i++)
        if (keeper->addresses[section->address_first + i].foreign_ifindex != 0)
            return &keeper->addresses[section->address_first + i];
    return nullptr;
}
