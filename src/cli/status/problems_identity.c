// SPDX-License-Identifier: MIT
/* problems_identity: names that fit several hosts, and nodes that mean another VIP by its name. */
#include "problems_view.h"

static void judge_addresses(const struct view *view, const struct snapshot_vip *vip)
{
    const struct snapshot_list *others = &vip->other_addresses_on;

    if (others->count == 0)
        return;
    if (!snapshot_has(others, view->self) && snapshot_has(others, vip->holder))
        problems_add(view, CRITICAL("other_addresses"),
                     "no node serves %s: %s holds VIP %s with other addresses",
                     snapshot_first(&vip->addresses), vip->holder, vip->name);
    else
        problems_add(view, WARNING("other_addresses"),
                     "VIP %s has other addresses on %s than in the cluster, and moves there only "
                     "as a last resort",
                     vip->name, problems_join(others).text);
    problems_remedy(view,
                    "if the addresses are being changed, finish that on every node; if %s belongs "
                    "to another cluster, set another `cluster` in %s there and %s",
                    snapshot_first(others), advice_configuration(view->facts),
                    advice_restart(view->facts, snapshot_first(others)).text);
}

void problems_find_identity(const struct view *view)
{
    const struct snapshot_list *names = &view->facts->ambiguous_names;

    EACH_VIP (vip, view->facts)
        judge_addresses(view, vip);
    for (size_t i = 0; i < names->count; i++) {
        problems_add(view, WARNING("ambiguous_name"),
                     "the name \"%s\" in the configuration is ambiguous, so no node gets a "
                     "priority by it",
                     names->items[i]);
        problems_remedy(view, "write the node's name as 'vipgossip status' lists it in %s, and %s",
                        advice_configuration(view->facts), advice_apply(view->facts, "each").text);
    }
}
