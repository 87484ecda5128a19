// SPDX-License-Identifier: MIT
/* plan_node: assigns the files to nodes. */
#pragma once

#include "plan/plan.h"

/* Names the nodes, and fills in their addresses or `join`. It is the first step. */
void plan_nodes(struct plan *plan);
