// SPDX-License-Identifier: MIT
#include "base/packets.h"

#include "common/bytes.h"
#include "common/span.h"
#include "conf/endpoint.h"
#include "host/frame.h"
#include "host/packet.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <netinet/icmp6.h>
#include <netinet/in.h>
#include <netinet/ip_icmp.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* --- IP packets --- */

#define SEGMENT_BYTES_MAX 60

struct segment_ends {
    uint8_t family;
    const uint8_t *source;
    const uint8_t *destination;
    uint16_t source_port; /* network byte order */
    uint16_t destination_port;
    uint16_t length; /* total size to pad a TCP or UDP packet to; 0 for no padding */
};

/* A packet without its padding. */
struct segment {
    uint8_t family;
    size_t length; /* including the padding */
    uint8_t bytes[SEGMENT_BYTES_MAX];
};

#define TCP_BYTES         20
#define UDP_BYTES         8
#define PING_HEADER_BYTES 8
#define HOP_LIMIT         64

static size_t ip_header_bytes(const struct segment_ends *ends)
{
    return ends->family == AF_INET ? 20 : 40;
}

static uint32_t pseudo_header(const struct segment_ends *ends, uint8_t protocol, uint16_t length)
{
    const size_t bytes = conf_family_bytes(ends->family);

    return bytes_sum(ends->source, bytes) + bytes_sum(ends->destination, bytes) + protocol + length;
}

/* Writes the IP header for a payload of `length` zeros, and returns the start of that payload. */
static uint8_t *put_header(const struct segment_ends *ends, uint8_t protocol, uint16_t length,
                           struct segment *ret)
{
    uint8_t *ip = ret->bytes;

    *ret = (struct segment){.family = ends->family, .length = ip_header_bytes(ends) + length};
    if (ends->family == AF_INET6) {
        ip[0] = 0x60;
        bytes_put(ip + 4, 2, length);
        ip[6] = protocol;
        ip[7] = HOP_LIMIT;
        memcpy(ip + 8, ends->source, 16);
        memcpy(ip + 24, ends->destination, 16);
    } else {
        ip[0] = 0x45;
        bytes_put(ip + 2, 2, ret->length);
        ip[8] = HOP_LIMIT;
        ip[9] = protocol;
        memcpy(ip + 12, ends->source, 4);
        memcpy(ip + 16, ends->destination, 4);
        bytes_put_checksum(ip + 10, bytes_sum(ip, 20));
    }
    return ip + ip_header_bytes(ends);
}

/* Returns the length of a TCP or UDP header together with its padding. */
static uint16_t padded_length(const struct segment_ends *ends, uint16_t header_bytes)
{
    const size_t ip_bytes = ip_header_bytes(ends);

    return ends->length > ip_bytes + header_bytes ? (uint16_t)(ends->length - ip_bytes)
                                                  : header_bytes;
}

/* Builds a TCP segment whose sequence numbers are 0. */
static struct segment segment_tcp(const struct segment_ends *ends, uint8_t flags)
{
    const uint16_t length = padded_length(ends, TCP_BYTES);
    struct segment ret;
    uint8_t *tcp = put_header(ends, IPPROTO_TCP, length, &ret);

    memcpy(tcp, &ends->source_port, 2);
    memcpy(tcp + 2, &ends->destination_port, 2);
    tcp[12] = TCP_BYTES / 4 << 4;
    tcp[13] = flags;
    tcp[14] = 4; /* window size 1024 */
    bytes_put_checksum(tcp + 16,
                       pseudo_header(ends, IPPROTO_TCP, length) + bytes_sum(tcp, TCP_BYTES));
    return ret;
}

static struct segment segment_udp(const struct segment_ends *ends)
{
    const uint16_t length = padded_length(ends, UDP_BYTES);
    struct segment ret;
    uint8_t *udp = put_header(ends, IPPROTO_UDP, length, &ret);

    memcpy(udp, &ends->source_port, 2);
    memcpy(udp + 2, &ends->destination_port, 2);
    bytes_put(udp + 4, 2, length);
    bytes_put_checksum(udp + 6,
                       pseudo_header(ends, IPPROTO_UDP, length) + bytes_sum(udp, UDP_BYTES));
    if (bytes_get16(udp + 6) == 0)
        bytes_put(udp + 6, 2, UINT16_MAX); /* 0 would mean that there is no checksum [RFC 768] */
    return ret;
}

/* Builds an ICMP echo request whose identifier is the source port. */
static struct segment segment_ping(const struct segment_ends *ends)
{
    const bool ipv4 = ends->family == AF_INET;
    struct segment ret;
    uint8_t *echo = put_header(ends, ipv4 ? IPPROTO_ICMP : IPPROTO_ICMPV6, PING_HEADER_BYTES, &ret);

