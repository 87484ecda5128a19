// SPDX-License-Identifier: MIT
/* identity: the name and the addresses with which this host takes part in an open cluster. */
#ifndef HOST_IDENTITY_H
#define HOST_IDENTITY_H

#include "conf/conf.h"
#include "host/own_addresses.h"

/* The link of a VIP has no address of the VIP's family yet: call again later. */
#define IDENTITY_INCOMPLETE 1

/* The name of a host that has none yet. */
#define IDENTITY_UNNAMED "localhost"

/* Reads the host name. False: it is not valid as the name of a node, and `ret` is untouched. */
bool identity_host_name(char ret[static CONF_NAME_MAX + 1]);

/*
 * Makes this host a node of an open cluster, unless it is listed, and gives it its addresses
 * (own_addresses.h). If it has none yet, the node keeps the addresses that it had, or has none. In
 * any cluster fills in own_links, once self_name is known. May be called again.
 *
 * The node keeps `former` addresses (may be NULL) while the host has all of them: peers that list
 * it send there. Returns 0, IDENTITY_INCOMPLETE, or -1 with the reason in `error`.
 */
int identity_find(struct conf *conf, const struct conf_node *former, struct conf_error *error);

/* Chooses again for a running node, which knows the addresses of its seeds. Returns likewise. */
int identity_update(struct conf *conf, struct own_seeds seeds, struct conf_error *error);

#endif
