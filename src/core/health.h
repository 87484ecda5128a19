// SPDX-License-Identifier: MIT
/* How fit this node is to hold a VIP: checks, groups and shared failures. */
#ifndef CORE_HEALTH_H
#define CORE_HEALTH_H

#include "state.h"

/* --- health.c --- */

/* Resets a check to unknown. An empty slot counts as ok. */
void health_begin(struct core *core, uint8_t check);
void health_result(struct core *core, uint8_t check, bool passed, bool is_final);
void health_timer(struct core *core);
struct mono health_deadline(const struct core *core);

/* Returns the id of the failing check that failed last, or ID_NONE. */
uint32_t health_failed_check(const struct core *core);
/* Does a check of that VIP have no result yet? Until then the node is ready for nothing. */
bool health_is_pending(const struct core *core, uint8_t vip);
/* Do the general checks pass? Do those that are specific to the VIP? */
bool health_of_node(const struct core *core);
bool health_of_vip(const struct core *core, uint8_t vip);
/* Does a role check of that VIP say that it does not belong here? */
bool health_lacks_role(const struct core *core, uint8_t vip);
/* The priority while the checks in `failed` (a bit each) have failed. */
uint8_t health_priority(const struct core *core, uint8_t vip, uint64_t failed);
/* Is this node `availability` in its swarm, as far as that VIP is concerned? */
bool health_swarm_is(const struct core *core, uint8_t vip, enum availability availability);
/* Does the swarm drain this node for every VIP? */
bool health_swarm_drains(const struct core *core);
/* Bit per check that applies to the VIP. */
uint64_t health_checks(const struct core *core, uint8_t vip);

/* Checks by their state and their newest result, a bit each. An unknown check is in no set. */
struct health_trend {
    uint64_t passing; /* ok, and passed */
    uint64_t falling; /* still ok, but failed */
    uint64_t failing; /* failed, and failed again */
    uint64_t rising;  /* still failed, but passed */
};
struct health_trend health_trend(const struct core *core, uint64_t checks);

/* --- group.c --- */

/* This node's fitness for a group, or for a VIP without one. */
struct group_fitness {
    bool is_pending;  /* a check has no result yet */
    bool is_falling;  /* a check is ok, but its newest result is a failure */
    bool is_complete; /* this node could hold the other VIPs too, whatever its checks say */
    bool is_healthy;  /* ignoring the checks that apply to every VIP */
    bool lacks_role;  /* a role check does not pass */
    bool has_failed;  /* any check, also one with a weight or a role */
    bool is_drained;  /* by an operator, for these VIPs specifically */
    bool is_drained_in_swarm;
    bool is_delayed; /* `preempt_delay` runs */
    uint8_t priority;
    struct health_trend checks;
};
/* Returns a bit for the VIP, and one for each other VIP of its group. */
uint64_t group_vips(const struct core *core, uint8_t vip);
/* Does a role check apply to the VIP or to its group? */
bool group_follows_role(const struct core *core, uint8_t vip);
struct group_fitness group_fitness(const struct core *core, uint8_t vip);
/* The priority of the group while the checks in `failed` (a bit each) have failed. */
uint8_t group_priority(const struct core *core, uint8_t vip, uint64_t failed);
/* Is the VIP's group on another node, or about to be? Needs the draft's VIP entries. */
bool group_is_elsewhere(const struct core *core, uint8_t vip);
/* The node that gets this VIP if those in `excluded` did not exist, or NODE_NONE: where its group
 * goes. */
uint8_t group_best(const struct core *core, uint8_t vip, uint64_t excluded);

/* --- shared_failure.c --- */

/* Must this node leave the VIP to its holder, because one of its own checks may be about to fail?
 * `group` is the fitness of the VIP. */
bool shared_failure_defers_claim(const struct core *core, uint8_t vip,
                                 const struct group_fitness *group);
/* Should this node, the holder, keep the VIP from `claimant` until its checks have risen? */
bool shared_failure_defers_release(const struct core *core, uint8_t vip, uint8_t claimant);
/* Reruns the checks whose single, old failure delays a failover. */
void shared_failure_step(struct core *core);
struct mono shared_failure_deadline(const struct core *core);

#endif
