// SPDX-License-Identifier: MIT
/*
 * keep: what the core orders and learns about the TCP connections of a VIP [SPEC R70..R73].
 */
#ifndef CORE_KEEP_H
#define CORE_KEEP_H

#include <stdbool.h>
#include <stdint.h>

#include "core/mono.h"

/* The wanted state of one VIP [ACTION_KEEP]. Each order replaces the one before it. */
struct keep_order {
    uint8_t vip;
    bool holds;        /* the addresses are in the kernel */
    bool serves;       /* this host goes on serving the connections that it had as the holder */
    bool adopts;       /* only those that an earlier run has left */
    bool relays;       /* with a new `move`: what still arrives here is sent to the next holder */
    bool is_last;      /* the daemon stops: what is served has to outlive it */
    uint8_t move;      /* changes with each release */
    uint8_t successor; /* of that release: forwards or resets the connections; or NODE_NONE */
    uint8_t standby;   /* resets the clients if this holder dies; or NODE_NONE */
    uint64_t others;   /* bit per node to which a holder may go on forwarding */
    struct mono until; /* the end of `serves` */
    /* With a new `move`: the removal that follows may wait this long for the preparations. */
    struct mono release_by;
};

/* Why connections were not kept between this node and another one. */
enum kept_obstacle {
    OBSTACLE_NONE,
    OBSTACLE_NO_REPLY,    /* its daemon did not reply in time */
    OBSTACLE_REFUSED,     /* its host cannot keep connections */
    OBSTACLE_FILTERED,    /* a full-size frame with a foreign source address did not arrive */
    OBSTACLE_UNREACHABLE, /* the former holder stopped replying to probes */
    OBSTACLE_OLD_RELEASE, /* its release exchanges no lists */
    OBSTACLE_COUNT,
};

#endif
