// SPDX-License-Identifier: MIT
/* problems_node: the rules about peers and their configurations. */
#pragma once

#include "problems/problems_view.h"

/* Sets view->cut_off if this node is cut off from its peers. Problems that follow from that are
 * then not reported. */
void problems_find_cut_off(struct view *view);
/* Reports view->cut_off, as critical if a VIP is affected. */
void problems_report_cut_off(const struct view *view);
/* Reports nodes whose configuration differs from that of the others. */
void problems_find_config(const struct view *view);
/* Reports a peer's failed check. This node's own are reported one by one. */
void problems_find_health(const struct view *view, const struct snapshot_node *node);
void problems_find_node(const struct view *view, const struct snapshot_node *node);
