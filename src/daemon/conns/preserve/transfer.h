// SPDX-License-Identifier: MIT
/*
 * The wire format for the connections of a VIP and the nodes that serve them [SPEC C3], in bytes:
 *
 *   header:           kind 1, obstacle 1, number of owners 1
 *   each owner:       id 4, milliseconds left 4, MAC address 6, own IPv4 address or zero 4
 *   each connection:  owner index 1 (255: reset it), IP version 1 (4 or 6),
 *                     VIP address and client address 4 or 16 each, VIP port 2, client port 2
 */
#pragma once

#include "base/flows.h"
#include "base/topology.h"

#include "ipc/parcel_message.h"

#include <stdint.h>

enum transfer_kind : uint8_t {
    TRANSFER_HANDOVER, /* the sender has released the VIP to the receiver */
    TRANSFER_STANDBY,  /* connections for the receiver to reset if it takes over from the sender */
};

struct transfer_owner {
    uint32_t id;
    uint32_t left_ms;
    struct link_host host;
};

struct transfer_list {
    enum transfer_kind kind;
    enum preserve_obstacle obstacle; /* why the sender preserves no connections */
    uint8_t owner_count;
    struct transfer_owner owners[NODES_MAX];
    struct flows flows; /* each `owner` is an index into `owners`, or FLOW_RESET */
};

/* Returns the encoded list, which the caller frees, or nullptr if out of memory. */
uint8_t *transfer_encode(const struct transfer_list *list, size_t *ret_length);

/* Returns false if the list is malformed or too large. `ret` then holds nothing to free. */
bool transfer_decode(const uint8_t *bytes, size_t length, struct transfer_list *ret);

/* An outgoing list. It is sent in chunks, and lost chunks are retransmitted (go-back-N). */
struct transfer_out {
    uint8_t *bytes; /* nullptr if nothing is being sent */
    size_t length;
    size_t sent;
    size_t acked;
    uint8_t node;
    uint32_t serial;
    uint64_t resend_ns;
    uint64_t give_up_ns;
};

struct transfer_in {
    uint8_t *bytes; /* nullptr if nothing is being received */
    size_t length;
    size_t received;
    uint8_t node;
    uint32_t serial;
    uint64_t give_up_ns;
};

/* Restarts the timers. Call it after setting `bytes`. */
void transfer_out_start(struct transfer_out *out, uint64_t now_ns);
/* Fills in the next chunk, except for its VIP. Returns false if none may be sent now. */
bool transfer_out_next(struct transfer_out *out, uint64_t now_ns, struct message *ret);
/* Returns true once the whole list is acknowledged. */
bool transfer_out_ack(struct transfer_out *out, const struct message *ack, uint64_t now_ns);
/* Returns true if several retransmissions in a row have had no acknowledgement. */
bool transfer_out_is_stalled(const struct transfer_out *out, uint64_t now_ns);
void transfer_out_end(struct transfer_out *out);

/* Adds a chunk. Returns true if it completes the list. The caller acknowledges `in->received`. */
bool transfer_in_add(struct transfer_in *in, uint8_t node, const struct message *chunk,
                     uint64_t now_ns);
/* Frees the list. Retransmitted chunks of it are still recognised. */
void transfer_in_end(struct transfer_in *in);
