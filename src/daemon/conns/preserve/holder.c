// SPDX-License-Identifier: MIT
#include "preserve/holder.h"

#include "common/fnv.h"
#include "common/name.h"

#include <errno.h>
#include <string.h>

#define NODE_BIT(node) (UINT64_C(1) << (node))

/* How long to wait for the next chunk of the connection list before forwarding stops. */
#define CHUNK_WAIT_NS (2 * NS_PER_S)

/* Firewalls limit pings, and switches limit ARP, so not every round sends a probe. */
#define PROBE_EVERY_NS       (100 * NS_PER_MS)
#define PING_EVERY_ROUNDS    3
#define CONFIRM_EVERY_ROUNDS 10
#define MISSES_MAX           6

/* The heartbeat in which a former holder says that it still serves connections may arrive this long
 * after its offer. */
#define RECORD_GRACE_NS (500 * NS_PER_MS)

/* How long a node that does not hold the VIP keeps the state of a handover (HANDOVER_LIFE_NS), and
 * the list of connections to reset after a failover (STANDBY_LIST_LIFE_NS). */
#define HANDOVER_LIFE_NS     (4 * NS_PER_S)
#define STANDBY_LIST_LIFE_NS (30 * NS_PER_S)
#define REFRESH_NS           (10 * NS_PER_S)

/* Listing the connections for the standby uses at most 1/LIST_CPU_SHARE of a CPU. */
#define LIST_EVERY_NS  NS_PER_S
#define LIST_CPU_SHARE 50

static void reset_later(struct preserve_vip *state, const struct flow *flow)
{
    struct holder *holder = &state->holder;

    (void)flows_add(&holder->tickle.flows, flow);
    tickle_restart(&holder->tickle);
    holder->tickle_ns = state->context->now_ns + HANDOVER_LIFE_NS;
}

static void forget_flows(struct preserve_vip *state, uint64_t nodes, bool resets)
{
    struct holder *holder = &state->holder;
    size_t count = 0;

    for (size_t i = 0; i < holder->flows.count; i++) {
        const struct flow *flow = &holder->flows.items[i];

        if ((nodes & NODE_BIT(flow->owner)) == 0)
            holder->flows.items[count++] = *flow;
        else if (resets)
            reset_later(state, flow);
    }
    holder->flows.count = count;
    if (count == 0)
        flows_clear(&holder->flows);
    holder->forwards_to &= ~nodes;
    if ((nodes & NODE_BIT(holder->offer_node)) != 0) {
        holder->forwards_all = false;
        holder->offer_ns = 0;
    }
}

/* Stops all forwarding and resets the clients if `result` is an error. Returns `result`. */
static int abort_on_error(struct preserve_vip *state, int result)
{
    if (result < 0) {
        preserve_fail(state, result);
        forget_flows(state, UINT64_MAX, true);
        (void)preserve_write_table(state);
    }
    return result;
}

static void drop_owners(struct preserve_vip *state, uint64_t nodes, bool resets)
{
    if ((state->holder.forwards_to & nodes) == 0)
        return;
    forget_flows(state, nodes, resets);
    (void)abort_on_error(state, preserve_write_table(state));
}

void holder_drop(struct preserve_vip *state, uint64_t nodes)
{
    drop_owners(state, nodes, true);
}

static void add_owner(struct preserve_vip *state, uint8_t node, const struct link_host *host)
{
    struct holder *holder = &state->holder;

    if ((holder->forwards_to & NODE_BIT(node)) == 0)
        holder->owners[node] =
            (struct owner){.since_ns = state->context->now_ns, .until_ns = CLOCK_NEVER_NS};
    holder->forwards_to |= NODE_BIT(node);
    holder->hosts[node] = *host;
    holder->idle_ns = state->context->now_ns + HANDOVER_LIFE_NS;
}

/* Sets up forwarding to the node that is about to release the VIP. Unknown connections are not
 * forwarded if this node already has the VIP, because they would include its own. */
