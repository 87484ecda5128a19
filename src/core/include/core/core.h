// SPDX-License-Identifier: MIT
/*
 * core: one node of the protocol in proto/SPEC.md, as a pure state machine: events in, actions out.
 * It reads no clock, allocates nothing, does no I/O and has no globals, so the daemon, the
 * simulator and the tests drive the same code.
 */
#ifndef CORE_CORE_H
#define CORE_CORE_H

#include "core/action.h"
#include "core/event.h"

struct core_node {
    uint32_t id;
    bool witness;
};

/* May an unhealthy or drained node hold a VIP that no other node can take? */
enum fail_open {
    FAIL_OPEN_DEFAULT, /* as core_config.fail_open says */
    FAIL_OPEN_YES,
    FAIL_OPEN_NO,
};

struct core_vip {
    uint32_t id;
    uint32_t addresses;     /* hash */
    uint16_t address_count; /* at least 1 */
    enum vip_mode mode;
    enum fail_open fail_open;
    bool preempt;
    bool is_disputed;     /* 1.0.0 does not take this node for a candidate [SPEC R51] */
    bool holder_wins_tie; /* against a candidate of equal priority */
    bool routed; /* it has no link: a router prefers the holder with the newest epoch [SPEC E1] */
    uint64_t preempt_delay_ns;
    uint64_t lease_ns;
    uint64_t least_ns; /* lease that must remain to add an address; 0: any */
    uint64_t announce_refresh_ns;
    uint64_t keep_connections_ns; /* after a planned move; 0: not at all */
    bool keep_only_on_drain;      /* and only for as long as the drain says */
    bool tickle;                  /* the next holder resets the clients of a dead one */
    uint8_t priority;             /* this node's, 1..255 */
    uint64_t candidates;          /* bit per node */
    uint32_t group; /* id of its name: VIPs of one group are on one node; ID_NONE: it is in none */
};

/* A check of this node [SPEC R55]. */
struct core_check {
    uint8_t rise;    /* consecutive successes that make the check ok; at least 1 */
    uint8_t fall;    /* consecutive failures that make it fail; at least 1 */
    int16_t weight;  /* added to the priority while it fails; 0: it makes the node unhealthy */
    bool is_general; /* for every VIP, and for the node as such */
    uint32_t vips;   /* else: bit per VIP that it is for */
    uint32_t id;     /* of its name, by which peers are told that it fails */
};

/*
 * Nodes, VIPs and checks are known by their slots here. A slot may be empty: all in it is zero, the
 * id (ID_NONE) and `rise` too. An empty slot is no peer and no voter, a VIP without candidates, a
 * check that passes.
 */
struct core_config {
    uint8_t self;       /* slot of nodes */
    uint8_t node_count; /* slots, the empty ones among them */
    uint8_t vip_count;  /* as above */
    bool fail_open;
    bool is_open;          /* any host that has the key may join */
    uint64_t interval_ns;  /* T */
    uint32_t config;       /* hash of what has to be the same everywhere */
    uint64_t incarnation;  /* random, not 0 */
    uint64_t seed;         /* of the core's own generator (challenges, whom to ask) */
    uint32_t epoch;        /* the highest that an earlier run knew of [SPEC E1] */
    uint64_t abstain_ns;   /* an earlier run may have promised its vote for that long [SPEC R99] */
    uint64_t lease_max_ns; /* no voter promises for longer, whatever its configuration is or was */
    struct core_node nodes[NODES_MAX];
    struct core_vip vips[VIPS_MAX];
    uint8_t check_count;
    uint64_t check_patience_ns; /* an unknown check without a result for that long has failed */
    struct core_check checks[CHECKS_MAX];
    uint64_t roles;         /* bit per check that says where its VIPs belong; it has no weight */
    uint64_t rise_at_once;  /* bit per check that one good result takes from unknown to ok */
    uint64_t swarm_look_ns; /* the maximum age of a manager's swarm report */
};

struct core; /* defined in state.h, which only the core includes */

/* Bytes and alignment of a struct core, for an owner who allocates it. */
unsigned long core_size(void);

/* Prepares `core`; it starts to say hello at `now`. The keeper must have removed every leftover
 * before [SPEC R40]. */
void core_init(struct core *core, const struct core_config *config, struct mono now);

/* The slots (a bit each) that a reload empties or refills. Everything else keeps its slot. */
struct core_reload {
    uint64_t nodes;
    uint64_t vips;
    uint64_t checks;
    bool of_members; /* discovery asked for it: only members or own addresses change */
};

/*
 * Applies a new configuration between two steps, keeping the incarnation and the state of unchanged
 * slots [SPEC R47]. Removed VIPs must have been released (EVENT_RETIRE). The timer is then due at
 * once. Incarnation, seed and epoch in `config` are ignored.
 */
void core_reconfigure(struct core *core, const struct core_config *config,
                      const struct core_reload *reload);

/* May a running node take a configuration with other voters? In mode quorum their set changes by
 * one node at a time, and only when the change before is known to be done [SPEC R103]. */
enum voters_answer {
    VOTERS_ALLOWED,
    VOTERS_CHANGING, /* the change before is not done */
    VOTERS_LAG,      /* it is done here, but not on voters that this holder needs */
    VOTERS_DIFFER,   /* a live node has neither the configuration of this one nor the next */
};
enum voters_answer core_may_change_voters(const struct core *core, const struct core_config *next);

/* Is none of these VIPs (bit each) in the kernel, as far as this node knows? */
bool core_is_free_of(const struct core *core, uint64_t vips);

/*
 * Advances the node by exactly one event at event->now, which must not be before that of the step
 * before. Cannot fail: a bad event is a bug of the caller (asserted); a bad peer was already
 * dropped by ingress. `ret` is overwritten.
 */
void core_step(struct core *core, const struct event *event, struct actions *ret);

/* Returns when to deliver the next EVENT_TIMER, or MONO_NEVER. */
struct mono core_deadline(const struct core *core);

/* Returns the earliest time for the next heartbeat. If datagrams are queued then, the caller
 * delivers EVENT_BEAT first; EVENT_TIMER requires empty sockets. */
struct mono core_beat_deadline(const struct core *core);

/* The node's own record as it has to be signed now. Valid until the next step. */
const struct record *core_record(const struct core *core);
/* The highest epoch that this node knows of, for the next run's core_config [SPEC E1]. */
uint32_t core_epoch(const struct core *core);
/* Does every other node understand that a record is renewed? [SPEC R16] */
bool core_renews(const struct core *core);

/* Makes the last will: the record that ends this incarnation. The keeper stores it, and sends it if
 * the engine crashes [SPEC R44]. */
void core_will(const struct core *core, struct record *ret);

/* Confirmed incarnation of a node, 0 if none is [SPEC R20]; it may have ended since, see below. */
uint64_t core_member_incarnation(const struct core *core, uint8_t node);
/* seq of the newest record of that incarnation, 0 if none. */
uint64_t core_member_seq(const struct core *core, uint8_t node);
/* Is that incarnation of the node one that has ended? Its datagrams are dropped [SPEC D4]. */
bool core_incarnation_is_dead(const struct core *core, uint8_t node, uint64_t incarnation);
/* Does this node wait for that echo? If not, it is dropped before its signature is checked. */
bool core_expects_echo(const struct core *core, const struct echo *echo);
/* Index of a node by its id, or NODE_NONE. */
uint8_t core_node_index(const struct core *core, uint32_t id);

#endif
