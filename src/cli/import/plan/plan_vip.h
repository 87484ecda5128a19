// SPDX-License-Identifier: MIT
/* plan_vip: converts instances into VIPs. */
#pragma once

#include "plan/plan.h"

/* Adds the VIPs, and sets the interval. Call it after plan_nodes(). */
void plan_vips(struct plan *plan);
