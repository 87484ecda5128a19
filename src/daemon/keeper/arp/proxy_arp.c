// SPDX-License-Identifier: MIT
/*
 * proxy_arp: a host may reply for a VIP by proxy ARP, which is not a conflict. A proxy is
 * recognized by its replies for a few sample addresses that it is unlikely to own [SPEC R81].
 *
 * When in doubt the default gateway counts as a proxy, because a false conflict would keep the VIP
 * from being served. Any other host counts as one only once that is proven, because it may be a
 * holder.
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

    if (kernel_route_parse(message, &route) && route.is_direct &&
        route.ifindex == search->ifindex && route.network.prefix > search->network.network.prefix &&
        route.network.prefix < search->address.prefix &&
        local_network_contains(&route.network, &search->address))
        search->network.network = route.network;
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
           lookup_find(&keeper->lookup, address) != nullptr ||
           conf_node_has_address(&keeper->conf.nodes[keeper->self], address);
}

/* One sample is a peer's address, because some proxies reply only for hosts that exist. */
static struct proxy_samples choose_samples(const struct sampling *sampling,
                                           const struct local_route *route,
                                           const struct conf_address *vip)
{
    const struct proxy_network network = {route, is_excluded, sampling};
    const struct conf *conf = &sampling->keeper->conf;
    struct proxy_samples ret = {};

    for (unsigned node = 0; node < conf->node_count; node++)
        for (unsigned i = 0; i < conf->nodes[node].address_count && ret.count == 0; i++)
            proxy_add(&ret, network, &conf->nodes[node].addresses[i]);
    proxy_add_distant(&ret, network, vip, 1);
    return ret;
}

