// SPDX-License-Identifier: MIT
/*
 * settle: acts on the changes that updates.c has recorded. Removes VIPs whose interface is down,
 * restores the order of addresses, and reports link states and lost addresses to the engine.
 */
#include "addresses/settle.h"

#include "addresses/address_order.h"
#include "addresses/addresses.h"
#include "addresses/holding.h"
#include "addresses/inspect.h"
#include "addresses/updates.h"
#include "arp/listen.h"
#include "arp/sibling.h"
#include "base/interfaces.h"
#include "base/vip.h"
#include "links/engine_link.h"
#include "state.h"

#include "common/clock.h"
#include "log/log.h"

#include <errno.h>
#include <net/if.h>
#include <stdio.h>
#include <string.h>

static void report_link(struct keeper *keeper, unsigned vip, const struct interface *interface,
                        enum ipc_link state)
{
    const bool is_nowhere = state == IPC_LINK_GONE && interface->name[0] == '\0';
    struct ipc_message message = {.type = IPC_LINK,
                                  .vip = (uint16_t)vip,
                                  .reason = (uint16_t)(is_nowhere ? IPC_LINK_NOWHERE : state)};

    memcpy(message.interface, interface->name, sizeof(message.interface));
    if (state == IPC_LINK_PORT && if_indextoname(interface->port_of, message.port_of) == nullptr)
        (void)snprintf(message.port_of, sizeof(message.port_of), "?");
    if (memcmp(&message, &keeper->settle.links[vip], sizeof(message)) == 0)
        return;
    if ((state == IPC_LINK_NOWHERE || state == IPC_LINK_NO_IPV6) &&
        (keeper->conf.vips[vip].candidates >> keeper->self & 1) != 0)
        log_warning("vip %s: %s has %s", keeper->conf.vips[vip].name, interface->name,
                    state == IPC_LINK_NOWHERE ? "lost the VIP's network" : "IPv6 disabled");
    keeper->settle.links[vip] = message;
    engine_link_send(&keeper->engine, &message);
}

/* Returns the interface on which an IPv6 address of the VIP cannot be added, or nullptr. */
static const struct interface *find_without_ipv6(struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];

    for (unsigned i = 0; i < section->address_count; i++) {
        const unsigned index = section->address_first + i;
        const struct interface *interface = interfaces_of_address(keeper, vip, index);

        if (interface->lacks_ipv6 && keeper->conf.addresses[index].family == AF_INET6)
            return interface;
    }
    return nullptr;
}

/* Reports the state of each VIP's interface to the engine, if it has changed. */
static void report_changed_links(struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const struct interface *interface = interfaces_first_down(keeper, vip);
        const struct interface *without = interface->up ? find_without_ipv6(keeper, vip) : nullptr;

        if (without != nullptr)
            report_link(keeper, vip, without, IPC_LINK_NO_IPV6);
        else if (interface->up && (keeper->placement.lost_network >> vip & 1) != 0)
            report_link(keeper, vip, interface, IPC_LINK_NOWHERE);
        else if (keeper->conf.vips[vip].address_count > 0)
            report_link(keeper, vip, interface, interface->state);
    }
}

void settle_report_links(struct keeper *keeper)
{
    memset(keeper->settle.links, 0, sizeof(keeper->settle.links));
    report_changed_links(keeper);
    keeper->inspection = (struct inspection){};
    inspect_host(keeper);
}

/* Removes a VIP whose interface is down, because another node may hold it when the link returns. */
static void release_on_link_down(struct keeper *keeper, unsigned vip,
                                 const struct interface *interface)
{
    keeper->updates.losses[vip].reason = IPC_LOST_NONE;
    report_link(keeper, vip, interface, interface->up ? IPC_LINK_DOWN : interface->state);
    if (keeper->vips[vip].phase != VIP_HELD)
        return;
    (void)addresses_remove_vip(keeper, vip);
    addresses_report_loss(keeper, vip, IPC_LOST_LINK);
}

void settle_release_vip(struct keeper *keeper, unsigned vip)
{
    release_on_link_down(keeper, vip, interfaces_of_vip(keeper, vip));
}

/* Describes for the log why the interface is unusable. */
static const char *describe_fault(const struct interface *interface, char text[static 64])
{
    char master[IF_NAMESIZE] = "another device";

    switch (interface->state) {
    case IPC_LINK_NO_CARRIER:
        return "has no carrier";
    case IPC_LINK_GONE:
        return "does not exist";
    case IPC_LINK_PORT:
        (void)if_indextoname(interface->port_of, master);
        (void)snprintf(text, 64, "is a port of %s, so a VIP on it is unreachable", master);
        return text;
    case IPC_LINK_DOWN:
    case IPC_LINK_UP: /* it was down, and has come back already */
    case IPC_LINK_NOWHERE:
    case IPC_LINK_NO_IPV6:
    case IPC_LINK_COUNT:
        break;
    }
    return "is down";
}

