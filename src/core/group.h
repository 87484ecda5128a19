// SPDX-License-Identifier: MIT
#ifndef CORE_GROUP_H
#define CORE_GROUP_H

#include "fitness.h"

/* What the VIPs of a group make of this node, or a VIP that is in none. */
struct group_fitness {
    bool is_pending;  /* a check has no result yet */
    bool is_falling;  /* a check is ok, but its newest result is a failure */
    bool is_complete; /* this node could hold the other VIPs too, whatever its checks say */
    bool is_healthy;  /* but for the checks that are for every VIP */
    bool lacks_role;  /* a role check does not pass */
    bool has_failed;  /* any check, also one with a weight or a role */
    bool is_drained;  /* by a person, but for a node that is drained for every VIP */
    bool is_drained_in_swarm;
    bool is_delayed; /* `preempt_delay` runs */
    uint8_t priority;
    struct fitness_trend checks;
};
struct group_fitness group_fitness(const struct core *core, uint8_t vip);
/* The priority of the group while the checks in `failed` (a bit each) have failed. */
uint8_t group_priority(const struct core *core, uint8_t vip, uint64_t failed);
/* Is the group of this VIP on another node, or about to be? The draft is composed up to what this
 * says. */
bool group_is_elsewhere(const struct core *core, uint8_t vip);
/* The node that gets this VIP if those in `excluded` did not exist, or NODE_NONE: where its group
 * goes. */
uint8_t group_best(const struct core *core, uint8_t vip, uint64_t excluded);

#endif
