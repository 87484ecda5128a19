// SPDX-License-Identifier: MIT
/*
 * driver: turns everything that happens into events for the core. `arg` is the engine.
 */
#ifndef ENGINE_DRIVER_H
#define ENGINE_DRIVER_H

#include "state.h"

/* Starts the core; it says hello from now on. */
void driver_start(struct engine *engine);
/* When driver_on_timer() has to be called. */
struct mono driver_deadline(const struct engine *engine);

void driver_on_timer(void *arg);
void driver_on_datagram(void *arg, const uint8_t *bytes, size_t length);
void driver_on_unreachable(void *arg, uint8_t peer, enum udp_refusal why);
void driver_on_result(void *arg, const struct ipc_result *result);
void driver_on_swarm(void *arg, const struct ipc_swarm *swarm);
void driver_on_service(void *arg, const struct ipc_service *service);
/* No check asks the Docker engine any more: this node's statement counts no longer. */
void driver_lose_swarm(struct engine *engine);
void driver_on_keeper(void *arg, const struct ipc_message *message);

#endif
