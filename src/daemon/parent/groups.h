// SPDX-License-Identifier: MIT
/*
 * groups: `vipgossipd --groups`, which the unit runs as root before each start and reload. The
 * daemon's own user cannot change its groups, yet a Docker check needs the group of Docker's
 * socket.
 */
#pragma once

#include "conf/conf.h"

/* Runs usermod(8) to add the unit's user to the groups that may write to the checks' sockets.
 * Returns 0, or logs the reason and returns -1. */
int groups_join(const struct conf *conf);
