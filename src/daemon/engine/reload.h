// SPDX-License-Identifier: MIT
#ifndef ENGINE_RELOAD_H
#define ENGINE_RELOAD_H

#include "state.h"

/* See control_source.reload. */
uint64_t reload_request(void *arg);
bool reload_is_pending(const struct engine *engine);
/* A message of the parent. Not from within a step. */
void reload_on_configuration(void *arg, const struct ipc_reload *from);
void reload_on_failure(void *arg, const struct ipc_failure *failure);
void reload_on_switched(struct engine *engine);
/* Switches over once every VIP that goes is released. Not from within a step. */
void reload_step(struct engine *engine);

#endif
