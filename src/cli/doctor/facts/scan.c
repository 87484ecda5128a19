// SPDX-License-Identifier: MIT
#include "facts/scan.h"

#include "common/clock.h"
#include "common/fd.h"
#include "conf/endpoint.h"
#include "facts/arp.h"
#include "facts/cluster.h"
#include "facts/host.h"
#include "host/packet.h"
#include "host/sender.h"

#include <errno.h>
#include <linux/errqueue.h>
#include <linux/icmp.h>
#include <linux/icmpv6.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <netinet/in.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>

#define LISTEN_MS    2200 /* VRRP and CARP advertise every second by default */
#define ICMP_WAIT_MS 800  /* enough for ICMP errors */
#define REPEAT_MS    400  /* the first packet may be lost or wait for ARP */
/* A host sends "port unreachable" at most once a second per peer, and the daemon's heartbeats may
 * use up that quota. The doctor therefore sends more often than the daemon. */
#define REPEAT_WITH_DAEMON_MS 5
#define FAST_PROBES_MAX       4 /* from this many peer addresses on, probe less often */
#define PACKET_BYTES          2048

enum listener {
    LISTENER_ARP,
    LISTENER_VRRP_IPV4,
    LISTENER_VRRP_IPV6,
    LISTENER_WRONG_PORT, /* heartbeats to another port, IPv4 */
    LISTENER_COUNT,
};

#define PROBES_MAX ((NODES_MAX - 1) * CONF_PATHS_MAX)

struct probe {
    const struct conf_address *address;
    enum doctor_reach *reach; /* receives the result */
    bool awaits_arp;          /* an ARP request to the peer is unanswered */
};

struct session {
    struct doctor *doctor;
    unsigned probe_count;
    struct probe probes[PROBES_MAX];
    struct pollfd fds[LISTENER_COUNT + PROBES_MAX]; /* listeners, then probes */
};

/* --- probes of the peers' port --- */

/* Binds to the daemon's source address, if this host has it. */
static void bind_own(const struct doctor *doctor, int fd, const struct conf_node *peer,
                     unsigned path)
{
    const struct conf *conf = &doctor->conf;
    union endpoint address;

    if (doctor->self < 0)
        return;
    for (unsigned i = 0; i < conf->nodes[doctor->self].address_count; i++) {
        const struct conf_node *own = &conf->nodes[doctor->self];
        const bool fits = own->addresses[i].family == peer->addresses[path].family &&
                          conf_is_path(own, i, peer, path);
        const socklen_t length = endpoint_fill(&own->addresses[i], 0, &address);

        if (fits && bind(fd, &address.any, length) == 0)
            return;
    }
}

/* Netfilter returns EPERM when a local rule drops the packet. */
static enum doctor_reach reach_of_errno(int error)
{
    switch (error) {
    case 0:
        return REACH_SILENT;
    case EPERM:
    case EACCES:
        return REACH_FORBIDDEN;
    case ECONNREFUSED:
        return REACH_REFUSED;
    case EHOSTUNREACH:
        return REACH_NO_HOST;
    case ENETUNREACH:
    case EADDRNOTAVAIL:
        return REACH_NO_ROUTE;
    default:
        return REACH_UNKNOWN;
    }
}

static void send_probe(struct session *session, unsigned index)
{
    enum doctor_reach *reach = session->probes[index].reach;
    const int fd = session->fds[LISTENER_COUNT + index].fd;

    if (*reach <= REACH_SILENT && fd >= 0)
        *reach = reach_of_errno(send(fd, "", 0, MSG_NOSIGNAL | MSG_DONTWAIT) < 0 ? errno : 0);
}

