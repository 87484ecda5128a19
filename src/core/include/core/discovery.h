// SPDX-License-Identifier: MIT
/*
 * discovery: determines the members of an open cluster, and tells unlisted nodes that a closed
 * cluster refuses them [SPEC J1..J24]. It is a pure state machine that only reads the core. It
 * proposes a list of members, which the caller applies as a reload.
 */
#pragma once

#include "core/beacon.h"
#include "core/core.h"

#define DISCOVERY_SEEDS_MAX    128
#define DISCOVERY_REFUSED_MAX  4 /* refused hosts shown in status */
#define DISCOVERY_COUNTERS_MAX 128
#define DISCOVERY_SENDS_MAX    (2 + DISCOVERY_SEEDS_MAX + NODES_MAX + VIPS_MAX)
#define DISCOVERY_NOTICES_MAX  (2 * NODES_MAX)

/* The bits of a nonce that identify the seed address to which it was sent [SPEC J15]. */
#define NONCE_TAG_BITS UINT64_C(0xfffe)

/* The running configuration. */
struct discovery_config {
    bool is_open;
    bool awaits_seeds; /* seed names are still being resolved; only read at startup */
    bool may_yield;    /* this node is not in the node list, so may lose its name [SPEC J20] */
    bool has_yielded;  /* a previous run gave up the name; only read at startup */
    bool is_cloned;    /* the saved state was copied from another machine */
    uint64_t forget_after_ns;
    struct contact self;
    uint8_t peer_count;
    uint64_t listed; /* bitmask of peers whose addresses are configured */
    struct contact peers[NODES_MAX - 1];
    struct ip_address vips[VIPS_MAX]; /* the first address of each VIP */
};

/* A request or reply; discovery_beacon() turns it into beacons. */
struct discovery_send {
    uint8_t address_count; /* 0: to all hosts on this node's links */
    struct ip_address addresses[CONTACT_ADDRESSES_MAX];
    bool stays_on_link; /* must not be forwarded by a router */
    uint16_t tag;       /* added to the nonce, within NONCE_TAG_BITS */
    uint64_t reply_nonce;
    bool wants_reply;
    bool lists_members; /* include the live nodes and the tombstones */
    uint8_t refusal;
    struct ip_address name_user;
};

enum discovery_notice_kind {
    NOTICE_JOINED,
    NOTICE_MOVED,            /* the node's addresses changed */
    NOTICE_FORGOT_GONE,      /* the node was down for longer than forget_after */
    NOTICE_FORGOT_OPERATOR,  /* an operator ran `vipgossip forget` on this node */
    NOTICE_FORGOT_TOMBSTONE, /* a peer sent a tombstone for the node */
    NOTICE_FORGOT_SWARM,     /* the node was removed from the swarm */
    NOTICE_FORGOT_REPLACED,  /* a live node now has the node's address */
    NOTICE_REFUSED_OTHER,    /* this node refused `contact` */
    NOTICE_REFUSED_SELF,     /* `contact` refused this node */
};

struct discovery_notice {
    enum discovery_notice_kind kind;
    enum refusal refusal; /* for NOTICE_REFUSED_OTHER and NOTICE_REFUSED_SELF */
    struct contact contact;
};

/* The output of one step, for the caller to execute. */
struct discovery_actions {
    bool wants_members; /* reload with discovery_members(); repeated until done */
    bool has_event;     /* pass `event` to core_step() */
    struct event event;
    uint16_t send_count;
    uint16_t notice_count;
    struct discovery_send sends[DISCOVERY_SENDS_MAX];
    struct discovery_notice notices[DISCOVERY_NOTICES_MAX];
};

/* A refusal to admit a node, sent or received by this node. */
struct discovery_refusal {
    enum refusal why;     /* REFUSAL_NONE: the entry is unused */
    struct contact other; /* the host that refused, or was refused */
    uint64_t incarnation; /* the incarnation of `other` */
    struct ip_address name_user;
    struct mono since;
    struct mono last;
};

struct discovery_peer {
    struct contact contact;
    bool is_listed;
    bool is_joining; /* admitted at `seen`, and not yet confirmed alive */
    bool has_digest; /* `digest` holds the digest of its newest beacon */
    uint32_t digest;
    uint64_t incarnation;        /* its incarnation when admitted; 0 if learnt indirectly */
    struct mono seen;            /* when it was last alive */
    struct mono shown;           /* its last sign of life other than a heartbeat [SPEC J22] */
    uint8_t tests_left;          /* tests of the links after which that sign is out of date */
    struct mono duplicate_heard; /* the last beacon of a host that has given up this name */
};

/* The test of whether a node that hears no peer receives anything at all [SPEC J23]. */
struct discovery_self_test {
    uint8_t probes; /* 0: no test runs */
    struct mono since;
    struct mono next;
};

struct discovery_absence {
    struct mono test_next; /* when the links are tested for missing members; 0: none is missing */
    struct discovery_self_test self_test;
};

struct discovery_tombstone {
    uint32_t id; /* ID_NONE: the slot is free */
    struct mono expires;
};

struct discovery_counter {
    uint64_t incarnation;
    uint64_t counter;
    struct mono last_used;
};

/* The last reply to a beacon that was captured ahead of the firewall. */
struct discovery_overheard {
    uint64_t contact_hash; /* hash of the host's id and addresses */
    uint64_t incarnation;
    uint64_t counter;
    struct mono next; /* earliest time of the next beacon */
};

