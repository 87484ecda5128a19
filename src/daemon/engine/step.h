// SPDX-License-Identifier: MIT
/*
 * step: one event through the core. Its actions are carried out in the order of core/action.h
 * before anything else is looked at.
 */
#ifndef ENGINE_STEP_H
#define ENGINE_STEP_H

#include "state.h"

/* Not from within a step. */
void step_feed(struct engine *engine, struct event *event);

/* No event reaches the core any more, and the process ends with this code. The first code stays. */
void step_end(struct engine *engine, int exit_code);

/* Tells the parent that the engine runs. The parent must not kill a stalled sole holder. */
void step_show_alive(const struct engine *engine);

#endif
