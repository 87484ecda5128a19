// SPDX-License-Identifier: MIT
#include "link.h"

#include "state.h"
#include "withdraw.h"

#include "log/log.h"

#include <net/if.h>
#include <stdio.h>
#include <string.h>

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
    if (memcmp(&message, &keeper->links.told[vip], sizeof(message)) == 0)
        return;
    keeper->links.told[vip] = message;
    engine_link_send(keeper, &message);
}

void link_tell(struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const struct interface *interface = interfaces_weakest(keeper, vip);

        if (keeper->conf.vips[vip].address_count > 0)
            tell(keeper, vip, interface, (enum ipc_link)interface->state);
    }
}

void link_tell_anew(struct keeper *keeper)
{
    memset(keeper->links.told, 0, sizeof(keeper->links.told));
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

    keeper->updates.losses[vip].reason = 0;
    tell(keeper, vip, interface, interface->up ? IPC_LINK_DOWN : (enum ipc_link)interface->state);
    if (keeper->vips[vip].phase != VIP_HELD)
        return;
    (void)withdraw_vip(keeper, vip);
    engine_link_send(keeper, &lost);
}

void link_release(struct keeper *keeper, unsigned vip)
{
    settle_down(keeper, vip, interfaces_of_vip(keeper, vip));
}

/* In words, for the log. */
static const char *trouble(const struct interface *interface, char text[static 64])
{
    char master[IF_NAMESIZE] = "another device";

    switch (interface->up ? IPC_LINK_DOWN : (enum ipc_link)interface->state) {
    case IPC_LINK_NO_CARRIER:
        return "has no carrier";
    case IPC_LINK_GONE:
        return "does not exist";
    case IPC_LINK_PORT:
        (void)if_indextoname(interface->port_of, master);
        (void)snprintf(text, 64, "is a port of %s, so a VIP on it is unreachable", master);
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
        if (went_down && interfaces_has_vip(keeper, vip, interface))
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
        (void)withdraw_strays(keeper);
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

void link_log_waiting(const struct keeper *keeper)
{
    char text[CONF_ADDRESS_TEXT];

    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (interfaces_is_waiting(keeper, vip))
            log_warning(
                "vip %s: no connected network contains %s; waiting for one. If that is expected, "
                "set the VIP's `interface`, or leave this node out of its `nodes`",
                keeper->conf.vips[vip].name,
                conf_address_text(&keeper->conf.addresses[keeper->conf.vips[vip].address_first],
                                  false, text));
}
