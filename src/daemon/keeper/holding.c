// SPDX-License-Identifier: MIT
/*
 * holding: adds the addresses of a VIP to the kernel and removes them. All or none of them: half a
 * VIP would be worse than none.
 */
#include "host/clock.h"
#include "keeper.h"
#include "order.h"

#include "log/log.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <netlink/msg.h>
#include <string.h>
#include <sys/socket.h>

/* Leftovers are removed until there are none; if they come back more often than this, another
 * program adds them. */
#define LEFTOVER_ROUNDS_MAX 8

/* Items for one batch, and which address each is about. */
struct piece {
    uint32_t valid_s;   /* the kernel's lifetime; VIP_FOR_EVER is what netlink means by that, too */
    uint64_t before_ns; /* from then on it would end too late */
    size_t count;
    struct rtnetlink_item items[RTNETLINK_BATCH_IPV4];
    uint16_t index[RTNETLINK_BATCH_IPV4]; /* of conf.addresses */
};

enum job {
    JOB_ADD,    /* renews what is there already */
    JOB_RENEW,  /* skips missing addresses, which others have removed */
    JOB_REMOVE, /* skips addresses of other programs, and those that went with their interface */
};

/*
 * The request for an address of a VIP, which goes into the kernel alone, whatever prefix it was
 * written with. With that of the host's own network it would be a secondary address, which Linux
 * removes or promotes when the host's address goes. Scope host is for a renewal that happens to add
 * the address again; add_once() sets the right one.
 */
static struct rtnetlink_item item_of(struct keeper *keeper, unsigned vip, unsigned index)
{
    const struct conf_address *address = &keeper->conf.addresses[index];

