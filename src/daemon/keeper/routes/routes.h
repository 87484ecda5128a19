// SPDX-License-Identifier: MIT
/* routes: the routes that move with a VIP. */
#pragma once

#include "conf/conf.h"

struct keeper;

struct route {
    bool ours; /* present at the last check */
    int error; /* -errno of the last attempt to add it */
};

struct routes {
    struct route all[CONF_ROUTES_MAX];
    uint64_t due_ns; /* next check of the routes of held VIPs */
};

/* Follower hooks; see followers.c. */
void routes_remove_leftovers(struct keeper *keeper);
void routes_add(struct keeper *keeper, unsigned vip);
void routes_remove(struct keeper *keeper, unsigned vip);
void routes_before_reload(struct keeper *keeper, const struct conf *after, uint32_t replaced);
void routes_after_reload(struct keeper *keeper);
uint64_t routes_next_ns(const struct keeper *keeper);
void routes_step(struct keeper *keeper);

void routes_add_network(struct keeper *keeper, unsigned vip);

struct route_metrics {
    uint32_t values[VIPS_MAX]; /* current or last metric; 0: the VIP is not routed */
    int errors[VIPS_MAX];      /* last logged -errno */
    uint32_t added;            /* bit per VIP whose routes may be in the kernel */
    uint64_t next_ns;          /* when to restore missing routes */
};

/* Derives a routed VIP's metric from the epoch in IPC_ADD. Call it before adding the addresses. */
void routes_set_metric(struct keeper *keeper, unsigned vip, uint32_t epoch);

void metric_remove_leftovers(struct keeper *keeper);
void metric_add(struct keeper *keeper, unsigned vip);
void metric_remove(struct keeper *keeper, unsigned vip);
void metric_before_reload(struct keeper *keeper, const struct conf *after, uint32_t replaced);
uint64_t metric_next_ns(const struct keeper *keeper);
void metric_step(struct keeper *keeper);
