// SPDX-License-Identifier: MIT
/*
 * beacon: the datagram by which nodes find each other [SPEC J1]. Every host that has the cluster
 * key can check it, whether or not it knows the sender.
 */
#pragma once

#include "common/cluster.h"

#include <stdint.h>

#define CONTACT_NAME_MAX      NAME_LENGTH_MAX
#define CONTACT_ADDRESSES_MAX NODE_ADDRESSES_MAX
#define BEACON_CONTACTS_MAX   32
#define BEACON_CONTACTS_BYTES 900 /* space for contacts in one datagram */

/* An address in network byte order. Bytes beyond `length` are zero. */
struct ip_address {
    uint8_t length; /* 4 or 16; 0: none */
    uint8_t bytes[16];
};

/* A node's identity and addresses. Unused bytes are zero. */
struct contact {
    uint64_t swarm_key; /* hash of its last Docker Swarm NodeID [SPEC F7]; 0: none */
    uint32_t id;        /* name_id() of `name`, or ID_NONE */
    char name[CONTACT_NAME_MAX + 1];
    uint8_t priority;
    uint8_t address_count;
    struct ip_address addresses[CONTACT_ADDRESSES_MAX];
};

/* Records that a node was removed from the cluster. */
struct tombstone {
    uint32_t id;
    uint32_t age_s;
};

/* Why a node does not admit another. The numbers are part of the protocol. */
enum refusal : uint8_t {
    REFUSAL_NONE,
    REFUSAL_UNLISTED, /* the cluster is closed and does not list the node */
    REFUSAL_FULL,     /* the cluster already has NODES_MAX nodes */
    REFUSAL_NAME,     /* a running node has that name */
    REFUSAL_COUNT,
};

/* Returns "none", "unlisted", "full" or "name". */
const char *refusal_name(enum refusal refusal);

enum beacon_flag {
    BEACON_WANTS_REPLY = 1U << 0, /* the sender wants a reply */
    BEACON_ESTABLISHED = 1U << 1, /* the sender holds a VIP or has a live peer */
    BEACON_YIELDS = 1U << 2,      /* the sender has given up its name; do not admit it */
};

struct beacon {
    struct contact sender;
    uint64_t incarnation;
    uint64_t counter;     /* incremented for each beacon of this incarnation */
    uint64_t nonce;       /* random value that the reply must repeat */
    uint64_t reply_nonce; /* the nonce of the beacon that this one replies to; 0: none */
    uint32_t digest;      /* hash of the sender's live nodes, their addresses, and tombstones */
    uint8_t flags;        /* enum beacon_flag */
    enum refusal refusal; /* why the sender refuses the receiver */
    struct ip_address name_user; /* REFUSAL_NAME: address of the host with that name */
    uint8_t contact_count;
    uint8_t tombstone_count;
    struct contact contacts[BEACON_CONTACTS_MAX]; /* the sender's live peers */
    struct tombstone tombstones[TOMBSTONES_MAX];
};

/* Returns the maximum encoded size of `contact`. */
unsigned beacon_contact_bytes(const struct contact *contact);
