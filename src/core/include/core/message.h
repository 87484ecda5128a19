// SPDX-License-Identifier: MIT
/*
 * message: what one datagram says, in the core's terms. ingress makes a message_in of bytes, egress
 * makes bytes of a message_out. A message_out always carries the sender's own newest record, or
 * its renewal, beside what it names.
 *
 *   question  answer at once, with a record signed now and the newest ones of the nodes in `about`
 *   answer    the id of the question that is answered; it gives the round trip
 *   ask       a challenge to `target`: is the incarnation that I was told of running?
 *   echo      the proof, signed by `node`
 *   renewal   the sender's record is what it was: it holds with a higher seq too
 *   next      when the receiver gets the next heartbeat, if that is later than the record says
 *
 * Ask and echo may pass through one relay.
 */
#ifndef CORE_MESSAGE_H
#define CORE_MESSAGE_H

#include <stdbool.h>
#include <stdint.h>

#include "core/record.h"

struct question {
    uint64_t id; /* 0: no question. Else the asker's clock, in ns: an answer needs no memory of the
                    question */
    uint8_t about_count;
    uint32_t about[NODES_MAX]; /* ids of nodes; what goes beyond MESSAGE_ABOUT_MAX needs more
                                  datagrams */
};

struct ask {
    uint32_t target;
    uint32_t asker;
    uint64_t challenge;
};

struct echo {
    uint32_t node;
    uint64_t incarnation;
    uint64_t seq; /* records of `node` are fresh from this one on */
    uint32_t asker;
    uint64_t challenge;
    uint8_t key_id; /* of the signature */
    uint8_t
        signature[SIGNATURE_BYTES]; /* opaque to the core; egress fills it in for its own echo */
};

/* A voter's reply to a claim in mode quorum. The values are part of the protocol. */
enum verdict {
    VERDICT_GRANTED,
    VERDICT_PROMISED,  /* to `holder`, for `rest_ms` */
    VERDICT_DEFERRED,  /* of a neighbouring version: `holder` claims it too, and is preferred */
    VERDICT_ABSTAINED, /* this voter has restarted and may have promised it to another node */
    VERDICT_REFUSED,   /* the lease is too long, or the VIP has another mode here */
    VERDICT_COUNT,
};

struct vote {
    uint32_t vip;
    uint32_t holder; /* id, or ID_NONE */
    uint32_t rest_ms;
    uint8_t verdict; /* enum verdict */
};

/* A voter's answer to the claims in one record. */
struct grant {
    uint64_t incarnation; /* of that record, and its seq */
    uint64_t seq;
    uint32_t voters;    /* hash of the set of voters that this one counts */
    uint8_t vote_count; /* 0: no grant */
    struct vote votes[VIPS_MAX];
};

/* Extends a signed record by `steps` sequence numbers. Opaque to the core. */
struct renewal {
    uint8_t steps; /* 0: there is none */
    uint8_t token[TOKEN_BYTES];
};

/* A received record, with its age. */
struct message_record {
    struct record record; /* its seq is that of the renewal, if there is one */
    struct renewal renewal;
    uint64_t age_ns; /* time it spent at relays */
};

/* Marks the renewal of a record that this node does not have. */
#define RENEWED_UNKNOWN UINT64_MAX

struct message_in {
    uint8_t peer;         /* index of the node whose key made the datagram's MAC */
    uint64_t incarnation; /* of the sender, from the datagram's header */
    bool ended;           /* that incarnation has ended; only its asks remain [SPEC R24] */
    uint8_t record_count;
    uint8_t ask_count;
    uint8_t echo_count;
    uint64_t answer;        /* 0: none */
    struct renewal renewal; /* sent in place of the sender's record */
    uint64_t renewed;       /* the renewed seq; 0: none; or RENEWED_UNKNOWN */
    uint32_t next_ms;       /* 0: as the record says */
    struct question question;
    struct grant grant;
    struct message_record records[MESSAGE_RECORDS_MAX];
    struct ask asks[MESSAGE_ASKS_MAX];
    struct echo echoes[MESSAGE_ECHOES_MAX];
};

struct message_out {
    uint8_t relay_count;
    uint8_t ask_count;
    uint8_t echo_count;
    bool whole; /* send the full record, not a renewal */
    uint32_t next_ms;
    uint64_t answer;
    struct question question;
    struct grant grant;
    struct {
        uint8_t node; /* index: send the signed record of this node that core_member_seq() names */
        uint64_t age_ns; /* since this node got it, plus what it was aged before */
    } relays[NODES_MAX];
    struct ask asks[MESSAGE_ASKS_MAX];
    struct echo echoes[MESSAGE_ECHOES_MAX];
};

#endif
