// SPDX-License-Identifier: MIT
/* segment: builds IP packets with a TCP, UDP or ICMP header and no data. Does no I/O. */
#pragma once

#include <stddef.h>
#include <stdint.h>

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

/* Builds a TCP segment whose sequence numbers are 0. `flags` are TH_*. */
struct segment segment_tcp(const struct segment_ends *ends, uint8_t flags);

struct segment segment_udp(const struct segment_ends *ends);

/* Builds an ICMP echo request whose identifier is the source port. */
struct segment segment_ping(const struct segment_ends *ends);
