// SPDX-License-Identifier: MIT
#include "preserve/local.h"

#include <arpa/inet.h>

/* A container is attached to this host, but not by the link of a VIP. A host on a second network
 * cannot be told from one. */
bool local_has_client(const struct preserve_vip *state, struct routing_targets *targets,
                      const struct flow *flow)
{
    const struct conf_address client = flow_address(flow, flow->client);

    if (vip_link_has_client(&state->link, state->vip, flow))
        return true;
    const uint32_t ifindex = routing_find_container_link(targets, &client);

    return ifindex != 0 && ifindex != state->link.device.ifindex;
}

static bool must_end(const struct preserve_vip *state, struct routing_targets *targets,
                     const struct flow *flow)
{
    return !flows_contain(&state->former.flows, flow) && local_has_client(state, targets, flow);
}

void local_abort_sockets(struct preserve_vip *state, const struct flows *found)
{
    struct routing_targets targets = preserve_new_targets(state->context);

    for (size_t i = 0; i < found->count; i++) {
        const struct flow *flow = &found->items[i];

        if (flow->kind == FLOW_SOCKET && must_end(state, &targets, flow)) {
            listing_abort_socket(state->context->kernel, flow);
            (void)flows_add(&state->former.aborted_local, flow);
        }
    }
    flows_sort(&state->former.aborted_local);
}

/* The entry of a UDP flow never expires while its client keeps sending. Without the VIP, it works
 * only if it has NAT or leaves from the host's own address. An entry with DNAT must stay: the next
 * one would bypass the published port, even after the VIP's return. */
static bool is_stranded_udp(const struct preserve_vip *state, struct routing_targets *targets,
                            const struct conntrack_entry *entry)
{
    const struct flow flow = listing_flow_of(entry);

    return !entry->is_translated && !entry->is_masqueraded &&
           !vip_link_has_client(&state->link, state->vip, &flow) &&
           local_has_client(state, targets, &flow);
}

bool local_is_outdated(const struct preserve_vip *state, struct routing_targets *targets,
                       const struct conntrack_entry *entry, struct flows *ended)
{
    const struct flow flow = listing_flow_of(entry);

    if (entry->protocol != IPPROTO_TCP)
        return entry->protocol == IPPROTO_UDP && is_stranded_udp(state, targets, entry);
    if (flows_contain(&state->former.aborted_local, &flow))
        return true;
    if (!entry->is_open || !listing_is_served(targets, entry) || !must_end(state, targets, &flow))
        return false;
    (void)flows_add(ended, &flow);
    return true;
}

void local_wake_clients(const struct preserve_vip *state, struct flows *ended)
{
    for (size_t i = 0; i < ended->count; i++) {
        const struct flow *flow = &ended->items[i];
        const struct conntrack_entry entry = {.client = flow_address(flow, flow->client),
                                              .address = flow_address(flow, flow->vip),
                                              .client_port = ntohs(flow->client_port),
                                              .port = ntohs(flow->vip_port)};

        channels_note_progress(state->context->kernel);
        /* A client that connected from the VIP was among the sockets, and a segment for it would
         * leave this host. */
        if (vip_ref_find(state->vip, flow->family, flow->client) < 0)
            (void)tickle_container(&entry, true);
    }
    flows_clear(ended);
}
