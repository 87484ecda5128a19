// SPDX-License-Identifier: MIT
#include "probe.h"

#include "segment.h"

#include "host/frame.h"
#include "host/packet.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/filter.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define DISCARD_PORT 9
#define CAPTURE      96

/* Offsets in a frame. */
#define TYPE_AT        12
#define ARP_OP_AT      20
#define IPV4_PROTO_AT  23
#define IPV4_SOURCE_AT 26
#define IPV4_ICMP_AT   34
#define IPV6_PROTO_AT  20
#define IPV6_SOURCE_AT 22
#define IPV6_ICMP_AT   54
#define ICMP_ID_AT     4

/* No host has these: the dummy address of RFC 7600, and one of the discard prefix of RFC 6666. */
static const uint8_t foreign_ipv4[4] = {192, 0, 0, 8};
static const uint8_t foreign_ipv6[16] = {0x01, 0x00, [15] = 1};

#define LOAD(size, at)             BPF_STMT(BPF_LD | (size) | BPF_ABS, at)
#define EQUAL(value, then, differ) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, then, differ)

/* Lets through ARP replies, frames from the foreign addresses, and ICMP with our identifier. */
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
    EQUAL(PROBE_ECHO_ID, 7, 8),
    EQUAL(ETH_P_IPV6, 0, 7),
    LOAD(BPF_W, IPV6_SOURCE_AT),
    EQUAL(0x01000000, 4, 0),
    LOAD(BPF_B, IPV6_PROTO_AT),
    EQUAL(IPPROTO_ICMPV6, 0, 3),
    LOAD(BPF_H, IPV6_ICMP_AT + ICMP_ID_AT),
    EQUAL(PROBE_ECHO_ID, 0, 1),
    BPF_STMT(BPF_RET | BPF_K, CAPTURE),
    BPF_STMT(BPF_RET | BPF_K, 0),
};

/* Only a socket for all protocols sees a frame before the ingress chain does. */
int probe_open(uint32_t ifindex)
{
    const struct sock_fprog program = {sizeof(filter) / sizeof(filter[0]),
                                       (struct sock_filter *)(uintptr_t)filter};
    const struct sockaddr_ll link = {
        .sll_family = AF_PACKET, .sll_protocol = htons(ETH_P_ALL), .sll_ifindex = (int)ifindex};
    const int on = 1;
    const int fd = packet_open();
    int error;

    if (fd < 0)
        return fd;
    (void)setsockopt(fd, SOL_PACKET, PACKET_IGNORE_OUTGOING, &on, sizeof(on));
    if (setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof(program)) == 0 &&
        bind(fd, (const struct sockaddr *)&link, sizeof(link)) == 0)
        return fd;
    error = errno;
    (void)close(fd);
    return -error;
}

/* The kernel refuses a packet that exceeds this host's own MTU, so that probe fails too. */
static void send_packet(int fd, const struct place *place, const struct list_host *to,
                        const struct segment_ends *ends)
{
    const uint16_t type = htons(ends->family == AF_INET ? ETH_P_IP : ETH_P_IPV6);
    uint8_t *frame = calloc(1, ETH_HLEN + SEGMENT_BYTES_MAX + (size_t)ends->length);
    size_t length;

    if (frame == NULL)
        return;
    /* A reset draws no reply from any host. */
    length = ends->destination_port == 0 ? segment_echo(ends, frame + ETH_HLEN)
                                         : segment_tcp(ends, SEGMENT_RST, frame + ETH_HLEN);
    memcpy(frame, to->mac, ETH_ALEN);
    memcpy(frame + ETH_ALEN, place->host.mac, ETH_ALEN);
    memcpy(frame + TYPE_AT, &type, sizeof(type));
    (void)send(fd, frame, ETH_HLEN + (length > ends->length ? length : ends->length), MSG_DONTWAIT);
    free(frame);
}

void probe_send_foreign(int fd, const struct place *place, struct vip_ref vip,
                        struct probe_path path)
{
    const uint16_t length = path.mtu < UINT16_MAX ? (uint16_t)path.mtu : UINT16_MAX;
    bool is_sent[2] = {false, false};

    for (unsigned i = 0; i < vip_ref_count(vip); i++) {
        const struct conf_address *address = vip_ref_address(vip, i);
        const bool ipv4 = address->family == AF_INET;
        const struct segment_ends ends = {address->family,     ipv4 ? foreign_ipv4 : foreign_ipv6,
                                          address->bytes,      htons(DISCARD_PORT),
                                          htons(DISCARD_PORT), length};

        if (!is_sent[ipv4])
            send_packet(fd, place, path.to, &ends);
        is_sent[ipv4] = true;
    }
}

void probe_send_echo(int fd, const struct place *place, struct vip_ref vip,
                     const struct list_host *to)
{
    const struct segment_ends ends = {place->source.family,
                                      place->source.bytes,
                                      vip_ref_address(vip, 0)->bytes,
                                      htons(PROBE_ECHO_ID),
                                      0,
                                      0};

    if (place->source.family != 0)
        send_packet(fd, place, to, &ends);
}

void probe_send_arp(int fd, const struct place *place, const struct list_host *to)
{
    static const uint8_t none[4];
    struct frame frame;

    if (memcmp(to->ipv4, none, sizeof(none)) == 0)
        return;
    frame_arp_probe(place->host.mac, to->ipv4, &frame);
    frame_set_destination(&frame, to->mac);
    (void)packet_send(fd, place->link.ifindex, &frame, 1);
}

static int classify(const uint8_t *frame, struct vip_ref vip, uint8_t family)
{
    const bool ipv4 = family == AF_INET;
    const size_t bytes = flow_bytes(family);
    const uint8_t *source = frame + (ipv4 ? IPV4_SOURCE_AT : IPV6_SOURCE_AT);

    if (flow_find_address(vip.conf, vip.index, family, source) >= 0)
        return PROBE_ECHO;
    if (memcmp(source, ipv4 ? foreign_ipv4 : foreign_ipv6, bytes) != 0 ||
        flow_find_address(vip.conf, vip.index, family, source + bytes) < 0)
        return PROBE_NONE;
    return ipv4 ? PROBE_FOREIGN_IPV4 : PROBE_FOREIGN_IPV6;
}

int probe_receive(int fd, struct vip_ref vip, uint8_t ret_mac[static KERNEL_MAC_BYTES])
{
    uint8_t frame[CAPTURE] = {0};
    struct sockaddr_ll from = {0};
    socklen_t size = sizeof(from);
    unsigned type;

    if (recvfrom(fd, frame, sizeof(frame), MSG_DONTWAIT, (struct sockaddr *)&from, &size) < 0)
        return -errno;
    if (from.sll_pkttype != PACKET_HOST)
        return PROBE_NONE;
    memcpy(ret_mac, frame + ETH_ALEN, ETH_ALEN);
    type = (unsigned)frame[TYPE_AT] << 8 | frame[TYPE_AT + 1];
    return type == ETH_P_ARP ? PROBE_ARP
                             : classify(frame, vip, type == ETH_P_IP ? AF_INET : AF_INET6);
}
