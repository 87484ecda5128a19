// SPDX-License-Identifier: MIT
#include "holding.h"

#include "followers.h"
#include "order.h"
#include "state.h"
#include "withdraw.h"

#include "host/clock.h"
#include "log/log.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

static void log_refusal(struct keeper *keeper, unsigned vip, const struct piece *piece)
{
    char text[CONF_ADDRESS_TEXT];

    for (size_t i = 0; i < piece->count; i++) {
        const int error = piece->items[i].error;

        if (error == 0 || error == -EEXIST)
            continue;
        log_error("vip %s: cannot add %s to %s: %s%s", keeper->conf.vips[vip].name,
                  conf_address_text(piece->items[i].address, false, text),
                  interfaces_of_address(keeper, vip, piece->index[i])->name, strerror(-error),
                  error == -EACCES && piece->items[i].address->family == AF_INET6
                      ? " (check the interface's disable_ipv6 sysctl)"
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
    struct piece piece;

    order_prepare(keeper, vip);
    for (unsigned next = 0; next < section->address_count;) {
        int result;

        if (!piece_may_live(keeper, vip, deadline_ns, &piece))
            return -ETIME;
        next = addresses_fill(keeper, vip, next, JOB_ADD, &piece);
        for (size_t i = 0; i < piece.count; i++)
            piece.items[i].scope = order_scope(keeper, vip, piece.index[i]);
        result = addresses_run(keeper, &piece);
        if (result < 0) {
            if (result != -ETIME)
                log_refusal(keeper, vip, &piece);
            return result;
        }
        /* This process may have been suspended just before the request. */
        if (clock_now_ns() >= piece.before_ns)
            return -ETIME;
        if (next < section->address_count)
            deadline_enforce(keeper); /* the other VIPs do not wait for this one */
        if (clock_now_ns() >= deadline_ns)
            return -ETIME;
    }
    return 0;
}

static int add_allowed(struct keeper *keeper, unsigned vip, uint64_t deadline_ns)
{
    const struct interface *interface = interfaces_weakest(keeper, vip);

    if (clock_now_ns() >= deadline_ns ||
        vip_lifetime_s(&keeper->vips[vip], deadline_ns, clock_now_ns()) == 0)
        return -ETIME;
    if (interface->ifindex == 0)
        return -ENODEV;
    if (!interface->up)
        return -ENETDOWN;
    return addresses_foreign(keeper, vip) != NULL ? -EEXIST : 0;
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
        services_note(keeper, vip, true);
        followers_prepare(keeper, vip);
        result = add_once(keeper, vip, deadline_ns);
    }
    /* Is it ours after all (a netlink message was lost), or another program's? */
    if (result == -EEXIST && updates_compare(keeper) == 0 && addresses_foreign(keeper, vip) == NULL)
        result = add_once(keeper, vip, deadline_ns);
    if (result < 0) {
        (void)withdraw_vip(keeper, vip);
        return result;
    }
    vip_held(state, start_ns, deadline_ns);
    keeper->updates.losses[vip].reason = 0;
    followers_add(keeper, vip);
    return 0;
}

void holding_set_sole(struct keeper *keeper, const struct ipc_message *request)
{
    struct vip *state = &keeper->vips[request->vip];

    if (state->phase != VIP_HELD || keeper->conf.vips[request->vip].mode != CONF_AVAILABLE)
        return;
    state->is_lease_fixed = keeper->conf.vips[request->vip].has_kernel_lease;
    vip_set_sole(state, request->type == IPC_SOLE);
    state->sole_end = request->sequence;
    followers_add(keeper, request->vip); /* their lifetimes follow those of the addresses */
}

static void confirm_sole_end(struct keeper *keeper, unsigned vip)
{
    struct vip *state = &keeper->vips[vip];
    const struct ipc_message message = {
        .type = IPC_SHORTENED, .vip = (uint16_t)vip, .sequence = state->sole_end};

    if (state->sole_end == 0 || state->too_long)
        return;
    state->sole_end = 0;
    engine_link_send(keeper, &message);
}

bool holding_renew(struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    struct sweep *sweep = &keeper->vips[vip].renew;
    struct piece piece;
    unsigned next;
    int result;

    updates_read(keeper);
    if (!vip_may_claim(&keeper->vips[vip], clock_now_ns()))
        return true;
    if (!piece_may_live(keeper, vip, keeper->vips[vip].deadline_ns, &piece)) {
        vip_not_renewed(&keeper->vips[vip]);
        sweep_stop(sweep);
        return true;
    }
    next = addresses_fill(keeper, vip, sweep->next, JOB_RENEW, &piece);
    result = addresses_run(keeper, &piece);
    if (clock_now_ns() >= piece.before_ns) {
        /* This process was suspended. An address whose lifetime has ended may have been added
         * again: it is removed at once if it must not be there, else it gets a shorter lifetime. */
        vip_not_renewed(&keeper->vips[vip]);
        sweep_stop(sweep);
        return false;
    }
    /* Failures are ignored here: a netlink message tells of an address that is gone. */
    if (result < 0)
        log_debug("vip %s: could not renew the lifetime of every address", section->name);
    sweep->next = (uint16_t)next;
    if (sweep->next >= section->address_count) {
        sweep_stop(sweep);
        confirm_sole_end(keeper, vip);
    }
    return true;
}
