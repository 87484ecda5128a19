// SPDX-License-Identifier: MIT
/*
 * discovery: decides which nodes an open cluster has, and tells an unlisted node of a closed one so
 * [SPEC J1..J16]. A pure state machine beside the core, which it only reads. It changes no
 * configuration: it asks for a list of members, and the caller applies that as a reload.
 */
#ifndef CORE_DISCOVERY_H
#define CORE_DISCOVERY_H

#include "core/beacon.h"
#include "core/core.h"

#define DISCOVERY_SEEDS_MAX    128
#define DISCOVERY_REFUSED_MAX  4 /* refused hosts shown in status */
#define DISCOVERY_COUNTERS_MAX 128
#define DISCOVERY_SENDS_MAX    (2 + DISCOVERY_SEEDS_MAX + NODES_MAX + VIPS_MAX)
#define DISCOVERY_NEWS_MAX     (2 * NODES_MAX)

/* The bits of a nonce that say to which seed it was sent [SPEC J15]. */
#define NONCE_TAG_BITS UINT64_C(0xfffe)

/* The running configuration. */
struct discovery_config {
    bool is_open;
    bool awaits_seeds; /* names are being resolved; counts at the start only */
    bool may_yield;    /* this node joins by itself, and may lose its name [SPEC J20] */
    bool has_yielded;  /* in an earlier run; counts at the start only */
    bool is_copy;      /* its stored state is another machine's */
    uint64_t forget_after_ns;
    struct contact self;
    uint8_t peer_count;
    uint64_t listed; /* bit per peer whose addresses the configuration gives */
    struct contact peers[NODES_MAX - 1];
    struct ip_address vips[VIPS_MAX]; /* the first address of each */
};

/* A request or reply; discovery_beacon() turns it into beacons. */
struct discovery_send {
    uint8_t address_count; /* 0: to all hosts on this node's links */
    struct ip_address addresses[CONTACT_ADDRESSES_MAX];
    bool stays_on_link; /* no router may forward it */
    uint16_t tag;       /* for the nonce, within NONCE_TAG_BITS */
    uint64_t echo;
    bool asks;
    bool lists; /* with the live nodes and the tombstones */
    uint8_t refusal;
    struct ip_address name_user;
};

enum discovery_news_kind {
    NEWS_JOINED,
    NEWS_MOVED,           /* has other addresses */
    NEWS_FORGOT_GONE,     /* after forget_after */
    NEWS_FORGOT_ORDER,    /* `vipgossip forget` on this node */
    NEWS_FORGOT_TOLD,     /* another node has forgotten it */
    NEWS_FORGOT_SWARM,    /* removed from the swarm */
    NEWS_FORGOT_REPLACED, /* a live node has its address */
    NEWS_REFUSED_OTHER,   /* this node refused `contact` */
    NEWS_REFUSED_SELF,    /* `contact` refused this node */
};

struct discovery_news {
    enum discovery_news_kind kind;
    enum refusal refusal; /* of the last two kinds */
    struct contact contact;
};

/* What a step asks of the caller. */
struct discovery_actions {
    bool wants_members; /* configure discovery_members(); it is asked again until that is done */
    bool has_event;     /* give `event` to the core */
    struct event event;
    uint16_t send_count;
    uint16_t news_count;
    struct discovery_send sends[DISCOVERY_SENDS_MAX];
    struct discovery_news news[DISCOVERY_NEWS_MAX];
};

/* A refusal, given or received. */
struct discovery_refusal {
    enum refusal why;     /* REFUSAL_NONE: there is none */
    struct contact other; /* the host on the other side */
    uint64_t incarnation; /* of that host */
    struct ip_address name_user;
    struct mono since;
    struct mono last;
};

struct discovery_peer {
    struct contact contact;
    bool is_listed;
    bool is_joining; /* admitted at `seen`, and not alive since */
    bool has_digest; /* of its newest beacon */
    uint32_t digest;
    uint64_t incarnation; /* as admitted; 0: learnt from another node */
    struct mono seen;     /* when it was last alive */
};

struct discovery_grave {
    uint32_t id; /* ID_NONE: free */
    struct mono expires;
};

struct discovery_counter {
    uint64_t incarnation;
    uint64_t counter;
    struct mono used;
};

/* The last call to a host whose beacon was overheard. */
struct discovery_overheard {
    uint64_t place; /* hash of its id and addresses */
    uint64_t incarnation;
    uint64_t counter;
    struct mono next; /* earliest time of the next beacon */
};

enum seed_state {
    SEED_SILENT,
    SEED_SELF, /* an address of this host */
    SEED_ANSWERED,
};

struct discovery_seed {
    struct ip_address address;
    uint16_t tag;
    enum seed_state state;
};

