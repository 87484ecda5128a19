// SPDX-License-Identifier: MIT
/*
 * segment: builds the few IP packets that this process sends itself.
 */
#ifndef CONNECTIONS_SEGMENT_H
#define CONNECTIONS_SEGMENT_H

#include "flows.h"

#define SEGMENT_BYTES_MAX 60

#define SEGMENT_SYN 0x02
#define SEGMENT_RST 0x04
#define SEGMENT_ACK 0x10

struct segment_ends {
    uint8_t family;
    const uint8_t *source;
    const uint8_t *destination;
    uint16_t source_port; /* network order */
    uint16_t destination_port;
    uint16_t length; /* of a TCP packet that is padded with data; 0: no data */
};

/* Writes the headers of a TCP segment whose sequence numbers are 0, and returns their length. The
 * caller appends zeros up to `ends->length`. */
size_t segment_tcp(const struct segment_ends *ends, uint8_t flags, uint8_t *ret);

/* Writes an ICMP echo request whose identifier is the source port. Returns its length. */
size_t segment_echo(const struct segment_ends *ends, uint8_t *ret);

#endif
