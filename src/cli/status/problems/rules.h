// SPDX-License-Identifier: MIT
/* rules: the rules in problems_*.c. Each group may call only those below it. */
#pragma once

#include "problems/problems_view.h"

/* --- problems_node.c --- */

/* Sets view->cut_off if this node is cut off from its peers. Problems that follow from that are
 * then not reported. */
void problems_find_cut_off(struct view *view);
/* Reports view->cut_off, as critical if a VIP is affected. */
void problems_report_cut_off(const struct view *view);
/* Reports nodes whose configuration differs from that of the others. */
void problems_find_config(const struct view *view);
/* Reports a peer's failed check. This node's own are reported one by one. */
void problems_find_health(const struct view *view, const struct snapshot_node *node);
/* Reports the nodes that have died or crashed. No other warning is as urgent. */
void problems_find_lost(const struct view *view);
/* Applies the remaining rules about one node. */
void problems_find_node(const struct view *view, const struct snapshot_node *node);

/* --- problems_vip.c --- */

/* Returns CRITICAL if `node` holds a VIP for which it is unhealthy, otherwise WARNING. With a
 * `check`, only the VIPs that depend on that check count. */
enum status problems_status_of_unhealthy(const struct view *view, const char *node,
                                         const struct snapshot_check *check);
/* Applies all rules about one VIP. */
void problems_find_vip(const struct view *view, const struct snapshot_vip *vip);

/* --- problems_pool.c --- */

/* Reports the services that request a pool's address and do not get it. Returns true if the address
 * has no holder for lack of a ready container. */
bool problems_find_tenants(const struct view *view, const struct snapshot_vip *vip);
/* Reports a mistake in labels, or the nodes that cannot read Docker or map ports. */
void problems_find_mistake(const struct view *view, const struct snapshot_mistake *mistake);

/* --- problems_conflict.c --- */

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
/* Returns a node that two hosts claim to be, or nullptr. That would explain VIP conflicts and
 * moves. */
const struct snapshot_node *problems_duplicate_node(const struct view *view);
void problems_find_duplicate(const struct view *view);
void problems_find_moves(const struct view *view, const struct snapshot_vip *vip);
/* Reports ambiguous node names, and nodes on which a VIP is configured with different addresses. */
void problems_find_identity(const struct view *view);

/* --- problems_redundancy.c --- */

/* Reports too few nodes or standbys. Runs last, because most other problems explain a shortage. */
void problems_find_redundancy(const struct view *view);
/* Reports what may spoil a failover although there are enough nodes. */
void problems_find_weakness(const struct view *view);

/* --- problems_weight.c --- */

/* Sets the remedy of the problem that was added last, which is the failure of that check. */
void problems_remedy_weight(const struct view *view, const struct snapshot_check *check);

/* --- problems_outage.c --- */

/* Sets the remedy for a VIP that no healthy node takes. If one check is the cause, its failures,
 * which have been reported before, are folded. */
void problems_advise_outage(const struct view *view, const struct snapshot_vip *vip);
/* Returns whether the VIP's holder lacks its role or its container. It then keeps the VIP only for
 * a container that is stopping. */
bool problems_is_held_for_stopping(const struct view *view, const struct snapshot_vip *vip);
void problems_advise_stopping(const struct view *view, const struct snapshot_vip *vip);
/* Returns whether the VIP may be stuck on a holder that sends but receives nothing. */
bool problems_is_holder_deaf(const struct view *view, const struct snapshot_vip *vip);
/* Extends the remedy of the problem that was added last, if this node may be such a holder. */
void problems_advise_deaf_self(const struct view *view);
/* Reports that this node cannot tell whether the VIP is served. */
void problems_report_unknown(const struct view *view, const struct snapshot_vip *vip,
                             enum status status);
/* Makes sure that status is never better than the verdict. Runs after all other rules. */
void problems_find_unexplained(const struct view *view, const struct snapshot_vip *vip);

/* Returns the remedy if the check fails because it cannot ping, and otherwise nullptr. */
const char *problems_remedy_for_ping(const struct view *view, const struct snapshot_check *check);

/* Returns the delay of the booted node that may claim the VIP first, or nullptr. */
const struct snapshot_delay *problems_find_booted(const struct snapshot_vip *vip);

/* --- problems_primaries.c --- */

/* Reports that a second primary leaves the VIP without a failover, unless its outage says so. */
void problems_find_second_primary(const struct view *view, const struct snapshot_vip *vip);
/* Sets the remedy for an outage beside a second primary, where `repair` is that for the holder.
 * Returns false if there is no second primary. */
bool problems_advise_second_primary(const struct view *view, const struct snapshot_vip *vip,
                                    const char *repair);
