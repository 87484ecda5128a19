// SPDX-License-Identifier: MIT
#ifndef HOST_SOURCE_H
#define HOST_SOURCE_H

#include "conf/conf.h"

/* Finds the source address for packets to `peer`, without sending any. Returns false if there is no
 * route. */
bool source_find(const struct conf_address *peer, struct conf_address *ret);

#endif
