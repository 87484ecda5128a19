// SPDX-License-Identifier: MIT
#include "preserve/leftovers.h"

#include "base/listing.h"
#include "preserve/local.h"

static bool knows_served_flows(const struct former *former)
{
    return former->phase != FORMER_OFFERING && former->phase != FORMER_LISTING &&
           !former->is_adopted;
}

bool leftovers_has_local(const struct preserve_vip *state)
{
    return state->order.is_superseded != 0 && !state->former.has_ended_local &&
           knows_served_flows(&state->former);
}

static void end_local_clients(struct preserve_vip *state, const struct flows *found)
{
    struct flows local = local_select(state, found);

    local_end(state, &local);
}

void leftovers_on_listed(struct preserve_vip *state, const struct flows *found)
{
    if (!leftovers_has_local(state))
        return;
    state->former.has_ended_local = true;
    if (found->count == 0)
        return;
    (void)preserve_read_link(state); /* local clients outlive an interface that has gone */
    /* The VIP may have arrived since the order. */
    if (!state->link.has_address[0])
        end_local_clients(state, found);
}

void leftovers_abort_sockets(struct preserve_vip *state)
{
    state->former.has_aborted_stale = true;
    /* A host with the address on another interface, such as an IPVS real server, still serves. */
    if (preserve_read_link(state) < 0 || state->link.has_duplicate)
        return;
    /* If the VIP is back already, sockets that were active since the order are not stale. */
    const uint64_t late_ms = (clock_now_ns() - state->order.issued_ns) / NS_PER_MS;

    listing_abort_all(&state->context->kernel->diag, state->vip,
                      state->link.has_address[0] ? late_ms : 0, &state->former.flows,
                      &state->holder.aborted.flows);
    /* The listing for leftovers_on_listed() no longer finds these sockets. */
    if (leftovers_has_local(state))
        end_local_clients(state, &state->holder.aborted.flows);
    tickle_restart(&state->holder.aborted);
}

void leftovers_step(struct preserve_vip *state)
{
    struct former *former = &state->former;

    if (state->order.holds != 0)
        former->has_ended_local = false;
    if (leftovers_has_local(state))
        state->list_ns = state->context->now_ns;
    if (state->order.is_superseded == 0 || !vip_ref_section(state->vip)->tickle)
        former->has_aborted_stale = false;
    else if (!former->has_aborted_stale && knows_served_flows(former))
        leftovers_abort_sockets(state);
}
