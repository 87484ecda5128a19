// SPDX-License-Identifier: MIT
/*
 * legacy_parking: removes what version 0.1.0 set up to preserve connections. That version put the
 * VIP on lo and suppressed ARP for it with nftables. Both outlive its daemon, so an upgraded host
 * may still have them, and would then hold the VIP without answering ARP.
 */
#pragma once

#include "base/channel.h"

#include "conf/conf.h"

/* Removes the nftables tables of version 0.1.0, and the addresses that it left on lo if those
 * tables or `conf` (may be NULL) list them. */
void legacy_parking_remove(struct channels *kernel, const struct conf *conf);