    echo[0] = ipv4 ? ICMP_ECHO : ICMP6_ECHO_REQUEST;
    memcpy(echo + 4, &ends->source_port, 2);
    bytes_put_checksum(echo + 2,
                       (ipv4 ? 0 : pseudo_header(ends, IPPROTO_ICMPV6, PING_HEADER_BYTES)) +
                           bytes_sum(echo, PING_HEADER_BYTES));
    return ret;
}

/* --- probes --- */

#define DISCARD_PORT  9
#define CAPTURE_BYTES 96
#define FAMILIES      2

/* Offsets in an Ethernet frame. */
#define TYPE_AT        12
#define ARP_OP_AT      20
#define IPV4_PROTO_AT  23
#define IPV4_SOURCE_AT 26
#define IPV4_ICMP_AT   34
#define IPV6_PROTO_AT  20
#define IPV6_SOURCE_AT 22
#define IPV6_ICMP_AT   54
#define ICMP_ID_AT     4

/* No host uses these: the dummy address of RFC 7600, and the discard prefix of RFC 6666. */
const uint8_t *probe_foreign_source(uint8_t family)
{
    static const uint8_t ipv4[4] = {192, 0, 0, 8};
    static const uint8_t ipv6[16] = {0x01, 0x00, [15] = 1};

    return family == AF_INET ? ipv4 : ipv6;
}

#define LOAD(size, at)             BPF_STMT(BPF_LD | (size) | BPF_ABS, at)
#define EQUAL(value, then, differ) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, then, differ)

/* Accepts ARP replies, packets from probe_foreign_source(), and ICMP with PROBE_PING_ID. */
static const struct sock_filter filter[] = {
    LOAD(BPF_H, TYPE_AT),
    EQUAL(ETH_P_ARP, 0, 2),
    LOAD(BPF_H, ARP_OP_AT),
    EQUAL(2, 14, 15),
    EQUAL(ETH_P_IP, 0, 6),
    LOAD(BPF_W, IPV4_SOURCE_AT),
    EQUAL(0xc0000008, 11, 0),
    LOAD(BPF_B, IPV4_PROTO_AT),
    EQUAL(IPPROTO_ICMP, 0, 10),
    LOAD(BPF_H, IPV4_ICMP_AT + ICMP_ID_AT),
    EQUAL(PROBE_PING_ID, 7, 8),
    EQUAL(ETH_P_IPV6, 0, 7),
    LOAD(BPF_W, IPV6_SOURCE_AT),
    EQUAL(0x01000000, 4, 0),
    LOAD(BPF_B, IPV6_PROTO_AT),
    EQUAL(IPPROTO_ICMPV6, 0, 3),
    LOAD(BPF_H, IPV6_ICMP_AT + ICMP_ID_AT),
    EQUAL(PROBE_PING_ID, 0, 1),
    BPF_STMT(BPF_RET | BPF_K, CAPTURE_BYTES),
    BPF_STMT(BPF_RET | BPF_K, 0),
};

/* Only an ETH_P_ALL socket sees frames before the ingress chain does. */
int probe_open(uint32_t ifindex)
{
    const struct sock_fprog program = {sizeof(filter) / sizeof(filter[0]),
                                       (struct sock_filter *)(uintptr_t)filter};
    const int fd = packet_open_filtered(SOCK_RAW, ETH_P_ALL, ifindex, program);
    const int on = 1;

    if (fd >= 0)
        (void)setsockopt(fd, SOL_PACKET, PACKET_IGNORE_OUTGOING, &on, sizeof(on));
    return fd;
}

/* Sends a probe. The kernel refuses one that exceeds this host's MTU, which is intended: forwarded
 * packets of that size would be lost too. */
static void send_packet(int fd, const struct vip_link *link, const struct transfer_host *to,
                        struct segment segment)
{
    uint8_t *frame = calloc(1, ETH_HLEN + sizeof(segment.bytes) + segment.length);

    if (frame == NULL)
        return;
    memcpy(frame, to->mac, ETH_ALEN);
    memcpy(frame + ETH_ALEN, link->host.mac, ETH_ALEN);
    bytes_put(frame + TYPE_AT, 2, segment.family == AF_INET ? ETH_P_IP : ETH_P_IPV6);
    memcpy(frame + ETH_HLEN, segment.bytes, sizeof(segment.bytes));
    (void)send(fd, frame, ETH_HLEN + segment.length, MSG_DONTWAIT);
    free(frame);
}

