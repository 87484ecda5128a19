// SPDX-License-Identifier: MIT
/* macs: which node has which MAC address. The core stores a MAC as a number. */
#include "membership/macs.h"

#include "common/bytes.h"
#include "membership/members.h"

uint64_t macs_to_number(const uint8_t mac[static 6])
{
    return bytes_get(mac, 6);
}

void macs_to_bytes(uint64_t number, uint8_t ret[static 6])
{
    bytes_put(ret, 6, number);
}

void macs_remember(uint64_t *macs, uint8_t count, uint64_t mac)
{
    uint8_t place = 0;
    while (place < count - 1 && macs[place] != mac)
        place++;
    for (; place > 0; place--)
        macs[place] = macs[place - 1];
    macs[0] = mac;
}

bool macs_is_reported(const struct core *core, uint8_t node, uint64_t mac)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
        if (core->links[node].macs[vip] == mac)
            return true;
    for (uint8_t i = 0; i < OTHER_MACS; i++)
        if (core->links[node].others[i] == mac)
            return true;
    return false;
}

uint8_t macs_owner(const struct core *core, uint64_t mac)
{
    for (uint8_t node = 0; mac != MAC_NONE && node < core->config.node_count; node++)
        if (members_is_peer(core, node) && macs_is_reported(core, node, mac))
            return node;
    return NODE_NONE;
}

bool macs_is_former(const struct core *core, uint64_t mac)
{
    for (uint8_t i = 0; mac != MAC_NONE && i < NODES_MAX; i++)
        if (core->former_macs[i] == mac)
            return true;
    return false;
}

void macs_reload(struct core *core, const struct core_reload *reload)
{
    EACH_BIT (node, core->config.is_open ? reload->nodes : 0)
        for (uint8_t vip = 0; vip < VIPS_MAX; vip++)
            if (core->links[node].macs[vip] != MAC_NONE)
                macs_remember(core->former_macs, NODES_MAX, core->links[node].macs[vip]);
}

uint64_t macs_for_vip(const struct core *core, uint8_t node, uint8_t vip)
{
    const uint64_t mac = core->links[node].macs[vip];
    return mac != MAC_NONE ? mac : core->members[node].record.link.own_mac;
}
