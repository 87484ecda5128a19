// SPDX-License-Identifier: MIT
#include "handover.h"

#include "listing.h"
#include "routing.h"

#include "common/name.h"
#include "log/log.h"

#include <string.h>

/* For all VIPs of one listing together, because `now_ns` stays the same meanwhile. */
#define ROUTING_MAX_NS (50 * NS_PER_MS)

/* The packets of a client on the successor never leave that host. */
static bool is_on_successor(const struct keep *keep, const struct flow *flow)
{
    const struct conf_node *node = &keep->process->conf.nodes[keep->former.peer];

    for (unsigned i = 0; i < node->address_count; i++)
        if (node->addresses[i].family == flow->family &&
            memcmp(node->addresses[i].bytes, flow->client, flow_bytes(flow->family)) == 0)
            return true;
    return false;
}

static bool may_serve(const struct keep *keep, const struct flow *flow)
{
    const int index = flow_find_address(keep->vip.conf, keep->vip.index, flow->family, flow->vip);

    return flow_is_served(flow) && index >= 0 && keep->former.parking.has[index] &&
           !place_is_local(&keep->place, keep->vip, flow) && !is_on_successor(keep, flow);
}

void handover_select(struct keep *keep, const struct flows *found)
{
    struct former *former = &keep->former;
    struct routing_check check = {.route = &keep->process->kernel.route,
                                  .place = &keep->place,
                                  .vip = keep->vip,
                                  .end_ns = keep->process->now_ns + ROUTING_MAX_NS};
    size_t unroutable = 0;

    for (size_t i = 0; i < found->count && former->keeps; i++) {
        const struct flow *flow = &found->items[i];

        if (flow->kind == FLOW_OPENING)
            (void)flows_add(&former->openings, flow);
        else if (may_serve(keep, flow) && routing_works(&check, flow))
            (void)flows_add(&former->flows, flow);
        else
            unroutable += may_serve(keep, flow);
    }
    if (unroutable > 0)
        log_notice("vip %s: connections not kept: %zu; without the VIP this host has no route to "
                   "their clients, or a routing rule diverts their packets",
                   keep->vip.conf->vips[keep->vip.index].name, unroutable);
}

static uint8_t add_owner(struct keep *keep, struct list *list, unsigned node, uint64_t until_ns)
{
    const uint64_t now_ns = keep->process->now_ns;

    list->owners[list->owner_count] = (struct list_owner){
        .id = name_id(keep->process->conf.nodes[node].name),
        .left_ms = until_ns > now_ns ? (uint32_t)((until_ns - now_ns) / NS_PER_MS) : 0,
        .host = node == keep->process->self ? keep->place.host : keep->holder.hosts[node]};
    return list->owner_count++;
}

/* Adds the connections of earlier holders, but for tuples that this host has used since. */
static void hand_on(struct keep *keep, const struct flows *own, struct list *list)
{
    const struct holder *holder = &keep->holder;
    uint8_t indexes[CONF_NODES_MAX];

    memset(indexes, FLOW_RESET, sizeof(indexes));
    for (uint64_t left = keep->former.keeps ? holder->active : 0; left != 0; left &= left - 1) {
        const unsigned node = (unsigned)__builtin_ctzll(left);

        indexes[node] = add_owner(keep, list, node, holder->owners[node].until_ns);
    }
    for (size_t i = 0; i < holder->flows.count; i++) {
        struct flow flow = holder->flows.items[i];
        const bool is_successors = flow.owner == keep->former.peer;

        flow.owner = indexes[flow.owner];
        if (!is_successors && !flows_contain(own, &flow))
            (void)flows_add(&list->flows, &flow);
    }
}

/* A further drain may extend the time, and the list is sent only once. The holder learns of the end
 * from this node's record, because such connections never outlive the daemon. */
static uint64_t promised_until_ns(const struct keep *keep)
{
    const struct conf_vip *vip = &keep->vip.conf->vips[keep->vip.index];

    return vip->keep_only_on_drain ? keep->process->now_ns + vip->keep_connections_ns
                                   : keep->former.until_ns;
}

void handover_list(struct keep *keep, const struct flows *found, struct list *ret)
{
    if (keep->former.keeps)
        (void)add_owner(keep, ret, keep->process->self, promised_until_ns(keep));
    for (size_t i = 0; i < found->count; i++) {
        struct flow flow = found->items[i];

        if (!flow_is_served(&flow))
            continue;
        /* No packet between two programs of this host would ever reach the successor's stack. */
        if (place_is_local(&keep->place, keep->vip, &flow)) {
            sockets_abort(&keep->process->kernel.diag, &flow);
            continue;
        }
        flow.owner = flows_contain(&keep->former.flows, &flow) ? 0 : FLOW_RESET;
        (void)flows_add(&ret->flows, &flow);
    }
    hand_on(keep, found, ret);
}

bool handover_needs_vip(const struct keep *keep, const struct flows *found)
{
    for (size_t i = 0; i < found->count; i++)
        if (found->items[i].kind == FLOW_OPENING &&
            !flows_contain(&keep->former.openings, &found->items[i]))
            return true;
    return false;
}