static void open_probe(struct session *session, unsigned node, unsigned path)
{
    struct doctor *doctor = session->doctor;
    const struct conf_address *peer = &doctor->conf.nodes[node].addresses[path];
    const unsigned index = session->probe_count++;
    union endpoint address;
    const socklen_t length = endpoint_fill(peer, doctor->conf.port, &address);
    const int fd = socket(peer->family, SOCK_DGRAM | SOCK_CLOEXEC, 0);

    session->probes[index] = (struct probe){peer, &doctor->scan.reach[node][path], false};
    session->fds[LISTENER_COUNT + index] = (struct pollfd){.fd = fd, .events = POLLERR};
    if (fd < 0)
        return;
    bind_own(doctor, fd, &doctor->conf.nodes[node], path);
    if (peer->family == AF_INET)
        (void)fd_set_option(fd, IPPROTO_IP, IP_RECVERR, 1);
    else
        (void)fd_set_option(fd, IPPROTO_IPV6, IPV6_RECVERR, 1);
    if (connect(fd, &address.any, length) < 0)
        *session->probes[index].reach = reach_of_errno(errno);
    else
        send_probe(session, index);
}

/* The "administratively prohibited" codes indicate a firewall. */
static enum doctor_reach reach_of_icmp(const struct sock_extended_err *error)
{
    const bool prohibited =
        error->ee_origin == SO_EE_ORIGIN_ICMP6
            ? error->ee_code == ICMPV6_ADM_PROHIBITED || error->ee_code == ICMPV6_POLICY_FAIL
            : error->ee_code == ICMP_NET_ANO || error->ee_code == ICMP_HOST_ANO ||
                  error->ee_code == ICMP_PKT_FILTERED;

    if (error->ee_origin != SO_EE_ORIGIN_LOCAL && prohibited)
        return REACH_FILTERED;
    return reach_of_errno((int)error->ee_errno);
}

static void read_icmp_error(struct session *session, unsigned index)
{
    const int fd = session->fds[LISTENER_COUNT + index].fd;
    struct sock_extended_err error;
    char control[256];
    struct msghdr message = {.msg_control = control, .msg_controllen = sizeof(control)};

    if (recvmsg(fd, &message, MSG_ERRQUEUE | MSG_DONTWAIT) < 0)
        return;
    for (struct cmsghdr *part = CMSG_FIRSTHDR(&message); part != nullptr;
         part = CMSG_NXTHDR(&message, part)) {
        if (part->cmsg_len < CMSG_LEN(sizeof(error)))
            continue;
        memcpy(&error, CMSG_DATA(part), sizeof(error));
        *session->probes[index].reach = reach_of_icmp(&error);
    }
}

/* Marks peers that have not replied to ARP by now as absent. The kernel would take another second
 * to report that. */
static void mark_absent_peers(struct session *session)
{
    uint8_t mac[KERNEL_MAC_BYTES];
    bool failed;

    for (unsigned i = 0; i < session->probe_count; i++) {
        const struct probe *probe = &session->probes[i];

        if (*probe->reach == REACH_SILENT &&
            (probe->awaits_arp || (!host_find_neighbour(probe->address, mac, &failed) && failed)))
            *probe->reach = REACH_NO_HOST;
    }
}

/* --- listening --- */

/* Opens a socket for VRRP; `offset` locates the protocol field in the IP header. */
[[nodiscard]] static int open_vrrp(uint16_t ethertype, uint32_t offset,
                                   const uint8_t group[static 6], const struct doctor *doctor)
{
    struct sock_filter code[] = {
        BPF_STMT(BPF_LD | BPF_B | BPF_ABS, offset),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, VRRP_PROTOCOL, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, PACKET_BYTES),
        BPF_STMT(BPF_RET | BPF_K, 0),
    };
    const int fd = packet_open_filtered(SOCK_DGRAM, ethertype, 0, PACKET_FILTER(code));

    for (size_t i = 0; fd >= 0 && i < doctor->host.link_count; i++) {
        struct packet_mreq join = {.mr_ifindex = (int)doctor->host.links[i].ifindex,
                                   .mr_type = PACKET_MR_MULTICAST,
                                   .mr_alen = 6};

        memcpy(join.mr_address, group, 6);
        if (doctor->host.links[i].ethernet && doctor->host.links[i].up)
            (void)setsockopt(fd, SOL_PACKET, PACKET_ADD_MEMBERSHIP, &join, sizeof(join));
    }
    return fd;
}

