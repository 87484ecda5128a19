// SPDX-License-Identifier: MIT
/*
 * adapt: completes a configuration that came from the environment variables of keepalived's
 * container images. These may omit this node or name an interface that does not exist.
 */
#ifndef HOST_ADAPT_H
#define HOST_ADAPT_H

#include "conf/conf.h"

/*
 * Adds this host to the nodes if it is missing, with its source address towards the first routable
 * peer. Drops, with a warning, an interface that is missing or not in the VIP's network. Other
 * configurations are left unchanged.
 */
void adapt_to_host(struct conf *conf);

#endif
