// SPDX-License-Identifier: MIT
/* startup: what replaces vrrp_startup_delay and vrrp_delay_after_boot. */
#pragma once

#include "plan/plan.h"

/* Returns the part of the node's startup delay that belongs in the VIP's preempt_delay. Call it
 * after plan_checks(). */
int64_t startup_added_ms(const struct plan *plan, const struct plan_vip *vip, unsigned node);

/* Gives the time back to a notify script that needs it, and reports what has become of each delay.
 * Call it after plan_notifies(). */
void startup_finish(struct plan *plan);
