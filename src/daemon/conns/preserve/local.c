// SPDX-License-Identifier: MIT
#include "preserve/local.h"

#include "base/listing.h"
#include "base/tickle.h"
#include "base/topology.h"

#include <arpa/inet.h>
#include <string.h>

/* Returns true if the client is attached to this host, but not by the link of a VIP. A host on a
 * second network cannot be told from a container. */
static bool is_from_container(struct routing_targets *targets, const struct vip_link *link,
                              const struct flow *flow)
{
    const struct conf_address client = flow_address(flow, flow->client);

    /* This lookup is cached, and rules out most clients. */
    if (routing_find_target(targets, &client) != ROUTING_HERE)
        return false;
    const uint32_t ifindex = routing_find_container_link(targets, &client);

    return ifindex != 0 && ifindex != link->device.ifindex;
}

struct flows local_select(const struct preserve_vip *state, const struct flows *found)
{
    struct routing_targets targets = {.route = &state->context->kernel->route,
                                      .conf = state->vip.conf};
    struct flows ret = {};

    for (size_t i = 0; i < found->count; i++) {
        const struct flow *flow = &found->items[i];

        if (flow_is_served(flow) && !flows_contain(&state->former.flows, flow) &&
            (vip_link_has_client(&state->link, state->vip, flow) ||
             is_from_container(&targets, &state->link, flow)))
            (void)flows_add(&ret, flow);
    }
    flows_sort(&ret);
    return ret;
}

static bool is_listed(void *flows, const struct conntrack_entry *entry)
{
    struct flow flow = {.family = entry->address.family,
                        .vip_port = htons(entry->port),
                        .client_port = htons(entry->client_port)};

    memcpy(flow.vip, entry->address.bytes, sizeof(flow.vip));
    memcpy(flow.client, entry->client.bytes, sizeof(flow.client));
    return entry->protocol == IPPROTO_TCP && flows_contain(flows, &flow);
}

/* Makes the client send a segment, which the new holder answers with a reset. */
static void wake_client(const struct flow *flow)
{
    const struct conntrack_entry entry = {.client = flow_address(flow, flow->client),
                                          .address = flow_address(flow, flow->vip),
                                          .client_port = ntohs(flow->client_port),
                                          .port = ntohs(flow->vip_port)};

    (void)tickle_container(&entry, true);
}

static void end_flows(const struct preserve_vip *state, struct flows *flows)
{
    struct channels *kernel = state->context->kernel;

    /* A socket would keep the client's packets from being forwarded, and any conntrack entry would
     * keep them from being masqueraded. */
    for (size_t i = 0; i < flows->count; i++)
        listing_abort_socket(&kernel->diag, &flows->items[i]);
    listing_purge_conntrack(&kernel->netfilter, is_listed, flows);
    for (size_t i = 0; i < flows->count; i++) {
        const struct flow *flow = &flows->items[i];

        /* A client that connected from the VIP was among the sockets, and a segment for it would
         * leave this host. */
        if (vip_ref_find(state->vip, flow->family, flow->client) < 0)
            wake_client(flow);
    }
}

void local_end(const struct preserve_vip *state, struct flows *flows)
{
    /* With the address on another interface, as on an IPVS real server, the clients would only
     * connect to this host again. */
    if (flows->count > 0 && !state->link.has_duplicate)
        end_flows(state, flows);
    flows_clear(flows);
}
