// SPDX-License-Identifier: MIT
/* host_faults: faults of this host that move no VIP, and that only status reports. */
#pragma once

#include "base/pack.h"
#include "conf/conf.h"
#include "ipc/ipc.h"

struct host_faults {
    uint32_t unplugged;               /* bit per heartbeat_interface that cannot carry packets */
    uint16_t misplaced[VIPS_MAX];     /* the `address` of each VIP's last IPC_MISPLACED */
    uint16_t lost_networks[VIPS_MAX]; /* the `address` of each VIP's last IPC_NETWORK_LOST */
    bool had_default_route[2];        /* for IPv4 and IPv6 */
    unsigned uptime_s;                /* counts only while routes are sampled */
    bool is_keeper_unlocked;          /* see IPC_UNLOCKED */
};

/* Sees every message of the keeper. Returns true if it concerns no other module. */
bool host_faults_on_keeper(struct host_faults *host_faults, const struct ipc_message *message);

/* Learns whether this host is meant to have default routes. Call at startup and every second. */
void host_faults_sample_routes(struct host_faults *host_faults);

void host_faults_pack(const struct host_faults *host_faults, const struct conf *conf,
                      struct pack *pack);
