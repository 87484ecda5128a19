// SPDX-License-Identifier: MIT
/* presence: whether any host has one of the VIPs, by ARP and neighbour discovery. */
#pragma once

#include "conf/conf.h"

#include <stdint.h>

/* Returns true if some addresses of `conf` are on a link, and no host has answered for any of them
 * within `wait_ms`. `network` is the path of the network namespace in which to look. */
bool presence_is_missing(const struct conf *conf, const char *network, int64_t wait_ms);
