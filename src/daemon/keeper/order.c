// SPDX-License-Identifier: MIT
#include "order.h"

#include "host/clock.h"
#include "keeper.h"

#include "host/local.h"
#include "log/log.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <string.h>
#include <sys/socket.h>

/* The requests that move one address, see move(). */
#define MOVE_STEPS 5

/* A smaller number is a wider scope. RT_SCOPE_NOWHERE stands for "no such address". */
struct survey {
    struct keeper *keeper;
    uint8_t widest[CONF_VIPS_MAX];      /* of the host's addresses so far, by interface */
    uint8_t before[CONF_ADDRESSES_MAX]; /* `widest` when the dump reached the address */
    uint8_t found[CONF_ADDRESSES_MAX];  /* the scope that the address has */
};

/* The VIPs of another vipgossipd do not count, or two daemons would move theirs in turns. */
static bool is_own(const struct keeper *keeper, const struct kernel_address *address)
{
    if (address->address.family != AF_INET)
        return false;
    if (keeper->kernel_has_mark)
        return address->mark != KERNEL_MARK;
    return !kernel_address_looks_ours(address) ||
           local_has_node(&keeper->conf.nodes[keeper->self], &address->address, 1);
}

static void visit(void *arg, struct nlmsghdr *message)
{
    struct survey *survey = arg;
    const struct keeper *keeper = survey->keeper;
    const struct lookup_entry *entry;
    struct kernel_address address;

    if (!kernel_address_parse(message, &address) || address.address.family != AF_INET)
        return;
    entry = lookup_find(&keeper->lookup, &address.address);
    for (unsigned i = 0; i < keeper->interface_count; i++) {
        const struct interface *interface = &keeper->interfaces[i];

        if (interface->ifindex != address.ifindex)
            continue;
        if (entry == NULL && is_own(keeper, &address) && address.scope < survey->widest[i])
            survey->widest[i] = address.scope;
        if (entry != NULL && keeper_place(survey->keeper, entry->vip, entry->index) == interface) {
            survey->before[entry->index] = survey->widest[i];
            survey->found[entry->index] = address.scope;
        }
    }
}

static void judge(const struct survey *survey, const struct lookup_entry *entry, struct order *ret)
{
    struct keeper *keeper = survey->keeper;
    const unsigned index = entry->index;
    const uint8_t widest =
        survey->widest[keeper_place(keeper, entry->vip, index) - keeper->interfaces];

    if (entry->address.family != AF_INET || keeper->conf.vips[entry->vip].source)
        ret->scopes[index] = RT_SCOPE_UNIVERSE;
    else
        ret->scopes[index] = widest < RT_SCOPE_HOST ? widest : RT_SCOPE_HOST;
    ret->misplaced[index] =
        survey->found[index] != RT_SCOPE_NOWHERE &&
        (survey->found[index] != ret->scopes[index] || survey->before[index] != widest);
}

static void begin_survey(void *arg)
{
    struct survey *survey = arg;

    memset(survey->widest, RT_SCOPE_NOWHERE, sizeof(survey->widest));
    memset(survey->found, RT_SCOPE_NOWHERE, sizeof(survey->found));
}

/* Fills `ret` in any case. 0, or -errno: the list was incomplete. */
static int take_survey(struct keeper *keeper, struct order *ret)
{
    struct survey survey = {.keeper = keeper};
    int result;

    begin_survey(&survey);
    result = rtnetlink_dump_addresses(&keeper->netlink, AF_INET,
                                      (struct netlink_visitor){visit, &survey, begin_survey});
    for (unsigned i = 0; i < keeper->lookup.count; i++)
        judge(&survey, &keeper->lookup.entries[i], ret);
    return result;
}

void order_plan(struct keeper *keeper, unsigned vip, struct order *ret)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];

    *ret = (struct order){0};
    if (take_survey(keeper, ret) < 0)
        keeper->vips[vip].check_order = true;
    for (unsigned i = 0; i < section->address_count; i++)
        if (ret->misplaced[section->address_first + i])
            keeper->vips[vip].check_order = true;
}

void order_note_all(struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (keeper->vips[vip].phase == VIP_HELD)
            keeper->vips[vip].check_order = true;
}

void order_note_address(struct keeper *keeper, const struct kernel_address *address)
{
    for (unsigned i = 0; i < keeper->interface_count; i++)
        if (keeper->interfaces[i].ifindex == address->ifindex && is_own(keeper, address))
            order_note_all(keeper);
}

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
        .ifindex = keeper_place(keeper, entry->vip, entry->index)->ifindex,
        .scope = scope,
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
    keeper_due(keeper); /* deadlines do not wait for hundreds of addresses */
}

void order_settle(struct keeper *keeper)
{
    struct order order;
    bool is_due = false;

    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        is_due = is_due || keeper->vips[vip].check_order;
        keeper->vips[vip].check_order = false;
    }
    if (!is_due)
        return;
    if (take_survey(keeper, &order) < 0) {
        order_note_all(keeper); /* again in the next turn, within a second */
        return;
    }
    for (unsigned i = 0; i < keeper->lookup.count; i++) {
        const struct lookup_entry *entry = &keeper->lookup.entries[i];

        if (order.misplaced[entry->index] && keeper->addresses[entry->index].ours &&
            keeper->vips[entry->vip].phase == VIP_HELD)
            settle_address(keeper, entry, order.scopes[entry->index]);
    }
}
