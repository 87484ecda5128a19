// SPDX-License-Identifier: MIT
/*
 * updates: the kernel's netlink messages about links and addresses. They are first written down,
 * however many there are; then updates_settle() acts on the result. So a thousand messages about
 * one VIP become one removal and one message to the engine.
 *
 * The keeper's own changes come back as messages too, except renewals (monitor.c filters them).
 * They change nothing here, because they were written down when the kernel confirmed them.
 * holding_add() reads the messages before it adds, so that a removal before is never taken for one
 * after.
 */
#include "keeper.h"
#include "order.h"

#include "log/log.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Acting causes further messages. That ends quickly, and the rest waits for the next turn. */
#define SETTLE_ROUNDS_MAX 4

static void note_loss(struct keeper *keeper, unsigned vip, unsigned address, enum ipc_lost reason)
{
    struct loss *loss = &keeper->losses[vip];

    /* The reasons are numbered so that the graver one wins. */
    if (keeper->vips[vip].phase == VIP_HELD && reason > loss->reason)
        *loss = (struct loss){
            .reason = (uint16_t)reason, .address = (uint16_t)address, .remover = keeper->remover};
}

/* Another program's address is gone from `ifindex`, but may be on yet another interface. */
static void forget_foreign(struct keeper *keeper, struct address *address, unsigned ifindex)
{
    if (ifindex == 0 || ifindex != address->foreign_ifindex)
        return;
    address->foreign_ifindex = 0;
    keeper->resync = true;
}

static void note_address_gone(struct keeper *keeper, const struct lookup_entry *entry,
                              unsigned ifindex)
{
    const struct interface *interface = keeper_place(keeper, entry->vip, entry->index);
    struct address *address = &keeper->addresses[entry->index];

    if (address->ours && ifindex == interface->ifindex) {
        address->ours = false;
        note_loss(keeper, entry->vip, entry->index,
                  interface->up ? IPC_LOST_FOREIGN : IPC_LOST_LINK);
    }
    forget_foreign(keeper, address, ifindex);
}

static void note_address(struct keeper *keeper, const struct kernel_address *found, bool gone)
{
    const struct lookup_entry *entry = lookup_find(&keeper->lookup, &found->address);
    const struct interface *interface;
    struct address *address;

    if (entry == NULL) {
        spread_later(keeper); /* with the host's own address its network has come or gone */
        order_note_address(keeper, found);
        if (!gone)
            sibling_note_address(keeper, found);
        return;
    }
    interface = keeper_place(keeper, entry->vip, entry->index);
    address = &keeper->addresses[entry->index];
    if (address->ours && found->ifindex == interface->ifindex && keeper->remover != 0 &&
        keeper->remover == keeper->netlink.port)
        return; /* order.c has removed it and added it again */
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
    if (kernel_address_is_served(found))
        return; /* for connections that are kept, see connections/connections.h */
    if (found->ifindex != interface->ifindex && copies_is_silent(keeper, found, interface))
        return;
    address->foreign_ifindex = found->ifindex;
    address->foreign_seen = true;
    note_loss(keeper, entry->vip, entry->index, IPC_LOST_CONFLICT);
}

