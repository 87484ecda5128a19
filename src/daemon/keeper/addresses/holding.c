// SPDX-License-Identifier: MIT
/*
 * holding: adds a VIP's addresses, renews them, and removes them when their deadline passes. A VIP
 * is added completely or not at all.
 *
 * The earliest deadline is a timer that the engine rearms (IPC_FD_DEADLINE), so the keeper wakes
 * only when the engine is late. Later deadlines arrive in messages, and so do those from which an
 * address lifetime is derived.
 */
#include "addresses/holding.h"

#include "addresses/address_order.h"
#include "addresses/addresses.h"
#include "addresses/followers.h"
#include "addresses/updates.h"
#include "arp/probe.h"
#include "base/interfaces.h"
#include "base/vip.h"
#include "links/engine_link.h"
#include "links/services.h"
#include "state.h"

#include "common/clock.h"
#include "ipc/alive.h"
#include "log/log.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

/* Only reads the timer's setting. A read() could hang, because the engine may make the descriptor
 * blocking, and a write could undo one of the engine's. */
void holding_refresh_deadlines(struct keeper *keeper)
{
    const uint64_t now_ns = clock_now_ns(); /* read first, so that a stall shortens the deadline */
    const uint64_t left_ns = ipc_alive_left_ns(keeper->deadline.fd);

    keeper->deadline.due_ns = left_ns != 0 ? now_ns + left_ns : 0;
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (keeper->deadline.due_ns > keeper->vips[vip].deadline_ns)
            vip_set_deadline(&keeper->vips[vip], keeper->deadline.due_ns);
}

uint64_t holding_next_ns(const struct keeper *keeper, unsigned vip, uint64_t now_ns)
{
    struct vip state = keeper->vips[vip];

    if (keeper->deadline.due_ns != 0 && state.phase == VIP_HELD && state.lateness_ns == 0)
        state.deadline_ns = CLOCK_NEVER_NS; /* the engine's timer wakes the keeper */
    return span_min(vip_probe_ns(&state, keeper->conf.interval_ns), vip_next_ns(&state, now_ns));
}

static const char *why_removed(const struct vip *vip, uint64_t now_ns)
{
    if (vip_is_contested(vip))
        return "the engine is stalled, and another host uses the address";
    if (now_ns >= vip->deadline_ns)
        return "the engine did not renew the deadline in time";
    if (vip_lifetime_s(vip, vip->deadline_ns, now_ns) == 0)
        return "too little of the lease is left to renew the address lifetime";
    return "the keeper stalled for longer than kernel_lease";
}

static bool holds_as_sole(const struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (keeper->vips[vip].is_sole)
            return true;
    return false;
}

static void remove_overdue(struct keeper *keeper, unsigned vip)
{
    struct vip *state = &keeper->vips[vip];
    const bool held = state->phase == VIP_HELD;
    const bool unreported = held || state->loss_unreported;
    const char *reason = why_removed(state, clock_now_ns());
    const int result = addresses_remove_vip(keeper, vip);

    if (held)
        log_warning("vip %s: %s; %s", keeper->conf.vips[vip].name, reason,
                    result == 0 ? "removed the addresses" : "could not remove the addresses");
    /* The engine is killed unless it responds soon. It is spared if killing it would also remove
     * VIPs that no other node could take [SPEC R48]. */
    if (held && !holds_as_sole(keeper) && keeper->engine.silent_end_ns == CLOCK_NEVER_NS)
        keeper->engine.silent_end_ns = clock_now_ns() + DEADLINE_SILENCE_NS;
    state->loss_unreported = unreported && result < 0;
    if (unreported && result == 0) /* never report a loss while the addresses remain */
        addresses_report_loss(keeper, vip, IPC_LOST_DEADLINE);
}

static void start_renewal(struct vip *vip)
{
    const uint64_t now_ns = clock_now_ns();
    const uint32_t lifetime_s = vip_lifetime_s(vip, vip->deadline_ns, now_ns);

    if (lifetime_s == 0)
        return; /* less than a second remains */
    vip_note_renewed(vip, now_ns, lifetime_s);
    sweep_start(&vip->renew);
}

