// SPDX-License-Identifier: MIT
/* source: the address from which this host would send. */
#ifndef HOST_SOURCE_H
#define HOST_SOURCE_H

#include "conf/conf.h"

/* Asks the kernel, and sends nothing. False: there is no route to `peer`. */
bool source_find(const struct conf_address *peer, struct conf_address *ret);

#endif
