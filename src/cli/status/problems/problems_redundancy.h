// SPDX-License-Identifier: MIT
/* problems_redundancy: the rules about the next failover. */
#pragma once

#include "problems/problems_view.h"

/* Reports too few nodes or standbys. Runs last, because most other problems explain a shortage. */
void problems_find_redundancy(const struct view *view);
/* Reports what may spoil a failover although there are enough nodes. */
void problems_find_weakness(const struct view *view);
