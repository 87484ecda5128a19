// SPDX-License-Identifier: MIT
/*
 * peer: what the facts say of another node (an element of `nodes`). `status` and `doctor` both go
 * by these verdicts: the first says what is wrong, the second where to look.
 */
#ifndef STATUS_PEER_H
#define STATUS_PEER_H

#include "status/snapshot.h"

#include <stdbool.h>

/* Datagrams that do not fit come with each heartbeat, so an older one is history. */
#define PEER_RECENT_MS 60000

enum peer_state {
    PEER_ALIVE, /* also if the facts name no state */
    PEER_SUSPECT,
    PEER_OTHER_KEY,     /* not heard, because it sends with another cluster key */
    PEER_OTHER_CLUSTER, /* not heard, because it sends with another cluster name */
    PEER_CRASHED,       /* its keeper sent the last will */
    PEER_LEFT,          /* a clean shutdown */
    PEER_DEAD,
    PEER_NEVER_HEARD,
};

/* The directions in which datagrams pass directly between a live peer and this node. */
enum peer_path {
    PEER_PATH_BOTH,
    PEER_PATH_INBOUND,  /* the peer does not hear this node */
    PEER_PATH_OUTBOUND, /* this node does not hear the peer */
    PEER_PATH_NEITHER,
};

enum peer_state peer_state(const struct snapshot_node *node);
enum peer_path peer_path(const struct snapshot_node *node);

/* Alive or suspect. */
bool peer_is_live(const struct snapshot_node *node);
/* Dead or never heard, whatever the cause. */
bool peer_is_silent(const struct snapshot_node *node);

#endif
