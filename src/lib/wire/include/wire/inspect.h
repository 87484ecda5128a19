// SPDX-License-Identifier: MIT
/*
 * inspect: decodes captured datagrams, without checking freshness, the receiver or the sender's
 * state.
 */
#ifndef WIRE_INSPECT_H
#define WIRE_INSPECT_H

#include "wire/wire.h"

/* The header, without the MAC [SPEC D1]. */
struct inspect_header {
    uint32_t cluster;
    uint32_t sender;
    uint32_t receiver;
    uint64_t incarnation;
    uint64_t counter;
    uint8_t key_id;
    bool is_parcel; /* it has contents in place of items [SPEC C1] */
};

struct inspect_parcel {
    uint64_t receiver_incarnation;
    struct keyring_span contents; /* points into the datagram */
};

/* A record as it was signed; the bytes are those of the datagram. */
struct inspect_signed {
    struct keyring_signature signature;
    struct keyring_span span;
};

struct inspect_items {
    struct message_in message; /* without peer and incarnation */
    /* the signed form of the records in `message` */
    struct inspect_signed records[MESSAGE_RECORDS_MAX];
};

/* DROP_NONE, or what is wrong with length, magic or version [SPEC D2]; `ret` is undefined then. */
enum drop inspect_header(const uint8_t *bytes, size_t length, struct inspect_header *ret);

/* The following functions require a valid header. */

/* Checks the MAC with the pair key of `peer` and the keyring's node [SPEC D3]. */
bool inspect_mac_is_good(const struct keyring *keyring, uint8_t peer, const uint8_t *bytes,
                         size_t length);

/* Requires a header with `is_parcel`. */
struct inspect_parcel inspect_parcel(const uint8_t *bytes, size_t length);

/* False if the items are malformed [SPEC D7]; `ret` is undefined then. */
bool inspect_items(const uint8_t *bytes, size_t length, struct inspect_items *ret);

/* Returns true if `node` has signed the record [SPEC K6]. */
bool inspect_record_is_signed(const struct keyring *keyring, uint8_t node,
                              const struct inspect_signed *record);

#endif