/* Fills in the ends of a TCP probe for each address family of the VIP. Returns their number. */
static unsigned find_foreign_ends(struct vip_ref vip, struct segment_ends ret[static FAMILIES])
{
    unsigned count = 0;

    for (unsigned i = 0; i < vip_ref_count(vip) && count < FAMILIES; i++) {
        const struct conf_address *address = vip_ref_address(vip, i);

        if (count == 0 || address->family != ret[0].family)
            ret[count++] = (struct segment_ends){.family = address->family,
                                                 .source = probe_foreign_source(address->family),
                                                 .destination = address->bytes,
                                                 .source_port = htons(DISCARD_PORT),
                                                 .destination_port = htons(DISCARD_PORT)};
    }
    return count;
}

/* Sends the probe in two forms, of which one has to arrive. A stateful firewall between the nodes
 * drops the TCP reset as invalid, but must admit UDP to the cluster's port. A stateless one may
 * admit that port only from the nodes. */
void probe_send_foreign(int fd, const struct vip_link *link, struct vip_ref vip,
                        struct probe_path path)
{
    struct segment_ends ends[FAMILIES];
    const unsigned count = find_foreign_ends(vip, ends);

    for (unsigned i = 0; i < count; i++) {
        ends[i].length = path.mtu < UINT16_MAX ? (uint16_t)path.mtu : UINT16_MAX;
        send_packet(fd, link, path.to, segment_tcp(&ends[i], TH_RST));
        ends[i].destination_port = htons(vip.conf->port);
        send_packet(fd, link, path.to, segment_udp(&ends[i]));
    }
}

/* A source filter on this host's port drops the SYN, and the SYN+ACK alone is invalid, so the test
 * still fails there as it should. The frames go to a MAC address that no host has [RFC 7042 2.1.2],
 * which switches flood. A Linux bridge would track a broadcast even if its filter dropped it. */
void probe_send_handshake(int fd, const struct vip_link *link, struct vip_ref vip)
{
    static const struct transfer_host nobody = {.mac = {0x00, 0x00, 0x5e, 0x00, 0x53, 0x09}};
    struct segment_ends ends[FAMILIES];
    const unsigned count = find_foreign_ends(vip, ends);

    for (unsigned i = 0; i < count; i++) {
        struct segment_ends back = ends[i];

        back.source = ends[i].destination;
        back.destination = ends[i].source;
        send_packet(fd, link, &nobody, segment_tcp(&ends[i], TH_SYN));
        send_packet(fd, link, &nobody, segment_tcp(&back, TH_SYN | TH_ACK));
    }
}

void probe_send_ping(int fd, const struct vip_link *link, struct vip_ref vip,
                     const struct transfer_host *to)
{
    const struct segment_ends ends = {link->source.family,
                                      link->source.bytes,
                                      vip_ref_address(vip, 0)->bytes,
                                      htons(PROBE_PING_ID),
                                      0,
                                      0};

    if (link->source.family != 0)
        send_packet(fd, link, to, segment_ping(&ends));
}

void probe_send_arp(int fd, const struct vip_link *link, const struct transfer_host *to)
{
    static const uint8_t none[4];
    struct conf_address target = {.family = AF_INET, .prefix = 32};
    struct frame frame;

    if (memcmp(to->ipv4, none, sizeof(none)) == 0)
        return;
    memcpy(target.bytes, to->ipv4, sizeof(to->ipv4));
    const unsigned count = sender_build(
        &link->sender, (struct sender_probe){SENDER_FOR_HOST, &target, to->mac}, &frame);

    (void)packet_send(fd, link->device.ifindex, &frame, count);
}

static int classify(const uint8_t *frame, struct vip_ref vip, uint8_t family)
{
    const bool ipv4 = family == AF_INET;
    const size_t bytes = conf_family_bytes(family);
    const uint8_t *source = frame + (ipv4 ? IPV4_SOURCE_AT : IPV6_SOURCE_AT);

    if (vip_ref_find(vip, family, source) >= 0)
        return PROBE_PING;
    if (memcmp(source, probe_foreign_source(family), bytes) != 0 ||
        vip_ref_find(vip, family, source + bytes) < 0)
        return PROBE_NONE;
    return ipv4 ? PROBE_FOREIGN_IPV4 : PROBE_FOREIGN_IPV6;
}

int probe_receive(int fd, struct vip_ref vip, uint8_t ret_mac[static KERNEL_MAC_BYTES])
{
    uint8_t frame[CAPTURE_BYTES] = {0};
    struct sockaddr_ll from = {0};
    socklen_t size = sizeof(from);

    if (recvfrom(fd, frame, sizeof(frame), MSG_DONTWAIT, (struct sockaddr *)&from, &size) < 0)
        return -errno;
    if (from.sll_pkttype != PACKET_HOST)
        return PROBE_NONE;
    memcpy(ret_mac, frame + ETH_ALEN, ETH_ALEN);
    const unsigned type = bytes_get16(frame + TYPE_AT);
    return type == ETH_P_ARP ? PROBE_ARP
                             : classify(frame, vip, type == ETH_P_IP ? AF_INET : AF_INET6);
}

