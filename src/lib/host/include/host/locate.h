// SPDX-License-Identifier: MIT
/*
 * locate: determines which node this host is and which interface each VIP belongs on, from the
 * kernel's addresses and routes.
 */
#pragma once

#include "conf/conf.h"

/* Failures of locate_self(). */
#define LOCATE_NONE    (-1)
#define LOCATE_SEVERAL (-2)
#define LOCATE_FAILED  (-3)

struct vip_interfaces {
    char names[VIPS_MAX][16];
};

/*
 * Finds this host's node by conf->self_name, or else by the local addresses. Returns its index;
 * LOCATE_NONE, which the caller logs with locate_log_none(); or another negative number after
 * logging the reason.
 */
int locate_self(const struct conf *conf);
void locate_log_none(const struct conf *conf);
/* True if this host has a VIP's address, which an open cluster never uses as a node address. */
bool locate_has_vip_address(const struct conf *conf);

/* Finds each VIP's interface, from the configuration or the routes. The name stays empty on a
 * witness, or if the VIP's network does not exist yet. Returns 0, or -1 after logging the
 * reason. */
int locate_interfaces(const struct conf *conf, int self, struct vip_interfaces *ret);

/*
 * Completes a configuration that came from the environment variables of keepalived's container
 * images; others are left unchanged. If this host is not among the nodes, adds it with the source
 * address that it uses for the first routable peer. Drops, with a warning, an interface that does
 * not exist or is not in the VIP's network.
 */
void locate_adapt_conf(struct conf *conf);