/* A stalled engine cannot detect a second holder, for example after a partition heals. So while the
 * VIP is kept past its deadline, the keeper probes; listen.c receives the reply [SPEC R48]. */
static void probe_if_due(struct keeper *keeper, unsigned vip)
{
    const uint64_t now_ns = clock_now_ns();

    if (now_ns < vip_probe_ns(&keeper->vips[vip], keeper->conf.interval_ns))
        return;
    keeper->vips[vip].probed_ns = now_ns;
    probe_start_one(keeper, vip, 0);
}

void holding_enforce_deadlines(struct keeper *keeper)
{
    bool renews = false;

    holding_refresh_deadlines(keeper);
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        struct vip *state = &keeper->vips[vip];

        switch (vip_due(state, clock_now_ns())) {
        case VIP_DUE_REMOVE:
            remove_overdue(keeper, vip);
            break;
        case VIP_DUE_RENEW:
            start_renewal(state);
            renews = true;
            break;
        case VIP_DUE_NOTHING:
            break;
        }
        probe_if_due(keeper, vip);
    }
    /* VIPs that were added at different times fall into step, and then share one wakeup. */
    for (unsigned vip = 0; renews && vip < keeper->conf.vip_count; vip++)
        if (vip_may_renew_early(&keeper->vips[vip], clock_now_ns()))
            start_renewal(&keeper->vips[vip]);
}

bool holding_is_overdue(struct keeper *keeper)
{
    holding_refresh_deadlines(keeper);
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (vip_due(&keeper->vips[vip], clock_now_ns()) == VIP_DUE_REMOVE)
            return true;
    return false;
}

/* --- adding and renewing --- */

static void log_refusal(struct keeper *keeper, unsigned vip, const struct address_batch *batch)
{
    for (size_t i = 0; i < batch->count; i++) {
        const int error = batch->items[i].error;

        if (error == 0 || error == -EEXIST)
            continue;
        log_error("vip %s: cannot add %s to %s: %s%s", keeper->conf.vips[vip].name,
                  CONF_ADDRESS_STRING(batch->items[i].address),
                  interfaces_of_address(keeper, vip, batch->index[i])->name, strerror(-error),
                  error == -EACCES && batch->items[i].address->family == AF_INET6
                      ? " (check the interface's disable_ipv6 sysctl)"
                      : "");
        return;
    }
}

/* Chooses the address lifetime. Returns false if less than a second is left. */
static bool choose_lifetime(struct keeper *keeper, unsigned vip, uint64_t deadline_ns,
                            struct address_batch *batch)
{
    struct vip *state = &keeper->vips[vip];

    batch->valid_s = vip_lifetime_s(state, deadline_ns, clock_now_ns());
    if (batch->valid_s == 0)
        return false;
    batch->before_ns = vip_send_before_ns(state, deadline_ns, batch->valid_s);
    vip_note_shortened(state, batch->valid_s);
    return true;
}

[[nodiscard]] static int add_all_batches(struct keeper *keeper, unsigned vip, uint64_t deadline_ns)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    struct address_batch batch;

    order_prepare(keeper, vip);
    for (unsigned next = 0; next < section->address_count;) {
        int result;

        if (!choose_lifetime(keeper, vip, deadline_ns, &batch))
            return -ETIME;
        next = addresses_fill_batch(keeper, vip, next, JOB_ADD, &batch);
        for (size_t i = 0; i < batch.count; i++)
            batch.items[i].scope = order_scope(keeper, vip, batch.index[i]);
        result = addresses_send(keeper, &batch);
        if (result < 0) {
            if (result != -ETIME)
                log_refusal(keeper, vip, &batch);
            return result;
        }
        /* The keeper may have stalled just before sending the request. */
        if (clock_now_ns() >= batch.before_ns)
            return -ETIME;
        if (next < section->address_count)
            holding_enforce_deadlines(keeper); /* do not delay the other VIPs */
        if (clock_now_ns() >= deadline_ns)
            return -ETIME;
    }
    return 0;
}

