// SPDX-License-Identifier: MIT
/*
 * neighbours: the gateway and the other hosts on a VIP's link.
 *
 * Their traffic proves that this host can receive [SPEC R75]: the keeper probes a few of them, and
 * any ARP packet or neighbour advertisement that arrives counts. These frames queue in small
 * sockets that are read only on demand, so a busy link never wakes the keeper.
 *
 * The default gateway forwards most traffic to a VIP, so it gets unicast announcements. It may also
 * reply for the VIP by proxy ARP, which is not a conflict. A proxy is recognized by its replies for
 * a few sample addresses that it is unlikely to own [SPEC R81]. When in doubt the gateway counts as
 * a proxy, because a false conflict would keep the VIP from being served.
 */
#include "state.h"

#include "common/bytes.h"
#include "common/clock.h"
#include "host/local.h"
#include "host/packet.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

struct gateway_search {
    unsigned ifindex;
    struct conf_address address; /* family 0: none so far */
};

/* Takes the interface's first default route with a gateway; the kernel sorts them by metric. */
static void visit_default_route(void *arg, struct nlmsghdr *message)
{
    struct gateway_search *search = arg;
    struct kernel_route route;

    if (search->address.family == 0 && kernel_route_parse(message, &route) &&
        route.network.prefix == 0 && route.ifindex == search->ifindex)
        search->address = route.gateway;
}

void neighbours_refresh_gateway(struct gateway *gateway, struct netlink *netlink, uint8_t family,
                                unsigned ifindex)
{
    struct gateway_search search = {.ifindex = ifindex};
    struct kernel_neighbour neighbour = {0};
    const uint64_t now_ns = clock_now_ns();

    if (gateway->looked_up_ns != 0 && now_ns - gateway->looked_up_ns < NS_PER_S)
        return;
    gateway->looked_up_ns = now_ns;
    (void)rtnetlink_dump_routes(netlink, family, ifindex,
                                NETLINK_VISITOR(visit_default_route, &search));
    gateway->exists = search.address.family != 0;
    gateway->address = search.address;
    if (gateway->exists)
        (void)rtnetlink_get_neighbour(netlink, &search.address, ifindex, &neighbour);
    gateway->known = neighbour.has_mac;
    memcpy(gateway->mac, neighbour.mac, FRAME_MAC_BYTES);
}

/* Records that the gateway does proxy ARP if the frame is its reply for a sample address. */
static void note_sample_reply(struct gateway *gateway, const struct frame_binding *binding)
{
    struct gateway_proxy *proxy = &gateway->proxy;

    proxy->is_proven |= memcmp(binding->mac, proxy->mac, FRAME_MAC_BYTES) == 0 &&
                        proxy_find(&proxy->samples, &binding->address) >= 0;
}

/* --- proof that this host can receive --- */

/* The socket buffer holds a few dozen frames; READS_MAX reads are enough to drain it. */
#define BUFFER_BYTES 16384
#define READS_MAX    256

/* Minimum interval between probes, so that all VIPs on an interface share one round. */
#define PROBE_EVERY_NS (2 * NS_PER_MS)

/* Requests that were queued during a stall would leave no time for replies. */
#define SURVEY_MIN_NS (100 * NS_PER_MS)

#define PROBE_AFTER_NS (30 * NS_PER_S)
#define RECHECK_NS     (3 * NS_PER_S)
#define MISSES_MAX     3

void neighbours_open(struct interface *interface)
{
    struct neighbours *neighbours = &interface->neighbours;
    const int bytes = BUFFER_BYTES;

    if (neighbours->is_open || interface->listen_fds[0] < 0)
        return;
    neighbours->is_open = true;
    neighbours->read_ns = clock_now_ns();
    for (unsigned family = 0; family < KEEPER_FAMILIES; family++) {
        const int fd = interface->listen_fds[family] < 0
                           ? -1
                           : packet_listen(interface->ifindex, KEEPER_FAMILY(family), NULL);

        neighbours->fds[family] = fd;
        if (fd >= 0)
            (void)setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &bytes, sizeof(bytes));
    }
}

void neighbours_close(struct interface *interface)
{
    struct neighbours *neighbours = &interface->neighbours;

    for (unsigned family = 0; neighbours->is_open && family < KEEPER_FAMILIES; family++)
        if (neighbours->fds[family] >= 0)
            (void)close(neighbours->fds[family]);
    neighbours->is_open = false;
}

/* True for the address of a node or VIP. These are not probed, because their host may be the one
 * that has just failed. */
static bool is_cluster_address(const struct keeper *keeper, const struct conf_address *address)
{
    return conf_has_node_address(&keeper->conf, address) ||
           lookup_find(&keeper->lookup, address) != NULL;
}

