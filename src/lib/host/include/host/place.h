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
 * Index of this host's node: conf->self_name if it is given, else by the local addresses.
 * LOCAL_SELF_NONE: no address of a node is here, which place_log_none() says. Another negative
 * number: the log says why, and lists what was compared.
 */
#define PLACE_FAILED (-3) /* the kernel did not answer; beside those of local_find_self() */
int place_find_self(const struct conf *conf);
void place_log_none(const struct conf *conf);
/* Does this host have an address of a VIP? An open cluster never takes that for the node's own. */
bool place_has_vip_address(const struct conf *conf);

/* The interface of each VIP, configured or by route; empty: a witness needs none, and a network may
 * not be there yet. 0, or -1 with the reason in the log. */
int place_find_interfaces(const struct conf *conf, int self, struct place_interfaces *ret);

/* Index of the interface of the connected network that has this address, 0: none has. */
unsigned place_find_neighbour(const struct conf_address *address);

#endif