[[nodiscard]] static int prepare_forwarding(struct preserve_vip *state, uint8_t node,
                                            const struct link_host *host)
{
    struct holder *holder = &state->holder;
    struct channels *kernel = state->context->kernel;
    int result =
        state->context->kernel_error < 0 ? state->context->kernel_error : preserve_read_link(state);

    if (result < 0 || !state->link.device.ethernet || state->link.has_duplicate ||
        vip_ref_section(state->vip)->keep_connections_ns == 0)
        return -EOPNOTSUPP;
    forget_flows(state, UINT64_MAX, false);
    flows_clear(&holder->tickle.flows);
    add_owner(state, node, host);
    holder->offer_node = node;
    holder->offer_ns = state->context->now_ns + CHUNK_WAIT_NS;
    result = preserve_open_probes(state);
    if (result == 0 && state->table.name[0] != '\0')
        result = forward_rules_empty(kernel, &state->table, RULES_LOCAL);
    if (result == 0 && state->table.name[0] != '\0')
        result = forward_rules_empty(kernel, &state->table, RULES_FORWARDED);
    if (result == 0 && state->table.name[0] != '\0')
        result = forward_rules_insert(kernel, &state->table, &state->former.flows,
                                      (struct table_set){.set = RULES_LOCAL});
    /* Loading many connections takes time, and the VIP may have arrived meanwhile. */
    if (result == 0 && state->former.flows.count > 0)
        result = preserve_read_link(state);
    holder->forwards_all = !state->link.has_address[0];
    return abort_on_error(state, result < 0 ? result : preserve_write_table(state));
}

static void handle_offer(struct preserve_vip *state, uint8_t node, const struct message *offer)
{
    struct holder *holder = &state->holder;
    struct link_host host;

    /* The VIP is returning before this host has listed its connections. Wait for a repeated
     * offer. */
    if (state->former.preserves && state->former.phase == FORMER_LISTING)
        return;
    memcpy(&host, offer->body, sizeof(host));
    const bool is_new = node != holder->offer_node || offer->serial != holder->offer_serial;
    if (is_new) {
        holder->offer_result = prepare_forwarding(state, node, &host);
        holder->offer_node = node;
        holder->offer_serial = offer->serial;
    }
    /* The first ping reaches the former holder while it still has the VIP. A reply proves that no
     * firewall blocks pings, so unanswered pings count as a failure from then on. */
    if (holder->offer_result == 0 && state->probe_fd >= 0) {
        probe_send_foreign(state->probe_fd, &state->link, state->vip,
                           (struct probe_path){&host, offer->total});
        probe_send_ping(state->probe_fd, &state->link, state->vip, &host);
        if (is_new)
            probe_send_arp(state->probe_fd, &state->link, &host);
    }
    preserve_send(state, node,
                  (struct message){.type = MESSAGE_READY,
                                   .serial = offer->serial,
                                   .number = holder->offer_result != 0});
}

/* Registers a former holder named in a connection list. Returns its node index, or FLOW_RESET if it
 * is not a peer. */
static uint8_t register_owner(struct preserve_vip *state, const struct transfer_owner *owner)
{
    const struct conf *conf = state->vip.conf;
    const uint64_t span_ns = vip_ref_section(state->vip)->keep_connections_ns;
    const uint64_t left_ns = owner->left_ms * NS_PER_MS;

    for (uint8_t node = 0; node < conf->node_count; node++) {
        if (node == state->context->self || (conf_nodes(conf) & NODE_BIT(node)) == 0 ||
            name_id(conf->nodes[node].name) != owner->id)
            continue;
        add_owner(state, node, &owner->host);
        state->holder.owners[node].until_ns = state->context->now_ns + span_min(left_ns, span_ns);
        return node;
    }
    return FLOW_RESET;
}

static void handle_handover(struct preserve_vip *state, uint8_t node, struct transfer_list *list)
{
    struct holder *holder = &state->holder;
    const bool is_expected = holder->offer_ns != 0 && node == holder->offer_node;
    uint8_t nodes[NODES_MAX] = {};
    uint64_t used = 0;

    flows_clear(&holder->tickle.flows);
    for (unsigned i = 0; i < list->owner_count; i++)
        nodes[i] = is_expected ? register_owner(state, &list->owners[i]) : FLOW_RESET;
    flows_sort(&list->flows);
    for (size_t i = 0; i < list->flows.count; i++) {
        struct flow flow = list->flows.items[i];

        flow.owner = flow.owner == FLOW_RESET ? FLOW_RESET : nodes[flow.owner];
        if (flow.owner == FLOW_RESET || vip_link_has_client(&state->link, state->vip, &flow) ||
            !flows_add(&holder->flows, &flow)) {
            reset_later(state, &flow);
            continue;
        }
        holder->owners[flow.owner].count++;
        used |= NODE_BIT(flow.owner);
    }
    if (!is_expected)
        return;
    preserve_note_obstacle(state, node, list->obstacle);
    holder->forwards_all = false;
    holder->offer_ns = 0;
    holder->forwards_to = used;
    const int result = forward_rules_insert(state->context->kernel, &state->table, &holder->flows,
                                            (struct table_set){RULES_FORWARDED, holder->hosts});
    if (abort_on_error(state, result < 0 ? result : preserve_write_table(state)) == 0 && used != 0)
        state->error = 0;
}

