// SPDX-License-Identifier: MIT
/* preserve_order: orders and reports about a VIP's preserved TCP connections [SPEC R70..R73]. */
#pragma once

#include <stdint.h>

#include "common/cluster.h"
#include "core/mono.h"

/* The desired handling of one VIP's connections [ACTION_PRESERVE]. Replaces the previous order. */
struct preserve_order {
    uint8_t vip;
    bool holds;        /* the addresses are in the kernel */
    bool serves;       /* keep serving the connections accepted as the holder */
    bool adopts;       /* serve only connections left by a previous run */
    bool relays;       /* if `move` has changed: forward late packets to the next holder */
    bool is_last;      /* the daemon is stopping; served connections must outlive it */
    uint8_t move;      /* incremented with each release */
    uint8_t successor; /* the node that forwards or resets the connections, or NODE_NONE */
    uint8_t standby;   /* the node that resets the clients if this one dies, or NODE_NONE */
    uint64_t others;   /* bitmask of nodes to which the holder may keep forwarding */
    /* Another node holds the VIP, and this host may have connections left from holding it. */
    bool is_superseded;
    struct mono until; /* when serving ends */
    /* If `move` has changed: the addresses stay until then at most, while the handover is
     * prepared. */
    struct mono release_by;
};
