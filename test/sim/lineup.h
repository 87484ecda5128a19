// SPDX-License-Identifier: MIT
/*
 * lineup: chooses the nodes of a rehearsal. The configuration of an open cluster names only some of
 * its nodes, or none.
 */
#ifndef SIM_LINEUP_H
#define SIM_LINEUP_H

#include "conf/conf.h"

/*
 * Adds members to an open cluster: each host that the configuration names, and then node-1, node-2
 * and so on, up to `wanted` nodes in all. If `wanted` is 0, adds enough for a failover. Returns 0,
 * or -1 with `error` filled if `wanted` does not fit the configuration or a VIP has no candidate.
 */
int lineup_complete(struct conf *conf, unsigned wanted, struct conf_error *error);

#endif
