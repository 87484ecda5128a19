// SPDX-License-Identifier: MIT
/*
 * services: which VIPs are here, for the checker, which starts and stops the systemd units that
 * follow them. It is told before an address is added and after it has gone.
 *
 * Two kinds of services run on for a while without their VIP, in case it comes: those that a crash
 * of the daemon has left, and those that serve an address which another program had on this host,
 * keepalived say. As long as that program has it, they are not ours to stop.
 */
#ifndef KEEPER_SERVICES_H
#define KEEPER_SERVICES_H

#include "conf/conf.h"

struct keeper;

struct services {
    int checker_fd;               /* -1: no checker will come any more */
    uint32_t held;                /* bit per VIP: it is here, or about to be */
    uint64_t settle_ns;           /* from then on a VIP that is not here has not just been away */
    bool is_settled;              /* that was told */
    uint32_t told[CONF_VIPS_MAX]; /* as `vips` of struct ipc_held */
    bool is_unsent;               /* the checker has yet to get that */
    uint64_t spared_ns[CONF_VIPS_MAX]; /* its services are another program's until then; 0: ours */
};

/* Notes that the VIP is about to be added, or has gone. */
void services_note(struct keeper *keeper, unsigned vip, bool is_here);
/* Tells the checker which VIPs are here, if that has changed. */
void services_tell(struct keeper *keeper);

uint64_t services_next_ns(const struct keeper *keeper);
void services_due(struct keeper *keeper);

#endif
