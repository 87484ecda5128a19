// SPDX-License-Identifier: MIT
/*
 * datagram: reads and writes the header [SPEC D1]. Its fields, big-endian, with offset and size:
 *
 *    0  magic             2   "vg"; "vc" for a parcel [SPEC C1], "vd" for a beacon [SPEC J1]
 *    2  version           1   DATAGRAM_VERSION
 *    3  key id            1   identifies the MAC's key
 *    4  cluster           4   id of the cluster's name
 *    8  sender            4   id of the sending node
 *   12  receiver          4   id of the receiving node
 *   16  incarnation       8   of the sender
 *   24  counter           8   1, 2, 3... per incarnation of the sender and per receiver
 *   32  MAC              16   over bytes 0 to 31 and all after the header
 *   48  items
 */
#pragma once

#include <msgpack/pack.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include "common/bytes.h"
#include "common/cursor.h"
#include "wire/wire.h"

/* Asserts a condition that only a bug can violate. Enabled in every build: an engine with corrupt
 * state must stop, and the keeper then removes its addresses. */
#define CHECK(x) ((x) ? (void)0 : abort())

#define DATAGRAM_VERSION       1 /* raised only for incompatible changes [SPEC D8] */
#define DATAGRAM_MAC_OFFSET    32
#define DATAGRAM_PARCEL_HEADER (DATAGRAM_HEADER + 8) /* plus the receiver's incarnation */
#define ELEMENTS_LIMIT         64                    /* maximum length of an extensible array */
#define DATAGRAM_ITEMS_MAX     (DATAGRAM_MAX - DATAGRAM_HEADER)
static_assert(DATAGRAM_MAC_OFFSET + MAC_BYTES == DATAGRAM_HEADER, "the MAC ends the header");

enum datagram_kind {
    DATAGRAM_ITEMS,
    DATAGRAM_PARCEL,
    DATAGRAM_BEACON,
};

/* Checks length, magic and version [SPEC D2], and copies the other fields unchecked. */
enum drop datagram_read_header(enum datagram_kind kind, const uint8_t *bytes, size_t length,
                               struct header *ret);

/* Writes the header and the MAC for the node with index `peer`. The items must be in place. */
void datagram_seal(struct datagram *datagram, const struct keyring *keyring, uint8_t peer,
                   const struct header *header);
void datagram_seal_beacon(struct datagram *datagram, const struct keyring *keyring,
                          const struct header *header);

/* Returns the two parts of a datagram that the MAC covers [SPEC D3]. */
void datagram_mac_parts(const uint8_t *bytes, size_t length, struct keyring_span ret[static 2]);

/* A bounded buffer for msgpack-c. After a failed write, the caller must reset `length`. */
struct buffer {
    uint8_t *bytes;
    size_t length;
    size_t capacity;
};

/* Returns a packer for `buffer`. Its functions return nonzero if the value does not fit. */
msgpack_packer buffer_packer(struct buffer *buffer);

/* Packs an array of numbers. Returns nonzero if it does not fit. */
int datagram_pack_numbers(msgpack_packer *packer, const uint64_t *numbers, size_t count);

/* Reads a byte string of exactly `length` bytes. Leaves `ret` unchanged if the cursor fails. */
void datagram_read_fixed(struct cursor *cursor, void *ret, size_t length);

/* Returns the header of a datagram from this node to `peer`. */
static inline struct header datagram_header(const struct wire *wire, uint8_t peer, uint64_t counter)
{
    return (struct header){.cluster = wire->keyring.cluster,
                           .sender = wire->keyring.node_id[wire->keyring.self],
                           .receiver = wire->keyring.node_id[peer],
                           .incarnation = wire->incarnation,
                           .counter = counter};
}
