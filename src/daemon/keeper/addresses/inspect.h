// SPDX-License-Identifier: MIT
/* inspect: finds faults of the host's network that move no VIP. */
#pragma once

#include "conf/conf.h"

struct keeper;

/* What the keeper has last reported to the engine. */
struct inspection {
    uint32_t unplugged;
    uint16_t lost_networks[VIPS_MAX];
    uint16_t misplaced[VIPS_MAX];
};

/* Reports to the engine each heartbeat_interface, and each network of a VIP's further addresses,
 * that has been lost or has returned. Also reports addresses on the wrong interface. */
void inspect_host(struct keeper *keeper);
/* True if the VIP's address needs the host's route to its network. With `interface` and an IPv4
 * prefix it brings its own (routes.c). */
bool inspect_needs_network(const struct conf_vip *vip, const struct conf_address *address);
