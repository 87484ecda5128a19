// SPDX-License-Identifier: MIT
/*
 * Runs systemd units on the node that holds a VIP. They are started just before the address is
 * added and stopped after it is removed. systemctl runs as the daemon's user, so polkit must allow
 * it. Adding a VIP never waits for its units to start, but in quorum mode the next holder waits for
 * them to stop.
 *
 * A failed start is retried while this node holds the VIP. A unit that exits on its own is left to
 * systemd (Restart=), and unit_watch reports it if it stays down.
 */
#pragma once

#include "checks/checks.h"
#include "programs/unit_state.h"

#include "ipc/checker.h"

#include <uv.h>

#define SYSTEMCTL "/usr/bin/systemctl"

extern const char *const systemctl_environment[];

struct spawn;

/* The units of one VIP. */
struct service {
    char vip[CONF_NAME_MAX + 1]; /* empty if the entry is unused */
    struct services *services;
    bool wanted;         /* this node holds the VIP */
    uint32_t units_hash; /* hash of the unit names at the last start or stop */
    bool failed;         /* the last start or stop failed */
    bool may_run;        /* a start was requested and has not failed; no stop has succeeded since */
    unsigned quick_retries;      /* retries of a failed stop since the last start */
    struct spawn *spawn;         /* the running systemctl, or nullptr */
    struct unit_history history; /* since the last start */
    bool is_down;                /* a unit has started, but has since been reported as down */
};

struct services {
    uv_loop_t *loop;
    int engine;              /* socket to the engine */
    void (*idle)(void *arg); /* called when a systemctl has exited */
    void *arg;
    const struct ipc_setup *setup; /* nullptr until services_apply() */
    struct ipc_held held;          /* the part of `newest` that applies to `setup` */
    struct ipc_held newest;        /* the keeper's last message */
    bool has_followed;             /* has acted on a message of the keeper */
    uv_timer_t retry;
    unsigned lingering; /* killed programs that have not exited yet */
    struct service all[VIPS_MAX];
};

/* The caller sets loop, engine, idle and arg first. */
void services_open(struct services *services);
/* Leaves running jobs to systemd. `services` must stay valid until the loop has run once more. */
void services_close(struct services *services);

/* Records which VIPs this node holds. services_apply() acts on the change. */
void services_set_held(struct services *services, const struct ipc_held *held);

/* Starts and stops units according to the VIPs that this node holds, and stops units that a reload
 * has removed. `setup` must stay valid until the next call has returned. */
void services_apply(struct services *services, const struct ipc_setup *setup);

/* Reports the condition of a service that has started. Unless that is UNIT_UP, `unit` names the
 * unit that is down. */
void services_report_units(struct service *service, enum unit_condition condition,
                           const char *unit);

/* Returns true if the service's units have been started for a VIP that is still here. */
bool services_has_started(const struct service *service);
/* Fills in ipc_stops.started. */
void services_list_started(const struct services *services, uint32_t ret[static VIPS_MAX]);

/* Returns the state of the VIPs that holder_only checks follow. */
struct holding services_holding(const struct services *services);

/* Returns a bit for each released VIP whose next holder must still wait, because one of its units
 * is stopping or could not be stopped. */
uint32_t services_pending(const struct services *services);

/* Returns true if a shutdown need not wait for any unit. `settled` means that no more VIPs will be
 * released. A unit that is still starting is not waited for. */
bool services_are_done(const struct services *services, bool settled);
