// SPDX-License-Identifier: MIT
/*
 * proxy_arp: the default gateway may reply for a VIP by proxy ARP, which is not a conflict. A proxy
 * is recognized by its replies for a few sample addresses that it is unlikely to own [SPEC R81].
 * When in doubt the gateway counts as a proxy, because a false conflict would keep the VIP from
 * being served.
 */
#include "arp/proxy_arp.h"

#include "arp/neighbours.h"
#include "base/interfaces.h"
#include "base/lookup.h"
#include "state.h"
#include "switch_port/switch_port.h"

#include "common/clock.h"
#include "host/local.h"

#include <string.h>
#include <sys/socket.h>

/* How long a proxy may take to reply for the sample addresses; twice its reply time for the VIP is
 * added. The result is needed before a claim's last probe; those are 50 ms apart [SPEC R66]. */
#define PROXY_WAIT_NS (25 * NS_PER_MS)

/* Interval for probing the sample addresses again, in case frames were lost. */
#define REPEAT_NS (3 * NS_PER_S)

struct network_search {
    unsigned ifindex;
    struct conf_address address;
    struct local_route network; /* longest matching connected route; prefix 0: none */
};

static void visit_connected_route(void *arg, struct nlmsghdr *message)
{
    struct network_search *search = arg;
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

/* Returns the connected network that contains `address`, or else the /24 (IPv6: /120) around it. */
static struct local_route find_network(struct keeper *keeper, const struct interface *interface,
                                       const struct conf_address *address)
{
    struct network_search search = {.ifindex = interface->ifindex, .address = *address};

    (void)rtnetlink_dump_routes(&keeper->netlink, address->family, interface->ifindex,
                                NETLINK_VISITOR(visit_connected_route, &search));
    if (search.network.network.prefix == 0) {
        search.network.network = *address;
        search.network.network.prefix = (uint8_t)(address->prefix - 8);
    }
    return search.network;
}

struct sampling {
    const struct keeper *keeper;
    const struct gateway *gateway;
};

/* This host's own addresses are skipped, because its DHCP client would treat a reply as a conflict.
 */
static bool is_excluded(const void *arg, const struct conf_address *address)
{
    const struct sampling *sampling = arg;
    const struct keeper *keeper = sampling->keeper;

    return conf_address_equal(address, &sampling->gateway->address) ||
           lookup_find(&keeper->lookup, address) != NULL ||
           conf_node_has_address(&keeper->conf.nodes[keeper->self], address);
}

/* One sample is a peer's address, because some proxies reply only for hosts that exist. */
static struct proxy_samples choose_samples(const struct sampling *sampling,
                                           const struct local_route *route,
                                           const struct conf_address *vip)
{
    const struct proxy_network network = {route, is_excluded, sampling};
    const struct conf *conf = &sampling->keeper->conf;
    struct proxy_samples ret = {0};

    for (unsigned node = 0; node < conf->node_count; node++)
        for (unsigned i = 0; i < conf->nodes[node].address_count && ret.count == 0; i++)
            proxy_add(&ret, network, &conf->nodes[node].addresses[i]);
    proxy_add_distant(&ret, network, vip, 1);
    return ret;
}

/* IPv4 samples have the form of the probe that was answered, since many proxies answer only one. */
static void probe_samples(struct keeper *keeper, unsigned vip, struct gateway *gateway,
                          const struct conf_address *address)
{
    struct interface *interface = interfaces_of_vip(keeper, vip);
    const uint64_t took_ns = clock_now_ns() - keeper->probes.began_ns[vip];
    const struct local_route network = find_network(keeper, interface, address);
    struct gateway_proxy *proxy = &gateway->proxy;
    struct frame frames[PROXY_SAMPLES_MAX];
    struct sender_probe probe = {.purpose =
                                     address->family == AF_INET ? SENDER_FOR_VIP : SENDER_FOR_HOST};
    unsigned count = 0;

    proxy->samples = choose_samples(&(struct sampling){keeper, gateway}, &network, address);
    for (unsigned i = 0; i < proxy->samples.count; i++) {
        probe.target = &proxy->samples.addresses[i];
        count += sender_build(switch_port_sender(keeper, interface), probe, &frames[count]);
    }
    if (count == 0 || switch_port_send(keeper, interface, frames, count) < 0)
        return;
    proxy->probed_ns = clock_now_ns();
    if (proxy->due_ns == 0)
        proxy->due_ns = proxy->probed_ns + PROXY_WAIT_NS + 2 * span_min(took_ns, PROBE_REPLY_NS);
}

/* True unless the gateway has left the probes for the sample addresses unanswered. */
static bool may_be_proxy(struct keeper *keeper, unsigned vip, const struct frame_binding *binding)
{
    const unsigned family = binding->address.family == AF_INET ? 0 : 1;
    struct interface *interface = interfaces_of_vip(keeper, vip);
    struct gateway *gateway = &interface->gateways[family];
    struct gateway_proxy *proxy = &gateway->proxy;
    const uint64_t now_ns = clock_now_ns();

    /* Linux proxy ARP ignores probes, so sample addresses only help with a reply to a probe. */
    if (binding->is_by_proxy || !binding->may_answer_probe || !interface->neighbours.is_open ||
        interface->neighbours.fds[family] < 0)
        return true;
    if (memcmp(proxy->mac, gateway->mac, FRAME_MAC_BYTES) != 0) {
        *proxy = (struct gateway_proxy){0};
        memcpy(proxy->mac, gateway->mac, FRAME_MAC_BYTES);
    }
    neighbours_read(keeper, interface); /* collects the replies and drains the socket */
    if (proxy->is_proven)
        return true;
    if (proxy->probed_ns == 0 || now_ns - proxy->probed_ns >= REPEAT_NS)
        probe_samples(keeper, vip, gateway, &binding->address);
    return proxy->due_ns == 0 || now_ns < proxy->due_ns;
}

enum ipc_frame proxy_arp_classify(struct keeper *keeper, unsigned vip,
                                  const struct frame_binding *binding, const uint8_t *mac)
{
    struct interface *interface = interfaces_of_vip(keeper, vip);
    struct gateway *gateway = &interface->gateways[binding->address.family == AF_INET ? 0 : 1];

    neighbours_refresh_gateway(gateway, &keeper->netlink, binding->address.family,
                               interface->ifindex);
    if (gateway->exists && conf_address_equal(&gateway->address, &binding->address))
        return IPC_FRAME_ROUTER;
    if (!gateway->known && binding->is_solicited && !binding->may_answer_probe) {
        neighbours_read(keeper, interface); /* for the reply to neighbours_resolve_gateway() */
        if (memcmp(gateway->resolver.mac, mac, FRAME_MAC_BYTES) == 0)
            return IPC_FRAME_GATEWAY;
    }
    if (!gateway->known || memcmp(gateway->mac, mac, FRAME_MAC_BYTES) != 0)
        return IPC_FRAME_HOST;
    return may_be_proxy(keeper, vip, binding) ? IPC_FRAME_GATEWAY : IPC_FRAME_ROUTER;
}