/* Drops the connections that are not to this VIP, so that a peer cannot make this host send packets
 * for other addresses. */
static void drop_foreign_flows(const struct preserve_vip *state, struct flows *flows)
{
    size_t count = 0;

    for (size_t i = 0; i < flows->count; i++)
        if (vip_ref_find(state->vip, flows->items[i].family, flows->items[i].vip) >= 0)
            flows->items[count++] = flows->items[i];
    flows->count = count;
}

static void handle_list(struct preserve_vip *state, uint8_t node)
{
    struct holder *holder = &state->holder;
    struct transfer_list list;

    if (!transfer_decode(state->in.bytes, state->in.length, &list))
        return;
    drop_foreign_flows(state, &list.flows);
    if (list.kind == TRANSFER_HANDOVER) {
        handle_handover(state, node, &list);
    } else if (state->order.holds == 0 && holder->offer_ns == 0) {
        flows_clear(&holder->tickle.flows);
        holder->tickle.flows = list.flows;
        list.flows = (struct flows){};
        tickle_restart(&holder->tickle);
        holder->tickle_ns = state->context->now_ns + STANDBY_LIST_LIFE_NS;
    }
    flows_clear(&list.flows);
}

static void handle_chunk(struct preserve_vip *state, uint8_t node, const struct message *chunk)
{
    if (state->holder.offer_ns != 0 && node == state->holder.offer_node)
        state->holder.offer_ns = state->context->now_ns + CHUNK_WAIT_NS;
    if (transfer_in_add(&state->in, node, chunk, state->context->now_ns)) {
        handle_list(state, node);
        transfer_in_end(&state->in);
    }
    preserve_send(state, node,
                  (struct message){.type = MESSAGE_ACK,
                                   .serial = chunk->serial,
                                   .number = (uint32_t)state->in.received});
}

void holder_on_message(struct preserve_vip *state, uint8_t node, const struct message *message)
{
    if (message->type == MESSAGE_OFFER)
        handle_offer(state, node, message);
    else if (message->type == MESSAGE_CHUNK)
        handle_chunk(state, node, message);
    else
        drop_owners(state, NODE_BIT(node), false);
}

void holder_on_probe_reply(struct preserve_vip *state, const uint8_t *mac, enum probe_kind kind)
{
    struct holder *holder = &state->holder;

    EACH_BIT (node, holder->forwards_to) {
        if (memcmp(holder->hosts[node].mac, mac, KERNEL_MAC_BYTES) == 0) {
            holder->owners[node].has_replied[kind] = true;
            holder->owners[node].misses[kind] = 0;
        }
    }
}

/* Returns true if one kind of probe has stopped getting replies, or no kind ever got one. */
static bool has_failed(const struct owner *owner)
{
    unsigned silent = 0;
    bool failed = false;

    for (unsigned kind = 0; kind < PROBE_REPLY_KINDS; kind++) {
        if (owner->misses[kind] > MISSES_MAX) {
            silent++;
            failed |= owner->has_replied[kind];
        }
    }
    return failed || silent == PROBE_REPLY_KINDS;
}

/* Counts the next probe as missed in advance. A reply resets the count. */
static void count_probe(struct owner *owner, enum probe_kind kind)
{
    if (owner->misses[kind] <= MISSES_MAX)
        owner->misses[kind]++;
}

static bool is_overdue(const struct owner *owner, enum probe_kind kind)
{
    return owner->has_replied[kind] && owner->misses[kind] > 0;
}

/* Returns true if this round sends an ARP probe. That is needed where pings are dropped, and to
 * learn quickly whether a missed probe was a single loss. */
static bool needs_arp(const struct owner *owner, bool pings)
{
    if (!owner->has_replied[PROBE_ARP])
        return pings;
    if (is_overdue(owner, PROBE_ARP))
        return true;
    return owner->has_replied[PROBE_PING] ? is_overdue(owner, PROBE_PING) : pings;
}

