// SPDX-License-Identifier: MIT
/*
 * wire: converts between datagrams and the core's types. Whatever ingress accepts is authentic,
 * well formed, bounded and fresh. A dropped datagram changes only counters.
 */
#ifndef WIRE_WIRE_H
#define WIRE_WIRE_H

#include "core/core.h"
#include "wire/keyring.h"

#define DATAGRAM_MAX    1400
#define DATAGRAM_HEADER 48 /* proto/SPEC.md, D1 */
/*
 * Bytes of an encoded record without its signature. The largest that this version makes has 1213
 * (32 VIPs, 16 nodes unheard; a test computes it). The rest is what later versions may append: the
 * first datagram still has room for an answer and a question beside it [SPEC F6].
 */
#define RECORD_MAX 1214

/* In the order of the checks, cheapest first. These are metric labels: never rename or remove
 * one. */
#define DROPS(X)                                                      \
    X(NONE, "none")                                                   \
    X(TOO_SHORT, "too_short")                                         \
    X(TOO_LONG, "too_long")                                           \
    X(MAGIC, "magic")                                                 \
    X(VERSION, "version")                                             \
    X(CLUSTER, "unknown_cluster")                                     \
    X(REFLECTED, "reflected")                                         \
    X(SENDER, "unknown_sender")                                       \
    X(RECEIVER, "wrong_receiver")                                     \
    X(MAC, "mac")                                                     \
    X(DEAD_INCARNATION, "dead_incarnation")                           \
    X(REPLAYED, "replayed")                                           \
    X(MALFORMED, "malformed")                                         \
    /* of a record or an echo inside a datagram whose rest is used */ \
    X(ECHO_UNASKED, "echo_unasked")                                   \
    X(ECHO_SIGNATURE, "echo_signature")                               \
    X(RECORD_NODE, "record_unknown_node")                             \
    X(RECORD_UNCONFIRMED, "record_unconfirmed_sender")                \
    X(RECORD_OLD, "record_known")                                     \
    X(RECORD_DEAD, "record_dead_incarnation")                         \
    X(RECORD_SIGNATURE, "record_signature")                           \
    X(RECORD_MISSING, "record_missing")

enum drop {
#define X(name, text) DROP_##name,
    DROPS(X)
#undef X
    DROP_COUNT,
};

/* The metric label. */
const char *drop_name(enum drop drop);

/* Replay window of one incarnation of one sender, after RFC 6479 [SPEC D5]. */
struct replay_window {
    uint64_t incarnation; /* 0: empty */
    uint64_t newest;      /* counter; 0: nothing seen */
    uint64_t first;       /* lowest counter received */
    uint64_t seen;        /* bit n: counter newest - n was seen */
    uint32_t gone;        /* counters that recently left the window */
    uint32_t gone_lost;   /* of these, never seen */
};

/* The replay windows of one sender. */
struct replay_windows {
    struct replay_window confirmed; /* of the incarnation that the core has confirmed */
    struct replay_window tentative; /* of any other that has not ended */
    struct replay_window ended;     /* of the one that was confirmed before */
};

/* Renewals that one signature is good for: steps have one byte. */
#define CHAIN_STEPS 255

/* The tokens that renew this node's record; the first is the anchor [SPEC K8]. */
struct chain {
    uint8_t tokens[CHAIN_STEPS + 1][TOKEN_BYTES];
};

struct signed_record {
    uint64_t incarnation;   /* 0: empty */
    uint64_t seq;           /* with the steps of the renewal */
    struct renewal renewal; /* the newest; the anchor, if it has 0 steps */
    struct keyring_signature signature;
    uint16_t length; /* of the signed bytes */
    uint8_t bytes[RECORD_MAX];
};

struct wire_peer {
    struct replay_windows windows;
    struct replay_window parcels;
    uint64_t counter;          /* of the next datagram to this node */
    uint64_t mac_failures;     /* datagrams that name this node as sender and whose MAC is wrong */
    uint64_t cluster_failures; /* the same, of another cluster */
    uint64_t told;             /* seq of the last signed record that was sent to it in full */
    uint64_t told_to;          /* the peer's incarnation at that time */
    uint8_t told_times;        /* how often, saturating */
    uint64_t ended;            /* fresh datagrams of an ended incarnation: a duplicate node */
};