/* Opens a socket for UDP packets on any port that begin with a heartbeat's magic [SPEC D1]. */
[[nodiscard]] static int open_heartbeats(void)
{
    struct sock_filter code[] = {
        BPF_STMT(BPF_LD | BPF_B | BPF_ABS, 9),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, IPPROTO_UDP, 0, 4),
        BPF_STMT(BPF_LDX | BPF_B | BPF_MSH, 0), /* length of the IP header */
        BPF_STMT(BPF_LD | BPF_H | BPF_IND, 8),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, 0x7667, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, PACKET_BYTES),
        BPF_STMT(BPF_RET | BPF_K, 0),
    };

    return packet_open_filtered(SOCK_DGRAM, ETH_P_IP, 0, PACKET_FILTER(code));
}

static void open_listeners(struct session *session)
{
    static const uint8_t group_ipv4[] = {0x01, 0x00, 0x5e, 0x00, 0x00, 0x12}; /* 224.0.0.18 */
    static const uint8_t group_ipv6[] = {0x33, 0x33, 0x00, 0x00, 0x00, 0x12}; /* ff02::12 */
    const struct doctor *doctor = session->doctor;
    const int fds[LISTENER_COUNT] = {
        [LISTENER_ARP] = packet_listen(0, AF_INET, nullptr),
        [LISTENER_VRRP_IPV4] = open_vrrp(ETH_P_IP, 9, group_ipv4, doctor),
        [LISTENER_VRRP_IPV6] = open_vrrp(ETH_P_IPV6, 6, group_ipv6, doctor),
        [LISTENER_WRONG_PORT] = open_heartbeats(),
    };

    for (unsigned i = 0; i < LISTENER_COUNT; i++)
        session->fds[i] = (struct pollfd){.fd = fds[i], .events = POLLIN};
    session->doctor->scan.listened = fds[LISTENER_ARP] >= 0 && fds[LISTENER_VRRP_IPV4] >= 0;
}

static bool send_arp(const struct session *session, const struct kernel_link *link,
                     const struct conf_address *address, enum sender_purpose purpose)
{
    return doctor_arp_send(session->doctor, session->fds[LISTENER_ARP].fd, link,
                           (struct sender_probe){purpose, address, nullptr});
}

/* Probes this node's IPv4 addresses, which no other host should have. */
static void probe_own_addresses(const struct session *session)
{
    const struct doctor *doctor = session->doctor;

    EACH_HOST_ADDRESS (address, doctor) {
        if (doctor->self >= 0 && address->address.family == AF_INET &&
            conf_node_has_address(&doctor->conf.nodes[doctor->self], &address->address))
            (void)send_arp(session, host_find_link(&doctor->host, address->ifindex),
                           &address->address, SENDER_ANONYMOUS);
    }
}

/* Sends ARP requests to the silent peers on a local link. The kernel's cache is no help: it retains
 * the entry of a dead host for half a minute or more. */
static void resolve_peers(struct session *session, bool is_first)
{
    const struct host *host = &session->doctor->host;

    for (unsigned i = 0; i < session->probe_count && session->doctor->scan.listened; i++) {
        const struct conf_address *peer = session->probes[i].address;
        const struct local_route *route = local_find_route(peer, host->routes, host->route_count);
        const struct kernel_link *link =
            route != nullptr ? host_find_link(host, route->ifindex) : nullptr;
        struct probe *probe = &session->probes[i];

        if (peer->family != AF_INET || link == nullptr || !link->ethernet || link->isolated ||
            !(is_first || probe->awaits_arp))
            continue;
        probe->awaits_arp = send_arp(session, link, peer, SENDER_FOR_HOST);
    }
}

