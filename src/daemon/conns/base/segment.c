// SPDX-License-Identifier: MIT
#include "base/segment.h"

#include "common/bytes.h"
#include "conf/conf.h"

#include <netinet/icmp6.h>
#include <netinet/in.h>
#include <netinet/ip_icmp.h>
#include <string.h>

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
    *ret = (struct segment){.family = ends->family, .length = ip_header_bytes(ends) + length};
    uint8_t *ip = ret->bytes;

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

struct segment segment_tcp(const struct segment_ends *ends, uint8_t flags)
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

struct segment segment_udp(const struct segment_ends *ends)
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

struct segment segment_ping(const struct segment_ends *ends)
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
