// SPDX-License-Identifier: MIT
/* progress: determines the stage of a migration from the daemon's status (STATUS.md). */
#pragma once

#include "status/snapshot.h"

#include <stdio.h>

/* Returns true once the daemon has found its peers and every check has a result. */
bool progress_is_ready(const struct snapshot *facts);

/* Returns true if keepalived on this host has that VIP, or any VIP if `vip` is nullptr. */
bool progress_keepalived_holds_here(const struct snapshot *facts, const struct snapshot_vip *vip);

/* Returns true if keepalived has a VIP on any host, even one that does not run vipgossipd yet. */
bool progress_keepalived_holds(const struct snapshot *facts);

/* Returns true if every VIP is held by a node of the cluster. */
bool progress_has_holders(const struct snapshot *facts);

/* Returns true if this node is drained for a routed VIP that keepalived may have elsewhere. */
bool progress_awaits_routed(const struct snapshot *facts);

/* Returns true if every routed VIP that keepalived may have elsewhere has a live node that is not
 * drained for it. That node is keepalived's master. */
bool progress_has_masters(const struct snapshot *facts);

bool progress_has_peer(const struct snapshot *facts);

/* Returns true if keepalived on a live node released a VIP between the two snapshots. */
bool progress_has_released(const struct snapshot *before, const struct snapshot *now);

/* Returns true if keepalived had the named VIP on this host, and the later snapshot shows neither
 * that keepalived nor a holder. */
bool progress_has_vanished_here(const struct snapshot *before, const struct snapshot *now,
                                const char *name);

/* Why a master's node will not take a VIP that its keepalived no longer has. */
enum progress_loss {
    LOSS_NONE,
    LOSS_OF_SERVICE, /* keepalived has released the VIP, and the node is unhealthy */
    LOSS_OF_HOST,    /* the node has died or left */
};

/* Returns the loss that happened between the two snapshots. */
enum progress_loss progress_find_loss(const struct snapshot *before, const struct snapshot *now);

/* Returns true if keepalived can stop. Otherwise prints the reason and the remedy to `err`. */
bool progress_allows_finish(const struct snapshot *facts, FILE *err);
