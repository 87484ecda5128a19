// SPDX-License-Identifier: MIT
/*
 * adapt: what a configuration from the variables of keepalived's images leaves to the host. They
 * may name the peers without this node, and an interface that is not here.
 */
#ifndef HOST_ADAPT_H
#define HOST_ADAPT_H

#include "conf/conf.h"

/*
 * Adds this host to the nodes if it is not among them: by the address with which it speaks to the
 * first peer that it can reach. Drops an interface that is not here or not in the network of the
 * VIP, with a warning; the route finds another. For a configuration from the environment only;
 * another one than from these variables stays as it is.
 */
void adapt_to_host(struct conf *conf);

#endif
