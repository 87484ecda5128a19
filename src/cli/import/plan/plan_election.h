// SPDX-License-Identifier: MIT
/* plan_election: the settings that decide an election. */
#pragma once

#include "plan/plan.h"

/* Groups the VIPs that move together. Call it after plan_vips(). */
void plan_groups(struct plan *plan);

/* Sets priorities and preemption. Call it after plan_checks(), whose weights count. */
void plan_priorities(struct plan *plan);
