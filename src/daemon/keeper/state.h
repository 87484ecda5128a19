// SPDX-License-Identifier: MIT
/* The keeper's state. process.c has a map of the modules that own its parts. */
#pragma once

#include "addresses/addresses.h"
#include "addresses/followers.h"
#include "addresses/updates.h"
#include "arp/neighbours.h"
#include "arp/onlink.h"
#include "base/interfaces.h"
#include "inputs/request.h"
#include "keeper.h"
#include "links/services.h"
#include "watch/watch.h"

#include "base/lookup.h"
#include "base/vip.h"
#include "links/will.h"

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
    bool ended;
};
