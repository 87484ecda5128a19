// SPDX-License-Identifier: MIT
/* problems_pool: the rules about pools and labels. */
#pragma once

#include "problems/problems_view.h"

/* Reports the services that request a pool's address and do not get it. Returns true if the address
 * has no holder for lack of a ready container. */
bool problems_find_tenants(const struct view *view, const struct snapshot_vip *vip);
/* Reports the mistakes in labels, and the nodes that cannot read Docker or map ports. */
void problems_find_mistakes(const struct view *view);
