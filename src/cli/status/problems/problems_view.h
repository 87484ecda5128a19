// SPDX-License-Identifier: MIT
/* problems_view: the context and helpers that the rules for problems share. */
#pragma once

#include "status/advice.h"
#include "status/problems.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Severity and stable code of a problem. docs/reference/STATUS.md lists every code. */
struct problem_kind {
    enum status status;
    const char *code;
};
#define PROBLEM(status, code) ((struct problem_kind){status, code})
#define WARNING(code)         PROBLEM(STATUS_WARNING, code)
#define CRITICAL(code)        PROBLEM(STATUS_CRITICAL, code)

/* The `tier` of a VIP's holder. */
enum tier {
    TIER_UNHEALTHY = 1,
    TIER_DRAINED = 2,
};

/* The reason why this node hears no peers, or only a minority of them. */
struct cut_off {
    struct problem_kind kind; /* the code is NULL if this node is not cut off */
    struct diagnosis text;
    const char *purpose; /* of running doctor here, for problems_refer(); NULL: that is no help */
};

struct view {
    const struct snapshot *facts;
    const char *self;
    struct cut_off cut_off;
    struct problems *problems;
};

/* A list of names as text: "swarm-1, swarm-2 and swarm-3". */
struct names {
    char text[512];
};

struct names problems_join_names(const struct snapshot_list *list);

/* Adds a problem: one short line that says what is wrong, and where. Only this function raises the
 * status. The first critical problem of a VIP that is down is listed as the cause of its outage. */
void problems_add(const struct view *view, struct problem_kind kind, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Adds the outage of the VIP in the words of its verdict. Returns false, and adds nothing, if the
 * VIP is not down or another problem has said so. */
bool problems_add_outage(const struct view *view, struct problem_kind kind);
/* Sets the remedy of the problem that was added last. */
void problems_remedy(const struct view *view, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Marks that remedy as one for a cluster key that may differ; see advice_for_key(). */
void problems_suspect_key(const struct view *view);
/* Appends to that remedy the advice to run doctor on `node`, between `glue` and `purpose`. Doctor
 * itself omits this if it runs on that node. NULL stands for this host. */
void problems_refer(const struct view *view, const char *glue, const char *node,
                    const char *purpose);

/* Makes the next problems those of that VIP, or of none. Needed outside problems_each_vip(). */
void problems_select_vip(const struct view *view, const char *name);
/* Records that the last problem is the failure of that check, if any. */
void problems_blame_check(const struct view *view, const char *check);

/* Applies a rule to each VIP in use. Equal problems that it finds are later merged. */
typedef void problems_vip_rule(const struct view *view, const struct snapshot_vip *vip);
void problems_each_vip(const struct view *view, problems_vip_rule *rule);

/* Returns whether `count` is more than half of all nodes. Dead nodes count, because their
 * configuration may be the correct one. */
bool problems_is_majority(const struct view *view, size_t count);

/* These read the daemon's verdict on a VIP. A start is no reason to doubt it. */
bool problems_is_down(const struct snapshot_vip *vip);
bool problems_cannot_tell(const struct snapshot_vip *vip);
bool problems_has_cause(const struct snapshot_vip *vip, const char *cause);
/* Returns whether the VIP is down, or this node cannot tell. */
bool problems_may_be_down(const struct view *view, const struct snapshot_vip *vip);
/* Returns whether, in addition, no holder is known. */
bool problems_is_unserved(const struct view *view, const struct snapshot_vip *vip);

/* Returns whether no peer is heard, although the cluster may have some. */
bool problems_hears_no_peer(const struct snapshot *facts);
/* Returns whether the check applies to the VIP, or to another VIP of its group. */
bool problems_check_applies(const struct snapshot *facts, const struct snapshot_check *check,
                            const struct snapshot_vip *vip);
/* Returns a live candidate that is drained and does not hold the VIP, if possible a healthy one; or
 * NULL. */
const struct snapshot_node *problems_drained_standby(const struct view *view,
                                                     const struct snapshot_vip *vip);

/* Sets the remedy for a VIP that no healthy node takes. If one check is the cause, its failures,
 * which have been reported before, are folded. */
void problems_advise_outage(const struct view *view, const struct snapshot_vip *vip);
/* Reports that this node cannot tell whether the VIP is served. */
void problems_report_unknown(const struct view *view, const struct snapshot_vip *vip,
                             enum status status);
/* Makes sure that status is never better than the verdict. Runs after all other rules. */
void problems_find_unexplained(const struct view *view, const struct snapshot_vip *vip);

/* Sets the remedy for a node that hears no peer while some host answers for a VIP. */
void problems_advise_unreachable_peer(const struct view *view);

/* Sets view->cut_off if this node is cut off from its peers. Problems that follow from that are
 * then not reported. */
void problems_find_cut_off(struct view *view);
/* Reports view->cut_off, as critical if a VIP is affected. */
void problems_report_cut_off(const struct view *view);
/* Returns CRITICAL if `node` holds a VIP for which it is unhealthy, otherwise WARNING. With a
 * `check`, only the VIPs that depend on that check count. */
enum status problems_status_of_unhealthy(const struct view *view, const char *node,
                                         const struct snapshot_check *check);
void problems_find_vip(const struct view *view, const struct snapshot_vip *vip);
/* Reports the services that request a pool's address and do not get it. Returns true if the address
 * has no holder for lack of a ready container. */
bool problems_find_tenants(const struct view *view, const struct snapshot_vip *vip);
/* Reports the mistakes in labels, and the nodes that cannot read Docker or map ports. */
void problems_find_mistakes(const struct view *view);
/* Reports one of those mistakes that concerns vipgossip.egress. */
void problems_report_egress(const struct view *view, const struct snapshot_mistake *mistake);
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
/* Reports nodes whose configuration differs from that of the others. */
void problems_find_config(const struct view *view);
/* Reports ambiguous node names, and nodes on which a VIP is configured with different addresses. */
void problems_find_identity(const struct view *view);
/* Reports too few nodes or standbys. Runs last, because most other problems explain a shortage. */
void problems_find_redundancy(const struct view *view);
/* Reports what may spoil a failover although there are enough nodes. */
void problems_find_weakness(const struct view *view);
bool problems_is_vacant_too_long(const struct view *view, int64_t vacant_ms);
/* Returns the status of a node that is still waiting for its own address. It is CRITICAL once the
 * startup grace period is over, because the node serves no VIP and knows of no other holder. */
enum status problems_status_of_waiting(const struct view *view);
/* Reports a peer's failed check. This node's own are reported one by one. */
void problems_find_health(const struct view *view, const struct snapshot_node *node);
void problems_find_node(const struct view *view, const struct snapshot_node *node);
void problems_find_webhook(const struct view *view);
