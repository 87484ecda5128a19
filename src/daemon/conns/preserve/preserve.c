// SPDX-License-Identifier: MIT
#include "preserve/preserve.h"

#include "base/listing.h"
#include "preserve/former.h"
#include "preserve/holder.h"
#include "preserve/leftovers.h"

#include "common/fd.h"
#include "common/name.h"
#include "common/span.h"

#include <stdlib.h>
#include <string.h>

/* Limits on concurrent transfers, and on frames read per loop iteration. */
#define TRANSFERS_MAX 2
#define FRAMES_MAX    64

#define REPORT_AGAIN_NS (10 * NS_PER_MS)

static bool is_vip(const struct conf *conf, unsigned vip, uint32_t id)
{
    return vip < conf->vip_count && conf->vips[vip].address_count > 0 &&
           name_id(conf->vips[vip].name) == id;
}

static bool is_peer(const struct preserve_context *context, uint8_t node)
{
    return node < NODES_MAX && node != context->self &&
           (conf_nodes(context->conf) >> node & 1) != 0;
}

static struct preserve_vip *open_state(struct preserve_context *context, unsigned vip)
{
    struct preserve_vip *state = context->vips[vip];

    if (state != nullptr)
        return state;
    state = calloc(1, sizeof(*state));
    if (state == nullptr)
        return nullptr;
    state->context = context;
    state->vip = (struct vip_ref){context->conf, vip};
    state->id = name_id(context->conf->vips[vip].name);
    state->order.standby = NODE_NONE;
    state->probe_fd = -1;
    state->list_ns = CLOCK_NEVER_NS;
    context->vips[vip] = state;
    return state;
}

/* Tests the nftables rules in advance. This also loads the kernel modules, which would take too
 * long during a switchover. */
static void test_kernel_rules(struct preserve_vip *state)
{
    struct preserve_context *context = state->context;

    if (vip_ref_section(state->vip)->keep_connections_ns == 0)
        return;
    if (context->kernel_error > 0)
        context->kernel_error = forward_rules_try(context->kernel, state->vip);
    if (context->kernel_error < 0)
        preserve_fail(state, context->kernel_error);
}

void preserve_on_order(struct preserve_context *context, const struct ipc_preserve_order *order)
{
    struct preserve_vip *state = is_vip(context->conf, order->vip, order->vip_id)
                                     ? open_state(context, order->vip)
                                     : nullptr;

    context->now_ns = clock_now_ns();
    if (state == nullptr) {
        const struct ipc_preserve_report none = {
            .type = IPC_PRESERVE_REPORT, .vip = order->vip, .sequence = order->sequence};

        (void)ipc_send(context->engine_fd, &none);
        return;
    }
    state->order = *order;
    if (!is_peer(context, order->successor))
        state->order.successor = NODE_NONE;
    if (!is_peer(context, order->standby))
        state->order.standby = NODE_NONE;
    if (context->conf->vips[order->vip].keep_connections_ns == 0)
        holder_drop(state, UINT64_MAX);
    test_kernel_rules(state);
    former_on_order(state);
}

static void end_transfer(struct preserve_vip *state, bool has_arrived)
{
    transfer_out_end(&state->out);
    if (state->former.phase == FORMER_SENDING)
        former_on_sent(state, has_arrived);
    else if (!has_arrived)
        state->holder.refresh_ns = 0;
}

void preserve_on_parcel(struct preserve_context *context, const struct ipc_preserve_parcel *parcel)
{
    struct preserve_vip *state = nullptr;
    struct message message;

    context->now_ns = clock_now_ns();
    if (!is_peer(context, parcel->node) || !message_decode(parcel, &message) ||
        message.type > MESSAGE_DONE)
        return;
    for (unsigned vip = 0; vip < context->conf->vip_count && state == nullptr; vip++)
        if (is_vip(context->conf, vip, message.vip))
            state = open_state(context, vip);
    if (state == nullptr)
        return;
    if (message.type == MESSAGE_READY || message.type == MESSAGE_FORWARDING)
        former_on_message(state, parcel->node, &message);
    else if (message.type != MESSAGE_ACK)
        holder_on_message(state, parcel->node, &message);
    else if (parcel->node == state->out.node &&
             transfer_out_ack(&state->out, &message, context->now_ns))
        end_transfer(state, true);
}

