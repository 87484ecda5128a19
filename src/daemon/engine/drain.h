// SPDX-License-Identifier: MIT
#ifndef ENGINE_DRAIN_H
#define ENGINE_DRAIN_H

#include "state.h"

/* Tells the core the orders of an earlier run, once it runs. */
void drain_begin(struct engine *engine, const struct ipc_setup *setup);
void drain_start(struct engine *engine);
/* See control_source.drain. Not from within a step. */
const char *drain_set(void *arg, const struct drain_order *order, int64_t uid);

#endif