static void note(void *arg, struct nlmsghdr *message)
{
    struct keeper *keeper = arg;
    struct kernel_address address;
    struct kernel_link link;

    keeper->remover = message->nlmsg_pid;
    switch (message->nlmsg_type) {
    case RTM_NEWADDR:
    case RTM_DELADDR:
        if (kernel_address_parse(message, &address))
            note_address(keeper, &address, message->nlmsg_type == RTM_DELADDR);
        break;
    case RTM_NEWLINK:
    case RTM_DELLINK:
        if (kernel_link_parse(message, &link)) {
            link_note(keeper, &link, message->nlmsg_type == RTM_DELLINK);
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
    if (monitor_read(&keeper->monitor, note, keeper) < 0)
        keeper->resync = true;
}

/* Links that the dump did not name are gone. */
static int compare_links(struct keeper *keeper)
{
    const int result = rtnetlink_dump_links(&keeper->netlink, NETLINK_VISITOR(note, keeper));

    for (unsigned i = 0; result == 0 && i < keeper->interface_count; i++) {
        struct interface *interface = &keeper->interfaces[i];

        if (interface->ifindex != 0 && if_nametoindex(interface->name) == 0)
            link_lost(keeper, interface);
    }
    return result;
}

static int compare_addresses(struct keeper *keeper)
{
    int result;

    for (unsigned i = 0; i < keeper->conf.address_count; i++) {
        keeper->addresses[i].seen = false;
        keeper->addresses[i].foreign_seen = false;
    }
    result = rtnetlink_dump_addresses(&keeper->netlink, AF_UNSPEC, NETLINK_VISITOR(note, keeper));
    for (unsigned i = 0; result == 0 && i < keeper->lookup.count; i++) {
        const struct lookup_entry *entry = &keeper->lookup.entries[i];
        struct address *address = &keeper->addresses[entry->index];

        if (!address->foreign_seen)
            address->foreign_ifindex = 0;
        if (!address->seen)
            note_address_gone(keeper, entry,
                              keeper_place(keeper, entry->vip, entry->index)->ifindex);
    }
    return result;
}

int updates_compare(struct keeper *keeper)
{
    int result;

    updates_read(keeper);
    keeper->resync = false;
    order_note_all(keeper);
    copies_forget(&keeper->copies);
    result = compare_links(keeper);
    if (result == 0)
        result = compare_addresses(keeper);
    if (result < 0)
        keeper->resync = true;
    return result;
}

bool updates_are_pending(const struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (keeper->losses[vip].reason != 0)
            return true;
    return keeper->resync || link_is_pending(keeper);
}

/* The kernel passes on the netlink port of the program that caused a message. A program's first one
 * is its pid; libnl adds a number in the bits above. */
#define PID_BITS     0x3fffffU
#define REMOVER_TEXT 48

static const char *remover_text(uint32_t port, char text[static REMOVER_TEXT])
{
    text[0] = '\0';
    if (port != 0 && port <= INT32_MAX)
        (void)snprintf(text, REMOVER_TEXT, " (process %u)", (unsigned)(port & PID_BITS));
    return text;
}

static void settle_loss(struct keeper *keeper, unsigned vip)
{
    const struct loss loss = keeper->losses[vip];
    const struct ipc_message message = {
        .type = IPC_LOST, .vip = (uint16_t)vip, .address = loss.address, .reason = loss.reason};
    char text[CONF_ADDRESS_TEXT];
    char remover[REMOVER_TEXT];

    keeper->losses[vip].reason = 0;
    if (loss.reason == 0 || keeper->vips[vip].phase != VIP_HELD)
        return;
    (void)conf_address_text(&keeper->conf.addresses[loss.address], true, text);
    if (loss.reason == IPC_LOST_FOREIGN)
        log_warning("vip %s: another program removed %s%s", keeper->conf.vips[vip].name, text,
                    remover_text(loss.remover, remover));
    keeper_tell(keeper, &message);
}

/* The engine tells the other nodes: two hosts may answer for the VIP. */
static void tell_owners(struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const struct ipc_message message = {.type = IPC_TAKEN,
                                            .vip = (uint16_t)vip,
                                            .reason = keeper->owner_named[vip] ? IPC_TAKEN_HERE
                                                                               : IPC_TAKEN_GONE};

        if (keeper->owner_named[vip] == keeper->taken_told[vip])
            continue;
        keeper->taken_told[vip] = keeper->owner_named[vip];
        keeper_tell(keeper, &message);
    }
}

void updates_settle(struct keeper *keeper)
{
    for (int round = 0; round < SETTLE_ROUNDS_MAX && updates_are_pending(keeper); round++) {
        if (keeper->resync)
            (void)updates_compare(keeper);
        link_settle(keeper);
        for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
            settle_loss(keeper, vip);
    }
    order_settle(keeper);
    link_tell(keeper);
    listen_tell_macs(keeper);
    sibling_tell(keeper);
    updates_name_owners(keeper);
    tell_owners(keeper);
}

/* The first address of a VIP that is in the kernel without our mark, or NULL. */
static const struct address *foreign_address(const struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];

    for (unsigned i = 0; i < section->address_count; i++)
        if (keeper->addresses[section->address_first + i].foreign_ifindex != 0)
            return &keeper->addresses[section->address_first + i];
    return NULL;
}

bool updates_is_taken(const struct keeper *keeper, unsigned vip)
{
    return foreign_address(keeper, vip) != NULL;
}

void updates_name_owners(struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const struct address *address = foreign_address(keeper, vip);
        char interface[IF_NAMESIZE] = "an interface";
        char text[CONF_ADDRESS_TEXT];

        if ((address != NULL) == keeper->owner_named[vip])
            continue;
        keeper->owner_named[vip] = address != NULL;
        if (address == NULL) {
            log_notice("vip %s: the address of another program is gone",
                       keeper->conf.vips[vip].name);
            continue;
        }
        (void)if_indextoname(address->foreign_ifindex, interface);
        (void)conf_address_text(&keeper->conf.addresses[address - keeper->addresses], false, text);
        log_warning("vip %s: %s is on %s without vipgossip's mark, so another program or a person "
                    "added it (keepalived? a static configuration?); this node cannot hold the VIP "
                    "until it is removed there: ip address del %s dev %s",
                    keeper->conf.vips[vip].name, text, interface, text, interface);
    }
}
