// SPDX-License-Identifier: MIT
/* notifier: tells the checker when to call the programs of the notify sections. */
#ifndef ENGINE_NOTIFIER_H
#define ENGINE_NOTIFIER_H

#include "state.h"

/* Reports every state that has changed. Call it after each step of the core, and at the deadline.
 */
void notifier_step(struct engine *engine);

struct mono notifier_deadline(const struct engine *engine);

/* Reports STOP, at a clean shutdown. */
void notifier_stop(struct engine *engine);

#endif
