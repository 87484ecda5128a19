// SPDX-License-Identifier: MIT
/* plan_network: the settings that depend on the hosts' networks. */
#pragma once

#include "plan/plan.h"

/* Chooses the heartbeat interfaces, and reports VIPs that may be routed. */
void plan_networks(struct plan *plan);