void neighbours_add(const struct keeper *keeper, struct interface *interface,
                    const struct frame_binding *host)
{
    struct neighbours *neighbours = &interface->neighbours;
    unsigned place = 0;

    if (host->address.family != AF_INET || packet_address_tail(&host->address) == 0 ||
        (host->mac[0] & 1) != 0 || is_cluster_address(keeper, &host->address))
        return;
    while (place < neighbours->count &&
           memcmp(neighbours->hosts[place].binding.mac, host->mac, FRAME_MAC_BYTES) != 0)
        place++;
    if (place == NEIGHBOURS_MAX)
        place--;
    else if (place == neighbours->count)
        neighbours->count++;
    memmove(&neighbours->hosts[1], &neighbours->hosts[0], place * sizeof(neighbours->hosts[0]));
    neighbours->hosts[0] =
        (struct neighbour){.binding = *host, .check_ns = neighbours->read_ns + PROBE_AFTER_NS};
}

static void note_survey_reply(const struct keeper *keeper, struct interface *interface,
                              const struct frame_binding *host)
{
    struct link_survey *survey = &interface->neighbours.survey;
    const bool is_ipv4 = host->address.family == AF_INET;
    const uint32_t address = is_ipv4 ? bytes_get32(host->address.bytes) : 0;
    const bool is_gateway =
        conf_address_equal(&host->address, &interface->gateways[is_ipv4 ? 0 : 1].address);
    const enum reach_level level = is_gateway ? REACH_GATEWAY : REACH_HOST;

    if (!host->may_answer_probe || (address == 0 && !is_gateway) ||
        is_cluster_address(keeper, &host->address))
        return;
    survey->has_named |= address != 0 && address == survey->named;
    if (level > survey->level) {
        survey->level = level;
        survey->neighbour = address;
    }
}

static void read_frames(struct keeper *keeper, struct interface *interface, int fd)
{
    uint8_t bytes[256];

    for (int reads = 0; fd >= 0 && reads < READS_MAX; reads++) {
        const long length = packet_receive(fd, interface->listen_ifindex, bytes, sizeof(bytes));
        struct frame_binding host;

        if (length < 0 && length != -EINTR)
            return;
        if (length > 0 && frame_parse(bytes, (size_t)length, &host)) {
            interface->neighbours.received_ns = interface->neighbours.read_ns;
            neighbours_add(keeper, interface, &host);
            note_survey_reply(keeper, interface, &host);
            note_sample_reply(&interface->gateways[host.address.family == AF_INET ? 0 : 1], &host);
        }
    }
}

void neighbours_read(struct keeper *keeper, struct interface *interface)
{
    struct neighbours *neighbours = &interface->neighbours;
    const uint64_t now_ns = clock_now_ns();

    for (unsigned family = 0; neighbours->is_open && family < KEEPER_FAMILIES; family++)
        read_frames(keeper, interface, neighbours->fds[family]);
    neighbours->read_ns = now_ns;
}

static void fill_probe(const struct interface *interface, const struct neighbour *host,
                       struct frame *ret)
{
    frame_arp_probe(interface->mac, host->binding.address.bytes, ret);
    frame_set_destination(ret, host->binding.mac);
}

void neighbours_check(struct keeper *keeper, struct interface *interface)
{
    struct neighbours *neighbours = &interface->neighbours;
    struct frame frames[NEIGHBOURS_MAX];
    unsigned probes = 0;
    unsigned count = 0;

    neighbours_read(keeper, interface);
    for (unsigned i = 0; i < neighbours->count; i++) {
        struct neighbour host = neighbours->hosts[i];

        if (neighbours->read_ns >= host.check_ns) {
            if (host.misses++ == MISSES_MAX)
                continue;
            host.check_ns = neighbours->read_ns + RECHECK_NS;
            fill_probe(interface, &host, &frames[probes++]);
        }
        neighbours->hosts[count++] = host;
    }
    neighbours->count = count;
    (void)packet_send(keeper->packet_fd, interface->ifindex, frames, probes);
}

/* Builds a probe for each gateway and known host. Returns the number of frames. */
static unsigned fill_probes(struct keeper *keeper, struct interface *interface,
                            struct frame frames[static KEEPER_FAMILIES + NEIGHBOURS_MAX])
{
    const struct neighbours *neighbours = &interface->neighbours;
    unsigned count = 0;

    for (unsigned family = 0; neighbours->is_open && family < KEEPER_FAMILIES; family++) {
        struct gateway *gateway = &interface->gateways[family];

        if (neighbours->fds[family] < 0)
            continue;
        neighbours_refresh_gateway(gateway, &keeper->netlink, KEEPER_FAMILY(family),
                                   interface->ifindex);
        if (gateway->exists && !is_cluster_address(keeper, &gateway->address))
            frame_probe(interface->mac, &gateway->address, &frames[count++]);
    }
    for (unsigned i = 0; neighbours->is_open && i < neighbours->count; i++)
        fill_probe(interface, &neighbours->hosts[i], &frames[count++]);
    return count;
}

