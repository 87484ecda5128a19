// SPDX-License-Identifier: MIT
/* judge: what must hold after each step. It sees only the steps and the kernels' addresses. */
#ifndef FAILBACK_JUDGE_H
#define FAILBACK_JUDGE_H

#include "world.h"

/* What the judge remembers of one world. All but the times are bitmasks of nodes. */
struct judge {
    struct facts before;
    uint64_t takers;       /* their take still waits for a reload */
    uint64_t seconds;      /* they are second primaries */
    uint64_t maybe_second; /* they may be */
    uint64_t were_replica; /* they have lacked the role since their start */
    uint64_t promoted_ns[SETUP_NODES_MAX];
};

void judge_start(struct judge *judge, const struct world *world);
/* Returns the property that the step has broken, or nullptr. */
const char *judge_step(struct judge *judge, const struct world *world, const struct step *step);
/* May this step give the world another holder than one with `preempt = false`? Call
 * it before judge_step(). */
bool judge_may_differ(const struct judge *judge, const struct world *world,
                      const struct step *step);

#endif
