// SPDX-License-Identifier: MIT
/*
 * open: one run of an open cluster. Hosts start with a key and their VIPs, and then join, leave,
 * move, are forgotten, split and merge, while an attacker replays what they sent.
 */
#ifndef SIM_OPEN_H
#define SIM_OPEN_H

#include "swarm.h"

void open_run(const struct swarm_config *config, struct journal *journal, struct swarm_result *ret);

#endif
