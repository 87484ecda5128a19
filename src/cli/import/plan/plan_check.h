// SPDX-License-Identifier: MIT
/* plan_check: converts tracked objects into checks. */
#pragma once

#include "plan/plan.h"

/* Adds the checks. Call it after plan_vips(). */
void plan_checks(struct plan *plan);
