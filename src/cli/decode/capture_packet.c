// SPDX-License-Identifier: MIT
/* Extracts the UDP datagram from a link-layer frame. */
#include "capture.h"

#include "common/array.h"
#include "common/bytes.h"

#include <arpa/inet.h>
#include <linux/if_ether.h>

/* See https://www.tcpdump.org/linktypes.html */
#define LINKTYPE_NULL     0U
#define LINKTYPE_ETHERNET 1U
#define LINKTYPE_RAW      101U
#define LINKTYPE_LOOP     108U
#define LINKTYPE_SLL      113U
#define LINKTYPE_IPV4     228U
#define LINKTYPE_IPV6     229U
#define LINKTYPE_SLL2     276U

#define VLAN_BYTES 4U
#define VLANS_MAX  2U

#define IPV4_BYTES    20U
#define IPV4_FRAGMENT 0x3FFFU /* the "more fragments" flag and the offset */
#define IPV6_BYTES    40U
#define UDP_BYTES     8U

struct packet {
    const uint8_t *at;
    size_t length;
};

static bool skip_header(struct packet *packet, size_t bytes)
{
    if (packet->length < bytes)
        return false;
    packet->at += bytes;
    packet->length -= bytes;
    return true;
}

static bool skip_ethernet(struct packet *packet)
{
    for (unsigned vlans = 0; vlans <= VLANS_MAX; vlans++) {
        if (!skip_header(packet, vlans == 0 ? ETH_HLEN : VLAN_BYTES))
            return false;
        const uint16_t type = bytes_get16(packet->at - 2); /* the last field of either header */
        if (type != ETH_P_8021Q && type != ETH_P_8021AD)
            return type == ETH_P_IP || type == ETH_P_IPV6;
    }
    return false;
}

/* Reads the header of an unfragmented IPv4 packet [RFC 791]. */
static bool read_ipv4(struct packet *packet, struct captured *ret)
{
    const uint8_t *ip = packet->at;

    if (packet->length < IPV4_BYTES)
        return false;
    const size_t header = (size_t)(ip[0] & 0x0FU) * 4;
    const size_t total = bytes_get16(ip + 2);
    if (header < IPV4_BYTES || total < header || (bytes_get16(ip + 6) & IPV4_FRAGMENT) != 0 ||
        ip[9] != IPPROTO_UDP)
        return false;
    (void)inet_ntop(AF_INET, ip + 12, ret->from.address, sizeof(ret->from.address));
    (void)inet_ntop(AF_INET, ip + 16, ret->to.address, sizeof(ret->to.address));
    return skip_header(packet, header);
}

static bool read_udp(struct packet *packet, struct captured *ret)
{
    const uint8_t *udp = packet->at;

    if (!skip_header(packet, UDP_BYTES))
        return false;
    const size_t length = bytes_get16(udp + 4);
    if (length < UDP_BYTES)
        return false;
    ret->from.port = bytes_get16(udp);
    ret->to.port = bytes_get16(udp + 2);
    ret->bytes = packet->at;
    ret->is_truncated = packet->length < length - UDP_BYTES;
    ret->length = ret->is_truncated ? packet->length : length - UDP_BYTES;
    return true;
}

/* Rejects extension headers, and therefore fragments [RFC 8200]. */
static bool read_ipv6(struct packet *packet, struct captured *ret)
{
    const uint8_t *ip = packet->at;

    if (packet->length < IPV6_BYTES || ip[6] != IPPROTO_UDP)
        return false;
    (void)inet_ntop(AF_INET6, ip + 8, ret->from.address, sizeof(ret->from.address));
    (void)inet_ntop(AF_INET6, ip + 24, ret->to.address, sizeof(ret->to.address));
    return skip_header(packet, IPV6_BYTES);
}

static bool skip_link_header(uint32_t link_type, struct packet *packet)
{
    static const struct {
        uint32_t type;
        size_t bytes;
    } fixed[] = {
        {LINKTYPE_NULL, 4}, {LINKTYPE_LOOP, 4}, {LINKTYPE_SLL, 16}, {LINKTYPE_SLL2, 20},
        {LINKTYPE_RAW, 0},  {LINKTYPE_IPV4, 0}, {LINKTYPE_IPV6, 0},
    };

    for (size_t i = 0; i < ARRAY_SIZE(fixed); i++)
        if (fixed[i].type == link_type)
            return skip_header(packet, fixed[i].bytes);
    return link_type == LINKTYPE_ETHERNET && skip_ethernet(packet);
}

static bool read_frame(uint32_t link_type, struct packet packet, struct captured *ret)
{
    *ret = (struct captured){.bytes = nullptr};
    if (!skip_link_header(link_type, &packet) || packet.length == 0)
        return false;
    /* Non-IP packets, such as ARP on "any", fail this test or a later one. */
    const int version = packet.at[0] >> 4;
    if (version == 4)
        return read_ipv4(&packet, ret) && read_udp(&packet, ret);
    return version == 6 && read_ipv6(&packet, ret) && read_udp(&packet, ret);
}

static bool guess_frame(struct packet packet, struct captured *ret)
{
    static const uint32_t types[] = {LINKTYPE_RAW, LINKTYPE_ETHERNET, LINKTYPE_SLL, LINKTYPE_SLL2,
                                     LINKTYPE_NULL};

    for (size_t i = 0; i < ARRAY_SIZE(types); i++)
        if (read_frame(types[i], packet, ret))
            return true;
    return false;
}

bool capture_datagram(struct capture *capture, uint32_t link_type, size_t at, size_t length,
                      struct captured *ret)
{
    const struct packet packet = {capture->packet + at, length};
    const bool is_udp = link_type == CAPTURE_LINK_GUESS ? guess_frame(packet, ret)
                                                        : read_frame(link_type, packet, ret);

    if (is_udp && (ret->from.port == capture->port || ret->to.port == capture->port))
        return true;
    capture->skipped++;
    return false;
}
