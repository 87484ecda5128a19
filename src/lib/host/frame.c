// SPDX-License-Identifier: MIT
#include "host/frame.h"

#include "common/bytes.h"

#include <linux/if_ether.h>
#include <netinet/icmp6.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/socket.h>

/* Offsets in the Ethernet header. */
#define AT_SOURCE  6
#define AT_TYPE    12
#define AT_PAYLOAD 14

/* ARP for IPv4 over Ethernet [RFC 826]. */
#define AT_ARP_OPERATION  (AT_PAYLOAD + 6)
#define AT_ARP_SENDER_MAC (AT_PAYLOAD + 8)
#define AT_ARP_SENDER     (AT_PAYLOAD + 14)
#define AT_ARP_TARGET_MAC (AT_PAYLOAD + 18)
#define AT_ARP_TARGET     (AT_PAYLOAD + 24)
#define ARP_FRAME_BYTES   (AT_PAYLOAD + 28)
#define ARP_REQUEST       1
#define ARP_REPLY         2
#define RARP_REQUEST      3

/* The 18 bytes that pad an ARP packet to the shortest Ethernet frame [SPEC R74]. */
#define AT_LINK_KIND          (ARP_FRAME_BYTES + 2)
#define AT_LINK_RANK          (ARP_FRAME_BYTES + 3)
#define AT_LINK_VIP           (ARP_FRAME_BYTES + 4)
#define AT_LINK_NEIGHBOUR     (ARP_FRAME_BYTES + 8)
#define AT_LINK_NEIGHBOUR_MAC (ARP_FRAME_BYTES + 12)
#define LINK_FRAME_BYTES      (ARP_FRAME_BYTES + 18)
static_assert(FRAME_LINK_MAGIC_AT == ARP_FRAME_BYTES, "the magic begins the padding");

/* An IPv6 header, directly followed by ICMPv6 [RFC 8200, RFC 4443, RFC 4861]. */
#define AT_IP_LENGTH      (AT_PAYLOAD + 4)
#define AT_IP_NEXT        (AT_PAYLOAD + 6)
#define AT_IP_HOPS        (AT_PAYLOAD + 7)
#define AT_IP_SOURCE      (AT_PAYLOAD + 8)
#define AT_IP_DESTINATION (AT_PAYLOAD + 24)
#define AT_ICMP           (AT_PAYLOAD + 40)
#define AT_ICMP_CHECKSUM  (AT_ICMP + 2)
#define AT_ICMP_FLAGS     (AT_ICMP + 4)
#define AT_ICMP_TARGET    (AT_ICMP + 8)
#define AT_ICMP_OPTION    (AT_ICMP + 24)
#define ICMP_BYTES        24 /* without options */
#define OPTION_BYTES      8
/* A hop limit of 255 proves that no router forwarded the packet [RFC 4861 7.1.2]. */
#define ND_HOP_LIMIT 255

#define FLAG_ROUTER    0x80
#define FLAG_SOLICITED 0x40
#define FLAG_OVERRIDE  0x20

/* For IPv4 over Ethernet: hardware type 1, protocol 0x0800, address lengths 6 and 4. */
static const uint8_t arp_head[] = {0x00, 0x01, 0x08, 0x00, 0x06, 0x04};

static const uint8_t all_nodes[16] = {0xff, 0x02, [15] = 0x01};

static void ethernet_start(struct frame *frame, const uint8_t *source, unsigned type)
{
    *frame = (struct frame){.length = AT_PAYLOAD};
    memset(frame->bytes, 0xff, FRAME_MAC_BYTES);
    memcpy(frame->bytes + AT_SOURCE, source, FRAME_MAC_BYTES);
    bytes_put(frame->bytes + AT_TYPE, 2, type);
}

