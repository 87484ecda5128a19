// SPDX-License-Identifier: MIT
/* naming: tells parent and state process what has become of this node's name [SPEC J20, J21]. */
#ifndef ENGINE_NAMING_H
#define ENGINE_NAMING_H

#include "state.h"

/* Runs in each turn of the loop, after discovery. */
void naming_step(struct engine *engine);

#endif
