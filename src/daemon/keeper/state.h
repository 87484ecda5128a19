// SPDX-License-Identifier: MIT
/*
 * state: joins the states of the keeper's parts, of which process.c has a map. Every part may read
 * all of it. test/parts.py checks that a member is changed, or passed to a function that changes
 * it, only by the parts named above it.
 */
#pragma once

#include "addresses/holding.h"
#include "addresses/inspect.h"
#include "addresses/placement.h"
#include "addresses/settle.h"
#include "addresses/updates.h"
#include "arp/link_frames.h"
#include "arp/listen.h"
#include "arp/probe.h"
#include "arp/sibling.h"
#include "base/interfaces.h"
#include "base/lookup.h"
#include "base/vip.h"
#include "inputs/reconfigure.h"
#include "links/engine_link.h"
#include "links/parent_link.h"
#include "links/services.h"
#include "links/will.h"
#include "routes/route_metric.h"
#include "routes/routes.h"
#include "virtual_mac/virtual_mac.h"
#include "watch/overhear.h"
#include "watch/pinger.h"
#include "watch/vrrp_watch.h"

#include "ipc/loop.h"
#include "sandbox/resident.h"

struct keeper {
    /* Written by: any part */
    struct netlink netlink;
    struct engine_link engine;
    struct interface interfaces[VIPS_MAX];

    /* Written by: keeper */
    int packet_fd; /* for sending frames; -1 on a witness */
    bool kernel_has_mark;
    struct loop_waiter waiter;
    bool stopping;
    uint64_t stop_end_ns; /* shutdown deadline; CLOCK_NEVER_NS: not stopping */
    struct overhear overhear;
    struct vrrp_watch vrrp_watch;
    struct resident resident;
    bool has_reported_unlocked;

    /* Written by: keeper inputs */
    struct conf conf;
    uint8_t self;
    struct lookup lookup;
    struct will will;
    bool must_sync; /* IPC_SYNC is unanswered */

    /* Written by: keeper inputs addresses arp virtual_mac */
    struct vip vips[VIPS_MAX];

    /* Written by: keeper inputs addresses */
    struct address addresses[CONF_ADDRESSES_MAX];
    unsigned interface_count;
    uint8_t interface_of[VIPS_MAX];
    bool has_misplaced; /* after a rename, our addresses may be on the wrong interface */
    struct placement placement;
    struct settle settle;
    struct updates updates;

    /* Written by: keeper addresses */
    struct deadline deadline;
    struct copies copies;
    struct inspection inspection;

    /* Written by: routes */
    struct routes routes;
    struct route_metrics metrics;

    /* Written by: arp */
    struct listen listen;
    struct probes probes;
    struct link_budget link_budgets[VIPS_MAX];
    struct siblings siblings;

    /* Written by: keeper watch */
    struct pinger pinger;

    /* Written by: virtual_mac */
    struct virtual_macs virtual_macs;

    /* Written by: keeper inputs links */
    struct reload reload;
    struct services services;

    /* Written by: keeper links */
    struct parent_link parent;
    struct handover handover;
    bool stop_wanted; /* the parent ordered a stop, or exited */
};
