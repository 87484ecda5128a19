// SPDX-License-Identifier: MIT
#ifndef CORE_FITNESS_H
#define CORE_FITNESS_H

#include "state.h"

/* A check that a reload adds to a node that holds a VIP counts as passed until it fails. */
bool fitness_is_trusted(const struct health *health);
enum check_state fitness_believed(const struct health *health);
/* Does a check of that VIP have no result yet? Until then the node is ready for nothing. */
bool fitness_is_pending(const struct core *core, uint8_t vip);
/* Healthy by the checks for every VIP and by those for this one. */
bool fitness_of_node(const struct core *core);
bool fitness_of_vip(const struct core *core, uint8_t vip);
/* Does a role check of that VIP say that it does not belong here? */
bool fitness_lacks_role(const struct core *core, uint8_t vip);
/* The priority while the checks in `failed` (a bit each) have failed. */
uint8_t fitness_priority(const struct core *core, uint8_t vip, uint64_t failed);
/* Is this node `availability` in its swarm, as far as that VIP is concerned? */
bool fitness_swarm_is(const struct core *core, uint8_t vip, enum availability availability);
/* Drained for every VIP? */
bool fitness_swarm_drains(const struct core *core);
/* Bit per check that applies to the VIP. */
uint64_t fitness_checks(const struct core *core, uint8_t vip);

/* Checks by their state and their newest result, a bit each. An unknown check is in no set. */
struct fitness_trend {
    uint64_t passing; /* ok, and passed */
    uint64_t falling; /* still ok, but failed */
    uint64_t failing; /* failed, and failed again */
    uint64_t rising;  /* still failed, but passed */
};
struct fitness_trend fitness_trend(const struct core *core, uint64_t checks);

#endif
