// SPDX-License-Identifier: MIT
/*
 * message: what the connections processes of two nodes send each other, one in each parcel
 * [SPEC C2]. Numbers are big endian.
 *
 *    0  type     1
 *    1  vip      4   id of its name
 *    5  serial   4   of the offer or the list
 *    9  number   4   see enum message_type
 *   13  total    4   MESSAGE_CHUNK: bytes of the whole list; MESSAGE_OFFER: the sender's MTU, or 0
 *   17  body         the rest
 */
#ifndef CONNECTIONS_MESSAGE_H
#define CONNECTIONS_MESSAGE_H

#include "ipc/connections.h"

#define MESSAGE_HEADER   17
#define MESSAGE_BODY_MAX (IPC_PARCEL_MAX - MESSAGE_HEADER)

/* The sender's MAC address, and its own IPv4 address on the link or zero. */
#define MESSAGE_OFFER_BYTES 10

enum message_type {
    MESSAGE_OFFER = 1,  /* the holder is about to release the VIP to the receiver */
    MESSAGE_READY,      /* the reply; `number` 0: the successor will forward, 1: it cannot */
    MESSAGE_CHUNK,      /* the bytes of a list from offset `number` on */
    MESSAGE_ACK,        /* the reply: `number` bytes of the list have arrived */
    MESSAGE_FORWARDING, /* the holder still forwards to the receiver */
    MESSAGE_DONE,       /* the last connection of the sender has ended */
};

struct message {
    uint8_t type; /* enum message_type */
    uint32_t vip;
    uint32_t serial;
    uint32_t number;
    uint32_t total;
    const uint8_t *body;
    size_t length; /* of the body; at most MESSAGE_BODY_MAX */
};

/* Fills everything of the parcel but its node. */
void message_encode(const struct message *message, struct ipc_keep_parcel *ret);

/* `ret` points into the parcel. False: malformed, or of an unknown type. */
bool message_decode(const struct ipc_keep_parcel *parcel, struct message *ret);

#endif
