// SPDX-License-Identifier: MIT
/* failures: decides what counts as a failure of a VIP, node or check, and keeps the count. */
#pragma once

#include "conf/conf.h"
#include "diagnosis/flapping.h"

/* A node counts as lost after this long, so that a restart of its daemon is not reported. */
#define ABSENCE_DELAY_NS (10 * NS_PER_S)

/* Returns ABSENCE_DELAY_NS, or more if long pauses are tolerated. */
uint64_t absence_delay_ns(const struct conf *conf);

struct vip_failures {
    struct flapping flapping;
    struct flapping before_failover; /* restored if the failover was a clean shutdown */
    struct flapping faults;          /* this node cannot add the address */
    uint64_t unfit;                  /* bit per node to which the verdict's cause applies */
    bool is_gap_settled; /* the present lack of a standby has been counted, or is planned work */
};

/* The entry of this node itself counts the periods of its isolation as absences. */
struct node_failures {
    struct flapping flapping;
    struct mono absent_since; /* 0 while it is present */
    uint64_t incarnation;     /* of its daemon; 0 after a clean shutdown */
};

struct recent_failures {
    struct vip_failures vips[VIPS_MAX];
    struct node_failures nodes[NODES_MAX];
    struct flapping checks[CHECKS_MAX];
    struct mono arrival; /* when a peer last came up */
};
