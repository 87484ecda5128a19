// SPDX-License-Identifier: MIT
/* Reports a notify script that could not run. If it should have started a service, clients are not
 * served although the VIP has a holder. */
#include "problems/problems_notify.h"

#include "script/script.h"

static void report_fault(const struct view *view, const struct snapshot_notify *fault)
{
    const char *detail = snapshot_text_or(fault->detail, "");
    const struct advice_text restart = advice_restart(view->facts, view->self);

    problems_add(view, WARNING("notify_not_run"), "notify script %s (%s, VIP %s) %s on %s%s%s",
                 fault->script, fault->state, fault->vip,
                 fault->started ? "failed without its user" : "could not run", view->self,
                 detail[0] != '\0' ? ": " : "", detail);
    if (!fault->started) {
        problems_remedy(view, "fix the cause, then %s to repeat the call", restart.text);
        problems_refer(view, "; ", view->self, " to see the fix");
    } else if (view->facts->container) {
        problems_remedy(view,
                        "make the script work without privileges, because `user` has no effect in "
                        "a container; then %s",
                        restart.text);
    } else if (view->facts->lacks_units) {
        problems_remedy(view,
                        "make the script work without privileges, because `user` needs vipgossip's "
                        "systemd units; then %s",
                        restart.text);
    } else {
        problems_remedy(view, "run '" SCRIPT_ENABLE "' on %s, then %s to repeat the call",
                        view->self, restart.text);
    }
}

void problems_find_notify(const struct view *view)
{
    for (size_t i = 0; i < view->facts->notify_faults_count; i++)
        report_fault(view, &view->facts->notify_faults[i]);
}
