// SPDX-License-Identifier: MIT
/*
 * members: the nodes that joined an open cluster by themselves. A running daemon has them in
 * conf.nodes beside the listed ones, so that a join is a reload like any other.
 */
#ifndef CONF_MEMBERS_H
#define CONF_MEMBERS_H

#include "conf/conf.h"

/* The settings of the node with that name, as an index of conf->settings, or -1. */
int conf_settings_index(const struct conf *conf, const char *name);

/*
 * Puts `node` into the first free slot, with what the configuration says about its name. Returns
 * the slot, or -1 if there is none.
 */
int conf_members_add(struct conf *conf, const struct conf_node *node);

#endif
