// SPDX-License-Identifier: MIT
/* plan_route: converts virtual_routes. */
#pragma once

#include "plan/plan.h"

/* Adds the routes of each VIP. Call it after plan_groups(). */
void plan_routes(struct plan *plan);