struct wire {
    struct keyring keyring;
    uint64_t incarnation;
    /* for a new peer, which may remember counters from an earlier membership */
    uint64_t first_counter;
    uint64_t parcel_counter; /* of the last parcel, to whichever node */
    struct wire_peer peers[NODES_MAX];
    struct signed_record records[NODES_MAX]; /* newest of each node, as signed; own included */
    /* this node's record as the core gave it, with any seq */
    struct record said;
    struct chain chain; /* for this node's record */
    bool is_chained;    /* `chain` is valid */
    uint64_t drops[DROP_COUNT];
    uint64_t received; /* datagrams that came, dropped or not */
    uint64_t sent;     /* datagrams made */
};

/* Copies the keyring. The incarnation and the order of the nodes must match the core_config. */
void wire_init(struct wire *wire, const struct keyring *keyring, uint64_t incarnation);
/* Replaces the keyring after a reload, and resets the state of the slots in the set `nodes`. No
 * datagram is accepted twice, and no counter is reused. */
void wire_reconfigure(struct wire *wire, const struct keyring *keyring, uint64_t nodes);
/* Forgets every key. */
void wire_wipe(struct wire *wire);

/*
 * Authenticates and decodes a datagram, [SPEC D2] to [SPEC D6]. After DROP_NONE, pass `ret` to
 * core_step() at once, because decoding depends on the core's state. Any other result is counted,
 * and leaves `ret` undefined.
 */
enum drop wire_ingress(struct wire *wire, const struct core *core, const uint8_t *bytes,
                       size_t length, struct message_in *ret);

struct datagram {
    uint16_t length;
    uint8_t bytes[DATAGRAM_MAX];
};

/* The worst case: one datagram for this node's record and the reply, one for every eight probed
 * nodes (the last also takes asks and echoes), and one per relayed record. */
#define EGRESS_DATAGRAMS_MAX (1 + NODES_MAX / MESSAGE_ABOUT_MAX + NODES_MAX)

/*
 * Makes the datagrams that carry `message` to `peer`: one, or as many as it takes (at most
 * EGRESS_DATAGRAMS_MAX); the first carries the own record or its renewal, the question and the
 * answer. Signs or renews the own record if core_record() is newer than the last one that was, and
 * signs echoes of this node always.
 * A relayed record that is not the one that the core knows is left out. Returns how many.
 */
unsigned wire_egress(struct wire *wire, const struct core *core, uint8_t peer,
                     const struct message_out *message,
                     struct datagram ret[static EGRESS_DATAGRAMS_MAX]);

/* Counter of the last will: no datagram of an incarnation comes after it [SPEC R44]. */
#define WIRE_COUNTER_WILL UINT64_MAX

/* Makes the datagram that carries the last will `record` (core_will()) to `peer` [SPEC R44]. At
 * most WIRE_WILL_MAX bytes. */
void wire_will(const struct wire *wire, const struct record *record, uint8_t peer,
               struct datagram *ret);
#define WIRE_WILL_MAX 176

/* Returns the recent loss from a peer in tenths of a percent, or -1 if there are too few
 * samples. */
int wire_loss_permille(const struct wire *wire, uint8_t peer);

/* A key probe finds out which cluster key a peer accepts and which it uses [SPEC K10]. It is an
 * ordinary question item, so every release replies to it. */
struct wire_key_probe {
    uint8_t peer;
    bool with_second; /* the MAC is made with the second key, which has to exist */
    uint64_t id;      /* of the question, not 0 */
};

/* Builds the probe. Only a peer that accepts the key replies. */
void wire_seal_key_probe(struct wire *wire, const struct wire_key_probe *probe,
                         struct datagram *ret);

/* Returns true if a datagram that wire_ingress() has accepted from `peer` used the first key. */
bool wire_is_of_first_key(const struct wire *wire, uint8_t peer, struct keyring_span datagram);

/* Returns true if `node` has signed the echo [SPEC K6]. */
bool wire_echo_is_signed(const struct keyring *keyring, uint8_t node, const struct echo *echo);

#endif