/* Probes the first IPv4 address of each VIP, or several if there is only one VIP. */
static void probe_vips(struct session *session)
{
    const struct conf *conf = &session->doctor->conf;
    unsigned count = 0;

    EACH_CONF_VIP (vip, session->doctor) {
        const char *name = doctor_vip_interface(session->doctor, vip);

        for (unsigned j = 0; j < vip->address_count && count < DOCTOR_PROBED_MAX; j++) {
            const struct conf_address *address = &conf->addresses[vip->address_first + j];

            if (address->family != AF_INET)
                continue;
            (void)send_arp(session, host_find_link_named(&session->doctor->host, name), address,
                           SENDER_FOR_VIP);
            session->doctor->scan.probed[count++] = (uint16_t)(vip->address_first + j);
            if (conf->vip_count > 1)
                break;
        }
    }
    session->doctor->scan.probed_count = count;
}

static void note_arp(struct doctor *doctor, const struct conf_address *sender,
                     const uint8_t mac[static KERNEL_MAC_BYTES])
{
    struct doctor_scan *scan = &doctor->scan;

    doctor_proxy_note(scan, sender, mac);
    if (doctor->self >= 0 && conf_node_has_address(&doctor->conf.nodes[doctor->self], sender) &&
        doctor_find_mac(doctor, mac) == nullptr) {
        scan->has_duplicate = true;
        memcpy(scan->duplicate_mac, mac, KERNEL_MAC_BYTES);
    }
    for (uint16_t i = 0; i < doctor->conf.address_count; i++) {
        if (!conf_address_equal(&doctor->conf.addresses[i], sender))
            continue;
        for (unsigned j = 0; j < scan->answer_count; j++)
            if (scan->answers[j].address == i &&
                memcmp(scan->answers[j].mac, mac, KERNEL_MAC_BYTES) == 0)
                return;
        if (scan->answer_count == DOCTOR_ANSWERS_MAX)
            return;
        scan->answers[scan->answer_count].address = i;
        memcpy(scan->answers[scan->answer_count++].mac, mac, KERNEL_MAC_BYTES);
    }
}

static void note_advert(struct doctor_scan *scan, const struct vrrp_advert *advert)
{
    for (unsigned i = 0; i < scan->vrrp_router_count; i++)
        if (scan->vrrp_routers[i].id == advert->id &&
            conf_address_equal(&scan->vrrp_routers[i].from, &advert->from))
            return;
    if (scan->vrrp_router_count < DOCTOR_VRRP_ROUTERS_MAX)
        scan->vrrp_routers[scan->vrrp_router_count++] = *advert;
}

static void note_wrong_port(struct doctor *doctor, const uint8_t *packet, size_t length)
{
    struct doctor_scan *scan = &doctor->scan;
    const size_t header = (size_t)(packet[0] & 0xf) * 4;
    struct doctor_wrong_port stray = {.from = {.family = AF_INET, .prefix = 32}};

    if (length < header + 4 || header < 20 || scan->wrong_port_count == DOCTOR_WRONG_PORTS_MAX)
        return;
    memcpy(stray.from.bytes, packet + 12, 4);
    stray.port = (uint16_t)(packet[header + 2] << 8 | packet[header + 3]);
    for (unsigned i = 0; i < scan->wrong_port_count; i++)
        if (conf_address_equal(&scan->wrong_ports[i].from, &stray.from))
            return;
    if (stray.port != doctor->conf.port)
        scan->wrong_ports[scan->wrong_port_count++] = stray;
}

static void receive(struct session *session, enum listener listener)
{
    uint8_t packet[PACKET_BYTES];
    struct sockaddr_ll from = {};
    socklen_t size = sizeof(from);
    const ssize_t length = recvfrom(session->fds[listener].fd, packet, sizeof(packet), MSG_DONTWAIT,
                                    (struct sockaddr *)&from, &size);
    struct vrrp_advert advert;
    struct frame_binding binding;

    if (length <= 0 || from.sll_pkttype == PACKET_OUTGOING)
        return;
    if (listener == LISTENER_ARP) {
        if (!frame_parse(packet, (size_t)length, &binding) ||
            packet_address_tail(&binding.address) == 0)
            return;
        note_arp(session->doctor, &binding.address, binding.mac);
        for (unsigned i = 0; i < session->probe_count; i++)
            if (conf_address_equal(session->probes[i].address, &binding.address))
                session->probes[i].awaits_arp = false;
    } else if (listener == LISTENER_WRONG_PORT) {
        note_wrong_port(session->doctor, packet, (size_t)length);
    } else if (vrrp_parse(packet, (size_t)length, &advert)) {
        note_advert(&session->doctor->scan, &advert);
    }
}

