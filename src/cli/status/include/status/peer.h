// SPDX-License-Identifier: MIT
/* peer: classifies another node from its entry in the status, for `status` and `doctor`. */
#pragma once

#include "status/snapshot.h"

/* Key and cluster name mismatches older than this are ignored: a peer that is still misconfigured
 * causes a new one with every heartbeat. */
#define PEER_RECENT_MS 60000

enum peer_state {
    PEER_ALIVE, /* also if the status has no state */
    PEER_SUSPECT,
    PEER_OTHER_KEY,     /* not heard, because it sends with another cluster key */
    PEER_OTHER_CLUSTER, /* not heard, because it sends with another cluster name */
    PEER_CRASHED,       /* its keeper reported that the engine crashed */
    PEER_LEFT,          /* a clean shutdown */
    PEER_DEAD,
    PEER_NEVER_HEARD,
};

/* The directions in which datagrams pass directly between a live peer and this node. */
enum peer_path {
    PEER_PATH_BOTH,
    PEER_PATH_INBOUND,  /* only from the peer to this node */
    PEER_PATH_OUTBOUND, /* only from this node to the peer */
    PEER_PATH_NEITHER,
};

enum peer_state peer_state(const struct snapshot_node *node);
enum peer_path peer_path(const struct snapshot_node *node);

/* Returns whether the node is alive or suspect. */
bool peer_is_live(const struct snapshot_node *node);
/* Returns whether the node is dead or was never heard, whatever the cause. */
bool peer_is_silent(const struct snapshot_node *node);

bool peer_is_candidate(const struct snapshot_node *node, const struct snapshot_vip *vip);
bool peer_is_unhealthy(const struct snapshot_node *node, const char *vip);
/* Returns whether the node is drained for that VIP, by an operator or by its swarm. */
bool peer_is_drained(const struct snapshot_node *node, const char *vip);