static void arp_start(struct frame *frame, const uint8_t *mac, const uint8_t *target,
                      unsigned operation)
{
    ethernet_start(frame, mac, ETH_P_ARP);
    memcpy(frame->bytes + AT_PAYLOAD, arp_head, sizeof(arp_head));
    bytes_put(frame->bytes + AT_ARP_OPERATION, 2, operation);
    memcpy(frame->bytes + AT_ARP_SENDER_MAC, mac, FRAME_MAC_BYTES);
    memcpy(frame->bytes + AT_ARP_TARGET, target, 4);
    frame->length = ARP_FRAME_BYTES;
}

void frame_arp_request(const uint8_t mac[static FRAME_MAC_BYTES], const uint8_t vip[static 4],
                       struct frame *ret)
{
    arp_start(ret, mac, vip, ARP_REQUEST);
    memcpy(ret->bytes + AT_ARP_SENDER, vip, 4);
}

void frame_arp_reply(const uint8_t mac[static FRAME_MAC_BYTES], const uint8_t vip[static 4],
                     struct frame *ret)
{
    arp_start(ret, mac, vip, ARP_REPLY);
    memcpy(ret->bytes + AT_ARP_SENDER, vip, 4);
    memcpy(ret->bytes + AT_ARP_TARGET_MAC, mac, FRAME_MAC_BYTES);
}

void frame_link(const struct frame_link *link, struct frame *ret)
{
    /* Linux logs an ordinary request for 0.0.0.0 as a martian. */
    const uint8_t *target = bytes_get32(link->target) != 0 ? link->target : link->sender;

    arp_start(ret, link->mac, target, ARP_REQUEST);
    memcpy(ret->bytes + AT_ARP_SENDER, link->sender, 4);
    bytes_put(ret->bytes + FRAME_LINK_MAGIC_AT, 2, FRAME_LINK_MAGIC);
    ret->bytes[AT_LINK_KIND] = (uint8_t)link->kind;
    ret->bytes[AT_LINK_RANK] = link->rank;
    bytes_put(ret->bytes + AT_LINK_VIP, 4, link->vip);
    memcpy(ret->bytes + AT_LINK_NEIGHBOUR, link->neighbour, 4);
    memcpy(ret->bytes + AT_LINK_NEIGHBOUR_MAC, link->neighbour_mac, FRAME_MAC_BYTES);
    ret->length = LINK_FRAME_BYTES;
}

void frame_rarp(const uint8_t mac[static FRAME_MAC_BYTES], uint32_t tag,
                const uint8_t own[static FRAME_MAC_BYTES], struct frame *ret)
{
    static const uint8_t no_address[4];

    arp_start(ret, mac, no_address, RARP_REQUEST);
    bytes_put(ret->bytes + AT_TYPE, 2, ETH_P_RARP);
    memcpy(ret->bytes + AT_ARP_TARGET_MAC, mac, FRAME_MAC_BYTES);
    bytes_put(ret->bytes + AT_PAYLOAD + FRAME_RARP_TAG_AT, 4, tag);
    memcpy(ret->bytes + AT_PAYLOAD + FRAME_RARP_OWN_MAC_AT, own, FRAME_MAC_BYTES);
    ret->length = LINK_FRAME_BYTES;
}

bool frame_parse_link(const uint8_t *bytes, size_t length, struct frame_link *ret)
{
    /* A switch that turns the request into its reply leaves the padding in place. */
    if (length < LINK_FRAME_BYTES || bytes_get16(bytes + AT_TYPE) != ETH_P_ARP ||
        memcmp(bytes + AT_PAYLOAD, arp_head, sizeof(arp_head)) != 0 ||
        bytes_get16(bytes + AT_ARP_OPERATION) != ARP_REQUEST ||
        bytes_get16(bytes + FRAME_LINK_MAGIC_AT) != FRAME_LINK_MAGIC ||
        bytes[AT_LINK_KIND] < FRAME_LINK_PROBE || bytes[AT_LINK_KIND] > FRAME_LINK_ECHO_REPLY)
        return false;
    ret->kind = (enum frame_link_kind)bytes[AT_LINK_KIND];
    ret->rank = bytes[AT_LINK_RANK];
    ret->vip = bytes_get32(bytes + AT_LINK_VIP);
    memcpy(ret->mac, bytes + AT_ARP_SENDER_MAC, FRAME_MAC_BYTES);
    memcpy(ret->sender, bytes + AT_ARP_SENDER, 4);
    memcpy(ret->target, bytes + AT_ARP_TARGET, 4);
    memcpy(ret->neighbour, bytes + AT_LINK_NEIGHBOUR, 4);
    memcpy(ret->neighbour_mac, bytes + AT_LINK_NEIGHBOUR_MAC, FRAME_MAC_BYTES);
    return true;
}

