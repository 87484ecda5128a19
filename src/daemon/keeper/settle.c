// SPDX-License-Identifier: MIT
#include "settle.h"

#include "reorder.h"
#include "state.h"

#include "log/log.h"

#include <net/if.h>
#include <stdio.h>

/* Acting causes further messages. That ends quickly, and the rest waits for the next turn. */
#define SETTLE_ROUNDS_MAX 4

bool settle_is_pending(const struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (keeper->updates.losses[vip].reason != 0)
            return true;
    return keeper->updates.resync || link_is_pending(keeper);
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
    const struct loss loss = keeper->updates.losses[vip];
    const struct ipc_message message = {
        .type = IPC_LOST, .vip = (uint16_t)vip, .address = loss.address, .reason = loss.reason};
    char text[CONF_ADDRESS_TEXT];
    char remover[REMOVER_TEXT];

    keeper->updates.losses[vip].reason = 0;
    if (loss.reason == 0 || keeper->vips[vip].phase != VIP_HELD)
        return;
    (void)conf_address_text(&keeper->conf.addresses[loss.address], true, text);
    if (loss.reason == IPC_LOST_FOREIGN)
        log_warning("vip %s: another program removed %s%s", keeper->conf.vips[vip].name, text,
                    remover_text(loss.remover, remover));
    engine_link_send(keeper, &message);
}

/* The engine tells the other nodes: two hosts may answer for the VIP. */
static void tell_owners(struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const struct ipc_message message = {
            .type = IPC_TAKEN,
            .vip = (uint16_t)vip,
            .reason = keeper->settle.owner_named[vip] ? IPC_TAKEN_HERE : IPC_TAKEN_GONE};

        if (keeper->settle.owner_named[vip] == keeper->settle.taken_told[vip])
            continue;
        keeper->settle.taken_told[vip] = keeper->settle.owner_named[vip];
        engine_link_send(keeper, &message);
    }
}

void settle_all(struct keeper *keeper)
{
    for (int round = 0; round < SETTLE_ROUNDS_MAX && settle_is_pending(keeper); round++) {
        if (keeper->updates.resync)
            (void)updates_compare(keeper);
        link_settle(keeper);
        for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
            settle_loss(keeper, vip);
    }
    if (keeper->updates.networks_changed)
        placement_update_later(keeper);
    keeper->updates.networks_changed = false;
    reorder_settle(keeper);
    link_tell(keeper);
    listen_tell_macs(keeper);
    sibling_tell(keeper);
    settle_log_owners(keeper);
    tell_owners(keeper);
}

void settle_log_owners(struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const struct address *address = addresses_foreign(keeper, vip);
        char interface[IF_NAMESIZE] = "an interface";
        char text[CONF_ADDRESS_TEXT];

        if ((address != NULL) == keeper->settle.owner_named[vip])
            continue;
        keeper->settle.owner_named[vip] = address != NULL;
        if (address == NULL) {
            log_notice("vip %s: the address that another program added is gone",
                       keeper->conf.vips[vip].name);
            continue;
        }
        (void)if_indextoname(address->foreign_ifindex, interface);
        (void)conf_address_text(&keeper->conf.addresses[address - keeper->addresses], false, text);
        log_warning("vip %s: %s is already on %s, but vipgossip did not add it (keepalived? a "
                    "static address?); this node cannot hold the VIP. If the host needs that "
                    "address, give the VIP an unused one; otherwise run 'vipgossip doctor'",
                    keeper->conf.vips[vip].name, text, interface);
    }
}
