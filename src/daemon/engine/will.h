// SPDX-License-Identifier: MIT
/*
 * will: the last will of this incarnation for each other node, which the keeper sends when the
 * engine has ended [SPEC R44].
 */
#ifndef ENGINE_WILL_H
#define ENGINE_WILL_H

#include "state.h"

/* Deposits one for every other node with the keeper, in place of the former ones. */
void will_deposit(struct engine *engine);
/* The same for the peers among these slots (bit each). */
void will_deposit_for(struct engine *engine, uint64_t nodes);
/* See keeper_link_handlers.will; `arg` is the engine. */
void will_compose(void *arg, uint8_t node, struct ipc_will *ret);

#endif