static void read_probes(struct preserve_vip *state)
{
    for (unsigned i = 0; i < FRAMES_MAX; i++) {
        uint8_t mac[KERNEL_MAC_BYTES];
        const int kind = probe_receive(state->probe_fd, state->vip, mac);

        if (kind < 0)
            return;
        if (kind < PROBE_REPLY_KINDS)
            holder_on_probe_reply(state, mac, (enum probe_kind)kind);
        else
            state->former.arrived_probes |= 1U << kind;
    }
}

void preserve_watch(const struct preserve_context *context, struct loop *loop)
{
    for (unsigned vip = 0; vip < VIPS_MAX; vip++)
        if (context->vips[vip] != nullptr)
            loop_watch(loop, context->vips[vip]->probe_fd, POLLIN);
    loop_wake_at(loop, context->wake_ns);
}

void preserve_read_probes(struct preserve_context *context, const struct loop *loop)
{
    context->now_ns = clock_now_ns();
    for (unsigned vip = 0; vip < VIPS_MAX; vip++)
        if (context->vips[vip] != nullptr && loop_events(loop, context->vips[vip]->probe_fd) != 0)
            read_probes(context->vips[vip]);
}

/* --- listings and sweeps --- */

/* The VIPs of one move proceed one by one, so a listing waits for the rest. It waits longest for an
 * offer, which would expire during a long listing. A sweep alone waits for further orders. */
constexpr uint64_t GATHER_OFFERS_NS = 800 * NS_PER_MS;
constexpr uint64_t GATHER_RELEASES_NS = 250 * NS_PER_MS;
constexpr uint64_t GATHER_ORDERS_NS = 10 * NS_PER_MS;

/* What the VIPs need from the kernel's tables. Each mask has a bit for each VIP. */
struct needs {
    uint32_t due;       /* a listing is due */
    uint32_t offering;  /* in FORMER_OFFERING */
    uint32_t releasing; /* in FORMER_LISTING */
    uint32_t leftovers; /* local clients are due to be ended */
    bool is_urgent;     /* a list of preserved connections has yet to reach its holder */
};

static struct needs find_needs(const struct preserve_context *context)
{
    struct needs ret = {};

    for (unsigned vip = 0; vip < VIPS_MAX; vip++) {
        const struct preserve_vip *state = context->vips[vip];

        if (state == nullptr)
            continue;
        const enum former_phase phase = state->former.phase;
        const bool is_stalled =
            phase == FORMER_SENDING && transfer_out_is_stalled(&state->out, context->now_ns);

        ret.due |= (uint32_t)(state->list_ns <= context->now_ns) << vip;
        ret.offering |= (uint32_t)(phase == FORMER_OFFERING) << vip;
        ret.releasing |= (uint32_t)(phase == FORMER_LISTING) << vip;
        ret.leftovers |= (uint32_t)leftovers_has_local(state) << vip;
        ret.is_urgent |= (state->former.preserves && phase != FORMER_SERVING && !is_stalled) ||
                         state->holder.offer_ns != 0;
    }
    return ret;
}

/* Returns the VIPs whose local clients can be ended now. That may take long, so it delays no list
 * of preserved connections. But local clients write to the old service meanwhile, so they do not
 * wait for a list that the network drops. */
static uint32_t find_ending(const struct needs *needs)
{
    return needs->is_urgent ? 0 : needs->leftovers | (needs->due & needs->releasing);
}

static uint64_t gathering_limit_ns(const struct needs *needs)
{
    if (needs->offering != 0)
        return GATHER_OFFERS_NS;
    if ((needs->releasing & ~needs->due) != 0)
        return GATHER_RELEASES_NS;
    return needs->releasing == 0 ? GATHER_ORDERS_NS : 0;
}

/* Returns true while a move should wait for further VIPs, so that they share one listing. */
static bool is_gathering(struct preserve_context *context, const struct needs *needs)
{
    const uint32_t ready = needs->due & needs->releasing;
    const uint64_t wait_ns = gathering_limit_ns(needs);

    if (context->gathering_ns == 0)
        context->gathering_ns = context->now_ns;
    if ((ready | find_ending(needs)) == 0 || context->now_ns >= context->gathering_ns + wait_ns) {
        context->gathering_ns = 0;
        return false;
    }
    context->wake_ns = span_min(context->wake_ns, context->gathering_ns + wait_ns);
    return true;
}

