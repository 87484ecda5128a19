// SPDX-License-Identifier: MIT
/* members: connects discovery to the sockets, the parent, the state process and the log. */
#ifndef ENGINE_MEMBERS_H
#define ENGINE_MEMBERS_H

#include "state.h"

/* After core_init(), before the core's first event. */
void members_start(struct engine *engine);

/* After a reload. */
void members_reconfigure(struct engine *engine);

/* Takes the datagram if it is a beacon. False: it is none. */
bool members_receive(struct engine *engine, const uint8_t *bytes, size_t length);

/* Takes a datagram that the keeper saw before the firewall. */
void members_on_overheard(void *arg, const uint8_t *bytes, size_t length);

/* Does what is due, before the loop waits. Returns when it has to be called again. */
struct mono members_step(struct engine *engine);
void members_second(struct engine *engine);

/* Stores the tombstones if they have changed. For each second, and for the end. */
void members_store_tombstones(struct engine *engine);

/* The interface of a VIP has come up: this host may have other addresses, and other neighbours. */
void members_on_link(struct engine *engine);

void members_on_seeds(void *arg, const struct ipc_seeds *seeds);
void members_on_swarm(struct engine *engine, const struct ipc_swarm *swarm);

/* `vipgossip forget`. NULL, or why not. */
const char *members_forget(void *arg, const char *name);

#endif