static void ip_start(struct frame *frame, const uint8_t *mac, const uint8_t *destination)
{
    uint8_t *bytes = frame->bytes;

    ethernet_start(frame, mac, ETH_P_IPV6);
    /* A multicast MAC address is 33:33 plus the group's last four bytes [RFC 2464 7]. */
    bytes[0] = 0x33;
    bytes[1] = 0x33;
    memcpy(bytes + 2, destination + 12, 4);
    bytes[AT_PAYLOAD] = 0x60;
    bytes[AT_IP_NEXT] = IPPROTO_ICMPV6;
    bytes[AT_IP_HOPS] = ND_HOP_LIMIT;
    memcpy(bytes + AT_IP_DESTINATION, destination, 16);
    frame->length = AT_ICMP + ICMP_BYTES;
}

/* The checksum covers a pseudo header and the ICMPv6 message [RFC 4443 2.3]. */
static void ip_finish(struct frame *frame)
{
    bytes_put(frame->bytes + AT_IP_LENGTH, 2, frame->length - AT_ICMP);
    bytes_put_checksum(frame->bytes + AT_ICMP_CHECKSUM,
                       (uint32_t)(frame->length - AT_ICMP) + IPPROTO_ICMPV6 +
                           bytes_sum(frame->bytes + AT_IP_SOURCE, frame->length - AT_IP_SOURCE));
}

static void put_mac_option(struct frame *frame, uint8_t type, const uint8_t *mac)
{
    frame->bytes[AT_ICMP_OPTION] = type;
    frame->bytes[AT_ICMP_OPTION + 1] = OPTION_BYTES / 8;
    memcpy(frame->bytes + AT_ICMP_OPTION + 2, mac, FRAME_MAC_BYTES);
    frame->length += OPTION_BYTES;
}

void frame_advertisement(const uint8_t mac[static FRAME_MAC_BYTES], const uint8_t vip[static 16],
                         bool router, struct frame *ret)
{
    ip_start(ret, mac, all_nodes);
    memcpy(ret->bytes + AT_IP_SOURCE, vip, 16);
    ret->bytes[AT_ICMP] = ND_NEIGHBOR_ADVERT;
    ret->bytes[AT_ICMP_FLAGS] = FLAG_OVERRIDE | (router ? FLAG_ROUTER : 0);
    memcpy(ret->bytes + AT_ICMP_TARGET, vip, 16);
    put_mac_option(ret, ND_OPT_TARGET_LINKADDR, mac);
    ip_finish(ret);
}

static void build_solicitation(const struct frame_request *request, struct frame *ret)
{
    const uint8_t *target = request->target->bytes;
    /* The solicited-node group ends in the address's last three bytes [RFC 4291 2.7.1]. */
    const uint8_t group[16] = {0xff, 0x02, [11] = 0x01, 0xff, target[13], target[14], target[15]};

    if (request->sender == nullptr) {
        ip_start(ret, request->mac, group);
    } else {
        const uint8_t *usual = request->to != nullptr ? target : group;

        ip_start(ret, request->mac, request->is_for_all_nodes ? all_nodes : usual);
        memcpy(ret->bytes + AT_IP_SOURCE, request->sender->bytes, 16);
        put_mac_option(ret, ND_OPT_SOURCE_LINKADDR, request->mac);
    }
    ret->bytes[AT_ICMP] = ND_NEIGHBOR_SOLICIT;
    memcpy(ret->bytes + AT_ICMP_TARGET, target, 16);
    ip_finish(ret);
}

