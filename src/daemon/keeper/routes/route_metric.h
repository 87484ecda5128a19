// SPDX-License-Identifier: MIT
/* route_metric: the routes that carry the metric of a routed VIP to a routing daemon. */
#pragma once

#include "conf/conf.h"

struct keeper;

struct route_metrics {
    uint32_t values[VIPS_MAX]; /* current or last metric; 0: the VIP is not routed */
    int errors[VIPS_MAX];      /* last logged -errno */
    uint32_t added;            /* bit per VIP whose routes may be in the kernel */
    uint64_t next_ns;          /* when to restore missing routes */
};

/* Derives a routed VIP's metric from the epoch in IPC_ADD. Call it before adding the addresses. */
void route_metric_set(struct keeper *keeper, unsigned vip, uint32_t epoch);

/* Follower hooks; see followers.c. */
void route_metric_remove_leftovers(struct keeper *keeper);
void route_metric_add(struct keeper *keeper, unsigned vip);
void route_metric_remove(struct keeper *keeper, unsigned vip);
void route_metric_before_reload(struct keeper *keeper, const struct conf *after, uint32_t replaced);
uint64_t route_metric_next_ns(const struct keeper *keeper);
void route_metric_step(struct keeper *keeper);
