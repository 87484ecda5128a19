// SPDX-License-Identifier: MIT
/*
 * metric: shows a routing daemon how new the holder of a routed VIP is [SPEC E1]. FRR reads the
 * metric of an address. BIRD does not, so each address also gets a route with that metric. These
 * functions are a row of followers.c.
 */
#ifndef KEEPER_METRIC_H
#define KEEPER_METRIC_H

#include "conf/conf.h"

struct keeper;

struct metrics {
    uint32_t of[CONF_VIPS_MAX]; /* of the present or last tenure; 0: the VIP is not routed */
    int errors[CONF_VIPS_MAX];  /* -errno that the log has named */
    uint32_t added;             /* bit per VIP whose routes may be in the kernel */
    uint64_t next_ns;           /* when missing ones are put back */
};

/* Takes the epoch of IPC_ADD, before the addresses are added. */
void metric_set(struct keeper *keeper, unsigned vip, uint32_t epoch);

void metric_remove_leftovers(struct keeper *keeper);
void metric_add(struct keeper *keeper, unsigned vip);
void metric_remove(struct keeper *keeper, unsigned vip);
void metric_before_reload(struct keeper *keeper, const struct conf *after, uint32_t replaced);
uint64_t metric_next_ns(const struct keeper *keeper);
void metric_due(struct keeper *keeper);

#endif
