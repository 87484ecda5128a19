// SPDX-License-Identifier: MIT
/*
 * addresses: sends address changes to the kernel in batches. Also removes VIPs, and addresses left
 * by an earlier run.
 */
#include "addresses/addresses.h"

#include "addresses/followers.h"
#include "base/interfaces.h"
#include "base/lookup.h"
#include "base/vip.h"
#include "links/engine_link.h"
#include "links/services.h"
#include "state.h"

#include "common/clock.h"
#include "log/log.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <string.h>

/*
 * Uses /32 or /128, whatever the configured prefix. With the prefix of the host's network a VIP
 * would be a secondary address, which Linux removes or promotes along with the primary one. Host
 * scope is a safe default in case a renewal recreates the address; add_all_batches() sets the real
 * scope.
 */
struct rtnetlink_item addresses_request(struct keeper *keeper, unsigned vip, unsigned index)
{
    const struct conf_address *address = &keeper->conf.addresses[index];

    return (struct rtnetlink_item){.address = address,
                                   .prefix = conf_address_bits(address),
                                   .scope = RT_SCOPE_HOST,
                                   .ifindex = interfaces_of_address(keeper, vip, index)->ifindex,
                                   .metric = keeper->metrics.values[vip],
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
        return ifindex != 0 && (address->ours || address->foreign_ifindex != ifindex);
    }
    return false;
}

unsigned addresses_fill_batch(struct keeper *keeper, unsigned vip, unsigned next, enum job job,
                              struct address_batch *batch)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    const uint8_t family = keeper->conf.addresses[section->address_first + next].family;
    const size_t limit = family == AF_INET ? RTNETLINK_BATCH_IPV4 : RTNETLINK_BATCH_IPV6;

    batch->count = 0;
    for (; next < section->address_count && batch->count < limit; next++) {
        const unsigned index = section->address_first + next;
        struct rtnetlink_item item = addresses_request(keeper, vip, index);

        if (item.address->family != family)
            break;
        item.valid_s = batch->valid_s;
        if (!choose_verb(&keeper->addresses[index], item.ifindex, job, &item.verb))
            continue;
        batch->index[batch->count] = (uint16_t)index;
        batch->items[batch->count++] = item;
    }
    return next;
}

int addresses_send(struct keeper *keeper, struct address_batch *batch)
{
    const int result =
        rtnetlink_change_addresses(&keeper->netlink, batch->items, batch->count, batch->before_ns);

    for (size_t i = 0; i < batch->count; i++) {
        const struct rtnetlink_item *item = &batch->items[i];
        struct address *address = &keeper->addresses[batch->index[i]];

        if (item->error == 0) {
            address->ours = item->verb != RTNETLINK_REMOVE;
        } else if (item->error == -EEXIST) {
            address->foreign_ifindex = item->ifindex; /* until a dump shows otherwise */
            address->foreign_coexists = false;
        }
    }
    return result;
}

/* If leftovers reappear more often than this, another program is adding them. */
#define LEFTOVER_ROUNDS_MAX 8

int addresses_remove_vip(struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    struct vip *state = &keeper->vips[vip];
    const bool again = state->phase == VIP_LEAVING;
    struct address_batch batch = {.before_ns = CLOCK_NEVER_NS};
    int result = 0;

    vip_note_removed(state);
    followers_remove(keeper, vip);
    if (keeper->has_misplaced)
        result = addresses_remove_misplaced(keeper);
    for (unsigned next = 0; next < section->address_count;) {
        int error;

        next = addresses_fill_batch(keeper, vip, next, JOB_REMOVE, &batch);
        error = addresses_send(keeper, &batch);
        if (error < 0 && result == 0)
            result = error;
    }
    if (result < 0 && !again)
        log_error("vip %s: cannot remove the addresses: %s; retrying", section->name,
                  strerror(-result));
    if (result < 0)
        vip_note_remove_failed(state, clock_now_ns());
    else
        services_note_vip(keeper, vip, false);
    return result;
}

void addresses_report_loss(struct keeper *keeper, unsigned vip, enum ipc_lost reason)
{
    engine_link_send(&keeper->engine,
                     &(struct ipc_message){.type = IPC_LOST,
                                           .vip = (uint16_t)vip,
                                           .address = keeper->conf.vips[vip].address_first,
                                           .reason = (uint16_t)reason});
}

