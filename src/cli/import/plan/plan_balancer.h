// SPDX-License-Identifier: MIT
/* plan_balancer: what replaces keepalived's virtual_server sections, which are not converted. */
#pragma once

#include "plan/plan.h"

/* Adds the notes about them. Call it after plan_notifies(), and before advice_add_notes(). */
void plan_balancer(struct plan *plan);
