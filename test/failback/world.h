// SPDX-License-Identifier: MIT
/* world: a simulated cluster with one spelling, what can happen to it, and what its clients see. */
#ifndef FAILBACK_WORLD_H
#define FAILBACK_WORLD_H

#include "cluster.h"
#include "setup.h"

enum kind : uint8_t {
    /* These last until a later step ends them. */
    KIND_STOP,
    KIND_KILL,
    KIND_CRASH,
    KIND_FREEZE,  /* of the daemon */
    KIND_SUSPEND, /* of the host */
    KIND_STALL,   /* of the engine */
    KIND_DOWN,    /* the link */
    KIND_CUT,     /* the switch port passes nothing */
    KIND_FAIL,    /* the service's check */
    KIND_WEIGH,   /* the check with a weight fails */
    KIND_DRAIN,
    KIND_DEMOTE, /* the role check fails; its end is a promotion */
    /* These have no end. */
    KIND_TAKE,
    KIND_RELEASE,
    KIND_RELOAD,
    KIND_RESPELL, /* a reload with another spelling */
    KIND_WAIT,    /* for longer than a switchover may have two primaries */
    KIND_COUNT,
};

struct step {
    enum kind kind;
    uint8_t node;
    uint8_t shift; /* of the spelling, for KIND_RESPELL */
    bool ends;
    bool is_brief; /* the next step follows before the cluster has settled */
    bool hits_all; /* every node at once. They recover in turn, beginning with `node` */
};

/* Bitmasks of nodes, at the end of a step. */
struct facts {
    uint64_t in[KIND_TAKE]; /* the nodes on which each kind has begun, and not ended */
    uint64_t servers;       /* they have a VIP, and clients reach them */
    uint64_t removed;       /* they have lost a VIP during the step */
    uint64_t added;         /* they have added one */
    uint64_t taker;         /* the step was its take, which it accepted */
};

struct world {
    struct setup setup;
    struct cluster *cluster;
    struct facts facts;
    enum spelling spellings[SETUP_NODES_MAX];
    struct core_config configs[SETUP_NODES_MAX];
    uint64_t booted_ns[SETUP_NODES_MAX];
};

/* Starts all nodes of `world->setup`. The first gets the role and the VIP. `trace` may be nullptr.
 */
void world_start(struct world *world, enum spelling spelling, uint64_t seed, FILE *trace);
/* Applies the step, lets the cluster settle, and updates the facts. */
void world_step(struct world *world, const struct step *step);
uint64_t world_nodes(const struct world *world);
/* Returns the nodes whose daemon does not run, or is paused. */
uint64_t facts_absent(const struct facts *facts);
/* Returns the other nodes, if their link works. */
uint64_t world_reachable(const struct world *world, const struct facts *facts);

#endif
