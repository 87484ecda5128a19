// SPDX-License-Identifier: MIT
/*
 * wire: converts between datagrams and the core's types. Whatever ingress accepts is authentic,
 * well formed, bounded and fresh. A dropped datagram changes only counters.
 */
#pragma once

#include "core/core.h"
#include "wire/keyring.h"

#define DATAGRAM_MAX    1400
#define DATAGRAM_HEADER 48 /* bytes [SPEC D1] */
/* Maximum size of an encoded record without its signature, which leaves room for a probe and a
 * reply in the same datagram [SPEC F6].  */
#define RECORD_MAX 1214

/* Is the encoded record within RECORD_MAX? For core_config.record_fits. */
bool wire_record_fits(const struct record *record);

/* Reasons for a drop, in the order of the checks. These are metric labels: never change one. */
#define DROPS(X)                                       \
    X(NONE, "none")                                    \
    X(TOO_SHORT, "too_short")                          \
    X(TOO_LONG, "too_long")                            \
    X(MAGIC, "magic")                                  \
    X(VERSION, "version")                              \
    X(CLUSTER, "unknown_cluster")                      \
    X(REFLECTED, "reflected")                          \
    X(SENDER, "unknown_sender")                        \
    X(RECEIVER, "wrong_receiver")                      \
    X(MAC, "mac")                                      \
    X(DEAD_INCARNATION, "dead_incarnation")            \
    X(REPLAYED, "replayed")                            \
    X(MALFORMED, "malformed")                          \
    /* these drop one item, not the whole datagram */  \
    X(ECHO_UNASKED, "echo_unasked")                    \
    X(ECHO_SIGNATURE, "echo_signature")                \
    X(RECORD_NODE, "record_unknown_node")              \
    X(RECORD_UNCONFIRMED, "record_unconfirmed_sender") \
    X(RECORD_OLD, "record_known")                      \
    X(RECORD_DEAD, "record_dead_incarnation")          \
    X(RECORD_SIGNATURE, "record_signature")            \
    X(RECORD_MISSING, "record_missing")

enum drop {
#define X(name, text) DROP_##name,
    DROPS(X)
#undef X
    DROP_COUNT,
};

/* Returns the metric label of a drop reason. */
const char *drop_name(enum drop drop);

/* Replay window of one incarnation of one sender, after RFC 6479 [SPEC D5]. */
struct replay_window {
    uint64_t incarnation;  /* 0: empty */
    uint64_t newest;       /* highest counter received; 0: none */
    uint64_t first;        /* lowest counter received */
    uint64_t seen;         /* bit n: counter newest - n was seen */
    uint32_t expired;      /* counters that recently left the window */
    uint32_t expired_lost; /* how many of those were never received */
};

/* The replay windows of one sender. */
struct replay_windows {
    struct replay_window confirmed; /* for the incarnation that the core has confirmed */
    struct replay_window tentative; /* for an incarnation that is not confirmed yet */
    struct replay_window ended;     /* for the previously confirmed incarnation */
};

/* Renewals per signature. The step count is encoded in one byte. */
#define CHAIN_STEPS 255

/* The tokens that renew this node's record; the first is the anchor [SPEC K8]. */
struct chain {
    uint8_t tokens[CHAIN_STEPS + 1][TOKEN_BYTES];
};

struct signed_record {
    uint64_t incarnation;   /* 0: empty */
    uint64_t seq;           /* includes the renewal's steps */
    struct renewal renewal; /* the newest renewal; with 0 steps, the anchor */
    struct keyring_signature signature;
    uint16_t length; /* bytes used in `bytes` */
    uint8_t bytes[RECORD_MAX];
};

/* A record inside a datagram, as its author signed it. */
struct item_record {
    struct keyring_signature signature;
    struct keyring_span span; /* points into the datagram */
};