static void probe_gateway_samples(struct keeper *keeper, unsigned vip, struct gateway *gateway,
                                  const struct conf_address *address)
{
    struct interface *interface = interfaces_of_vip(keeper, vip);
    const uint64_t took_ns = clock_now_ns() - keeper->probes.began_ns[vip];
    const struct local_route network = find_network(keeper, interface, address);
    struct gateway_proxy *proxy = &gateway->proxy;
    struct frame frames[PROXY_SAMPLES_MAX * SENDER_FRAMES_MAX];
    unsigned count = 0;

    proxy->samples = choose_samples(&(struct sampling){keeper, gateway}, &network, address);
    for (unsigned i = 0; i < proxy->samples.count; i++) {
        const struct sender_vip_probe probe = {.occasion = SENDER_SAMPLE,
                                               .target = &proxy->samples.addresses[i]};
        const struct sender_frames built =
            sender_build_for_vip(switch_port_sender(keeper, interface), &probe);

        memcpy(&frames[count], built.frames, built.count * sizeof(frames[0]));
        count += built.count;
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

    /* An IPv4 gateway often answers ordinary requests for only some addresses, those that it routes
     * elsewhere. So the samples only help with a reply to an anonymous probe. */
    const bool can_test = family == 0 ? binding->may_answer_probe : frame_may_be_reply(binding);

    if (binding->is_by_proxy || !can_test || !interface->neighbours.is_open ||
        interface->neighbours.fds[family] < 0)
        return true;
    if (memcmp(proxy->mac, gateway->mac, FRAME_MAC_BYTES) != 0) {
        *proxy = (struct gateway_proxy){};
        memcpy(proxy->mac, gateway->mac, FRAME_MAC_BYTES);
    }
    neighbours_read(keeper, interface); /* collects the replies and drains the socket */
    if (proxy->is_proven)
        return true;
    if (proxy->probed_ns == 0 || now_ns - proxy->probed_ns >= REPEAT_NS)
        probe_gateway_samples(keeper, vip, gateway, &binding->address);
    return proxy->due_ns == 0 || now_ns < proxy->due_ns;
}

/* An IPv6 proxy clears the override flag [RFC 4861 7.2.8]. */
static bool may_be_proxied(const struct frame_binding *reply)
{
    return frame_is_ordinary_reply(reply) &&
           (reply->address.family == AF_INET || reply->is_by_proxy);
}

/* Looks up the default gateway, and returns true if it is the host `mac`. */
static bool is_gateway(struct keeper *keeper, struct interface *interface,
                       const struct frame_binding *binding, const uint8_t *mac)
{
    struct gateway *gateway = &interface->gateways[binding->address.family == AF_INET ? 0 : 1];

    neighbours_refresh_gateway(gateway, &keeper->netlink, binding->address.family,
                               interface->ifindex);
    if (gateway->known)
        return memcmp(gateway->mac, mac, FRAME_MAC_BYTES) == 0;
    if (!may_be_proxied(binding))
        return false;
    neighbours_read(keeper, interface); /* for the reply to neighbours_resolve_gateway() */
    return memcmp(gateway->probe.mac, mac, FRAME_MAC_BYTES) == 0;
}

static struct proxy_suspects *suspects_for(struct interface *interface,
                                           const struct frame_binding *reply)
{
    return &interface->neighbours.suspects[reply->address.family == AF_INET ? 0 : 1];
}

static bool is_proven_proxy(struct keeper *keeper, struct interface *interface,
                            const struct frame_binding *reply)
{
    if (!may_be_proxied(reply))
        return false;
    neighbours_read(keeper, interface); /* collects the replies and drains the socket */
    return proxy_is_proven(proxy_find_suspect(suspects_for(interface, reply), reply->mac));
}

bool proxy_arp_is_proxied(struct keeper *keeper, unsigned vip, const struct frame_binding *reply)
{
    struct interface *interface = interfaces_of_vip(keeper, vip);

    return may_be_proxied(reply) && (is_gateway(keeper, interface, reply, reply->mac) ||
                                     is_proven_proxy(keeper, interface, reply));
}

/* A peer's address is no sample here, because keepalived on that peer would answer for it. */
static bool is_excluded_for_suspect(const void *arg, const struct conf_address *address)
{
    const struct sampling *sampling = arg;

    return is_excluded(arg, address) || conf_has_node_address(&sampling->keeper->conf, address);
}

/* Probes the samples by unicast, which Linux answers without its usual delay for proxies. */
static void probe_suspect(struct keeper *keeper, struct interface *interface,
                          const struct frame_binding *reply, struct proxy_suspect *suspect)
{
    const struct sampling sampling = {
        keeper, &interface->gateways[reply->address.family == AF_INET ? 0 : 1]};
    const struct local_route route = find_network(keeper, interface, &reply->address);
    const struct proxy_network network = {&route, is_excluded_for_suspect, &sampling};
    struct sender_vip_probe probe = {
        .occasion = SENDER_SAMPLE, .to = reply->mac, .follows_ordinary_reply = true};

    suspect->awaited = reply->address;
    proxy_add_distant(&suspect->samples, network, &reply->address, 1);
    suspect->samples.count = (unsigned)span_min(suspect->samples.count, PROXY_SUSPECT_SAMPLES);
    for (unsigned i = 0; i < suspect->samples.count; i++) {
        probe.target = &suspect->samples.addresses[i];
        switch_port_probe_vip(keeper, interface, &probe);
    }
}

enum proxy_arp_result proxy_arp_test(struct keeper *keeper, unsigned vip,
                                     const struct frame_binding *reply)
{
    struct interface *interface = interfaces_of_vip(keeper, vip);

    if (!may_be_proxied(reply) || is_gateway(keeper, interface, reply, reply->mac))
        return PROXY_ARP_UNPROVEN;
    if (is_proven_proxy(keeper, interface, reply))
        return PROXY_ARP_PROVEN;
    struct proxy_suspects *suspects = suspects_for(interface, reply);
    struct proxy_suspect *suspect = proxy_add_suspect(suspects, reply->mac, clock_now_ns());

    if (suspect != nullptr) {
        probe_suspect(keeper, interface, reply, suspect);
        return PROXY_ARP_BEGUN;
    }
    suspect = proxy_find_suspect(suspects, reply->mac);
    if (suspect == nullptr)
        return PROXY_ARP_UNPROVEN;
    if (conf_address_equal(&suspect->awaited, &reply->address))
        suspect->awaited = (struct conf_address){};
    return suspect->awaited.family != 0 ? PROXY_ARP_PENDING : PROXY_ARP_UNPROVEN;
}

enum ipc_frame proxy_arp_classify(struct keeper *keeper, unsigned vip,
                                  const struct frame_binding *binding, const uint8_t *mac)
{
    struct interface *interface = interfaces_of_vip(keeper, vip);
    struct gateway *gateway = &interface->gateways[binding->address.family == AF_INET ? 0 : 1];
    const bool is_from_gateway = is_gateway(keeper, interface, binding, mac);

    if (gateway->exists && conf_address_equal(&gateway->address, &binding->address))
        return IPC_FRAME_ROUTER;
    if (!is_from_gateway)
        return is_proven_proxy(keeper, interface, binding) ? IPC_FRAME_PROXY : IPC_FRAME_HOST;
    if (!may_be_proxy(keeper, vip, binding))
        return IPC_FRAME_ROUTER;
    return neighbours_is_cluster_address(keeper, &gateway->address) ? IPC_FRAME_PROXY
                                                                    : IPC_FRAME_GATEWAY;
}
