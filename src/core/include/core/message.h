// SPDX-License-Identifier: MIT
/*
 * message: the contents of one datagram. Ingress decodes a message_in; egress encodes a message_out
 * and always adds the sender's newest record or its renewal. The optional parts are:
 *
 *   probe      requests a fresh record at once, and the records of the nodes in `about`
 *   reply      returns the id of a probe, which gives the round-trip time
 *   challenge  requests proof that an incarnation of `target` is running
 *   response   that proof, signed by `node`
 *   renewal    extends the sender's unchanged record to a higher seq
 *   next       the time to the next heartbeat, if longer than the record says
 *
 * Challenges and responses may pass through one relay.
 */
#pragma once

#include <stdint.h>

#include "core/record.h"

struct message_probe {
    uint64_t id; /* the sender's clock in ns, so the reply gives the round trip; 0: no probe */
    uint8_t about_count;
    /* ids of the nodes whose records are wanted; split at MESSAGE_ABOUT_MAX */
    uint32_t about[NODES_MAX];
};

struct challenge {
    uint32_t target;
    uint32_t challenger;
    uint64_t challenge;
};

struct response {
    uint32_t node;
    uint64_t incarnation;
    uint64_t seq; /* records of `node` with at least this seq are not replays */
    uint32_t challenger;
    uint64_t challenge;
    uint8_t key_id;                     /* the key that made the signature */
    uint8_t signature[SIGNATURE_BYTES]; /* set by egress; opaque to the core */
};

/* A voter's reply to a claim in quorum mode. The values are part of the protocol. */
enum vote_answer : uint8_t {
    VOTE_GRANTED,
    VOTE_PROMISED,  /* the vote is promised to `holder` for `rest_ms` */
    VOTE_DEFERRED,  /* reserved: accepted, but never sent */
    VOTE_ABSTAINED, /* the voter has restarted, and may have promised its vote */
    VOTE_REFUSED,   /* the lease is too long, or the voter has another mode */
    VOTE_ANSWER_COUNT,
};

struct vote {
    uint32_t vip;
    uint32_t holder; /* node id, or ID_NONE */
    uint32_t rest_ms;
    enum vote_answer answer;
};

/* A voter's reply to all claims in one record. */
struct grant {
    uint64_t incarnation; /* `incarnation` and `seq` identify the record */
    uint64_t seq;
    uint32_t voters;    /* hash of the sender's set of voters */
    uint8_t vote_count; /* 0: no grant */
    struct vote votes[VIPS_MAX];
};

/* Extends a signed record by `steps` sequence numbers. Opaque to the core. */
struct renewal {
    uint8_t steps; /* 0: no renewal */
    uint8_t token[TOKEN_BYTES];
};

/* A received record, with its age. */
struct message_record {
    struct record record; /* `seq` includes the renewal, if any */
    struct renewal renewal;
    uint64_t age_ns; /* time that the record spent at relays */
};

/* Marks the renewal of a record that this node does not have. */
#define RENEWED_UNKNOWN UINT64_MAX

struct message_in {
    uint8_t peer;         /* index of the node whose key authenticated the datagram */
    uint64_t incarnation; /* the sender's incarnation, from the header */
    bool ended;           /* the incarnation has ended; only challenges count [SPEC R24] */
    uint8_t record_count;
    uint8_t challenge_count;
    uint8_t response_count;
    uint64_t reply;
    struct renewal renewal; /* sent in place of the sender's record */
    uint64_t renewed;       /* seq after the renewal; 0: none; or RENEWED_UNKNOWN */
    uint32_t next_ms;       /* time to the sender's next heartbeat; 0: as in its record */
    struct message_probe probe;
    struct grant grant;
    struct message_record records[MESSAGE_RECORDS_MAX];
    struct challenge challenges[MESSAGE_CHALLENGES_MAX];
    struct response responses[MESSAGE_RESPONSES_MAX];
};

struct message_out {
    uint8_t relay_count;
    uint8_t challenge_count;
    uint8_t response_count;
    bool sends_full_record; /* send the full record, not a renewal */
    uint32_t next_ms;
    uint64_t reply;
    struct message_probe probe;
    struct grant grant;
    struct {
        uint8_t node;    /* slot of the node whose newest signed record is relayed */
        uint64_t age_ns; /* the record's age, including time at earlier relays */
    } relays[NODES_MAX];
    struct challenge challenges[MESSAGE_CHALLENGES_MAX];
    struct response responses[MESSAGE_RESPONSES_MAX];
};