struct discovery_join {
    uint8_t count;      /* of the seeds, from the first on, that `join` gives */
    uint8_t unresolved; /* names without an address */
    bool is_silent;     /* it names other hosts, and none of them has answered */
    struct mono silent_since;
};

struct discovery_seeds {
    const struct ip_address *addresses;
    uint8_t count;
    uint8_t join_count; /* the rest are managers of the swarm */
    uint8_t unresolved;
};

/* The caller allocates it, and may read the two kinds of refusals, `join` and the seeds. */
struct discovery {
    struct discovery_refusal refusal; /* of this node */
    struct discovery_refusal refused[DISCOVERY_REFUSED_MAX];
    bool yields; /* the name is another host's; the caller may read this too [SPEC J20] */
    bool may_yield;
    bool is_copy;
    struct mono accompanied; /* while yielding: when a preferred host was last heard */
    const struct core *core;
    bool is_open;
    uint64_t forget_after_ns;
    struct contact self;
    uint8_t peer_count;
    struct discovery_peer peers[NODES_MAX - 1];
    struct discovery_grave graves[TOMBSTONES_MAX];
    uint8_t seed_count;
    struct discovery_seed seeds[DISCOVERY_SEEDS_MAX];
    struct discovery_join join;
    struct ip_address vips[VIPS_MAX];
    struct discovery_overheard overheard[NODES_MAX];
    struct discovery_counter counters[DISCOVERY_COUNTERS_MAX];
    uint64_t counter;         /* of this node's last beacon */
    uint64_t key[2];          /* makes the nonces */
    struct mono replies_paid; /* token bucket for the rate of replies */
    uint32_t digest;          /* at the last step */
    uint64_t span_ns;         /* until the round after the next */
    struct mono round_next;
    struct mono slow_next;
    struct mono searches_until; /* every round is broadcast until then */
    uint8_t turn;               /* the peer with which the next sample of peers begins */
    struct mono batch_until;    /* changes of the members are collected until then */
    uint64_t configured;        /* hash of the members in the running configuration */
    struct mono wants_next;     /* earliest time to request a reload */
    bool awaits_seeds;
    bool waits;  /* as the core was told */
    bool barred; /* as above */
    struct mono waits_until;
    struct mono now;                   /* of the running step */
    struct discovery_actions *actions; /* as above */
};

enum discovery_event_type {
    DISCOVERY_TIMER,     /* at discovery_deadline(), and at least once a second */
    DISCOVERY_BEACON,    /* authentic and well formed */
    DISCOVERY_OVERHEARD, /* such a beacon, seen before the host's firewall */
    DISCOVERY_CONFIGURE, /* after core_reconfigure() */
    DISCOVERY_LINK,      /* a link came back: look again */
    DISCOVERY_SEEDS,     /* all addresses to call */
    DISCOVERY_SWARM,     /* what this node's Docker engine says */
    DISCOVERY_FORGET,    /* a node for which discovery_may_forget() allows it */
    DISCOVERY_RECALL,    /* a tombstone of an earlier run, at the start */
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
            const uint64_t *keys; /* of all nodes of the swarm */
            uint32_t count;       /* 0: not known */
        } swarm;
        uint32_t forget;
        struct tombstone recall;
    };
};

/*
 * Prepares `discovery` for a core that has just been initialised and outlives it. The first
 * DISCOVERY_TIMER is due at once, and has to come before the core's first event.
 */
void discovery_init(struct discovery *discovery, const struct core *core,
                    const struct discovery_config *config, struct mono now);

/* Advances by one event, whose time is not before that of the last. Overwrites `ret`. */
void discovery_step(struct discovery *discovery, const struct discovery_event *event,
                    struct discovery_actions *ret);

/* Returns MONO_NEVER if the one-second timer is enough. */
struct mono discovery_deadline(const struct discovery *discovery);

/*
 * Makes the next beacon of `send`. `*position` is 0 before the first. Returns false, and makes
 * none, after the last.
 */
bool discovery_beacon(struct discovery *discovery, const struct discovery_send *send,
                      unsigned *position, struct beacon *ret);

/* The peers that joined by themselves, as they are to be configured. Returns how many. */
unsigned discovery_members(const struct discovery *discovery,
                           struct contact ret[static NODES_MAX - 1]);

/* The nodes that were forgotten lately. Returns how many. */
uint8_t discovery_tombstones(const struct discovery *discovery,
                             struct tombstone ret[static TOMBSTONES_MAX]);

enum forget_answer {
    FORGET_ALLOWED,
    FORGET_CLOSED,
    FORGET_UNKNOWN,
    FORGET_LISTED,
    FORGET_ALIVE,
};
enum forget_answer discovery_may_forget(const struct discovery *discovery, uint32_t id);

#endif