static void deliver_listing(struct preserve_vip *state, struct flows *found, int result)
{
    state->list_ns = CLOCK_NEVER_NS;
    flows_sort(found);
    if (result < 0) {
        preserve_fail(state, result);
        former_end(state);
    } else if (state->former.phase == FORMER_IDLE) {
        holder_on_listed(state, found);
    } else {
        former_on_listed(state, found);
    }
}

/* Lists the connections of `vips`, and does the work of `sweep` in the same pass. */
static void list_connections(struct preserve_context *context, uint32_t vips,
                             struct leftovers_sweep sweep)
{
    const struct needs needs = find_needs(context);
    struct listing listing = {.conf = context->conf,
                              .vips = vips,
                              .confirmed_vips = vips & needs.releasing,
                              .is_nat_only = (vips & needs.offering) != 0};
    const uint64_t begin_ns = clock_read_ns(CLOCK_PROCESS_CPUTIME_ID);

    sweep.listing = &listing;
    const int result = sweep.ending != 0 ? leftovers_sweep(context, sweep)
                                         : listing_run(context->kernel, &listing);

    context->list_cost_ns = clock_read_ns(CLOCK_PROCESS_CPUTIME_ID) - begin_ns;
    context->now_ns = clock_now_ns();
    EACH_BIT (vip, vips)
        deliver_listing(context->vips[vip], &listing.flows[vip], result);
    EACH_BIT (vip, listing.vips)
        flows_clear(&listing.flows[vip]);
    context->wake_ns = context->now_ns;
}

/* Runs the listing that is due. Returns true, and leaves it to preserve_sweep(), if it can share a
 * sweep. */
static bool step_listings(struct preserve_context *context)
{
    const struct needs needs = find_needs(context);
    const uint32_t previews = needs.due & needs.offering;

    if (previews == 0 && is_gathering(context, &needs))
        return false;
    if (previews == 0 && find_ending(&needs) != 0)
        return true;
    if (needs.due != 0)
        list_connections(context, previews != 0 ? previews : needs.due, (struct leftovers_sweep){});
    return false;
}

void preserve_sweep(struct preserve_context *context, uint32_t vips,
                    struct conntrack_visitor visitor)
{
    const struct needs needs = find_needs(context);

    list_connections(context, needs.due,
                     (struct leftovers_sweep){
                         .ending = find_ending(&needs), .visited = vips, .visitor = visitor});
}

uint32_t preserve_moving_vips(const struct preserve_context *context)
{
    const struct needs needs = find_needs(context);

    return needs.offering | needs.releasing | needs.leftovers;
}

/* --- steps --- */

/* A transfer that is waiting for its turn still sends an occasional chunk, to avoid a timeout. */
static void step_transfer(struct preserve_vip *state, bool has_turn)
{
    const uint64_t now_ns = state->context->now_ns;
    struct message chunk;

    if (state->in.bytes != nullptr && preserve_is_due(state, state->in.give_up_ns))
        transfer_in_end(&state->in);
    if (state->out.bytes == nullptr)
        return;
    if (preserve_is_due(state, state->out.give_up_ns)) {
        end_transfer(state, false);
        state->context->wake_ns = now_ns;
        return;
    }
    while ((has_turn || now_ns >= state->out.resend_ns) &&
           transfer_out_next(&state->out, now_ns, &chunk))
        preserve_send(state, state->out.node, chunk);
    (void)preserve_is_due(state, state->out.resend_ns);
}

static uint16_t cap_count(size_t count)
{
    return count < PRESERVED_UNKNOWN ? (uint16_t)count : PRESERVED_UNKNOWN - 1;
}

