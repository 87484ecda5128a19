// SPDX-License-Identifier: MIT
/* peers: what nodes exchange besides heartbeats. */
#pragma once

#include "core/discovery.h"
#include "ipc/checker.h"
#include "ipc/connections.h"
#include "ipc/ipc.h"
#include "ipc/parent.h"
#include "ipc/state.h"

struct engine;

struct peers {
    struct discovery discovery;
    struct discovery_actions actions;
    struct ipc_seeds seeds;
    uint32_t manager_count;
    struct conf_address managers[IPC_MANAGERS_MAX];
    struct ipc_forgotten forgotten; /* forgotten nodes, as last loaded or saved */
    bool could_not_send;
    struct mono paused_until; /* beacons are ignored until this time */
    uint64_t dropped;         /* invalid beacons */
    struct mono yield_next;   /* earliest time to repeat IPC_PARENT_YIELD */
    unsigned sent_activity;   /* 1 + the enum conf_activity last sent to the parent; 0: none */
};

/* --- peering.c --- */

/* Starts discovery. Call after core_init(), before the core's first event. */
void peering_start(struct engine *engine);

/* Passes a reloaded configuration to discovery, and saves the members. */
void peering_reconfigure(struct engine *engine);

/* Processes a discovery beacon. Returns false if the datagram is not a beacon. */
bool peering_receive(struct engine *engine, const uint8_t *bytes, size_t length);

/* Processes a beacon that the keeper captured ahead of the firewall. */
void peering_on_overheard(void *arg, const uint8_t *bytes, size_t length);

/* Runs discovery's timers, and returns the next deadline. */
struct mono peering_step(struct engine *engine);
void peering_every_second(struct engine *engine);
/* Lets discovery expire what it remembers, and send a round that is due. */
void peering_review(struct engine *engine);

/* Saves the list of forgotten nodes if it has changed. Call every second, and at shutdown. */
void peering_store_tombstones(struct engine *engine);

/* Looks for new addresses and neighbours after the interface of a VIP has come up. */
void peering_on_link(struct engine *engine);

void peering_on_seeds(void *arg, const struct ipc_seeds *seeds);
void peering_on_swarm(struct engine *engine, const struct ipc_swarm *swarm);

/* Removes a node that has joined by discovery. Returns nullptr or a refusal. */
const char *peering_forget(struct engine *engine, const char *name);

/* Reports to the parent and the state process whether this node may use its name [SPEC J20, J21].
 * Call after peering_step(). */
void peering_step_name(struct engine *engine);

/* --- sideband.c --- */

/* Opens the link to the conns process on `fd`. Returns 0 or -errno. */
[[nodiscard]] int parcels_open(struct engine *engine, int fd);

/* Sends a parcel, unless the peer's incarnation is unknown. Implements inventories.send. */
void parcels_send(void *arg, const struct ipc_preserve_parcel *parcel);

/* Passes a parcel to the inventories or to the conns process. Returns false if the datagram is not
 * a parcel. */
bool parcels_receive(struct engine *engine, const uint8_t *bytes, size_t length);

/* Requests the deferred address removals that are due. Call before the loop waits. */
void parcels_step(struct engine *engine);

/* Gives the keeper a new last will [SPEC R44] for each peer in the set `nodes`. */
void will_refresh(struct engine *engine, uint64_t nodes);
/* Implements keeper_link_handlers.will. */
void will_compose(void *arg, uint8_t node, struct ipc_will *ret);
