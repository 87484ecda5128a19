// SPDX-License-Identifier: MIT
/* problems_weight: the remedy for a failed check that has a weight, and may thus move no VIP. */
#pragma once

#include "problems/problems_view.h"

/* Sets the remedy of the problem that was added last, which is the failure of that check. */
void problems_remedy_weight(const struct view *view, const struct snapshot_check *check);
