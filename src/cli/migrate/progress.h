// SPDX-License-Identifier: MIT
/* progress: how far a migration has come, read from the daemon's status (docs/STATUS.md). */
#ifndef MIGRATE_PROGRESS_H
#define MIGRATE_PROGRESS_H

#include <jansson.h>
#include <stdbool.h>
#include <stdio.h>

/* Returns true once the daemon has found its peers and every check has a result. */
bool progress_is_ready(const json_t *facts);

/* Returns true if keepalived on this host has that VIP, or any VIP if `vip` is NULL. */
bool progress_is_taken_here(const json_t *facts, const json_t *vip);

/* Returns true if keepalived has a VIP on any host, prepared or not. */
bool progress_is_taken(const json_t *facts);

/* Returns true if a node of the cluster holds each VIP. */
bool progress_has_holders(const json_t *facts);

/* Returns true if this node is drained for a routed VIP that keepalived may have elsewhere. */
bool progress_has_unseen(const json_t *facts);

/* Returns true if each VIP that progress_has_unseen() counts has a live, undrained node: its
 * master. */
bool progress_has_masters(const json_t *facts);

bool progress_has_peer(const json_t *facts);

/* Returns true if keepalived on a live node has released a VIP between the two readings. */
bool progress_has_released(const json_t *before, const json_t *now);

/* Returns true if keepalived can stop. Otherwise prints the reason and the remedy to `err`. */
bool progress_allows_finish(const json_t *facts, FILE *err);

#endif
