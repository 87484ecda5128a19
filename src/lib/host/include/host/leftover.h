// SPDX-License-Identifier: MIT
/* leftover: recognizes the addresses that a killed keepalived leaves behind, and decides whether a
 * copy of a VIP may be deleted, by the daemon or on the advice of status or doctor. Does no I/O. */
#pragma once

#include "conf/conf.h"
#include "host/host.h"

/* Returns true if `found`, an address of `host`, is a permanent copy of a VIP's address that
 * another program has put on the VIP's own interface. A pool has no leftovers. */
bool leftover_matches(const struct conf *conf, const struct host *host,
                      const struct kernel_address *found);

/* Returns why the host may need that leftover, as a clause, or nullptr if it does not. This assumes
 * that all leftovers are deleted together, each secondary address before its primary one. */
const char *leftover_why_needed(const struct conf *conf, const struct host *host,
                                const struct kernel_address *found);

/* The same for any copy of a VIP that an operator would delete by itself. If `conf` is nullptr, the
 * only reasons are that other addresses, a route or the way to the gateway would be lost. */
const char *leftover_why_needed_alone(const struct conf *conf, const struct host *host,
                                      const struct kernel_address *found);
