// SPDX-License-Identifier: MIT
/* problems_outage: remedies for an outage, and verdicts that no other rule explains. */
#pragma once

#include "problems/problems_view.h"

/* Sets the remedy for a VIP that no healthy node takes. If one check is the cause, its failures,
 * which have been reported before, are folded. */
void problems_advise_outage(const struct view *view, const struct snapshot_vip *vip);
/* Reports that this node cannot tell whether the VIP is served. */
void problems_report_unknown(const struct view *view, const struct snapshot_vip *vip,
                             enum status status);
/* Makes sure that status is never better than the verdict. Runs after all other rules. */
void problems_find_unexplained(const struct view *view, const struct snapshot_vip *vip);

/* Returns the remedy if the check fails because it cannot ping, and otherwise NULL. */
const char *problems_remedy_for_ping(const struct view *view, const struct snapshot_check *check);

/* Returns the delay of the booted node that may claim the VIP first, or NULL. */
const struct snapshot_delay *problems_find_booted(const struct snapshot_vip *vip);