enum seed_state {
    SEED_SILENT,
    SEED_SELF, /* the seed is an address of this host */
    SEED_ANSWERED,
};

struct discovery_seed {
    struct ip_address address;
    uint16_t tag;
    enum seed_state state;
};

struct discovery_join {
    uint8_t count;      /* number of leading seeds that come from `join` */
    uint8_t unresolved; /* number of names that did not resolve */
    bool is_silent;     /* `join` lists other hosts, but none has replied */
    struct mono silent_since;
};

struct discovery_seeds {
    const struct ip_address *addresses;
    uint8_t count;
    uint8_t join_count; /* seeds from `join`; the rest are swarm managers */
    uint8_t unresolved;
};

/* Allocated by the caller, which may read `refusal`, `refused`, `yields`, `join` and `seeds`. */
struct discovery {
    struct discovery_refusal refusal; /* why the cluster refuses this node */
    struct discovery_refusal refused[DISCOVERY_REFUSED_MAX];
    bool yields; /* this node has given up its name to another host [SPEC J20] */
    bool may_yield;
    bool is_cloned;
    struct mono superior_heard; /* while `yields`: when a higher-ranked host was last heard */
    const struct core *core;
    bool is_open;
    uint64_t forget_after_ns;
    struct contact self;
    uint8_t peer_count;
    struct discovery_peer peers[NODES_MAX - 1];
    struct discovery_tombstone tombstones[TOMBSTONES_MAX];
    struct discovery_absence absence;
    uint8_t seed_count;
    struct discovery_seed seeds[DISCOVERY_SEEDS_MAX];
    struct discovery_join join;
    struct ip_address vips[VIPS_MAX];
    struct discovery_overheard overheard[NODES_MAX];
    struct discovery_counter counters[DISCOVERY_COUNTERS_MAX];
    uint64_t counter;         /* counter of this node's last beacon */
    uint64_t key[2];          /* secret from which nonces are derived */
    struct mono reply_budget; /* token bucket for the rate of replies */
    uint32_t digest;          /* hash of the member list after the last step */
    uint64_t span_ns;         /* interval between the next two rounds */
    struct mono round_next;
    struct mono slow_next;
    struct mono searches_until; /* every round is broadcast until then */
    uint8_t turn;               /* index of the first peer of the next sample */
    struct mono batch_until;    /* membership changes are batched until then */
    uint64_t configured;        /* hash of the members in the running configuration */
    struct mono wants_next;     /* earliest time to request a reload */
    bool awaits_seeds;
    bool waits; /* this and `barred` are the values last sent to the core */
    bool barred;
    struct mono waits_until;
    struct mono now; /* time of the current step */
    struct discovery_actions *actions;
};

enum discovery_event_type {
    DISCOVERY_TIMER,     /* due at discovery_deadline(), and at least once a second */
    DISCOVERY_BEACON,    /* an authenticated, well-formed beacon arrived */
    DISCOVERY_OVERHEARD, /* a valid beacon was captured ahead of the firewall */
    DISCOVERY_CONFIGURE, /* apply a reload, after core_reconfigure() */
    DISCOVERY_LINK,      /* a link came back up */
    DISCOVERY_SEEDS,     /* replaces the list of seeds */
    DISCOVERY_SWARM,     /* a report from the local Docker engine */
    DISCOVERY_FORGET,    /* remove a node; check discovery_may_forget() first */
    DISCOVERY_RECALL,    /* restore a saved tombstone at startup */
};

/* The caller owns the data that an event points to. */
struct discovery_event {
    enum discovery_event_type type;
    struct mono now;
    union {
        const struct beacon *beacon;
        const struct discovery_config *config;
        struct discovery_seeds seeds;
        struct {
            uint64_t own;
            const uint64_t *keys; /* the keys of all nodes in the swarm */
            uint32_t count;       /* 0: the nodes are unknown */
        } swarm;
        uint32_t forget;
        struct tombstone recall;
    };
};

/* Initialises `discovery` right after core_init(). The core must outlive it. The first
 * DISCOVERY_TIMER is due at once, and must precede the core's first event. */
void discovery_init(struct discovery *discovery, const struct core *core,
                    const struct discovery_config *config, struct mono now);

/* Processes one event and overwrites `ret`. event->now must not decrease between calls. */
void discovery_step(struct discovery *discovery, const struct discovery_event *event,
                    struct discovery_actions *ret);

/* Returns when DISCOVERY_TIMER is due, or MONO_NEVER if the one-second timer is enough. */
struct mono discovery_deadline(const struct discovery *discovery);

/* Builds the next beacon of `send`. `*position` must be 0 for the first call. Returns false when no
 * beacons are left. */
bool discovery_beacon(struct discovery *discovery, const struct discovery_send *send,
                      unsigned *position, struct beacon *ret);

/* Lists the peers that joined through discovery, and returns their number. */
unsigned discovery_members(const struct discovery *discovery,
                           struct contact ret[static NODES_MAX - 1]);

/* Lists the recently forgotten nodes, and returns their number. */
uint8_t discovery_tombstones(const struct discovery *discovery,
                             struct tombstone ret[static TOMBSTONES_MAX]);

enum forget_answer {
    FORGET_ALLOWED,
    FORGET_CLOSED,
    FORGET_UNKNOWN,
    FORGET_LISTED,
    FORGET_ALIVE,
    FORGET_UNHEARD, /* the node runs, although its heartbeats do not arrive */
};
enum forget_answer discovery_may_forget(const struct discovery *discovery, uint32_t id);