static void report_state(struct preserve_vip *state)
{
    const struct former *former = &state->former;
    struct ipc_preserve_report now = {
        .type = IPC_PRESERVE_REPORT,
        .vip = (uint8_t)state->vip.index,
        .serves = former->is_parked,
        .is_preparing = former->phase == FORMER_OFFERING,
        .is_busy = state->order.is_last != 0 && former_is_busy(state),
        .obstacle = state->obstacle,
        .obstacle_node = state->obstacle_node,
        .needs_vip = former->needs_vip,
        .count = former->count == FORMER_UNCOUNTED ? PRESERVED_UNKNOWN : cap_count(former->count),
        .left_behind = former->phase == FORMER_LISTING && state->order.relays != 0
                           ? PRESERVED_UNKNOWN
                           : cap_count(former->left_behind),
        .sequence = state->order.sequence,
        .error = state->error,
        .until_ns = former->until_ns};

    EACH_BIT (node, state->holder.forwards_to)
        now.forwarded[node] = cap_count(state->holder.owners[node].count);
    if (state->order.type == 0 || memcmp(&now, &state->reported, sizeof(now)) == 0)
        return;
    if (ipc_send(state->context->engine_fd, &now) == 0)
        state->reported = now;
    else
        (void)preserve_is_due(state, state->context->now_ns + REPORT_AGAIN_NS);
}

bool preserve_step_all(struct preserve_context *context)
{
    unsigned transfers = 0;

    context->now_ns = clock_now_ns();
    context->wake_ns = CLOCK_NEVER_NS;
    for (unsigned vip = 0; vip < VIPS_MAX; vip++) {
        struct preserve_vip *state = context->vips[vip];

        if (state == nullptr)
            continue;
        holder_step(state);
        former_step(state);
        step_transfer(state, transfers < TRANSFERS_MAX);
        transfers += state->out.bytes != nullptr;
        report_state(state);
        (void)preserve_is_due(state, state->list_ns);
        /* Closing a packet socket takes many milliseconds, so avoid it during a handover. */
        if (state->holder.forwards_to == 0 && !state->former.is_parked &&
            state->former.phase == FORMER_IDLE)
            fd_close(&state->probe_fd);
    }
    return step_listings(context);
}

static void close_state(struct preserve_context *context, unsigned vip)
{
    struct preserve_vip *state = context->vips[vip];

    if (state == nullptr)
        return;
    holder_drop(state, UINT64_MAX);
    if (!former_outlives_daemon(state))
        former_end(state);
    fd_close(&state->probe_fd);
    transfer_out_end(&state->out);
    transfer_in_end(&state->in);
    flows_clear(&state->former.flows);
    flows_clear(&state->former.opening_flows);
    flows_clear(&state->former.aborted_local);
    flows_clear(&state->holder.tickle.flows);
    flows_clear(&state->holder.aborted.flows);
    free(state);
    context->vips[vip] = nullptr;
}

static bool has_same_addresses(struct vip_ref before, struct vip_ref after)
{
    if (vip_ref_count(before) != vip_ref_count(after))
        return false;
    for (unsigned i = 0; i < vip_ref_count(before); i++)
        if (!conf_address_equal(vip_ref_address(before, i), vip_ref_address(after, i)))
            return false;
    return true;
}

void preserve_reconfigure(struct preserve_context *context, const struct conf *next)
{
    uint64_t changed = 0;

    for (unsigned node = 0; node < context->conf->node_count; node++)
        if (node >= next->node_count ||
            strcmp(context->conf->nodes[node].name, next->nodes[node].name) != 0)
            changed |= UINT64_C(1) << node;
    for (unsigned vip = 0; vip < VIPS_MAX; vip++) {
        struct preserve_vip *state = context->vips[vip];

        if (state == nullptr)
            continue;
        if (!is_vip(next, vip, state->id)) {
            close_state(context, vip);
        } else if (!has_same_addresses(state->vip, (struct vip_ref){next, vip})) {
            holder_drop(state, UINT64_MAX);
            former_end(state);
        } else {
            holder_drop(state, changed);
            state->obstacle = (changed >> state->obstacle_node & 1) != 0 ? 0 : state->obstacle;
        }
    }
}

void preserve_end_all(struct preserve_context *context)
{
    const uint32_t ending = find_needs(context).leftovers;

    /* The engine waits only briefly at a shutdown, and a list may have used up that time. */
    if (ending != 0)
        list_connections(context, 0, (struct leftovers_sweep){.ending = ending});
    for (unsigned vip = 0; vip < VIPS_MAX; vip++)
        close_state(context, vip);
}
