// SPDX-License-Identifier: MIT
#include "proxy.h"

#include "state.h"

#include "host/clock.h"
#include "host/local.h"
#include "host/packet.h"

#include <string.h>
#include <sys/socket.h>

/* A proxy has this long to reply for the samples, plus twice the time that it took for the VIP. The
 * verdict must come before the last of a claim's probes, which are 50 ms apart [SPEC R66]. */
#define PATIENCE_NS (25 * NS_PER_MS)

/* The probes of the samples, or their replies, may have been lost. */
#define REPEAT_NS (3 * NS_PER_S)

struct search {
    unsigned ifindex;
    struct conf_address address;
    struct local_route network; /* the longest connected route to it; prefix 0: none so far */
};

static void visit_route(void *arg, struct nlmsghdr *message)
{
    struct search *search = arg;
    struct kernel_route route;

    if (!kernel_route_parse(message, &route) || !route.is_direct ||
        route.ifindex != search->ifindex)
        return;
    const struct local_route found = {.network = route.network};

    if (route.network.prefix > search->network.network.prefix &&
        route.network.prefix < search->address.prefix &&
        local_find_route(&search->address, &found, 1) != NULL)
        search->network = found;
}

/* Returns the connected network of a host address, or else its 256 nearest addresses. */
static struct local_route find_network(struct keeper *keeper, const struct interface *interface,
                                       const struct conf_address *address)
{
    struct search search = {.ifindex = interface->ifindex, .address = *address};

    (void)rtnetlink_dump_routes(&keeper->netlink, address->family, interface->ifindex,
                                NETLINK_VISITOR(visit_route, &search));
    if (search.network.network.prefix == 0) {
        search.network.network = *address;
        search.network.network.prefix = (uint8_t)(address->prefix - 8);
    }
    return search.network;
}

/* A reply for this host's own address would look like a conflict to its DHCP client. */
static void add_sample(const struct keeper *keeper, struct gateway *gateway,
                       const struct local_route *network, const struct conf_address *address)
{
    struct gateway_proxy *proxy = &gateway->proxy;

    if (proxy->sample_count < GATEWAY_SAMPLES_MAX &&
        local_find_route(address, network, 1) != NULL && !local_is_edge(address, network) &&
        !conf_address_equal(address, &gateway->address) &&
        lookup_find(&keeper->lookup, address) == NULL &&
        !local_has_node(&keeper->conf.nodes[keeper->self], address, 1))
        proxy->samples[proxy->sample_count++] = *address;
}

/* Chooses one address of a peer, because some proxies reply only for hosts that exist. The others
 * are as far from the VIP as the network allows: a router's own addresses tend to be adjacent. */
static void choose_samples(const struct keeper *keeper, struct gateway *gateway,
                           const struct local_route *network, const struct conf_address *vip)
{
    static const uint8_t distances[] = {0x80, 0x40, 0xc0, 0x20, 0x10, 0x08, 0x04, 0x02, 0x01};
    struct gateway_proxy *proxy = &gateway->proxy;

    proxy->sample_count = 0;
    for (unsigned node = 0; node < keeper->conf.node_count; node++) {
        const struct conf_node *peer = &keeper->conf.nodes[node];

        for (unsigned i = 0; i < peer->address_count && proxy->sample_count == 0; i++)
            add_sample(keeper, gateway, network, &peer->addresses[i]);
    }
    for (size_t i = 0; i < sizeof(distances); i++) {
        struct conf_address sample = *vip;

        sample.bytes[vip->family == AF_INET ? 3 : 15] ^= distances[i];
        add_sample(keeper, gateway, network, &sample);
    }
}

static void probe_samples(struct keeper *keeper, unsigned vip, struct gateway *gateway,
                          const struct conf_address *address)
{
    const struct interface *interface = interfaces_of_vip(keeper, vip);
    const uint64_t took_ns = clock_now_ns() - keeper->probes.began_ns[vip];
    const struct local_route network = find_network(keeper, interface, address);
    struct gateway_proxy *proxy = &gateway->proxy;
    struct frame frames[GATEWAY_SAMPLES_MAX];

    choose_samples(keeper, gateway, &network, address);
    for (unsigned i = 0; i < proxy->sample_count; i++)
        probe_fill(interface, &proxy->samples[i], &frames[i]);
    if (proxy->sample_count == 0 ||
        packet_send(keeper->packet_fd, interface->ifindex, frames, proxy->sample_count) < 0)
        return;
    proxy->probed_ns = clock_now_ns();
    if (proxy->due_ns == 0)
        proxy->due_ns = proxy->probed_ns + PATIENCE_NS +
                        2 * (took_ns < PROBE_REPLY_NS ? took_ns : PROBE_REPLY_NS);
}

/* True unless the gateway has ignored the samples. */
static bool may_be_proxy(struct keeper *keeper, unsigned vip, const struct frame_binding *binding)
{
    const unsigned family = binding->address.family == AF_INET ? 0 : 1;
    struct interface *interface = interfaces_of_vip(keeper, vip);
    struct gateway *gateway = &interface->gateways[family];
    struct gateway_proxy *proxy = &gateway->proxy;
    const uint64_t now_ns = clock_now_ns();

    /* Linux as a proxy ignores probes, so the samples say nothing about its other replies. */
    if (binding->is_by_proxy || !binding->may_answer_probe || !interface->neighbours.is_open ||
        interface->neighbours.fds[family] < 0)
        return true;
    if (memcmp(proxy->mac, gateway->mac, FRAME_MAC_BYTES) != 0) {
        *proxy = (struct gateway_proxy){0};
        memcpy(proxy->mac, gateway->mac, FRAME_MAC_BYTES);
    }
    neighbours_read(keeper, interface); /* finds the replies, and makes room for the next */
    if (proxy->is_proven)
        return true;
    if (proxy->probed_ns == 0 || now_ns - proxy->probed_ns >= REPEAT_NS)
        probe_samples(keeper, vip, gateway, &binding->address);
    return proxy->due_ns == 0 || now_ns < proxy->due_ns;
}

enum ipc_frame proxy_classify(struct keeper *keeper, unsigned vip,
                              const struct frame_binding *binding, const uint8_t *mac)
{
    struct interface *interface = interfaces_of_vip(keeper, vip);
    struct gateway *gateway = &interface->gateways[binding->address.family == AF_INET ? 0 : 1];

    gateway_refresh(gateway, &keeper->netlink, binding->address.family, interface->ifindex);
    if (gateway->exists && conf_address_equal(&gateway->address, &binding->address))
        return IPC_FRAME_ROUTER;
    if (!gateway->known || memcmp(gateway->mac, mac, FRAME_MAC_BYTES) != 0)
        return IPC_FRAME_HOST;
    return may_be_proxy(keeper, vip, binding) ? IPC_FRAME_GATEWAY : IPC_FRAME_ROUTER;
}
