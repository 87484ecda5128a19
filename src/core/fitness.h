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
/* Has any check of that VIP failed, also one with a weight or a role? */
bool fitness_has_failed(const struct core *core, uint8_t vip);
/* The priority, with the weights of the checks that fail. */
uint8_t fitness_priority(const struct core *core, uint8_t vip);
/* Is this node `availability` in its swarm, as far as that VIP is concerned? */
bool fitness_swarm_is(const struct core *core, uint8_t vip, enum availability availability);
/* Drained for every VIP? */
bool fitness_swarm_drains(const struct core *core);
/* Is a check of the VIP in that state, with newest results that contradict it or not? */
bool fitness_has(const struct core *core, uint8_t vip, enum check_state state, bool is_turning);
/* Bit per check that concerns the VIP or another one of its group. */
uint64_t fitness_checks(const struct core *core, uint8_t vip);

#endif