/* --- running the tests --- */

static void open_probes(struct session *session)
{
    const struct doctor *doctor = session->doctor;

    for (unsigned node = 0; node < doctor->conf.node_count; node++)
        for (unsigned path = 0; path < doctor->conf.nodes[node].address_count; path++)
            if ((int)node != doctor->self && session->probe_count < PROBES_MAX &&
                !doctor_is_heard(doctor, doctor->conf.nodes[node].name))
                open_probe(session, node, path);
}

static void wait_until(struct session *session, int64_t end_ms)
{
    const nfds_t count = LISTENER_COUNT + session->probe_count;

    for (int64_t left_ms = end_ms - clock_now_ms(); left_ms > 0;
         left_ms = end_ms - clock_now_ms()) {
        if (poll(session->fds, count, (int)left_ms) <= 0)
            continue;
        for (unsigned i = 0; i < LISTENER_COUNT; i++)
            if (session->fds[i].revents != 0)
                receive(session, (enum listener)i);
        for (unsigned i = 0; i < session->probe_count; i++)
            if (session->fds[LISTENER_COUNT + i].revents != 0)
                read_icmp_error(session, i);
    }
}

/* Linux delays a proxy ARP reply by up to 0.8 s. */
#define PROXY_REPLY_MS 1000

/* Sends ordinary ARP requests for unused addresses, because an ARP proxy ignores probes. */
static void detect_proxy(struct session *session)
{
    struct doctor *doctor = session->doctor;
    const struct host *host = &doctor->host;
    const struct conf_address *vip = doctor_proxy_choose(doctor);
    const struct local_route *route =
        vip != nullptr ? local_find_route(vip, host->routes, host->route_count) : nullptr;
    bool has_asked = false;

    for (unsigned i = 0; route != nullptr && i < doctor->scan.unused.count; i++)
        has_asked |= send_arp(session, host_find_link(host, route->ifindex),
                              &doctor->scan.unused.addresses[i], SENDER_FOR_HOST);
    if (has_asked)
        wait_until(session, clock_now_ms() + PROXY_REPLY_MS);
}

void doctor_scan_network(struct doctor *doctor)
{
    struct session session = {.doctor = doctor};
    const int64_t start_ms = clock_now_ms();
    int64_t step_ms = REPEAT_MS;

    open_listeners(&session);
    open_probes(&session);
    probe_own_addresses(&session);
    resolve_peers(&session, true);
    probe_vips(&session);
    if (doctor->status->is_known)
        step_ms = REPEAT_WITH_DAEMON_MS * (session.probe_count / FAST_PROBES_MAX + 1);
    const int64_t end_ms = start_ms + (doctor->scan.listened ? LISTEN_MS : ICMP_WAIT_MS);
    wait_until(&session, start_ms + REPEAT_MS);
    resolve_peers(&session, false);
    probe_vips(&session);
    while (clock_now_ms() < end_ms) {
        for (unsigned i = 0; i < session.probe_count; i++)
            send_probe(&session, i);
        wait_until(&session, clock_now_ms() + step_ms < end_ms ? clock_now_ms() + step_ms : end_ms);
    }
    mark_absent_peers(&session);
    detect_proxy(&session);
    doctor_arp_find_filtered_hosts(doctor, session.fds[LISTENER_ARP].fd);
    for (unsigned i = 0; i < LISTENER_COUNT + session.probe_count; i++)
        fd_close(&session.fds[i].fd);
}
