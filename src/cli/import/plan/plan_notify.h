// SPDX-License-Identifier: MIT
/* plan_notify: converts notify scripts. */
#pragma once

#include "plan/plan.h"

/* Adds the notify sections. Call it after plan_vips(). */
void plan_notifies(struct plan *plan);
