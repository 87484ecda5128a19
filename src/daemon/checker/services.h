// SPDX-License-Identifier: MIT
/*
 * services: systemd units that run where a VIP is. They are started when the address is about to
 * come, and stopped once it has gone, by systemctl(1) as the daemon's user: systemd asks polkit
 * whether that one may. The VIP never waits for a start. In mode quorum the next holder waits for
 * the stop, see services_pending().
 *
 * What cannot be started is tried again while the VIP is here. A unit that has ended by itself is
 * left to systemd (Restart=).
 */
#ifndef CHECKER_SERVICES_H
#define CHECKER_SERVICES_H

#include "ipc/checker.h"
#include "ipc/held.h"

#include <uv.h>

struct spawn;

/* Of one VIP. */
struct service {
    char vip[CONF_NAME_MAX + 1]; /* empty: there is none here */
    struct services *services;
    bool wanted;    /* the VIP is here */
    uint32_t units; /* hash of their names, when they were ordered last */
    bool failed;    /* the last start */
    bool may_run;   /* a start was ordered and has not failed, and no stop has succeeded since */
    unsigned quick_retries; /* of the stop, since the last start */
    struct spawn *spawn;    /* systemctl */
};

struct services {
    uv_loop_t *loop;
    void (*report)(void *arg, const struct ipc_service *service);
    void (*idle)(void *arg); /* nothing runs any more */
    void *arg;
    const struct ipc_checker_setup *setup; /* NULL: none yet */
    struct ipc_held held;                  /* as far as it fits that setup */
    struct ipc_held newest;                /* as the keeper has sent it */
    uv_timer_t retry;
    unsigned lingering; /* see struct spawn_plan */
    struct service all[CONF_VIPS_MAX];
};

/* loop, report, idle and arg are set. */
void services_open(struct services *services);
/* Lets go of what runs: systemd goes on. `services` must live until the loop has run once more. */
void services_close(struct services *services);

/* Notes which VIPs are here; services_take() acts on it. */
void services_note(struct services *services, const struct ipc_held *held);

/* Starts and stops what follows from the VIPs that are here, and stops the units that
 * a reload has taken from them. `setup` must live until another one is taken. */
void services_take(struct services *services, const struct ipc_checker_setup *setup);

/* Bit per VIP that is away and whose stop is waited for: one of its units is still stopping, or
 * has run and could not be stopped. */
uint32_t services_pending(const struct services *services);

/* Is nothing to be waited for at the end of the daemon? With `settled` the last VIP has gone. A
 * start that runs is left to systemd. */
bool services_are_done(const struct services *services, bool settled);

#endif
