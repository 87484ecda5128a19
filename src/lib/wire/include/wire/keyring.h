// SPDX-License-Identifier: MIT
/*
 * keyring: derives and holds all keys, [SPEC K1] to [SPEC K7]. The cluster key (two during a
 * rotation) yields an Ed25519 key per node, from which each pair of nodes derives a MAC key. No
 * other module signs, verifies or computes MACs.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/limits.h"

#define KEYRING_GENERATIONS 2 /* cluster keys accepted at a time; the first is used to send */
#define MAC_BYTES           16
#define KEY_ID_OWN          0U /* key id of a key not derived from a cluster key [SPEC K5] */

struct keyring_node {
    const char *name; /* canonical name; "" for an empty slot */
    bool has_public_key;
    uint8_t public_key[KEY_BYTES]; /* replaces the key derived from the cluster key */
};

struct keyring_config {
    const char *cluster;
    uint8_t self;
    uint8_t node_count;
    uint8_t key_count; /* 1 or 2 */
    const uint8_t (*keys)[KEY_BYTES];
    bool has_node_key;
    uint8_t node_key[KEY_BYTES]; /* Ed25519 seed of this node's own key */
    struct keyring_node nodes[NODES_MAX];
    uint64_t inherits; /* bitmask of peers whose keys keyring_inherit() will copy */
};

struct keyring {
    uint8_t self;
    uint8_t node_count;
    uint8_t generations;
    uint8_t key_id[KEYRING_GENERATIONS];
    uint32_t cluster;                        /* id of the cluster's name */
    uint64_t own_keys;                       /* bit per node that has its own key pair */
    uint64_t inherits;                       /* bit per peer whose keys are still to be inherited */
    uint32_t node_id[NODES_MAX];             /* ID_NONE: the slot is empty */
    uint8_t secret[KEYRING_GENERATIONS][64]; /* Ed25519 secret key of this node */
    uint8_t public[KEYRING_GENERATIONS][NODES_MAX][KEY_BYTES];
    uint8_t pair[KEYRING_GENERATIONS][NODES_MAX][KEY_BYTES];
    uint8_t discovery[KEYRING_GENERATIONS][KEY_BYTES]; /* for beacons; the same on all nodes */
};

struct keyring_span {
    const uint8_t *bytes;
    size_t length;
};

/* A signature for one purpose is never valid for another [SPEC K6]. */
enum keyring_purpose {
    KEYRING_RECORD,
    KEYRING_RESPONSE,
    KEYRING_PURPOSE_COUNT,
};

struct keyring_message {
    enum keyring_purpose purpose;
    struct keyring_span span; /* at most KEYRING_MESSAGE_MAX bytes */
};

#define KEYRING_MESSAGE_MAX 1400

struct keyring_signature {
    uint8_t key_id;
    uint8_t bytes[SIGNATURE_BYTES];
};

struct keyring_mac {
    uint8_t key_id;
    uint8_t bytes[MAC_BYTES];
};

/*
 * Derives all keys, and does not retain `config`. Returns -1 and wipes `keyring` if this node's
 * node_key and public key do not match or only one is set, if a public key is invalid or used by
 * two nodes, or if libsodium fails to initialize.
 */
int keyring_init(struct keyring *keyring, const struct keyring_config *config);
/* Copies the keys marked in `inherits` from `former`, which must have the same cluster keys. */
void keyring_inherit(struct keyring *keyring, const struct keyring *former);
void keyring_wipe(struct keyring *keyring);
/* Swaps the first and the second cluster key, with all derived keys. The second must exist. */
void keyring_swap(struct keyring *keyring);

/* Returns the id of a cluster key [SPEC K5]. The id is public: every datagram carries it. */
uint8_t keyring_key_id(const uint8_t key[static KEY_BYTES]);

/* Signs a message as this node, with the first key [SPEC K6]. */
void keyring_sign(const struct keyring *keyring, const struct keyring_message *message,
                  struct keyring_signature *ret);
/* Returns true if `node` has signed the message with any accepted key. */
bool keyring_verify(const struct keyring *keyring, uint8_t node,
                    const struct keyring_message *message,
                    const struct keyring_signature *signature);

/* Returns the key id for the header of a datagram to `peer`. */
uint8_t keyring_mac_key_id(const struct keyring *keyring, uint8_t peer);
/* Computes the MAC of both parts for `peer`, with the first key [SPEC K7]. */
void keyring_mac(const struct keyring *keyring, uint8_t peer,
                 const struct keyring_span parts[static 2], struct keyring_mac *ret);
/* Returns true if `peer` made the MAC with any accepted key. Compares in constant time. */
bool keyring_mac_is_good(const struct keyring *keyring, uint8_t peer,
                         const struct keyring_span parts[static 2], const struct keyring_mac *mac);

/* Computes a beacon's MAC with the discovery key [SPEC K9]. */
void keyring_beacon_mac(const struct keyring *keyring, const struct keyring_span parts[static 2],
                        uint8_t ret[static MAC_BYTES]);
bool keyring_beacon_mac_is_good(const struct keyring *keyring,
                                const struct keyring_span parts[static 2],
                                const struct keyring_mac *mac);

/* Computes the Ed25519 public key of a seed. */
void keyring_public_of_seed(const uint8_t seed[static KEY_BYTES],
                            uint8_t ret_public[static KEY_BYTES]);
