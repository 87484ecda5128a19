// SPDX-License-Identifier: MIT
/*
 * reconcile: keeps a cloud's addresses on the holder of their VIP. It calls the hook when
 * assignment.c says so, and has the core report the outcome to the peers [SPEC E3].
 */
#ifndef ENGINE_RECONCILE_H
#define ENGINE_RECONCILE_H

#include "state.h"

/* Runs each second, and never within a step of the core. */
void reconcile_step(struct engine *engine);

/* Takes the result of a call of the hook; `arg` is the engine. */
void reconcile_on_hook(void *arg, const struct ipc_hook_result *result);

#endif
