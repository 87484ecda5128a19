// SPDX-License-Identifier: MIT
#include "reorder.h"

#include "order.h"
#include "state.h"

#include "host/clock.h"
#include "log/log.h"

#include <errno.h>
#include <string.h>

/* The requests that move one address, see move(). */
#define MOVE_STEPS 5

/*
 * Removes an address and adds it again, in one system call: the kernel changes neither scope nor
 * position in place. A copy with prefix 31 bridges the gap. Without it packets would be lost, and
 * the kernel would delete the routes that need the address. The final renewal tells programs that
 * follow netlink without regard to prefixes that the address is still there.
 *
 * 0, -ETIME if it was too late to begin, or another -errno.
 */
static int move(struct keeper *keeper, const struct rtnetlink_item *wanted, uint64_t before_ns)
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

/* Gives the address the lifetime of a renewal, by the same rules. 0 or -errno, as move(). */
static int move_held(struct keeper *keeper, const struct lookup_entry *entry, uint8_t scope)
{
    struct vip *state = &keeper->vips[entry->vip];
    const struct rtnetlink_item item = {
        .address = &entry->address,
        .ifindex = interfaces_of_address(keeper, entry->vip, entry->index)->ifindex,
        .scope = scope,
        .metric = keeper->metrics.of[entry->vip],
        .source = keeper->conf.vips[entry->vip].source,
        .valid_s = vip_lifetime_s(state, state->deadline_ns, clock_now_ns())};
    uint64_t before_ns;
    int result;

    if (item.valid_s == 0 || !vip_may_claim(state, clock_now_ns()))
        return -ETIME;
    before_ns = vip_tell_before_ns(state, state->deadline_ns, item.valid_s);
    vip_shortened(state, item.valid_s);
    result = move(keeper, &item, before_ns);
    if (clock_now_ns() >= before_ns)
        vip_not_renewed(state); /* after a stall the lifetime may end too late */
    return result;
}

static void settle_address(struct keeper *keeper, const struct lookup_entry *entry, uint8_t scope)
{
    const int result = move_held(keeper, entry, scope);
    const char *name = keeper->conf.vips[entry->vip].name;
    char text[CONF_ADDRESS_TEXT];

    (void)conf_address_text(&entry->address, false, text);
    if (result == 0) {
        log_debug("vip %s: added %s again because the host's own addresses changed", name, text);
    } else if (result == -ETIME) {
        keeper->vips[entry->vip].check_order = true;
    } else {
        log_error("vip %s: cannot add %s again: %s", name, text, strerror(-result));
        link_release(keeper, entry->vip);
    }
    deadline_enforce(keeper); /* deadlines do not wait for hundreds of addresses */
}

void reorder_settle(struct keeper *keeper)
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
        order_note_all(keeper); /* again in the next turn, within a second */
        return;
    }
    for (unsigned i = 0; i < keeper->lookup.count; i++) {
        const struct lookup_entry *entry = &keeper->lookup.entries[i];

        if (order.misplaced[entry->index] && keeper->addresses[entry->index].ours &&
            keeper->vips[entry->vip].phase == VIP_HELD)
            settle_address(keeper, entry, order_scope(keeper, entry->vip, entry->index));
    }
}
