// SPDX-License-Identifier: MIT
/* identity: determines this host's node name and addresses in an open cluster. */
#pragma once

#include "conf/conf.h"
#include "host/own_addresses.h"

/* A VIP's link has no address of the VIP's family yet; try again later. */
#define IDENTITY_INCOMPLETE 1

/* The node name used while the host name is unset. */
#define IDENTITY_UNNAMED "localhost"

/* Reads the host name. Returns false, leaving `ret` unchanged, if it is not a valid node name. */
bool identity_host_name(char ret[static CONF_NAME_MAX + 1]);

/*
 * Adds this host to an open cluster's nodes, unless it is listed, and chooses its addresses
 * (own_addresses.h). Without a usable address, the node's addresses stay unchanged. In any cluster,
 * fills in own_links once self_name is known. May be called repeatedly.
 *
 * The addresses of `former` (may be nullptr) are retained while the host has all of them, because
 * peers send to them. Returns 0, IDENTITY_INCOMPLETE, or -1 with the reason in `error`.
 */
int identity_find(struct conf *conf, const struct conf_node *former, struct conf_error *error);

/* Like identity_find(), for a running node that has resolved the host names in `join`. */
int identity_update(struct conf *conf, struct own_seeds seeds, struct conf_error *error);
