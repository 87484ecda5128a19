// SPDX-License-Identifier: MIT
#ifndef ENGINE_ORPHAN_H
#define ENGINE_ORPHAN_H

#include "state.h"

/* The keeper has ended: shuts down, but defends what it holds until the kernel has removed it [SPEC
 * R46]. Not from within a step. */
void orphan_begin(struct engine *engine);
/* Each second: does the keeper still run? */
void orphan_watch(struct engine *engine);
/* When orphan_step() has something to do; MONO_NEVER: never. */
struct mono orphan_deadline(const struct engine *engine);
void orphan_step(struct engine *engine, struct mono now);

#endif
