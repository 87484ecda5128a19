// SPDX-License-Identifier: MIT
/* migration: the state of one step, and the actions that the steps share. */
#pragma once

#include "conf/conf.h"
#include "status/snapshot.h"

#include <stdio.h>

#define DRAIN_FILE "%s/drained" /* %s is state_dir */

#define RUN(self, ...) migration_run(self, (const char *const[]){__VA_ARGS__, nullptr})

struct migration {
    const char *socket;
    FILE *in;
    FILE *out;
    FILE *err;
    struct snapshot *facts; /* the latest status; empty if the daemon did not reply */
    struct conf conf;
    const char *keepalived; /* the name of its unit */
    bool has_unit;          /* keepalived has a unit or an init script */
    bool reports_migration; /* each query also reports to the daemon that keepalived may serve */
    uint32_t absent;        /* bit per routed VIP that this host lacks while keepalived runs */
    uint32_t copies;        /* bit per routed cloud VIP that keepalived has on the uplink */
};

/* Runs a program, and returns whether it succeeded. */
bool migration_run(const struct migration *self, const char *const *words);

/* Sends a request to the daemon, and ignores the reply. */
void migration_notify(const struct migration *self, const char *request);

/* Updates `facts`. Returns whether the daemon replied. */
bool migration_refresh_status(struct migration *self);

/* Sends `order` for each VIP that keepalived does not have on this host. Pools are left alone. */
void migration_request_for_other_vips(const struct migration *self, const char *order);

bool migration_disable_keepalived(const struct migration *self);

/* Stops keepalived, and undrains the VIPs that keepalived had on the uplink. */
bool migration_stop_keepalived(const struct migration *self);
