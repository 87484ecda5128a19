// SPDX-License-Identifier: MIT
#pragma once

#include "core/core.h"
#include "core/view.h"

/* A check of this node. */
struct health {
    enum check_state state;
    bool trusted;         /* added by a reload while this node held a VIP: passes until it fails */
    bool is_stalled;      /* holder_only: the checker is stalled */
    bool ends_with_stall; /* that stall is the only reason for the failure */
    bool is_global;       /* the last result has found a task of a global Swarm service */
    enum stopping stopping; /* what the last result says of a container that is stopping */
    uint8_t streak;         /* consecutive results that contradict `state` */
    struct mono since;
    struct mono rechecked; /* time of the last ACTION_RECHECK */
    struct mono heard;     /* time of the last result; 0: none yet */
};

/* What is known of the Docker Swarm that this node is in. */
struct swarm {
    uint8_t check;                  /* the Docker check; CHECK_NONE until it reports */
    struct swarm_report report;     /* from the local Docker engine */
    enum availability availability; /* last known availability of this node */
    uint16_t first;                 /* index of the first inactive node to publish */
    uint16_t next;                  /* value of `first` for the next heartbeat */
    bool is_urgent;                 /* the report must be sent at once */
    uint8_t split[2];               /* managers whose reports differ, or NODE_NONE */
    uint32_t split_index[2];        /* the Raft log indexes of the two reports */
    struct mono split_since;        /* since when neither index has changed */
};
constexpr uint8_t CHECK_NONE = 255;

/* Which service a pool address belongs to [SPEC R131]. */
struct tenancy {
    struct tenants here;
    uint32_t incumbent; /* id of the service that has the address, or ID_NONE */
    bool is_used;       /* some live node reports a service */
    bool is_held;       /* a node holds the address for the incumbent */
    bool has_returned;  /* `former` is a tenant again, and does not hold the address yet */
    uint32_t former;    /* an incumbent that is gone and may return, or ID_NONE [SPEC R138] */
    struct mono former_until;
};
