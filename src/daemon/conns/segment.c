// SPDX-License-Identifier: MIT
#include "segment.h"

#include <netinet/icmp6.h>
#include <netinet/in.h>
#include <netinet/ip_icmp.h>
#include <string.h>

#define TCP_BYTES  20
#define ECHO_BYTES 8
#define HOP_LIMIT  64

static uint32_t sum_of(const uint8_t *bytes, size_t length)
{
    uint32_t sum = 0;

    for (size_t i = 0; i < length; i += 2)
        sum += (uint32_t)bytes[i] << 8 | bytes[i + 1];
    return sum;
}

static void put_checksum(uint8_t *at, uint32_t sum)
{
    while (sum > UINT16_MAX)
        sum = (sum & UINT16_MAX) + (sum >> 16);
    at[0] = (uint8_t)(~sum >> 8);
    at[1] = (uint8_t)~sum;
}

static uint32_t pseudo_header(const struct segment_ends *ends, uint8_t protocol, uint16_t length)
{
    const size_t bytes = flow_bytes(ends->family);

    return sum_of(ends->source, bytes) + sum_of(ends->destination, bytes) + protocol + length;
}

/* Returns where the payload begins, which is zeroed. */
static uint8_t *put_header(const struct segment_ends *ends, uint8_t protocol, uint16_t length,
                           uint8_t *ret)
{
    memset(ret, 0, SEGMENT_BYTES_MAX);
    if (ends->family == AF_INET6) {
        ret[0] = 0x60;
        ret[4] = (uint8_t)(length >> 8);
        ret[5] = (uint8_t)length;
        ret[6] = protocol;
        ret[7] = HOP_LIMIT;
        memcpy(ret + 8, ends->source, 16);
        memcpy(ret + 24, ends->destination, 16);
        return ret + 40;
    }
    ret[0] = 0x45;
    ret[2] = (uint8_t)((20 + length) >> 8);
    ret[3] = (uint8_t)(20 + length);
    ret[8] = HOP_LIMIT;
    ret[9] = protocol;
    memcpy(ret + 12, ends->source, 4);
    memcpy(ret + 16, ends->destination, 4);
    put_checksum(ret + 10, sum_of(ret, 20));
    return ret + 20;
}

size_t segment_tcp(const struct segment_ends *ends, uint8_t flags, uint8_t *ret)
{
    const int room = ends->length - (ends->family == AF_INET ? 20 : 40);
    const uint16_t length = (uint16_t)(room > TCP_BYTES ? room : TCP_BYTES);
    uint8_t *tcp = put_header(ends, IPPROTO_TCP, length, ret);

    memcpy(tcp, &ends->source_port, 2);
    memcpy(tcp + 2, &ends->destination_port, 2);
    tcp[12] = TCP_BYTES / 4 << 4;
    tcp[13] = flags;
    tcp[14] = 4; /* a window of 1024 */
    put_checksum(tcp + 16, pseudo_header(ends, IPPROTO_TCP, length) + sum_of(tcp, TCP_BYTES));
    return (size_t)(tcp - ret) + TCP_BYTES;
}

size_t segment_echo(const struct segment_ends *ends, uint8_t *ret)
{
    const bool ipv4 = ends->family == AF_INET;
    uint8_t *echo = put_header(ends, ipv4 ? IPPROTO_ICMP : IPPROTO_ICMPV6, ECHO_BYTES, ret);

    echo[0] = ipv4 ? ICMP_ECHO : ICMP6_ECHO_REQUEST;
    memcpy(echo + 4, &ends->source_port, 2);
    put_checksum(echo + 2, (ipv4 ? 0 : pseudo_header(ends, IPPROTO_ICMPV6, ECHO_BYTES)) +
                               sum_of(echo, ECHO_BYTES));
    return (size_t)(echo - ret) + ECHO_BYTES;
}
