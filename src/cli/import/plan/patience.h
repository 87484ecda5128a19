// SPDX-License-Identifier: MIT
/* patience: lets a check with a weight ride out the brief failures that keepalived rode out. */
#pragma once

#include "plan/plan.h"

/* Raises the check's `fall` and `rise` as that VIP needs. Call it after plan_groups(). */
void patience_add(struct plan *plan, const struct plan_vip *vip, struct plan_check *check);
