// SPDX-License-Identifier: MIT
#include "preserve/leftovers.h"

#include "preserve/local.h"

#include "common/array.h"

#include <netinet/in.h>

static bool knows_served_flows(const struct former *former)
{
    return former->phase != FORMER_OFFERING && former->phase != FORMER_LISTING &&
           !former->is_adopted;
}

bool leftovers_has_local(const struct preserve_vip *state)
{
    const struct former *former = &state->former;

    return (state->order.is_superseded != 0 || former->owes_sweep) && !former->has_ended_local &&
           knows_served_flows(former);
}

/* Returns false if the VIP has arrived since the order. With the address on another interface, as
 * on an IPVS real server, the clients would only connect to this host again. */
static bool has_left(struct preserve_vip *state)
{
    (void)preserve_read_link(state); /* local clients outlive an interface that has gone */
    return !state->link.has_address[0] && !state->link.has_duplicate;
}

struct sweep {
    struct preserve_context *context;
    struct leftovers_sweep work;
    struct routing_targets targets;
    struct flows ended[VIPS_MAX];
};

static bool visit_entry(void *arg, const struct conntrack_entry *entry)
{
    struct sweep *sweep = arg;
    const struct leftovers_sweep *work = &sweep->work;
    const unsigned vip = listing_find_vip(sweep->context->conf, work->ending, &entry->address);
    bool is_outdated = work->visited != 0 && work->visitor.is_outdated(work->visitor.arg, entry);

    if (vip < VIPS_MAX)
        is_outdated |= local_is_outdated(sweep->context->vips[vip], &sweep->targets, entry,
                                         &sweep->ended[vip]);
    if (!is_outdated)
        listing_add_entry(work->listing, &sweep->targets, entry);
    return is_outdated;
}

/* After a start, the VIPs may be about to return, and their holder waits only briefly for this
 * process. Without a local socket, only the DNAT and UDP entries matter. The kernel can pick those
 * out, but not in one pass. */
static bool needs_few_entries(const struct sweep *sweep)
{
    EACH_BIT (vip, sweep->work.ending)
        if (sweep->context->vips[vip]->former.aborted_local.count > 0)
            return false;
    return !sweep->context->has_held && sweep->work.visited == 0;
}

static void sweep_entries(struct sweep *sweep, uint32_t vips)
{
    static const uint8_t families[] = {AF_INET, AF_INET6};
    struct channels *kernel = sweep->context->kernel;
    const struct conntrack_visitor visitor = {visit_entry, sweep};
    struct conntrack_filter filter = conntrack_filter_vips(sweep->context->conf, vips);

    filter.is_translated = !conntrack_filters_address(&filter) && needs_few_entries(sweep);
    conntrack_sweep(kernel, filter, visitor);
    for (size_t i = 0; i < ARRAY_SIZE(families) && filter.is_translated; i++)
        if (filter.family == AF_UNSPEC || filter.family == families[i])
            conntrack_sweep(
                kernel, (struct conntrack_filter){.family = families[i], .protocol = IPPROTO_UDP},
                visitor);
}

int leftovers_sweep(struct preserve_context *context, struct leftovers_sweep work)
{
    struct sweep sweep = {context, work, preserve_new_targets(context), {}};
    const uint32_t vips = work.listing->vips | work.ending | work.visited;

    work.listing->vips |= work.ending;
    const int result = listing_add_sockets(&context->kernel->diag, work.listing);

    EACH_BIT (vip, work.ending) {
        if (has_left(context->vips[vip]))
            local_abort_sockets(context->vips[vip], &work.listing->flows[vip]);
        else
            sweep.work.ending &= ~(UINT32_C(1) << vip);
    }
    sweep_entries(&sweep, vips);
    EACH_BIT (vip, work.ending) {
        struct preserve_vip *state = context->vips[vip];

        local_wake_clients(state, &sweep.ended[vip]);
        local_wake_clients(state, &state->former.aborted_local);
        state->former.has_ended_local = true;
        state->former.owes_sweep = false;
    }
    return result;
}

void leftovers_abort_sockets(struct preserve_vip *state)
{
    state->former.has_aborted_stale = true;
    /* A host with the address on another interface, such as an IPVS real server, still serves. */
    if (preserve_read_link(state) < 0 || state->link.has_duplicate)
        return;
    /* If the VIP is back already, sockets that were active since the order are not stale. */
    const uint64_t late_ms = (clock_now_ns() - state->order.issued_ns) / NS_PER_MS;

    listing_abort_all(state->context->kernel, state->vip, state->link.has_address[0] ? late_ms : 0,
                      &state->former.flows, &state->holder.aborted.flows);
    /* The sweep no longer finds these sockets. */
    if (leftovers_has_local(state))
        local_abort_sockets(state, &state->holder.aborted.flows);
    tickle_restart(&state->holder.aborted);
}

void leftovers_step(struct preserve_vip *state)
{
    struct former *former = &state->former;

    if (state->order.holds != 0) {
        state->context->has_held = true;
        former->has_ended_local = former->owes_sweep = false;
        flows_clear(&former->aborted_local);
    }
    if (state->order.is_superseded == 0 || !vip_ref_section(state->vip)->tickle)
        former->has_aborted_stale = false;
    else if (!former->has_aborted_stale && knows_served_flows(former))
        leftovers_abort_sockets(state);
}