/* --- tickles: TCP segments that make a client notice a dead connection --- */

/* Connections per call of tickle_step(), limited so that probes and messages are not delayed. */
#define FLOWS_PER_STEP 1024

/* Linux replies to at most one out-of-window segment per socket every 500 ms. */
#define TICKLE_ROUNDS 3
#define PAUSE_NS      (700 * NS_PER_MS)

/* Segments wait in the send buffer while the kernel resolves the next hop's MAC address. */
#define SEND_BUFFER_BYTES (4 * 1024 * 1024)

void tickle_restart(struct tickle *tickle)
{
    tickle->next = 0;
    tickle->round = 0;
    tickle->due_ns = 0;
}

/* Sends gratuitous ARP for the IPv4 addresses. The keeper does so too, but if our segment reached a
 * client first, the client's reply would go to the former holder. An IPv6 advertisement needs the
 * router flag, which is not known here, so IPv6 relies on the later rounds. */
static void announce(int fd, const struct vip_link *link, struct vip_ref vip)
{
    for (unsigned i = 0; i < vip_ref_count(vip); i++) {
        struct frame frame;

        if (!link->has_address[i] || vip_ref_address(vip, i)->family != AF_INET)
            continue;
        frame_arp_request(link->host.mac, vip_ref_address(vip, i)->bytes, &frame);
        (void)packet_send(fd, link->device.ifindex, &frame, 1);
    }
}

static int open_raw(uint8_t family)
{
    const int bytes = SEND_BUFFER_BYTES;
    const int fd = socket(family, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_RAW);

    if (fd >= 0 && setsockopt(fd, SOL_SOCKET, SO_SNDBUFFORCE, &bytes, sizeof(bytes)) < 0)
        (void)setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &bytes, sizeof(bytes));
    return fd;
}

/* Sends a TCP segment without padding. */
static bool send_segment(int fd, const struct segment_ends *ends, uint8_t flags)
{
    struct conf_address destination = {.family = ends->family};
    union endpoint to;
    const struct segment segment = segment_tcp(ends, flags);

    memcpy(destination.bytes, ends->destination, conf_family_bytes(ends->family));
    (void)endpoint_fill(&destination, 0, &to);
    return sendto(fd, segment.bytes, segment.length, 0, &to.any, sizeof(to)) >= 0;
}

static void send_tickles(int fd, const struct flow *flow)
{
    const struct segment_ends ends = {flow->family,   flow->vip,         flow->client,
                                      flow->vip_port, flow->client_port, 0};

    (void)send_segment(fd, &ends, TH_ACK);
    (void)send_segment(fd, &ends, TH_SYN | TH_ACK);
}

void tickle_step(struct tickle *tickle, const struct vip_link *link, struct vip_ref vip,
                 uint64_t now_ns)
{
    const bool announces = tickle->round == 0 && tickle->next == 0 && link->device.ethernet;
    /* Closing a packet socket takes many milliseconds, so the sockets are closed last. */
    const int fds[] = {open_raw(AF_INET), open_raw(AF_INET6), announces ? packet_open() : -1};

    if (fds[2] >= 0)
        announce(fds[2], link, vip);
    for (unsigned n = 0; n < FLOWS_PER_STEP && tickle->next < tickle->flows.count; n++) {
        const struct flow *flow = &tickle->flows.items[tickle->next++];

        send_tickles(fds[flow->family == AF_INET6], flow);
    }
    for (size_t i = 0; i < sizeof(fds) / sizeof(fds[0]); i++)
        if (fds[i] >= 0)
            (void)close(fds[i]);
    if (tickle->next < tickle->flows.count)
        return;
    tickle->next = 0;
    tickle->due_ns = now_ns + PAUSE_NS;
    if (++tickle->round == TICKLE_ROUNDS)
        flows_clear(&tickle->flows);
}

/* Conntrack ignores both kinds of segment. It would take a bare ACK for a new connection that
 * clashes with the real one, and change its port. */
bool tickle_container(const struct conntrack_entry *entry, bool is_final)
{
    const struct segment_ends ends = {.family = entry->client.family,
                                      .source = entry->address.bytes,
                                      .destination = entry->client.bytes,
                                      .source_port = htons(entry->port),
                                      .destination_port = htons(entry->client_port)};
    const int fd = open_raw(ends.family);

    if (fd < 0)
        return true;
    const bool is_dropped =
        !send_segment(fd, &ends, TH_ACK | (is_final ? TH_FIN : TH_SYN)) && errno == EPERM;

    (void)close(fd);
    return !is_dropped;
}
