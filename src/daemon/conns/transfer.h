// SPDX-License-Identifier: MIT
/*
 * transfer: carries one list in chunks over parcels that may be lost (go-back-N). Few chunks are in
 * flight at a time, so that lists never fill a queue that heartbeats need.
 */
#ifndef CONNECTIONS_TRANSFER_H
#define CONNECTIONS_TRANSFER_H

#include "conns/message.h"

struct transfer_out {
    uint8_t *bytes; /* NULL: nothing is being sent */
    size_t length;
    size_t sent;
    size_t acked;
    uint8_t node;
    uint32_t serial;
    uint64_t resend_ns;
    uint64_t give_up_ns;
};

struct transfer_in {
    uint8_t *bytes; /* NULL: nothing is being received */
    size_t length;
    size_t received;
    uint8_t node;
    uint32_t serial;
    uint64_t give_up_ns;
};

/* Restarts the timers; to be called once `bytes` is set. */
void transfer_out_touch(struct transfer_out *out, uint64_t now_ns);
/* Fills the next chunk, but for its VIP. False: none may be sent now. */
bool transfer_out_next(struct transfer_out *out, uint64_t now_ns, struct message *ret);
/* True: the whole list has arrived. */
bool transfer_out_ack(struct transfer_out *out, const struct message *ack, uint64_t now_ns);
void transfer_out_end(struct transfer_out *out);

/* Takes a chunk from `node`. True: it has completed the list. `received` is to be acknowledged. */
bool transfer_in_take(struct transfer_in *in, uint8_t node, const struct message *chunk,
                      uint64_t now_ns);
/* Frees the bytes. Chunks of the list that come again are still recognised. */
void transfer_in_end(struct transfer_in *in);

#endif