void addresses_remove_one(struct keeper *keeper, unsigned vip, unsigned index)
{
    struct address_batch batch = {
        .before_ns = CLOCK_NEVER_NS, .count = 1, .index = {(uint16_t)index}};

    batch.items[0] = addresses_request(keeper, vip, index);
    batch.items[0].verb = RTNETLINK_REMOVE;
    const int error = batch.items[0].ifindex == 0 ? 0 : addresses_send(keeper, &batch);
    if (error < 0)
        log_error("vip %s: cannot remove %s, which is no longer configured: %s; remove it manually",
                  keeper->conf.vips[vip].name, CONF_NETWORK_STRING(&keeper->conf.addresses[index]),
                  strerror(-error));
}

int addresses_remove_all(struct keeper *keeper)
{
    int result = 0;

    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const int error =
            keeper->vips[vip].phase != VIP_ABSENT ? addresses_remove_vip(keeper, vip) : 0;

        if (error < 0)
            result = error;
    }
    return result;
}

struct leftovers {
    struct keeper *keeper;
    bool misplaced_only; /* skip addresses that are on their VIP's interface */
    size_t count;
    struct kernel_address found[RTNETLINK_BATCH_IPV4];
};

static void collect_leftover(void *arg, struct nlmsghdr *message)
{
    struct leftovers *leftovers = arg;
    struct keeper *keeper = leftovers->keeper;
    struct kernel_address address;

    if (leftovers->count == RTNETLINK_BATCH_IPV4 || !kernel_address_parse(message, &address))
        return;
    if (lookup_find(&keeper->lookup, &address.address) == nullptr)
        return;
    bool ours = kernel_address_is_ours(&address, keeper->kernel_has_mark);
    if (leftovers->misplaced_only) {
        /* If the kernel cannot mark addresses, ours that never expire are recognized by flags. */
        ours = ours || (!keeper->kernel_has_mark && kernel_address_looks_ours(&address));
        ours =
            ours && interfaces_find_address(keeper, address.ifindex, &address.address) == nullptr;
    }
    if (ours)
        leftovers->found[leftovers->count++] = address;
}

static void forget_leftovers(void *arg)
{
    ((struct leftovers *)arg)->count = 0;
}

/* Returns 0 or -errno. */
[[nodiscard]] static int remove_all(struct keeper *keeper, bool misplaced_only)
{
    size_t removed = 0;

    for (int round = 0; round < LEFTOVER_ROUNDS_MAX; round++) {
        struct rtnetlink_item items[RTNETLINK_BATCH_IPV4];
        struct leftovers leftovers = {.keeper = keeper, .misplaced_only = misplaced_only};
        const struct netlink_visitor visitor = {collect_leftover, &leftovers, forget_leftovers};
        int result = rtnetlink_dump_addresses(&keeper->netlink, AF_UNSPEC, visitor);

        if (result < 0)
            return result;
        if (leftovers.count == 0) {
            if (removed > 0)
                log_notice("removed %zu address%s %s", removed, removed == 1 ? "" : "es",
                           misplaced_only ? "from a renamed interface" : "left by an earlier run");
            return 0;
        }
        for (size_t i = 0; i < leftovers.count; i++)
            items[i] = (struct rtnetlink_item){.verb = RTNETLINK_REMOVE,
                                               .address = &leftovers.found[i].address,
                                               .prefix = leftovers.found[i].address.prefix,
                                               .ifindex = leftovers.found[i].ifindex};
        result =
            rtnetlink_change_addresses(&keeper->netlink, items, leftovers.count, CLOCK_NEVER_NS);
        if (result < 0)
            return result;
        removed += leftovers.count;
    }
    return -EBUSY;
}

int addresses_remove_leftovers(struct keeper *keeper)
{
    followers_remove_leftovers(keeper);
    return remove_all(keeper, false);
}

int addresses_remove_misplaced(struct keeper *keeper)
{
    const int result = remove_all(keeper, true);

    keeper->has_misplaced = result < 0;
    return result;
}