struct wire_peer {
    struct replay_windows windows;
    struct replay_window parcels;
    uint64_t counter;          /* counter of the next datagram to this peer */
    uint64_t mac_failures;     /* datagrams with this peer as sender and a bad MAC */
    uint64_t cluster_failures; /* datagrams with this peer as sender and a wrong cluster */
    uint64_t sent_seq;         /* seq of the last record sent to this peer in full */
    uint64_t sent_incarnation; /* the peer's incarnation at that time */
    uint8_t sent_times;        /* how often that record was sent; saturates */
    uint64_t ended;            /* fresh datagrams from an ended incarnation (a duplicate node) */
};

struct wire {
    struct keyring keyring;
    uint64_t incarnation;
    /* The first counter for a new peer, which may remember counters if it was a member before. */
    uint64_t first_counter;
    uint64_t parcel_counter; /* counter of the last parcel; shared by all peers */
    struct wire_peer peers[NODES_MAX];
    struct signed_record records[NODES_MAX]; /* each node's newest record, as signed */
    /* The last record that the core produced, to detect whether more than its seq has changed. */
    struct record last_record;
    struct chain chain; /* renews this node's record */
    bool is_chained;    /* `chain` is valid */
    uint64_t drops[DROP_COUNT];
    uint64_t received; /* datagrams received, including dropped ones */
    uint64_t sent;     /* datagrams built */
};

/* Copies the keyring. The incarnation and the order of the nodes must match the core_config. */
void wire_init(struct wire *wire, const struct keyring *keyring, uint64_t incarnation);
/* Replaces the keyring after a reload, and resets the state of the slots in the set `nodes`. No
 * datagram is accepted twice, and no counter is reused. */
void wire_reconfigure(struct wire *wire, const struct keyring *keyring, uint64_t nodes);
/* Erases all keys. */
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

/* The header of a datagram [SPEC D1]. */
struct header {
    uint32_t cluster;
    uint32_t sender;
    uint32_t receiver;
    uint64_t incarnation;
    uint64_t counter;
    struct keyring_mac mac;
    bool is_parcel; /* a parcel has opaque contents instead of items [SPEC C1] */
};

/* The worst case: one datagram for this node's record and the reply, one for every eight probed
 * nodes (the last also takes the challenges and their responses), and one per relayed record. */
#define EGRESS_DATAGRAMS_MAX (1 + NODES_MAX / MESSAGE_ABOUT_MAX + NODES_MAX)

/*
 * Builds the datagrams that carry `message` to `peer`, and returns their number. The first one has
 * this node's record or its renewal. Signs the record if it has changed, and this node's responses
 * to challenges. Omits a relayed record unless the stored copy is the one that the core knows.
 */
unsigned wire_egress(struct wire *wire, const struct core *core, uint8_t peer,
                     const struct message_out *message,
                     struct datagram ret[static EGRESS_DATAGRAMS_MAX]);

/* The counter of a last will, which is the final datagram of its incarnation [SPEC R44]. */
#define WIRE_COUNTER_WILL UINT64_MAX

/* Builds the datagram, of at most WIRE_WILL_MAX bytes, for a record from core_will() [SPEC R44]. */
void wire_will(const struct wire *wire, const struct record *record, uint8_t peer,
               struct datagram *ret);
#define WIRE_WILL_MAX 176

/* Returns the recent loss from a peer in tenths of a percent, or -1 if it is not known yet. */
int wire_loss_permille(const struct wire *wire, uint8_t peer);

/* A key probe finds out which cluster key a peer accepts and which it uses [SPEC K10]. It is an
 * ordinary probe, so every release replies to it. */
struct wire_key_probe {
    uint8_t peer;
    bool with_second; /* use the second key, which must exist */
    uint64_t id;      /* probe id; must not be 0 */
};

/* Builds the probe. Only a peer that accepts the key replies. */
void wire_seal_key_probe(struct wire *wire, const struct wire_key_probe *probe,
                         struct datagram *ret);

/* Returns true if a datagram that wire_ingress() has accepted from `peer` used the first key. */
bool wire_used_first_key(const struct wire *wire, uint8_t peer, struct keyring_span datagram);

/* Returns true if `node` has signed this response to a challenge [SPEC K6]. */
bool wire_response_is_signed(const struct keyring *keyring, uint8_t node,
                             const struct response *response);
