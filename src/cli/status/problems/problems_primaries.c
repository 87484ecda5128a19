// SPDX-License-Identifier: MIT
/*
 * The rules about second primaries. No remedy names a node to demote: after a reboot of all hosts,
 * the holder may be the one with old data.
 */
#include "problems/rules.h"

#include "status/peer.h"

static struct snapshot_list find_seconds(const struct snapshot_vip *vip)
{
    struct snapshot_list ret = {};

    for (size_t i = 0; i < vip->primaries.count; i++)
        if (snapshot_is_second_primary(vip, vip->primaries.items[i]))
            snapshot_append(&ret, vip->primaries.items[i]);
    return ret;
}

/* Returns "if n1 has the current data, run 'vipgossip take --vip db' on n1". */
static struct advice_text advise_take(const struct view *view, const struct snapshot_vip *vip)
{
    const struct snapshot_list seconds = find_seconds(vip);
    const struct advice_text take = advice_format("take --vip %s", vip->name);

    if (seconds.count != 1)
        return advice_format("if one of %s has the current data, %s",
                             problems_join_names(&seconds).text,
                             advice_run(view->facts, RUN_TOOL(take.text), "that node").text);
    const struct snapshot_node *node = snapshot_node(view->facts, seconds.items[0]);
    const bool is_drained = peer_is_drained(node, vip->name);

    return advice_format("if %s has the current data, %s%s%s", seconds.items[0],
                         is_drained ? advice_undrain(view->facts, node, vip->name).text : "",
                         is_drained ? ", and " : "",
                         advice_run(view->facts, RUN_TOOL(take.text), seconds.items[0]).text);
}

bool problems_advise_second_primary(const struct view *view, const struct snapshot_vip *vip,
                                    const char *repair)
{
    if (find_seconds(vip).count == 0)
        return false;
    problems_remedy(view, "%s; or, %s. A second primary may have old data",
                    vip->holder != nullptr ? repair : "bring the former holder back",
                    advise_take(view, vip).text);
    return true;
}

void problems_find_second_primary(const struct view *view, const struct snapshot_vip *vip)
{
    const struct snapshot_list seconds = find_seconds(vip);

    if (seconds.count == 0 || (vip->holder == nullptr && problems_is_down(vip)))
        return;
    if (vip->holder == nullptr) {
        problems_add(view, WARNING("role_on_several"),
                     "VIP %s does not fail over to a second primary: %s", vip->name,
                     problems_join_names(&seconds).text);
        problems_remedy(view, "make sure that no other node serves the VIP; then, %s",
                        advise_take(view, vip).text);
        return;
    }
    problems_add(view, WARNING("role_on_several"),
                 "VIP %s has several primaries: its role check passes on %s, so it no longer fails "
                 "over",
                 vip->name, problems_join_names(&vip->primaries).text);
    problems_remedy(
        view,
        "find the node with the current data, and demote the others; %s. If several nodes "
        "may have this role, as replicas do, set " SETTING("preempt = true")
        " for the VIP on every node; container checks and pools do not need it. That setting turns "
        "failback on, so if those nodes all accept writes, also set " SETTING(
                "preempt_delay = never"),
        advise_take(view, vip).text);
}