[[nodiscard]] static int add_before_deadline(struct keeper *keeper, unsigned vip,
                                             uint64_t deadline_ns)
{
    const struct interface *interface = interfaces_first_down(keeper, vip);

    if (clock_now_ns() >= deadline_ns ||
        vip_lifetime_s(&keeper->vips[vip], deadline_ns, clock_now_ns()) == 0)
        return -ETIME;
    if (interface->ifindex == 0)
        return -ENODEV;
    if (!interface->up)
        return -ENETDOWN;
    return interfaces_foreign_address(keeper, vip) != nullptr ? -EEXIST : 0;
}

int holding_add(struct keeper *keeper, unsigned vip, uint64_t deadline_ns)
{
    struct vip *state = &keeper->vips[vip];
    const uint64_t start_ns = clock_now_ns();

    updates_read(keeper);
    int result = add_before_deadline(keeper, vip, deadline_ns);
    /* Cancel a pending removal: only the new deadline applies now. */
    if (state->phase == VIP_LEAVING)
        vip_note_removed(state);
    vip_set_deadline(state, deadline_ns);
    vip_note_renewed(state, start_ns, vip_lifetime_s(state, deadline_ns, start_ns));
    if (result == 0) {
        services_note_vip(keeper, vip, true);
        virtual_mac_prepare(keeper, vip);
        result = add_all_batches(keeper, vip, deadline_ns);
    }
    /* The address may be ours after all, if a netlink notification was lost. */
    if (result == -EEXIST && updates_resync(keeper) == 0 &&
        interfaces_foreign_address(keeper, vip) == nullptr)
        result = add_all_batches(keeper, vip, deadline_ns);
    if (result < 0) {
        (void)addresses_remove_vip(keeper, vip);
        return result;
    }
    vip_note_added(state, start_ns, deadline_ns);
    keeper->updates.losses[vip].reason = IPC_LOST_NONE;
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
    state->sole_end_sequence = request->sequence;
    followers_add(keeper, request->vip); /* applies the new lifetime to routes and MAC */
}

static void confirm_sole_end(struct keeper *keeper, unsigned vip)
{
    struct vip *state = &keeper->vips[vip];
    const struct ipc_message message = {
        .type = IPC_SHORTENED, .vip = (uint16_t)vip, .sequence = state->sole_end_sequence};

    if (state->sole_end_sequence == 0 || state->must_renew)
        return;
    state->sole_end_sequence = 0;
    engine_link_send(&keeper->engine, &message);
}

bool holding_renew(struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    struct sweep *sweep = &keeper->vips[vip].renew;
    struct address_batch batch;

    updates_read(keeper);
    if (!vip_may_announce(&keeper->vips[vip], clock_now_ns()))
        return true;
    if (!choose_lifetime(keeper, vip, keeper->vips[vip].deadline_ns, &batch)) {
        vip_undo_renewal(&keeper->vips[vip]);
        sweep_stop(sweep);
        return true;
    }
    const unsigned next = addresses_fill_batch(keeper, vip, sweep->next, JOB_RENEW, &batch);
    const int result = addresses_send(keeper, &batch);
    if (clock_now_ns() >= batch.before_ns) {
        /* The keeper stalled, so the renewal may have recreated an expired address. The caller
         * removes the address at once if its deadline has passed; otherwise the next renewal
         * shortens its lifetime. */
        vip_undo_renewal(&keeper->vips[vip]);
        sweep_stop(sweep);
        return false;
    }
    /* Errors are ignored: a netlink notification reports any address that is gone. */
    if (result < 0)
        log_debug("vip %s: could not renew the lifetime of every address", section->name);
    sweep->next = (uint16_t)next;
    if (sweep->next >= section->address_count) {
        sweep_stop(sweep);
        confirm_sole_end(keeper, vip);
    }
    return true;
}