static void probe_owners(struct preserve_vip *state)
{
    struct holder *holder = &state->holder;
    const bool pings = holder->round % PING_EVERY_ROUNDS == 0;
    const bool confirms = holder->round++ % CONFIRM_EVERY_ROUNDS == 0;
    struct kernel_link link;

    holder->probe_ns = state->context->now_ns + PROBE_EVERY_NS;
    /* A bond changes its MAC address when it fails over. */
    if (confirms &&
        rtnetlink_get_link_named(&state->context->kernel->route, state->order.interface, &link) ==
            0 &&
        memcmp(link.mac, state->link.host.mac, sizeof(link.mac)) != 0 &&
        preserve_read_link(state) == 0)
        (void)abort_on_error(state, preserve_write_table(state));
    EACH_BIT (node, holder->forwards_to) {
        const bool sends_arp = needs_arp(&holder->owners[node], pings);

        if (sends_arp)
            count_probe(&holder->owners[node], PROBE_ARP);
        if (pings)
            count_probe(&holder->owners[node], PROBE_PING);
        if (has_failed(&holder->owners[node])) {
            preserve_note_obstacle(state, node, OBSTACLE_UNREACHABLE);
            holder_drop(state, NODE_BIT(node));
            continue;
        }
        if (sends_arp)
            probe_send_arp(state->probe_fd, &state->link, &holder->hosts[node]);
        if (pings)
            probe_send_ping(state->probe_fd, &state->link, state->vip, &holder->hosts[node]);
        if (confirms)
            preserve_send(state, node, (struct message){.type = MESSAGE_FORWARDING});
    }
}

static void watch_owners(struct preserve_vip *state)
{
    struct holder *holder = &state->holder;
    uint64_t over = 0;

    holder->idle_ns = state->context->now_ns + HANDOVER_LIFE_NS;
    EACH_BIT (node, holder->forwards_to) {
        const struct owner *owner = &holder->owners[node];
        const bool is_awaited = holder->offer_ns != 0 && node == holder->offer_node;

        if (preserve_is_due(state, owner->until_ns) ||
            ((state->order.others & NODE_BIT(node)) == 0 && !is_awaited &&
             preserve_is_due(state, owner->since_ns + RECORD_GRACE_NS)))
            over |= NODE_BIT(node);
    }
    drop_owners(state, over, !preserve_spares_idle(state));
    if (holder->forwards_to != 0 && preserve_is_due(state, holder->probe_ns)) {
        probe_owners(state);
        (void)preserve_is_due(state, holder->probe_ns);
    }
}

static void send_tickles(struct preserve_vip *state, struct tickle *tickle)
{
    if (tickle->flows.count == 0 || !preserve_is_due(state, tickle->due_ns))
        return;
    if (tickle->next == 0 && (preserve_read_link(state) < 0 || !state->link.has_address[0]))
        flows_clear(&tickle->flows);
    else
        tickle_step(tickle, &state->link, state->vip, state->context->now_ns);
    state->context->wake_ns = state->context->now_ns;
}

static void step_tickles(struct preserve_vip *state)
{
    struct holder *holder = &state->holder;

    if (state->order.holds != 0) {
        send_tickles(state, &holder->tickle);
        send_tickles(state, &holder->aborted);
    } else if (holder->tickle.flows.count > 0 && preserve_is_due(state, holder->tickle_ns)) {
        flows_clear(&holder->tickle.flows);
    }
}

void holder_step(struct preserve_vip *state)
{
    struct holder *holder = &state->holder;

    if (holder->offer_ns != 0 && preserve_is_due(state, holder->offer_ns)) {
        preserve_note_obstacle(state, holder->offer_node, OBSTACLE_NO_REPLY);
        holder_drop(state, NODE_BIT(holder->offer_node));
    }
    if (holder->forwards_to != 0 && state->order.holds != 0)
        watch_owners(state);
    else if (holder->forwards_to != 0 && state->former.phase != FORMER_SENDING &&
             preserve_is_due(state, holder->idle_ns))
        drop_owners(state, UINT64_MAX, false);
    step_tickles(state);
    if (state->order.standby != NODE_NONE && state->former.phase == FORMER_IDLE &&
        state->list_ns == CLOCK_NEVER_NS)
        preserve_list_later(state, LIST_EVERY_NS, LIST_CPU_SHARE);
}

static void add_for_reset(struct flows *to, const struct flows *from)
{
    for (size_t i = 0; i < from->count; i++) {
        struct flow flow = from->items[i];

        flow.owner = FLOW_RESET;
        if (flow_is_served(&flow))
            (void)flows_add(to, &flow);
    }
}

void holder_on_listed(struct preserve_vip *state, const struct flows *found)
{
    struct holder *holder = &state->holder;
    struct transfer_list list = {.kind = TRANSFER_STANDBY};

    if (state->order.standby == NODE_NONE || state->out.bytes != nullptr)
        return;
    add_for_reset(&list.flows, found);
    add_for_reset(&list.flows, &holder->flows);
    const uint32_t hash = fnv_add(FNV_START ^ state->order.sequence, list.flows.items,
                                  list.flows.count * sizeof(struct flow));
    if (hash != holder->sent_hash || state->context->now_ns >= holder->refresh_ns) {
        holder->sent_hash = hash;
        holder->refresh_ns = state->context->now_ns + REFRESH_NS;
        (void)preserve_send_list(state, state->order.standby, &list);
    }
    flows_clear(&list.flows);
}