void frame_request(const struct frame_request *request, struct frame *ret)
{
    if (request->target->family == AF_INET) {
        arp_start(ret, request->mac, request->target->bytes, ARP_REQUEST);
        if (request->sender != nullptr)
            memcpy(ret->bytes + AT_ARP_SENDER, request->sender->bytes, 4);
    } else {
        build_solicitation(request, ret);
    }
    if (request->to != nullptr)
        frame_set_destination(ret, request->to);
}

bool frame_is_arp(const struct frame *frame)
{
    return bytes_get16(frame->bytes + AT_TYPE) == ETH_P_ARP;
}

void frame_set_destination(struct frame *frame, const uint8_t mac[static FRAME_MAC_BYTES])
{
    memcpy(frame->bytes, mac, FRAME_MAC_BYTES);
}

void frame_set_source(struct frame *frame, const uint8_t mac[static FRAME_MAC_BYTES])
{
    memcpy(frame->bytes + AT_SOURCE, mac, FRAME_MAC_BYTES);
}

static bool parse_arp(const uint8_t *bytes, size_t length, struct frame_binding *ret)
{
    if (length < ARP_FRAME_BYTES || memcmp(bytes + AT_PAYLOAD, arp_head, sizeof(arp_head)) != 0)
        return false;
    *ret = (struct frame_binding){.address = {.family = AF_INET, .prefix = 32}};
    memcpy(ret->source, bytes + AT_SOURCE, FRAME_MAC_BYTES);
    ret->may_answer_probe = bytes_get32(bytes + AT_ARP_TARGET) == 0;
    ret->is_solicited = bytes_get16(bytes + AT_ARP_OPERATION) == ARP_REPLY && (bytes[0] & 1) == 0;
    memcpy(ret->address.bytes, bytes + AT_ARP_SENDER, 4);
    memcpy(ret->mac, bytes + AT_ARP_SENDER_MAC, FRAME_MAC_BYTES);
    return true;
}

static bool parse_advertisement(const uint8_t *bytes, size_t length, struct frame_binding *ret)
{
    if (length < AT_ICMP + ICMP_BYTES || bytes[AT_PAYLOAD] >> 4 != 6 ||
        bytes[AT_IP_NEXT] != IPPROTO_ICMPV6 || bytes[AT_IP_HOPS] != ND_HOP_LIMIT ||
        bytes[AT_ICMP] != ND_NEIGHBOR_ADVERT || bytes[AT_ICMP + 1] != 0)
        return false;
    *ret = (struct frame_binding){.address = {.family = AF_INET6, .prefix = 128}};
    memcpy(ret->source, bytes + AT_SOURCE, FRAME_MAC_BYTES);
    ret->may_answer_probe = bytes[AT_IP_DESTINATION] == 0xff;
    ret->is_solicited = (bytes[AT_ICMP_FLAGS] & FLAG_SOLICITED) != 0;
    ret->is_by_proxy = (bytes[AT_ICMP_FLAGS] & FLAG_OVERRIDE) == 0;
    memcpy(ret->address.bytes, bytes + AT_ICMP_TARGET, 16);
    memcpy(ret->mac, bytes + AT_SOURCE, FRAME_MAC_BYTES);
    /* Prefer the MAC address in the option: a proxy puts the real owner's there. */
    if (length >= AT_ICMP_OPTION + OPTION_BYTES &&
        bytes[AT_ICMP_OPTION] == ND_OPT_TARGET_LINKADDR && bytes[AT_ICMP_OPTION + 1] == 1)
        memcpy(ret->mac, bytes + AT_ICMP_OPTION + 2, FRAME_MAC_BYTES);
    return true;
}

bool frame_parse(const uint8_t *bytes, size_t length, struct frame_binding *ret)
{
    if (length < AT_PAYLOAD)
        return false;
    switch (bytes_get16(bytes + AT_TYPE)) {
    case ETH_P_ARP:
        return parse_arp(bytes, length, ret);
    case ETH_P_IPV6:
        return parse_advertisement(bytes, length, ret);
    default:
        return false;
    }
}
