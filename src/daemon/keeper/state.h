// SPDX-License-Identifier: MIT
/* The keeper's state. process.c has a map of the modules that own its parts. */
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

struct keeper {
    /* Shared by all modules. */
    struct conf conf;
    uint8_t self;
    struct lookup lookup;
    struct netlink netlink;
    int packet_fd; /* for sending frames; -1 on a witness */
    bool kernel_has_mark;
    struct vip vips[VIPS_MAX];
    struct address addresses[CONF_ADDRESSES_MAX];
    struct interface interfaces[VIPS_MAX];
    unsigned interface_count;
    uint8_t interface_of[VIPS_MAX];
    bool has_misplaced; /* after a rename, our addresses may be on the wrong interface */

    struct reload reload;
    struct parent_link parent;
    struct settle settle;
    struct placement placement;
    struct inspection inspection;
    struct deadline deadline;
    struct routes routes;
    struct services services;
    struct handover handover;
    struct updates updates;
    struct copies copies;
    struct listen listen;
    struct overhear overhear;
    struct probes probes;
    struct link_budget link_budgets[VIPS_MAX];
    struct route_metrics metrics;
    struct pinger pinger;
    struct siblings siblings;
    struct vrrp_watch vrrp_watch;
    struct virtual_macs virtual_macs;
    struct engine_link engine;
    struct will will;

    /* The event loop. */
    int timer_fd;
    bool stop_wanted; /* the parent ordered a stop, or exited */
    bool stopping;
    uint64_t stop_end_ns; /* shutdown deadline; CLOCK_NEVER_NS: not stopping */
};
