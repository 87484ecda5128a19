// SPDX-License-Identifier: MIT
/* impairments: faults of this host's network that move no VIP, and that only status reports. */
#pragma once

#include "base/pack.h"
#include "conf/conf.h"
#include "ipc/ipc.h"

struct impairments {
    uint32_t unplugged;               /* bit per heartbeat_interface that cannot carry packets */
    uint16_t lost_networks[VIPS_MAX]; /* the `address` of each VIP's last IPC_NETWORK_LOST */
    bool had_default_route[2];        /* for IPv4 and IPv6 */
    unsigned uptime_s;                /* counts only while routes are sampled */
};

/* Sees every message of the keeper. Returns true if it concerns no other module. */
bool impairments_on_keeper(struct impairments *impairments, const struct ipc_message *message);

/* Learns whether this host is meant to have default routes. Call at startup and every second. */
void impairments_sample_routes(struct impairments *impairments);

void impairments_pack(const struct impairments *impairments, const struct conf *conf,
                      struct pack *pack);
