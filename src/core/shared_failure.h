// SPDX-License-Identifier: MIT
#ifndef CORE_SHARED_FAILURE_H
#define CORE_SHARED_FAILURE_H

#include "group.h"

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
