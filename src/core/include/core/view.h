// SPDX-License-Identifier: MIT
/*
 * view: what the core knows, for `vipgossip status`. Reading changes nothing.
 */
#ifndef CORE_VIEW_H
#define CORE_VIEW_H

#include "core/core.h"

#define VIEW_UNKNOWN_NS UINT64_MAX

struct vip_view {
    enum vip_state state; /* on this node */
    uint8_t holder;       /* node index or NODE_NONE; this node included */
    uint64_t holders;     /* bit per live node that says it holds: more than one is a conflict */
    uint64_t faults;      /* bit per live node that is in fault on it */
    uint8_t next;         /* who takes it if the holder goes, or NODE_NONE */
    uint64_t since_ns;    /* how long this node has known this holder, or that there is none */
    enum reason reason;   /* of the last change of this node's state or of the holder */
    int32_t error;        /* errno behind a fault */
    bool in_kernel;       /* the kernel has confirmed the addresses on this node */
    bool may_be_there;    /* or an addition or removal is pending */
    bool lingers;         /* they may outlive their deadlines by SOLE_NS [SPEC R48] */
    uint8_t votes_needed;
    uint8_t votes_granted;
    uint64_t former_voters; /* mode quorum: bit per configured node that was a voter before a change
                             * which is not done; a majority of those is needed too */
    uint8_t former_needed;  /* 0: no change is going on */
    uint64_t lease_ns;      /* what is left of the lease, 0 in mode available */
    bool sees_majority; /* mode quorum: this node and a majority of the voters hear each other */
    uint8_t tier;       /* of the holder: 0 healthy, 1 unhealthy, 2 drained */
    uint32_t foreign_removals;
    bool ever_held;   /* by any node since this one started; else a claim begins with probes */
    bool in_conflict; /* a host outside the cluster uses the address */
    uint8_t conflict_mac[6];
    uint8_t conflict_node;   /* whose MAC that is, of those that do not live; NODE_NONE: nobody's */
    bool conflict_is_router; /* that host is this node's default gateway */
    uint32_t conflict_count; /* of its frames that this node saw, at least 1 */
    uint64_t conflict_last_ns; /* since the last sign of it, here or at another node */
    uint64_t verified;         /* bit per live standby whose probes the holder answers */
    uint64_t verified_ns;      /* since a standby verified the present holder; 0: one does;
                                  VIEW_UNKNOWN_NS: none ever has */
    uint64_t unverified;       /* whose probes it does not answer; a new standby is in neither */
    enum assigned assigned;    /* as the holder says */
    uint16_t kept;      /* connections that this node serves, though it does not hold the VIP */
    bool kept_counting; /* the first count is not there yet: `kept` is 0, and says nothing */
    uint64_t kept_ns;   /* time left for serving them */
    uint16_t kept_by[NODES_MAX];       /* the same count for each other node */
    int32_t kept_error;                /* errno: this host cannot do it */
    uint8_t kept_obstacles[NODES_MAX]; /* enum kept_obstacle */
    bool answered; /* start-up: another host answers for it while no peer is heard */
    uint8_t answered_mac[6];
};

/* Live candidates other than the holder. In mode quorum there are none if the voters would lose
 * their majority with the holder. */
struct standby_view {
    uint64_t ready;   /* healthy, not drained, and able to take the VIP now */
    uint64_t excused; /* not ready for a known reason: unhealthy, drained, in fault, or a role */
};

struct node_view {
    enum member_state state;
    uint64_t incarnation;   /* 0: none */
    uint64_t last_heard_ns; /* age of the newest record; VIEW_UNKNOWN_NS: never */
    uint64_t rtt_ns;        /* smoothed; VIEW_UNKNOWN_NS: not measured */
    bool direct;            /* heard directly of late */
    uint8_t via;            /* the relay of its newest record, NODE_NONE if that came directly */
    bool hears_me;          /* by its record */
    bool config_same;
    bool crashed;     /* it ended without a clean shutdown: its last record is its last will */
    uint8_t swarm_by; /* manager that tells its swarm availability, or NODE_NONE */
    const struct record *record; /* newest, NULL: none; own for self */
};

struct check_view {
    enum check_state state;
    uint64_t since_ns; /* how long it has been so */
    bool has_result;   /* since the start; if not, a failure is a timeout */
    /* consecutive results that contradict the state; successes while it is unknown */
    uint8_t streak;
};

struct core_counters {
    uint64_t takeovers; /* times this node came to hold a VIP */
    uint64_t handovers; /* of these, handed over by a live holder */
    uint64_t suspicions;
    uint64_t deaths;
    uint64_t lateness_max_ns; /* how late EVENT_TIMER or EVENT_BEAT came at worst */
    uint64_t stalls;          /* times it was later than T/2 */
    uint64_t conflicts;       /* hosts outside the cluster that began to use a VIP */
};

void core_view_vip(const struct core *core, uint8_t vip, struct mono now, struct vip_view *ret);
struct standby_view core_view_standbys(const struct core *core, uint8_t vip);
void core_view_node(const struct core *core, uint8_t node, struct mono now, struct node_view *ret);
void core_view_check(const struct core *core, uint8_t check, struct mono now,
                     struct check_view *ret);
const struct core_counters *core_counters(const struct core *core);
/* Have two managers reported different swarms for a minute? Returns them in `ret` [SPEC R59]. */
bool core_swarm_is_split(const struct core *core, struct mono now, uint8_t ret[static 2]);
/* Live nodes on whose host another program has the VIP: bit each. */
uint64_t core_view_taken(const struct core *core, uint8_t vip);
/* Live nodes that hold the VIP only as a last resort, because its addresses differ there [SPEC
 * R39]: bit each. A node that is one of them sees no other. The holder counts if its addresses are
 * not this node's. */
uint64_t core_view_dissenters(const struct core *core, uint8_t vip);
/* Does this node neither hold nor claim any VIP? */
bool core_is_idle(const struct core *core);
/* Has the clean shutdown begun? */
bool core_is_stopping(const struct core *core);
/* Still saying hello, no claim yet? */
bool core_is_starting(const struct core *core);
/* How long this node, as a voter, still abstains after a restart [SPEC R99]; 0: it votes, or no VIP
 * is in mode quorum. */
uint64_t core_abstains_ns(const struct core *core);
/* Like core_is_starting(), but also true during the VIP's own hello [SPEC R40]. */
bool core_is_in_hello(const struct core *core, uint8_t vip);

#endif
