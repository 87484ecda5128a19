// SPDX-License-Identifier: MIT
/*
 * ports: maps the ports of pool addresses to containers, as the checker requests (ipc/ports.h). A
 * mapping acts only while its address is on this host, so a failover does not change it. This
 * module keeps the rules (port_rules.h, outgoing.h) and the conntrack table in line with the
 * mappings.
 */
#pragma once

#include "pools/obstacles.h"
#include "pools/outgoing.h"

#include "ipc/loop.h"

struct ports {
    /* Set these three before ports_open(), and zero the rest. */
    int checker_fd;
    struct channels *kernel;
    const struct conf *conf;

    /* Two netlink sockets for notifications, which are turned on only while they matter. */
    int tables_fd;        /* another program may remove or restore the guard */
    int routes_fd;        /* an address comes or goes */
    uint32_t needs_sweep; /* a bit for each VIP whose conntrack entries may be outdated */
    uint64_t sweep_ns;    /* when to delete those entries */
    uint32_t moving;      /* set by the caller: VIPs that can wait for the sweep of their move */
    uint64_t guarded_ns;  /* when the guard was last written */
    bool is_guard_damaged;
    bool has_warned;
    uint32_t services[VIPS_MAX];                 /* whom each address was last mapped for, or 0 */
    struct ipc_mapping_result results[VIPS_MAX]; /* as last sent; the type is 0 before that */
    uint32_t reserved;                           /* a bit for each VIP that must get no rules */
    uint32_t held;      /* a bit for each closed VIP that was on this host at the last review */
    uint64_t review_ns; /* when to examine the host again */
    bool has_new_route; /* a local route has changed since the last review */
    struct obstacles obstacles;
    struct port_rules rules;
    struct outgoing outgoing;
};

/* Opens the sockets, and removes what a killed daemon has left. Returns 0 or -errno. */
[[nodiscard]] int ports_open(struct ports *ports);

void ports_watch(const struct ports *ports, struct loop *loop);
/* Handles what loop_wait() has reported, and does the work that is due. */
void ports_step(struct ports *ports, const struct loop *loop);

/* The state of one sweep of the conntrack table. Each mask has a bit for each VIP. */
struct ports_sweep {
    const struct ports *ports;
    uint32_t vips;  /* their entries may be outdated */
    uint32_t local; /* they are on this host */
    uint32_t cut;   /* they keep no translated connection */
};

/* Hands the pending sweep to the caller, who must pass the entries of its `vips` to
 * ports_is_outdated(), with the result as `arg`. */
struct ports_sweep ports_begin_sweep(struct ports *ports);
bool ports_is_outdated(void *arg, const struct conntrack_entry *entry);

/* Ends the mappings of the addresses that are in no pool of `next`. Call it before replacing the
 * configuration. */
void ports_reconfigure(struct ports *ports, const struct conf *next);

/* Ends all mappings, but not their established TCP connections. The guard stays for addresses that
 * this host still receives packets for. */
void ports_close(struct ports *ports);
