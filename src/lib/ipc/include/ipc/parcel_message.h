// SPDX-License-Identifier: MIT
/*
 * parcel_message: the messages that two nodes exchange in parcels, one in each [SPEC C2]. Those
 * about inventories are for the engine, and the others for the conns process. Numbers are big
 * endian.
 *
 *    0  type     1
 *    1  vip      4   the id of the VIP's name
 *    5  serial   4   of the offer or the list; the version of an inventory
 *    9  number   4   see enum message_type
 *   13  total    4   MESSAGE_CHUNK: bytes of the whole list; MESSAGE_OFFER: the sender's MTU, or 0
 *   17  body         the rest
 */
#pragma once

#include "ipc/connections.h"

#define MESSAGE_HEADER   17
#define MESSAGE_BODY_MAX (IPC_PARCEL_MAX - MESSAGE_HEADER)

/* The body of an offer: the sender's MAC address, and its IPv4 address on the link or zero. */
#define MESSAGE_OFFER_BYTES 10

/* The longest list of connections [SPEC C3], and the longest inventory [SPEC R137]. */
#define MESSAGE_LIST_MAX      (3 + 18 * NODES_MAX + 38 * FLOWS_MAX)
#define MESSAGE_INVENTORY_MAX 65536U

enum message_type : uint8_t {
    MESSAGE_OFFER = 1,  /* the holder is about to release the VIP to the receiver */
    MESSAGE_READY,      /* reply to an offer; `number` is 0 if the sender will forward, else 1 */
    MESSAGE_CHUNK,      /* part of a connection list, starting at offset `number` */
    MESSAGE_ACK,        /* reply to a chunk: `number` bytes of the list have arrived */
    MESSAGE_FORWARDING, /* the holder still forwards to the receiver */
    MESSAGE_DONE,       /* the sender's last connection has ended */
    MESSAGE_FETCH,      /* requests the inventory from offset `number` on */
    MESSAGE_INVENTORY,  /* reply to a fetch; like a chunk */
};

struct message {
    enum message_type type;
    uint32_t vip;
    uint32_t serial;
    uint32_t number;
    uint32_t total;
    const uint8_t *body;
    size_t length; /* of the body; at most MESSAGE_BODY_MAX */
};

/* Fills in every field of the parcel except `node`. */
void message_encode(const struct message *message, struct ipc_preserve_parcel *ret);

/* Decodes a message; `ret->body` points into `parcel`. Returns false for a malformed message or an
 * unknown type. */
bool message_decode(const struct ipc_preserve_parcel *parcel, struct message *ret);
