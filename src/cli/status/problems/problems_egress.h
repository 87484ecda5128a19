// SPDX-License-Identifier: MIT
/* problems_egress: the rules about the label vipgossip.egress. */
#pragma once

#include "problems/problems_view.h"

/* Reports one of those mistakes that concerns vipgossip.egress. */
void problems_report_egress(const struct view *view, const struct snapshot_mistake *mistake);
