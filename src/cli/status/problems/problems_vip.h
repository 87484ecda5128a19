// SPDX-License-Identifier: MIT
/* problems_vip: the rules about one VIP. */
#pragma once

#include "problems/problems_view.h"

/* Returns CRITICAL if `node` holds a VIP for which it is unhealthy, otherwise WARNING. With a
 * `check`, only the VIPs that depend on that check count. */
enum status problems_status_of_unhealthy(const struct view *view, const char *node,
                                         const struct snapshot_check *check);
/* Applies all rules about one VIP. */
void problems_find_vip(const struct view *view, const struct snapshot_vip *vip);
