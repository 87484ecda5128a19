// SPDX-License-Identifier: MIT
/* The remedy for a failed check that has a weight, and may thus move no VIP. */
#include "problems/rules.h"

#include "status/peer.h"

/* Returns whether the next holder runs this node's checks, and passes them all. A node whose
 * weighted check has failed still counts as healthy. */
static bool would_be_served(const struct view *view, const struct snapshot_vip *vip)
{
    const struct snapshot_node *next = snapshot_node(view->facts, vip->next);

    return vip->next != nullptr && peer_state(next) == PEER_ALIVE &&
           next->failed_check == nullptr && !peer_is_unhealthy(next, vip->name) &&
           !peer_is_drained(next, vip->name) && !snapshot_has(&vip->other_checks_on, next->name);
}

/* A drain moves every VIP of this node. */
static struct advice_text offer_drain(const struct view *view)
{
    EACH_VIP (vip, view->facts)
        if (snapshot_equals(vip->holder, view->self) && !would_be_served(view, vip))
            return advice_format("%s", "");
    return advice_format(". To move the VIP now, %s, and undrain it after the repair",
                         advice_run(view->facts, RUN_TOOL("drain"), view->self).text);
}

static int64_t priority_of(const struct snapshot_node *node, const struct snapshot_vip *vip)
{
    return snapshot_entry(&node->effective_priority, vip->name).number;
}

static struct advice_text explain_stay(const struct view *view, const struct snapshot_vip *vip)
{
    const struct snapshot_node *next = snapshot_node(view->facts, vip->next);
    const int64_t own = priority_of(snapshot_self(view->facts), vip);

    if (vip->next == nullptr)
        return advice_format("no other node can take it");
    if (next->failed_check != nullptr)
        return advice_format("check %s fails on %s", next->failed_check, next->name);
    if (peer_is_unhealthy(next, vip->name))
        return advice_format("%s is unhealthy", next->name);
    if (peer_is_drained(next, vip->name))
        return advice_format("%s is drained", next->name);
    if (own >= priority_of(next, vip))
        return advice_format("the check's weight only lowers the priority to %d, and %s has %d",
                             (int)own, next->name, (int)priority_of(next, vip));
    return advice_format("the check's weight only lowers the priority, and %s does not preempt "
                         "now (see preempt and preempt_delay)",
                         next->name);
}

void problems_remedy_weight(const struct view *view, const struct snapshot_check *check)
{
    const struct snapshot_vip *vip = problems_checked_vip(view, check, view->self);
    const struct advice_text drain = vip != nullptr ? offer_drain(view) : advice_format("%s", "");

    if (check->weight > 0)
        problems_remedy(view,
                        "repair the checked service. Its failure raises the priority of %s; if it "
                        "should lower it, set weight = -%d on every node%s. If the check fails on "
                        "purpose, raise this node's priority instead",
                        view->self, (int)check->weight, drain.text);
    else if (vip != nullptr)
        problems_remedy(view,
                        "repair the checked service. VIP %s stays on %s, because %s%s. If the "
                        "check fails on purpose, lower this node's priority instead",
                        vip->name, view->self, explain_stay(view, vip).text, drain.text);
    else
        problems_remedy(view, "repair the checked service, so that the check passes again. If it "
                              "fails on purpose, lower this node's priority instead");
}
