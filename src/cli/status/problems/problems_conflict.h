// SPDX-License-Identifier: MIT
/* problems_conflict: the rules about conflicts over an address or a name. */
#pragma once

#include "problems/problems_view.h"

/* Sets the remedy for a node that hears no peer while some host answers for a VIP. */
void problems_advise_unreachable_peer(const struct view *view);
/* Reports another host that answers for the VIP. Returns true if the VIP has no holder as a
 * result. */
bool problems_find_conflict(const struct view *view, const struct snapshot_vip *vip);
bool problems_has_mismatch(const struct view *view);
/* Returns true, after reporting the next step, if the VIP waits for the end of a migration. */
bool problems_find_migration(const struct view *view, const struct snapshot_vip *vip);
/* Reports a VIP that another program has added. Returns true if that leaves it without a holder. */
bool problems_find_added_locally(const struct view *view, const struct snapshot_vip *vip);
/* Returns a node that two hosts claim to be, or NULL. That would explain VIP conflicts and
 * moves. */
const struct snapshot_node *problems_duplicate_node(const struct view *view);
void problems_find_duplicate(const struct view *view);
void problems_find_moves(const struct view *view, const struct snapshot_vip *vip);
/* Reports ambiguous node names, and nodes on which a VIP is configured with different addresses. */
void problems_find_identity(const struct view *view);
