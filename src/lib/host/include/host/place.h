// SPDX-License-Identifier: MIT
/*
 * place: asks the kernel for this host's addresses and routes, and finds which node it is and where
 * the VIPs belong. The rules for that are in local.h.
 */
#ifndef HOST_PLACE_H
#define HOST_PLACE_H

#include "conf/conf.h"
#include "host/local.h"

struct place_interfaces {
    char names[CONF_VIPS_MAX][16];
};

/*
 * Finds this host's node by conf->self_name, or else by the local addresses. Returns its index;
 * LOCAL_SELF_NONE, which the caller logs with place_log_none(); or another negative number after
 * logging the reason.
 */
#define PLACE_FAILED (-3) /* the kernel did not answer; beside those of local_find_self() */
int place_find_self(const struct conf *conf);
void place_log_none(const struct conf *conf);
/* Does this host have an address of a VIP? An open cluster never takes that for the node's own. */
bool place_has_vip_address(const struct conf *conf);

/* The interface of each VIP, configured or by route; empty: a witness needs none, and a network may
 * not be there yet. 0, or -1 with the reason in the log. */
int place_find_interfaces(const struct conf *conf, int self, struct place_interfaces *ret);

#endif