    return (struct rtnetlink_item){.address = address,
                                   .prefix = address->family == AF_INET ? 32 : 128,
                                   .scope = RT_SCOPE_HOST,
                                   .ifindex = keeper_place(keeper, vip, index)->ifindex,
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

/* Fills `piece` from address `next` of the VIP on; one family, and no more than a batch takes.
 * Returns where the piece after it begins. */
static unsigned piece_fill(struct keeper *keeper, unsigned vip, unsigned next, enum job job,
                           struct piece *piece)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    const uint8_t family = keeper->conf.addresses[section->address_first + next].family;
    const size_t limit = family == AF_INET ? RTNETLINK_BATCH_IPV4 : RTNETLINK_BATCH_IPV6;

    piece->count = 0;
    for (; next < section->address_count && piece->count < limit; next++) {
        const unsigned index = section->address_first + next;
        struct rtnetlink_item item = item_of(keeper, vip, index);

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

/* Carries a piece out and writes down what the kernel confirmed. 0 or the first error. */
static int piece_run(struct keeper *keeper, struct piece *piece)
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

static void log_refusal(struct keeper *keeper, unsigned vip, const struct piece *piece)
{
    char text[CONF_ADDRESS_TEXT];

    for (size_t i = 0; i < piece->count; i++) {
        const int error = piece->items[i].error;

        if (error == 0 || error == -EEXIST)
            continue;
        log_error("vip %s: the kernel refuses %s on %s: %s%s", keeper->conf.vips[vip].name,
                  conf_address_text(piece->items[i].address, false, text),
                  keeper_place(keeper, vip, piece->index[i])->name, strerror(-error),
                  error == -EACCES && piece->items[i].address->family == AF_INET6
                      ? " (is net.ipv6.conf disable_ipv6 set for it?)"
                      : "");
        return;
    }
}

/* Chooses the lifetime that the kernel is told. False: not a second is left. */
static bool piece_may_live(struct keeper *keeper, unsigned vip, uint64_t deadline_ns,
                           struct piece *piece)
{
    struct vip *state = &keeper->vips[vip];

    piece->valid_s = vip_lifetime_s(state, deadline_ns, clock_now_ns());
    if (piece->valid_s == 0)
        return false;
    piece->before_ns = vip_tell_before_ns(state, deadline_ns, piece->valid_s);
    vip_shortened(state, piece->valid_s);
    return true;
}

static int add_once(struct keeper *keeper, unsigned vip, uint64_t deadline_ns)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    struct order order;
    struct piece piece;

    order_plan(keeper, vip, &order);
    for (unsigned next = 0; next < section->address_count;) {
        int result;

        if (!piece_may_live(keeper, vip, deadline_ns, &piece))
            return -ETIME;
        next = piece_fill(keeper, vip, next, JOB_ADD, &piece);
        for (size_t i = 0; i < piece.count; i++)
            piece.items[i].scope = order.scopes[piece.index[i]];
        result = piece_run(keeper, &piece);
        if (result < 0) {
            if (result != -ETIME)
                log_refusal(keeper, vip, &piece);
            return result;
        }
        /* This process may have been suspended just before the request. */
        if (clock_now_ns() >= piece.before_ns)
            return -ETIME;
        if (next < section->address_count)
            keeper_due(keeper); /* the other VIPs do not wait for this one */
        if (clock_now_ns() >= deadline_ns)
            return -ETIME;
    }
    return 0;
}

static bool is_owned_by_others(const struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];

    for (unsigned i = 0; i < section->address_count; i++)
        if (keeper->addresses[section->address_first + i].foreign_ifindex != 0)
            return true;
    return false;
}

static int add_allowed(struct keeper *keeper, unsigned vip, uint64_t deadline_ns)
{
    const struct interface *interface = link_weakest(keeper, vip);

    if (clock_now_ns() >= deadline_ns ||
        vip_lifetime_s(&keeper->vips[vip], deadline_ns, clock_now_ns()) == 0)
        return -ETIME;
    if (interface->ifindex == 0)
        return -ENODEV;
    if (!interface->up)
        return -ENETDOWN;
    return is_owned_by_others(keeper, vip) ? -EEXIST : 0;
}

int holding_add(struct keeper *keeper, unsigned vip, uint64_t deadline_ns)
{
    struct vip *state = &keeper->vips[vip];
    const uint64_t start_ns = clock_now_ns();
    int result;

    updates_read(keeper);
    result = add_allowed(keeper, vip, deadline_ns);
    /* From here on only the new deadline counts. */
    if (state->phase == VIP_LEAVING)
        vip_gone(state);
    vip_set_deadline(state, deadline_ns);
    vip_renewed(state, start_ns, vip_lifetime_s(state, deadline_ns, start_ns));
    if (result == 0) {
        here_note(keeper, vip, true);
        result = add_once(keeper, vip, deadline_ns);
    }
    /* Is it ours after all (a netlink message was lost), or another program's? */
    if (result == -EEXIST && updates_compare(keeper) == 0 && !is_owned_by_others(keeper, vip))
        result = add_once(keeper, vip, deadline_ns);
    if (result < 0) {
        (void)holding_remove(keeper, vip);
        return result;
    }
    vip_held(state, start_ns, deadline_ns);
    keeper->losses[vip].reason = 0;
    followers_add(keeper, vip);
    return 0;
}

int holding_remove(struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    struct vip *state = &keeper->vips[vip];
    const bool again = state->phase == VIP_LEAVING;
    struct piece piece = {.valid_s = VIP_FOR_EVER /* of no meaning here */,
                          .before_ns = CLOCK_NEVER_NS};
    int result = 0;

    vip_gone(state);
    followers_remove(keeper, vip);
    if (keeper->strays)
        result = holding_remove_strays(keeper);
    for (unsigned next = 0; next < section->address_count;) {
        int error;

        next = piece_fill(keeper, vip, next, JOB_REMOVE, &piece);
        error = piece_run(keeper, &piece);
        if (error < 0 && result == 0)
            result = error;
    }
    if (result < 0 && !again)
        log_error("vip %s: the kernel does not remove its addresses: %s; trying until it does",
                  section->name, strerror(-result));
    if (result < 0)
        vip_leaving(state, clock_now_ns());
    else
        here_note(keeper, vip, false);
    return result;
}

void holding_remove_one(struct keeper *keeper, unsigned vip, unsigned index)
{
    struct piece piece = {.before_ns = CLOCK_NEVER_NS, .count = 1, .index = {(uint16_t)index}};
    char text[CONF_ADDRESS_TEXT];
    int error;

    piece.items[0] = item_of(keeper, vip, index);
    piece.items[0].verb = RTNETLINK_REMOVE;
    error = piece.items[0].ifindex == 0 ? 0 : piece_run(keeper, &piece);
    if (error < 0)
        log_error("vip %s: the kernel does not remove %s, which is not configured any more: %s; "
                  "remove it by hand",
                  keeper->conf.vips[vip].name,
                  conf_address_text(&keeper->conf.addresses[index], true, text), strerror(-error));
}

void holding_renew(struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    struct sweep *sweep = &keeper->vips[vip].renew;
    struct piece piece;
    unsigned next;
    int result;

    updates_read(keeper);
    if (!vip_may_claim(&keeper->vips[vip], clock_now_ns()))
        return;
    if (!piece_may_live(keeper, vip, keeper->vips[vip].deadline_ns, &piece)) {
        vip_not_renewed(&keeper->vips[vip]);
        sweep_stop(sweep);
        return;
    }
    next = piece_fill(keeper, vip, sweep->next, JOB_RENEW, &piece);
    result = piece_run(keeper, &piece);
    if (clock_now_ns() >= piece.before_ns) {
        /* This process was suspended. An address whose lifetime has ended may have been added
         * again: it is removed at once if it must not be there, else it gets a shorter lifetime. */
        vip_not_renewed(&keeper->vips[vip]);
        sweep_stop(sweep);
        keeper_due_after_wait(keeper);
        return;
    }
    /* Failures are ignored here: a netlink message tells of an address that is gone. */
    if (result < 0)
        log_debug("vip %s: not every lifetime was renewed", section->name);
    sweep->next = (uint16_t)next;
    if (sweep->next >= section->address_count)
        sweep_stop(sweep);
}

int holding_remove_all(struct keeper *keeper)
{
    int result = 0;

    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const int error = keeper->vips[vip].phase != VIP_ABSENT ? holding_remove(keeper, vip) : 0;

        if (error < 0)
            result = error;
    }
    return result;
}

