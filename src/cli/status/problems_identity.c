// SPDX-License-Identifier: MIT
/* problems_identity: names that fit several hosts, and nodes that mean another VIP by its name. */
#include "problems_view.h"

#include <string.h>

static void judge_addresses(const struct view *view, const struct snapshot_vip *vip)
{
    const struct snapshot_list *others = &vip->other_addresses_on;

    if (others->count == 0)
        return;
    if (snapshot_has(others, vip->holder) && strcmp(vip->holder, view->self) != 0)
        problems_add(view, CRITICAL("other_addresses"),
                     "VIP %s is not served as configured here (%s%s): %s holds it with other "
                     "addresses",
                     vip->name, snapshot_first(&vip->addresses),
                     vip->addresses.count > 1 ? " and more" : "", vip->holder);
    else
        problems_add(view, WARNING("other_addresses"),
                     "VIP %s has other addresses on %s than in the cluster, and moves there only "
                     "as a last resort",
                     vip->name, problems_join(others).text);
    /* Only a person knows which hosts are the copies. */
    problems_remedy(view,
                    "compare the VIP's addresses on all nodes; if they are being changed, finish "
                    "that; on hosts that belong to another cluster, set another `cluster` in %s "
                    "and %s",
                    advice_configuration(view->facts), advice_restart(view->facts, "each").text);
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
