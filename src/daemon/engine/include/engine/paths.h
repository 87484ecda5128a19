// SPDX-License-Identifier: MIT
/*
 * paths: from which own address a datagram goes to which address of a peer.
 *
 * Every address of a peer is one path, and every datagram to the peer travels all of them. Which
 * own address is a path's source is the rule of conf_is_path(). A family that this node does not
 * have is no path.
 */
#ifndef ENGINE_PATHS_H
#define ENGINE_PATHS_H

#include "conf/endpoint.h"
#include "core/limits.h"

#define PATHS_PER_PEER_MAX (CONF_PATHS_MAX * CONF_PATHS_MAX)
/* From one own address at most one path leads to each address of a peer. */
#define PATHS_FROM_MAX ((NODES_MAX - 1) * CONF_PATHS_MAX)

struct path {
    uint8_t from;   /* index of this node's addresses */
    uint8_t sender; /* counts the paths from that address */
    socklen_t to_length;
    union endpoint to;
};

_Static_assert(PATHS_FROM_MAX <= UINT8_MAX, "a path's number fits");

struct paths {
    uint8_t node_count;
    uint8_t from_count[CONF_PATHS_MAX]; /* paths from each own address */
    uint8_t count[NODES_MAX];
    struct path items[NODES_MAX][PATHS_PER_PEER_MAX];
};

void paths_init(struct paths *paths, const struct conf *conf, uint8_t self);

/* Index of the peer that a path leads to at exactly this address and port, or -1. */
int paths_peer(const struct paths *paths, const union endpoint *address);

#endif
