// SPDX-License-Identifier: MIT
/*
 * inspect: decodes captured datagrams, without checking freshness, the receiver or the sender's
 * state.
 */
#pragma once

#include "wire/wire.h"

struct inspect_parcel {
    uint64_t receiver_incarnation;
    struct keyring_span contents; /* points into the datagram */
};

struct inspect_items {
    struct message_in message; /* `peer` and `incarnation` are not set */
    /* the signed form of the records in `message` */
    struct item_record records[MESSAGE_RECORDS_MAX];
};

/* Checks length, magic and version [SPEC D2]. `ret` is valid only after DROP_NONE. */
enum drop inspect_header(const uint8_t *bytes, size_t length, struct header *ret);

/* The following functions require a valid header. */

/* Checks the MAC with the key that `peer` shares with the keyring's own node [SPEC D3]. */
bool inspect_mac_is_good(const struct keyring *keyring, uint8_t peer, const uint8_t *bytes,
                         size_t length);

/* Splits a parcel into its parts. The header must have `is_parcel` set. */
struct inspect_parcel inspect_parcel(const uint8_t *bytes, size_t length);

/* Decodes the items. Returns false, with `ret` undefined, if they are malformed [SPEC D7]. */
bool inspect_items(const uint8_t *bytes, size_t length, struct inspect_items *ret);

/* Returns true if `node` has signed the record [SPEC K6]. */
bool inspect_record_is_signed(const struct keyring *keyring, uint8_t node,
                              const struct item_record *record);