static void settle_interface(struct keeper *keeper, struct interface *interface)
{
    const bool went_down = interface->went_down;
    const bool came_up = interface->came_up && interface->up;
    char text[64];

    interface->went_down = false;
    interface->came_up = false;
    if (went_down)
        log_warning("interface %s %s", interface->name, describe_fault(interface, text));
    if (came_up)
        log_notice("interface %s is up", interface->name);
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (went_down && interfaces_has_vip(keeper, vip, interface))
            release_on_link_down(keeper, vip, interface);
}

void settle_begin_link(struct interface *interface)
{
    char text[64];

    interface->came_up = false;
    interface->went_down = false;
    if (!interface->up && interface->name[0] != '\0')
        log_warning("interface %s %s; waiting for it", interface->name,
                    describe_fault(interface, text));
}

void settle_log_waiting(const struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (interfaces_is_waiting(keeper, vip))
            log_warning(
                "vip %s: no connected network contains %s; waiting for one. If that is expected, "
                "set the VIP's `interface`, or leave this node out of its `nodes`",
                keeper->conf.vips[vip].name,
                CONF_ADDRESS_STRING(conf_first_address(&keeper->conf, vip)));
}

/* --- moving VIPs behind the host's own addresses; see address_order.c --- */

#define MOVE_STEPS 5

/*
 * Removes an address and adds it again in one system call, because the kernel cannot change its
 * scope or position in place. A temporary /31 copy bridges the gap; without it packets would be
 * lost and dependent routes deleted. The final renewal is for netlink listeners that ignore the
 * prefix, which would otherwise consider the address removed.
 *
 * Returns 0, -ETIME if `before_ns` has passed, or another -errno.
 */
static int readd_address(struct keeper *keeper, const struct rtnetlink_item *wanted,
                         uint64_t before_ns)
{
    static const struct {
        enum rtnetlink_verb verb;
        uint8_t prefix;
    } steps[MOVE_STEPS] = {{RTNETLINK_ADD, 31},
                           {RTNETLINK_REMOVE, 32},
                           {RTNETLINK_ADD, 32},
                           {RTNETLINK_REMOVE, 31},
                           {RTNETLINK_RENEW, 32}};
    struct rtnetlink_item items[MOVE_STEPS];

    for (unsigned i = 0; i < MOVE_STEPS; i++) {
        items[i] = *wanted;
        items[i].verb = steps[i].verb;
        items[i].prefix = steps[i].prefix;
    }
    (void)rtnetlink_change_addresses(&keeper->netlink, items, MOVE_STEPS, before_ns);
    return items[MOVE_STEPS - 1].error;
}

/* Calls readd_address() for an address of a held VIP, with the lifetime that a renewal would set.
 */
[[nodiscard]] static int readd_held(struct keeper *keeper, const struct lookup_entry *entry)
{
    struct vip *state = &keeper->vips[entry->vip];
    struct rtnetlink_item item = addresses_request(keeper, entry->vip, entry->index);

    item.scope = order_scope(keeper, entry->vip, entry->index);
    item.valid_s = vip_lifetime_s(state, state->deadline_ns, clock_now_ns());
    if (item.valid_s == 0 || !vip_may_announce(state, clock_now_ns()))
        return -ETIME;
    const uint64_t before_ns = vip_send_before_ns(state, state->deadline_ns, item.valid_s);
    vip_note_shortened(state, item.valid_s);
    const int result = readd_address(keeper, &item, before_ns);
    if (clock_now_ns() >= before_ns)
        vip_undo_renewal(state); /* after a stall it may outlive the deadline */
    return result;
}

static void reorder_address(struct keeper *keeper, const struct lookup_entry *entry)
{
    const int result = readd_held(keeper, entry);
    const char *name = keeper->conf.vips[entry->vip].name;
    const char *text = CONF_ADDRESS_STRING(&entry->address);

    if (result == 0) {
        log_debug("vip %s: added %s again because the host's own addresses changed", name, text);
    } else if (result == -ETIME) {
        keeper->vips[entry->vip].check_order = true;
    } else {
        log_error("vip %s: cannot add %s again: %s", name, text, strerror(-result));
        settle_release_vip(keeper, entry->vip);
    }
    holding_enforce_deadlines(keeper); /* moving hundreds of addresses takes a while */
}

/* Restores the order of the IPv4 addresses (see address_order.c) after the host's own have changed.
 */