struct leftovers {
    struct keeper *keeper;
    bool strays_only; /* not those on the interface of their VIP */
    size_t count;
    struct kernel_address found[RTNETLINK_BATCH_IPV4];
};

static void collect_leftover(void *arg, struct nlmsghdr *message)
{
    struct leftovers *leftovers = arg;
    struct keeper *keeper = leftovers->keeper;
    const struct lookup_entry *entry;
    struct kernel_address address;
    bool ours;

    if (leftovers->count == RTNETLINK_BATCH_IPV4 || !kernel_address_parse(message, &address))
        return;
    entry = lookup_find(&keeper->lookup, &address.address);
    if (entry == NULL)
        return;
    ours = kernel_address_is_ours(&address, keeper->kernel_has_mark);
    if (leftovers->strays_only) {
        /* Without marks, addresses that this run added without a lifetime are recognised by their
         * flags. */
        ours = ours || (!keeper->kernel_has_mark && kernel_address_looks_ours(&address));
        ours = ours && address.ifindex != keeper_place(keeper, entry->vip, entry->index)->ifindex;
    }
    if (!ours)
        return;
    leftovers->found[leftovers->count++] = address;
}

static void forget_leftovers(void *arg)
{
    ((struct leftovers *)arg)->count = 0;
}

/* How many were removed, or -errno. */
static int remove_all(struct keeper *keeper, bool strays_only)
{
    size_t removed = 0;

    for (int round = 0; round < LEFTOVER_ROUNDS_MAX; round++) {
        struct rtnetlink_item items[RTNETLINK_BATCH_IPV4];
        struct leftovers leftovers = {.keeper = keeper, .strays_only = strays_only};
        const struct netlink_visitor visitor = {collect_leftover, &leftovers, forget_leftovers};
        int result = rtnetlink_dump_addresses(&keeper->netlink, AF_UNSPEC, visitor);

        if (result < 0)
            return result;
        if (leftovers.count == 0)
            return (int)removed;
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

int holding_remove_leftovers(struct keeper *keeper)
{
    int removed;

    followers_remove_leftovers(keeper);
    removed = remove_all(keeper, false);

    if (removed > 0)
        log_notice("removed %d addresses that an earlier run left", removed);
    return removed < 0 ? removed : 0;
}

int holding_remove_strays(struct keeper *keeper)
{
    const int removed = remove_all(keeper, true);

    if (removed > 0)
        log_notice("removed %d addresses from an interface that was renamed", removed);
    keeper->strays = removed < 0;
    return removed < 0 ? removed : 0;
}
