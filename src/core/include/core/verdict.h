// SPDX-License-Identifier: MIT
/*
 * verdict: whether clients are served on a VIP, and why not. Status, the page, the metrics, the
 * history and the messages all read this one answer. No decision depends on it.
 */
#pragma once

#include "core/core.h"

enum verdict {
    VERDICT_UNKNOWN, /* this node cannot tell */
    VERDICT_SERVED,
    VERDICT_UNPROTECTED, /* served, but the next failure is an outage */
    VERDICT_DOWN,
    VERDICT_UNUSED, /* a free pool address */
    VERDICT_COUNT,
};

/* The causes, with the stable codes that docs/reference/STATUS.md explains. */
#define VERDICT_CAUSES(X)                                                    \
    X(NONE, "served")                                                        \
    /* Why a candidate cannot serve. The first that applies is the cause. */ \
    X(SECOND_PRIMARY, "second_primary")                                      \
    X(NO_ROLE, "no_role")                                                    \
    X(NO_CONTAINER, "no_container")                                          \
    X(FAULT, "fault")                                                        \
    X(CUT_OFF, "cut_off")                                                    \
    X(UNHEALTHY, "unhealthy")                                                \
    X(NOT_READY, "not_ready")                                                \
    X(NODE_LOST, "node_lost")                                                \
    X(NODE_STOPPED, "node_stopped")                                          \
    X(STARTUP_DELAY, "startup_delay")                                        \
    X(DRAINED, "drained")                                                    \
    /* Faults of the VIP as a whole. */                                      \
    X(NO_CANDIDATE, "no_candidate")                                          \
    X(NO_QUORUM, "no_quorum")                                                \
    X(NO_HOLDER, "no_holder")                                                \
    X(SPLIT_BRAIN, "split_brain")                                            \
    X(ADDRESS_CONFLICT, "address_conflict")                                  \
    X(MOVE_FAILED, "move_failed")                                            \
    X(SERVICE_FAILED, "service_failed")                                      \
    X(UNCONFIRMED, "unconfirmed")                                            \
    X(INTERFACE, "interface")                                                \
    X(UNREACHABLE, "unreachable")                                            \
    /* Why this node cannot tell. */                                         \
    X(STARTING, "starting")                                                  \
    X(CONTAINER_STARTING, "container_starting")                              \
    X(ISOLATED, "isolated")                                                  \
    X(HOLDER_UNHEARD, "holder_unheard")                                      \
    X(LINK_UNTESTED, "link_untested")                                        \
    X(OTHER_ADDRESSES, "other_addresses")                                    \
    X(ADDED_LOCALLY, "added_locally")                                        \
    X(MIGRATING, "migrating")                                                \
    X(NOT_REQUESTED, "not_requested")

enum verdict_cause {
#define X(name, code) CAUSE_##name,
    VERDICT_CAUSES(X)
#undef X
    CAUSE_COUNT,
};

/* What the verdict needs to know, and only the engine does. */
struct verdict_facts {
    bool is_wanted;        /* pool address: a service should have it, even without a container */
    bool is_starting;      /* pool address: a container that requests it is not ready yet */
    bool is_removed;       /* pool address: its service no longer has to run, says a manager */
    bool service_failed;   /* the VIP's `service` has failed on this node */
    bool link_failed;      /* the VIP's interface on this node is unusable */
    bool is_migrating;     /* `vipgossip migrate` is under way, so keepalived may serve the VIP */
    bool needs_no_standby; /* the configuration requires no standby, as with min_nodes = 1 */
    bool allows_update;    /* the result of verdict_allows_update() */
    /* When the previous verdict began, or MONO_NEVER if it says that clients are served. */
    struct mono unserved_since;
};

/* The state of a VIP at one instant. */
struct finding {
    enum verdict value;
    enum verdict_cause cause;
    bool is_intended;            /* unprotected by design, or at an operator's request */
    bool may_pass;               /* a move, a start or a probe is under way, which may end it */
    uint8_t holder;              /* or NODE_NONE */
    uint64_t nodes[CAUSE_COUNT]; /* bitmask of the nodes to which each cause applies */
};

/* A finding that has lasted. Start with verdict_initial(). */
struct verdict_state {
    enum verdict value;
    enum verdict_cause cause;
    bool is_intended;
    struct mono since;
    enum verdict pending; /* a worse finding that has not lasted yet, if `due` is set */
    struct mono pending_since;
    struct mono due; /* when that becomes the verdict, or MONO_NEVER */
    /* Until then, a rolling update may explain why no standby has the role; otherwise 0. */
    struct mono update_ends;
};

/* Judges the VIP from what the core knows at `now`. */
struct finding verdict_find(const struct core *core, uint8_t vip, const struct verdict_facts *facts,
                            struct mono now);

/* Did several peers, the last ones, fall silent together? One fault here is then likelier. */
bool verdict_lost_all_at_once(const struct core *core);

struct verdict_state verdict_initial(struct mono now);

/* Makes the finding the verdict: a better one at once, and a worse one once it has outlasted an
 * ordinary move. Returns whether it did. */
bool verdict_settle(struct verdict_state *state, const struct finding *finding,
                    uint64_t interval_ns, struct mono now);

/* Returns true if a standby has the role, or had it so recently that a rolling update may be under
 * way. */
bool verdict_allows_update(const struct verdict_state *state, struct mono now);

/* Returns true if the VIP follows a global Swarm service, and this node is a candidate that has a
 * task of it, or for which one `is_due`. A drained or paused node gets none. */
bool verdict_expects_own_task(const struct core *core, uint8_t vip, bool is_due);

/* Returns when to judge again although nothing changes, or MONO_NEVER. */
struct mono verdict_deadline(const struct verdict_state *state, struct mono now);

/* Returns "served", "unprotected", "down", "unused" or "unknown". */
const char *verdict_name(enum verdict verdict);
const char *verdict_cause_code(enum verdict_cause cause);

static inline bool verdict_serves(enum verdict verdict)
{
    return verdict == VERDICT_SERVED || verdict == VERDICT_UNPROTECTED;
}

static inline bool verdict_misses_standby(const struct verdict_state *state)
{
    return state->value == VERDICT_UNPROTECTED && !state->is_intended;
}
