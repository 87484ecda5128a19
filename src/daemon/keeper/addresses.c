// SPDX-License-Identifier: MIT
#include "addresses.h"

#include "state.h"

#include <errno.h>
#include <linux/rtnetlink.h>

/*
 * The request for an address of a VIP, which goes into the kernel alone, whatever prefix it was
 * written with. With that of the host's own network it would be a secondary address, which Linux
 * removes or promotes when the host's address goes. Scope host is for a renewal that happens to add
 * the address again; add_once() sets the right one.
 */
struct rtnetlink_item addresses_item(struct keeper *keeper, unsigned vip, unsigned index)
{
    const struct conf_address *address = &keeper->conf.addresses[index];

    return (struct rtnetlink_item){.address = address,
                                   .prefix = address->family == AF_INET ? 32 : 128,
                                   .scope = RT_SCOPE_HOST,
                                   .ifindex = interfaces_of_address(keeper, vip, index)->ifindex,
                                   .metric = keeper->metrics.of[vip],
                                   .source = keeper->conf.vips[vip].source};
}

static bool choose_verb(const struct address *address, unsigned ifindex, enum job job,
                        enum rtnetlink_verb *ret)
{
    switch (job) {
    case JOB_ADD:
        *ret = address->ours ? RTNETLINK_RENEW : RTNETLINK_ADD;
        return true;
    case JOB_RENEW:
        *ret = RTNETLINK_RENEW;
        return address->ours;
    case JOB_REMOVE:
        *ret = RTNETLINK_REMOVE;
        return ifindex != 0 && address->foreign_ifindex != ifindex;
    }
    return false;
}

unsigned addresses_fill(struct keeper *keeper, unsigned vip, unsigned next, enum job job,
                        struct piece *piece)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    const uint8_t family = keeper->conf.addresses[section->address_first + next].family;
    const size_t limit = family == AF_INET ? RTNETLINK_BATCH_IPV4 : RTNETLINK_BATCH_IPV6;

    piece->count = 0;
    for (; next < section->address_count && piece->count < limit; next++) {
        const unsigned index = section->address_first + next;
        struct rtnetlink_item item = addresses_item(keeper, vip, index);

        if (item.address->family != family)
            break;
        item.valid_s = piece->valid_s;
        if (!choose_verb(&keeper->addresses[index], item.ifindex, job, &item.verb))
            continue;
        piece->index[piece->count] = (uint16_t)index;
        piece->items[piece->count++] = item;
    }
    return next;
}

int addresses_run(struct keeper *keeper, struct piece *piece)
{
    const int result =
        rtnetlink_change_addresses(&keeper->netlink, piece->items, piece->count, piece->before_ns);

    for (size_t i = 0; i < piece->count; i++) {
        const struct rtnetlink_item *item = &piece->items[i];
        struct address *address = &keeper->addresses[piece->index[i]];

        if (item->error == 0)
            address->ours = item->verb != RTNETLINK_REMOVE;
        else if (item->error == -EEXIST)
            address->foreign_ifindex = item->ifindex; /* as long as no dump says that it is ours */
    }
    return result;
}

const struct address *addresses_foreign(const struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];

    for (unsigned i = 0; i < section->address_count; i++)
        if (keeper->addresses[section->address_first + i].foreign_ifindex != 0)
            return &keeper->addresses[section->address_first + i];
    return NULL;
}
