// SPDX-License-Identifier: MIT
/* plan_write: prints the result. */
#pragma once

#include "plan/plan.h"

/* Prints the plan as vipgossip.conf, with each note beside its subject. */
void plan_write(const struct plan *plan, FILE *out);