bool neighbours_exist(struct keeper *keeper, struct interface *interface)
{
    struct frame frames[KEEPER_FAMILIES + NEIGHBOURS_MAX];

    neighbours_read(keeper, interface);
    return fill_probes(keeper, interface, frames) > 0;
}

void neighbours_probe(struct keeper *keeper, unsigned vip)
{
    struct interface *interface = interfaces_of_vip(keeper, vip);
    struct neighbours *neighbours = &interface->neighbours;
    struct frame frames[KEEPER_FAMILIES + NEIGHBOURS_MAX];

    neighbours_read(keeper, interface);
    if (neighbours->received_ns != 0)
        engine_link_send(keeper, &(struct ipc_message){.type = IPC_RECEIVED,
                                                       .vip = (uint16_t)vip,
                                                       .deadline_ns = neighbours->received_ns});
    const unsigned count = fill_probes(keeper, interface, frames);
    if (count == 0)
        return;
    engine_link_send(keeper,
                     &(struct ipc_message){.type = IPC_NEIGHBOURS_PROBED, .vip = (uint16_t)vip});
    if (neighbours->read_ns - neighbours->probed_ns < PROBE_EVERY_NS)
        return;
    neighbours->probed_ns = neighbours->read_ns;
    (void)packet_send(keeper->packet_fd, interface->ifindex, frames, count);
}

void neighbours_survey(struct keeper *keeper, unsigned vip, uint32_t named)
{
    struct interface *interface = interfaces_of_vip(keeper, vip);
    struct neighbours *neighbours = &interface->neighbours;
    struct frame frames[KEEPER_FAMILIES + NEIGHBOURS_MAX + 1];
    uint8_t address[4];

    if (!neighbours->is_open || clock_now_ns() - neighbours->survey.sent_ns < SURVEY_MIN_NS)
        return;
    neighbours_read(keeper, interface);
    const struct link_survey last = neighbours->survey;
    unsigned count = fill_probes(keeper, interface, frames);
    const unsigned flags =
        (last.has_named ? IPC_SURVEYED_NAMED : 0U) | (count > 0 ? IPC_SURVEYED_NEIGHBOURS : 0U);
    engine_link_send(keeper, &(struct ipc_message){.type = IPC_SURVEYED,
                                                   .vip = (uint16_t)vip,
                                                   .address = (uint16_t)flags,
                                                   .reason = (uint16_t)last.level,
                                                   .neighbour = last.neighbour});
    if (last.level == REACH_GATEWAY) {
        count -= neighbours->count; /* other hosts would add nothing, so leave them alone */
    } else if (named != 0) {
        bytes_put(address, sizeof(address), named);
        frame_arp_probe(interface->mac, address, &frames[count++]);
    }
    neighbours->survey = (struct link_survey){.sent_ns = clock_now_ns(), .named = named};
    (void)packet_send(keeper->packet_fd, interface->ifindex, frames, count);
}

/* --- detecting proxy ARP --- */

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

static void probe_samples(struct keeper *keeper, unsigned vip, struct gateway *gateway,
                          const struct conf_address *address)
{
    const struct interface *interface = interfaces_of_vip(keeper, vip);
    const uint64_t took_ns = clock_now_ns() - keeper->probes.began_ns[vip];
    const struct local_route network = find_network(keeper, interface, address);
    struct gateway_proxy *proxy = &gateway->proxy;
    struct frame frames[PROXY_SAMPLES_MAX];

    proxy->samples = choose_samples(&(struct sampling){keeper, gateway}, &network, address);
    for (unsigned i = 0; i < proxy->samples.count; i++)
        frame_probe(interface->mac, &proxy->samples.addresses[i], &frames[i]);
    if (proxy->samples.count == 0 ||
        packet_send(keeper->packet_fd, interface->ifindex, frames, proxy->samples.count) < 0)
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

enum ipc_frame neighbours_classify(struct keeper *keeper, unsigned vip,
                                   const struct frame_binding *binding, const uint8_t *mac)
{
    struct interface *interface = interfaces_of_vip(keeper, vip);
    struct gateway *gateway = &interface->gateways[binding->address.family == AF_INET ? 0 : 1];

    neighbours_refresh_gateway(gateway, &keeper->netlink, binding->address.family,
                               interface->ifindex);
    if (gateway->exists && conf_address_equal(&gateway->address, &binding->address))
        return IPC_FRAME_ROUTER;
    if (!gateway->known || memcmp(gateway->mac, mac, FRAME_MAC_BYTES) != 0)
        return IPC_FRAME_HOST;
    return may_be_proxy(keeper, vip, binding) ? IPC_FRAME_GATEWAY : IPC_FRAME_ROUTER;
}
