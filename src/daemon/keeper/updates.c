// SPDX-License-Identifier: MIT
#include "updates.h"

#include "link_state.h"
#include "order.h"
#include "state.h"

#include <linux/rtnetlink.h>
#include <net/if.h>

static void note_loss(struct keeper *keeper, unsigned vip, unsigned address, enum ipc_lost reason)
{
    struct loss *loss = &keeper->updates.losses[vip];

    /* The reasons are numbered so that the graver one wins. */
    if (keeper->vips[vip].phase == VIP_HELD && reason > loss->reason)
        *loss = (struct loss){.reason = (uint16_t)reason,
                              .address = (uint16_t)address,
                              .remover = keeper->updates.remover};
}

/* Another program's address is gone from `ifindex`, but may be on yet another interface. */
static void forget_foreign(struct keeper *keeper, struct address *address, unsigned ifindex)
{
    if (ifindex == 0 || ifindex != address->foreign_ifindex)
        return;
    address->foreign_ifindex = 0;
    keeper->updates.resync = true;
}

static void note_address_gone(struct keeper *keeper, const struct lookup_entry *entry,
                              unsigned ifindex)
{
    const struct interface *interface = interfaces_of_address(keeper, entry->vip, entry->index);
    struct address *address = &keeper->addresses[entry->index];

    if (address->ours && ifindex == interface->ifindex) {
        address->ours = false;
        note_loss(keeper, entry->vip, entry->index,
                  interface->up ? IPC_LOST_FOREIGN : IPC_LOST_LINK);
    }
    forget_foreign(keeper, address, ifindex);
}

static void note_vip_address(struct keeper *keeper, const struct lookup_entry *entry,
                             const struct kernel_address *found, bool gone)
{
    const struct interface *interface = interfaces_of_address(keeper, entry->vip, entry->index);
    struct address *address = &keeper->addresses[entry->index];

    if (address->ours && found->ifindex == interface->ifindex && keeper->updates.remover != 0 &&
        keeper->updates.remover == keeper->netlink.port)
        return; /* reorder.c has removed it and added it again */
    if (gone) {
        note_address_gone(keeper, entry, found->ifindex);
        copies_note_change(keeper, found->ifindex);
        return;
    }
    if (found->ifindex == interface->ifindex) {
        /* Without marks, what we added without a lifetime is known by having been added. */
        address->ours =
            kernel_address_is_ours(found, keeper->kernel_has_mark) ||
            (!keeper->kernel_has_mark && address->ours && kernel_address_looks_ours(found));
        address->seen = true;
        if (address->ours) {
            forget_foreign(keeper, address, found->ifindex);
            return;
        }
    }
    if (kernel_address_is_parked(found))
        return; /* for connections that are kept, see conns/parking.h */
    if (found->ifindex != interface->ifindex &&
        copies_is_silent(keeper, found, entry->vip, interface)) {
        address->has_copy = true;
        return;
    }
    address->foreign_ifindex = found->ifindex;
    address->foreign_seen = true;
    note_loss(keeper, entry->vip, entry->index, IPC_LOST_CONFLICT);
}

static void note_address(struct keeper *keeper, const struct kernel_address *found, bool gone)
{
    const struct lookup_entry *entry = lookup_find(&keeper->lookup, &found->address);
    const struct lookup_entry *home =
        interfaces_find_address(keeper, found->ifindex, &found->address);

    if (entry == NULL) {
        keeper->updates.networks_changed = true;
        order_note_address(keeper, found);
        if (!gone)
            sibling_note_address(keeper, found);
    }
    /* On the interface of one VIP, a link-local address is no copy of another VIP's. */
    for (; entry != NULL; entry = lookup_next(&keeper->lookup, entry))
        if (home == NULL || entry == home || gone)
            note_vip_address(keeper, entry, found, gone);
}

static void note(void *arg, struct nlmsghdr *message)
{
    struct keeper *keeper = arg;
    struct kernel_address address;
    struct kernel_link link;

    keeper->updates.remover = message->nlmsg_pid;
    switch (message->nlmsg_type) {
    case RTM_NEWADDR:
    case RTM_DELADDR:
        if (!kernel_address_parse(message, &address))
            break;
        note_address(keeper, &address, message->nlmsg_type == RTM_DELADDR);
        if ((message->nlmsg_flags & NLM_F_MULTI) == 0 && address.scope < RT_SCOPE_LINK &&
            !conf_has_vip_address(&keeper->conf, &address.address))
            keeper->updates.address_changes++;
        break;
    case RTM_NEWLINK:
    case RTM_DELLINK:
        virtual_mac_note_link(keeper);
        if (kernel_link_parse(message, &link)) {
            link_state_note(keeper, &link, message->nlmsg_type == RTM_DELLINK);
            sibling_note_link(keeper, &link, message->nlmsg_type == RTM_DELLINK);
            copies_note_change(keeper, link.ifindex);
        }
        break;
    default:
        break;
    }
}

void updates_read(struct keeper *keeper)
{
    if (monitor_read(&keeper->updates.monitor, note, keeper) < 0)
        keeper->updates.resync = true;
}

/* Links that the dump did not name are gone. */
static int compare_links(struct keeper *keeper)
{
    const int result = rtnetlink_dump_links(&keeper->netlink, NETLINK_VISITOR(note, keeper));

    for (unsigned i = 0; result == 0 && i < keeper->interface_count; i++) {
        struct interface *interface = &keeper->interfaces[i];

        if (interface->ifindex != 0 && if_nametoindex(interface->name) == 0)
            link_state_lose(keeper, interface);
    }
    return result;
}

static int compare_addresses(struct keeper *keeper)
{
    int result;

    for (unsigned i = 0; i < keeper->conf.address_count; i++) {
        keeper->addresses[i].seen = false;
        keeper->addresses[i].foreign_seen = false;
        keeper->addresses[i].has_copy = false;
    }
    result = rtnetlink_dump_addresses(&keeper->netlink, AF_UNSPEC, NETLINK_VISITOR(note, keeper));
    for (unsigned i = 0; result == 0 && i < keeper->lookup.count; i++) {
        const struct lookup_entry *entry = &keeper->lookup.entries[i];
        struct address *address = &keeper->addresses[entry->index];

        if (!address->foreign_seen)
            address->foreign_ifindex = 0;
        if (!address->seen)
            note_address_gone(keeper, entry,
                              interfaces_of_address(keeper, entry->vip, entry->index)->ifindex);
    }
    return result;
}

int updates_compare(struct keeper *keeper)
{
    int result;

    updates_read(keeper);
    keeper->updates.resync = false;
    order_note_all(keeper);
    copies_forget(&keeper->copies);
    result = compare_links(keeper);
    if (result == 0)
        result = compare_addresses(keeper);
    if (result < 0)
        keeper->updates.resync = true;
    return result;
}