static void restore_order(struct keeper *keeper)
{
    struct order order;
    bool is_due = order_is_stale(keeper);

    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        is_due = is_due || keeper->vips[vip].check_order;
        keeper->vips[vip].check_order = false;
    }
    if (!is_due)
        return;
    if (order_survey(keeper, &order) < 0) {
        order_invalidate(keeper); /* retry in the next iteration, within a second */
        return;
    }
    for (unsigned i = 0; i < keeper->lookup.count; i++) {
        const struct lookup_entry *entry = &keeper->lookup.entries[i];

        if (order.misplaced[entry->index] && keeper->addresses[entry->index].ours &&
            keeper->vips[entry->vip].phase == VIP_HELD)
            reorder_address(keeper, entry);
    }
}

/* --- lost addresses and conflicts --- */

/* Limit on rounds in settle_all(), each of which may cause more netlink notifications. Any that
 * remain wait for the next loop iteration. */
#define SETTLE_ROUNDS_MAX 4

bool settle_is_pending(const struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (keeper->updates.losses[vip].reason != IPC_LOST_NONE)
            return true;
    for (unsigned i = 0; i < keeper->interface_count; i++)
        if (keeper->interfaces[i].went_down || keeper->interfaces[i].came_up)
            return true;
    return keeper->updates.resync || keeper->has_misplaced;
}

/* A notification carries the netlink port of the program that caused it. That is normally its PID;
 * libnl adds a counter in the high bits. */
#define PID_BITS 0x3fffffU

static void settle_loss(struct keeper *keeper, unsigned vip)
{
    const struct loss loss = keeper->updates.losses[vip];
    const struct ipc_message message = {
        .type = IPC_LOST, .vip = (uint16_t)vip, .address = loss.address, .reason = loss.reason};
    char remover[32] = "";

    keeper->updates.losses[vip].reason = IPC_LOST_NONE;
    if (loss.reason == IPC_LOST_NONE || keeper->vips[vip].phase != VIP_HELD)
        return;
    if (loss.remover != 0 && loss.remover <= INT32_MAX)
        (void)snprintf(remover, sizeof(remover), " (process %u)", loss.remover & PID_BITS);
    if (loss.reason == IPC_LOST_FOREIGN)
        log_warning("vip %s: another program removed %s%s", keeper->conf.vips[vip].name,
                    CONF_NETWORK_STRING(&keeper->conf.addresses[loss.address]), remover);
    engine_link_send(&keeper->engine, &message);
}

/* Tells the engine which VIP addresses another program has added on this host. The engine warns the
 * peers of a possible conflict. */
static void report_foreign(struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const struct ipc_message message = {
            .type = IPC_FOREIGN,
            .vip = (uint16_t)vip,
            .reason = keeper->settle.foreign_logged[vip] ? IPC_FOREIGN_ADDED : IPC_FOREIGN_REMOVED};

        if (keeper->settle.foreign_logged[vip] == keeper->settle.foreign_reported[vip])
            continue;
        keeper->settle.foreign_reported[vip] = keeper->settle.foreign_logged[vip];
        engine_link_send(&keeper->engine, &message);
    }
}

void settle_all(struct keeper *keeper)
{
    for (int round = 0; round < SETTLE_ROUNDS_MAX && settle_is_pending(keeper); round++) {
        if (keeper->updates.resync)
            (void)updates_resync(keeper);
        if (keeper->has_misplaced)
            (void)addresses_remove_misplaced(keeper);
        for (unsigned i = 0; i < keeper->interface_count; i++)
            settle_interface(keeper, &keeper->interfaces[i]);
        report_changed_links(keeper);
        for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
            settle_loss(keeper, vip);
    }
    restore_order(keeper);
    report_changed_links(keeper);
    listen_report_macs(keeper);
    sibling_report_macs(keeper);
    settle_log_foreign(keeper);
    report_foreign(keeper);
}

void settle_log_foreign(struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const struct address *address = interfaces_foreign_address(keeper, vip);
        char interface[IF_NAMESIZE] = "an interface";

        if ((address != nullptr) == keeper->settle.foreign_logged[vip])
            continue;
        keeper->settle.foreign_logged[vip] = address != nullptr;
        if (address == nullptr) {
            log_notice("vip %s: the address that another program added is gone",
                       keeper->conf.vips[vip].name);
            continue;
        }
        (void)if_indextoname(address->foreign_ifindex, interface);
        log_warning("vip %s: %s is already on %s, but vipgossip did not add it (keepalived? a "
                    "static address?); this node cannot hold the VIP. If the host needs that "
                    "address, give the VIP an unused one; otherwise run 'vipgossip doctor'",
                    keeper->conf.vips[vip].name,
                    CONF_ADDRESS_STRING(&keeper->conf.addresses[address - keeper->addresses]),
                    interface);
    }
}
