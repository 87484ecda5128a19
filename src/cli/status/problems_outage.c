// SPDX-License-Identifier: MIT
/*
 * Calls each outage one, once, with its cause. The daemon's verdict says that a VIP is down, and
 * the other rules supply the code and the remedy, so that programs get the codes that they know.
 */
#include "problems_view.h"

#include "shared/json_field.h"
#include "status/peer.h"

/* Returns the check because of which the VIP is down, or NULL. */
static const struct snapshot_check *find_blamed_check(const struct view *view,
                                                      const struct snapshot_vip *vip)
{
    EACH_CHECK (check, view->facts)
        if (problems_has_cause(vip, "unhealthy") &&
            snapshot_equals(check->name, vip->verdict_check))
            return check;
    return NULL;
}

static struct advice_text advise_repair(const struct view *view, const struct snapshot_vip *vip,
                                        const struct snapshot_check *check)
{
    const char *node = snapshot_text_or(vip->holder, "a candidate");

    if (check != NULL && check->ok == TRUTH_NO && check->decides != TRUTH_NO &&
        check->detail != NULL)
        return advice_format("repair the checked service (result on %s: %s)", view->self,
                             check->detail);
    if (check != NULL)
        return advice_format("%s to see the check's result, and repair the service",
                             advice_run(view->facts, RUN_STATUS, node).text);
    if (vip->holder == NULL)
        return advice_format("start a candidate, or fix the failed checks of one that is running");
    return advice_format("repair the checked services on %s, or %s", node,
                         vip->pool != NULL ? "run its service on another node"
                                           : "start another candidate");
}

static bool could_serve(const struct snapshot_node *node, const struct snapshot_vip *vip)
{
    if (peer_is_unhealthy(node, vip->name))
        return false;
    EACH_TENANT (tenant, vip)
        if (tenant->ready && !tenant->competes && snapshot_equals(tenant->node, node->name))
            return true;
    return vip->pool == NULL;
}

/* People need not read of the check once more for each node. Programs still get those problems. */
static void fold_failures(const json_t *list, const char *check)
{
    for (size_t i = 0; i < json_array_size(list); i++)
        if (json_field_is(json_array_get(list, i), "check", check))
            (void)json_object_set_new(json_array_get(list, i), "folded", json_true());
}

/* A drained node ranks below an unhealthy one, so a forgotten drain prolongs the outage. */
void problems_advise_outage(const struct view *view, const struct snapshot_vip *vip)
{
    const struct snapshot_node *drained = problems_drained_standby(view, vip);
    const struct snapshot_check *check = find_blamed_check(view, vip);
    const struct advice_text repair = advise_repair(view, vip, check);

    if (check != NULL) {
        fold_failures(view->problems->critical, check->name);
        fold_failures(view->problems->warnings, check->name);
    }
    if (drained != NULL && could_serve(drained, vip))
        problems_remedy(view, "%s, unless its maintenance is still under way; otherwise %s",
                        advice_undrain(view->facts, drained, vip->name).text, repair.text);
    else
        problems_remedy(view, "%s", repair.text);
}

/* Returns the index of the VIP's first problem in the list, or the size of the list. */
static size_t find_problem(const json_t *list, const struct snapshot_vip *vip)
{
    size_t i = 0;

    while (i < json_array_size(list) && !json_field_is(json_array_get(list, i), "vip", vip->name))
        i++;
    return i;
}

/* Makes sure that status is never better than the verdict, whatever the other rules have found. */
static void report_unexplained(const struct view *view, const struct snapshot_vip *vip)
{
    const json_t *critical = view->problems->critical;

    if (problems_is_down(vip) && find_problem(critical, vip) == json_array_size(critical)) {
        problems_add(view, CRITICAL("vip_down"), "%s is down", vip->name);
        problems_defer_to_verdict(view);
        problems_remedy(view, "fix the other problems");
        problems_refer(view, ", or ", snapshot_text_or(vip->holder, view->self), "");
    } else if (problems_cannot_tell(vip) && view->problems->status == STATUS_OK) {
        problems_report_unknown(view, vip, STATUS_WARNING);
    }
}

void problems_report_unknown(const struct view *view, const struct snapshot_vip *vip,
                             enum status status)
{
    problems_add(view, PROBLEM(status, "vip_unknown"), "the state of VIP %s is unknown: %s",
                 vip->name, snapshot_text_or(vip->verdict_reason, "?"));
    problems_remedy(view, "compare with %s on another node",
                    advice_quote(view->facts, RUN_STATUS, ADVICE_EACH).text);
    problems_refer(view, ", and ", view->self, "");
}

/* A problem keeps its own sentence if that has details, such as a MAC address or an error. */
static void write_headline(json_t *problem, const struct snapshot_vip *vip)
{
    const char *cause = json_field_text_or(problem, "text", "?");

    if (json_is_true(json_object_get(problem, "defers")))
        cause = snapshot_text_or(vip->verdict_reason, cause);
    (void)json_object_set_new(problem, "text", json_sprintf("%s is down: %s", vip->name, cause));
}

void problems_name_outages(const struct view *view)
{
    json_t *critical = view->problems->critical;
    size_t named = 0;

    problems_each_vip(view, report_unexplained);
    EACH_VIP (vip, view->facts) {
        const size_t index = find_problem(critical, vip);
        json_t *problem = json_array_get(critical, index);

        if (!problems_is_down(vip) || problem == NULL)
            continue;
        write_headline(problem, vip);
        if (index >= named && json_array_insert(critical, named++, problem) == 0)
            (void)json_array_remove(critical, index + 1);
    }
}
