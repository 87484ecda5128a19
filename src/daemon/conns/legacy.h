// SPDX-License-Identifier: MIT
/*
 * legacy: removes what the earlier design for kept connections left on the host: the VIP on lo, and
 * the nftables tables that muted ARP for it. An upgrade meets them.
 */
#ifndef CONNECTIONS_LEGACY_H
#define CONNECTIONS_LEGACY_H

#include "channel.h"

#include "conf/conf.h"

/* Removes the tables; and of the addresses those of `conf`, which may be NULL. */
void legacy_remove(struct channels *kernel, const struct conf *conf);

#endif
