// SPDX-License-Identifier: MIT
/* The remedies for a VIP that is down, and the verdicts that no other rule explains. */
#include "problems/rules.h"

#include "ipc/checker.h"
#include "script/script.h"
#include "shared/duration.h"
#include "shared/json_field.h"
#include "status/peer.h"

#include <string.h>

#define ADVICE_NO_PING \
    "a check has no privilege for ping. Use a " SETTING("gateway") " check instead"

const char *problems_remedy_for_ping(const struct view *view, const struct snapshot_check *check)
{
    if (!check->error || check->detail == nullptr ||
        strncmp(check->detail, IPC_DETAIL_PING, strlen(IPC_DETAIL_PING)) != 0)
        return nullptr;
    if (view->facts->lacks_units)
        return ADVICE_NO_PING;
    return ADVICE_NO_PING "; or, under systemd, set the check's " SETTING("user")
                          " and run " COMMAND(SCRIPT_ENABLE);
}

const struct snapshot_delay *problems_find_booted(const struct snapshot_vip *vip)
{
    const struct snapshot_delay *ret = nullptr;

    EACH_DELAY (delay, vip)
        if (strcmp(delay->cause, "booted") == 0 &&
            (ret == nullptr || delay->left_ms < ret->left_ms))
            ret = delay;
    return ret;
}

static struct advice_text advise_take(const struct view *view, const struct snapshot_vip *vip,
                                      const struct snapshot_delay *booted)
{
    const struct advice_text take = advice_format("take --vip %s", vip->name);

    return advice_format("wait %s; if the service on %s is ready, %s to end its wait",
                         duration_from_ms(booted->left_ms).text, booted->node,
                         advice_run(view->facts, RUN_TOOL(take.text), booted->node).text);
}

static struct advice_text advise_repair(const struct view *view, const struct snapshot_vip *vip,
                                        const struct snapshot_check *check)
{
    const char *node = snapshot_text_or(vip->holder, "a candidate");

    if (check != nullptr && problems_remedy_for_ping(view, check) != nullptr)
        return advice_format("%s", problems_remedy_for_ping(view, check));
    if (check != nullptr && check->holder_only && vip->holder == nullptr)
        return advice_clear_failure(view->facts, check, ADVICE_EACH);
    if (check != nullptr && check->holder_only)
        return advice_format("repair the checked service on %s, and start it there. If it is "
                             "repaired on another node, leave it stopped: nodes that are not "
                             "drained try it in turn, at growing intervals. To skip the wait, %s",
                             node, advice_run(view->facts, RUN_TOOL("undrain"), "that node").text);
    if (check != nullptr && check->ok == TRUTH_NO && check->decides != TRUTH_NO &&
        check->detail != nullptr)
        return advice_format("repair the checked service (result on %s: %s)", view->self,
                             check->detail);
    if (check != nullptr)
        return advice_format("%s to see the check's result, and repair the service",
                             advice_run(view->facts, RUN_STATUS, node).text);
    if (vip->holder == nullptr)
        return advice_format("start a candidate, or fix the failed checks of one that is running");
    if (vip->pool != nullptr)
        return advice_format(
            "read the log of the container on %s, or run its service on another node", node);
    return advice_format("repair the checked services on %s, or start another candidate", node);
}

static bool could_serve(const struct snapshot_node *node, const struct snapshot_vip *vip)
{
    if (peer_is_unhealthy(node, vip->name))
        return false;
    EACH_TENANT (tenant, vip)
        if (tenant->ready && !tenant->competes && snapshot_equals(tenant->node, node->name))
            return true;
    return vip->pool == nullptr;
}

/* Hides the failures of the check on single nodes from the text, which already names the check. The
 * JSON still lists them. */
static void fold_failures(const json_t *list, const char *check)
{
    json_t *problem;
    size_t i;

    json_array_foreach (list, i, problem)
        if (json_field_is(problem, "check", check))
            (void)json_object_set_new(problem, "folded", json_true());
}

/* A drained node ranks below an unhealthy one, so a forgotten drain prolongs the outage. */
void problems_advise_outage(const struct view *view, const struct snapshot_vip *vip)
{
    const struct snapshot_node *drained = problems_drained_standby(view, vip);
    const struct snapshot_check *check = problems_has_cause(vip, "unhealthy")
                                             ? snapshot_find_check(view->facts, vip->verdict_check)
                                             : nullptr;
    const struct snapshot_delay *booted = problems_find_booted(vip);
    const struct advice_text repair = advise_repair(view, vip, check);

    if (check != nullptr) {
        fold_failures(view->problems->critical, check->name);
        fold_failures(view->problems->warnings, check->name);
    }
    if (problems_advise_second_primary(view, vip, repair.text))
        return;
    if (booted != nullptr &&
        !peer_is_unhealthy(snapshot_node(view->facts, booted->node), vip->name))
        problems_remedy(view, "%s", advise_take(view, vip, booted).text);
    else if (drained != nullptr && could_serve(drained, vip))
        problems_remedy(view, "%s, unless its maintenance is still under way; otherwise %s",
                        advice_undrain(view->facts, drained, vip->name).text, repair.text);
    else
        problems_remedy(view, "%s", repair.text);
}

bool problems_is_held_for_stopping(const struct view *view, const struct snapshot_vip *vip)
{
    const struct snapshot_check *check =
        snapshot_find_check(view->facts, snapshot_node(view->facts, vip->holder)->failed_check);

    if (check != nullptr && check->role && problems_check_applies(view->facts, check, vip))
        return true;
    EACH_TENANT (tenant, vip)
        if (tenant->ready && snapshot_equals(tenant->node, vip->holder))
            return false;
    return vip->pool != nullptr;
}

void problems_advise_stopping(const struct view *view, const struct snapshot_vip *vip)
{
    problems_remedy(view,
                    "wait until the container on %s has exited and is replaced, or start the "
                    "service on another node; if the container is not meant to stop, restart it",
                    vip->holder);
}

/* The standbys hear such a holder, and it hears no claim, so not even a drain moves the VIP. In
 * mode quorum its lease expires. */
bool problems_is_holder_deaf(const struct view *view, const struct snapshot_vip *vip)
{
    const struct snapshot_node *holder = snapshot_node(view->facts, vip->holder);

    if (vip->holder == nullptr || snapshot_equals(vip->mode, "quorum"))
        return false;
    if (holder->self)
        return view->facts->isolated;
    EACH_NODE (node, view->facts)
        if (node != holder && (node->self || peer_is_live(node)) &&
            !snapshot_has(&holder->unheard, node->name))
            return false;
    return true;
}

void problems_advise_deaf_self(const struct view *view)
{
    EACH_VIP (vip, view->facts) {
        if (!snapshot_equals(vip->holder, view->self) || !problems_is_holder_deaf(view, vip))
            continue;
        problems_remedy(view, "%s. If clients cannot reach VIP %s although a standby is up, %s",
                        problems_marked(view->problems->newest, "remedy"), vip->name,
                        advice_stop_deaf(view->facts, view->self).text);
        return;
    }
}

void problems_find_unexplained(const struct view *view, const struct snapshot_vip *vip)
{
    if (problems_has_cause(vip, "unconfirmed") &&
        problems_add_outage(view, CRITICAL("holder_unconfirmed"))) {
        problems_remedy(view,
                        "wait: clients may be served already, and the outage ends once %s has "
                        "stayed healthy for a little longer than start_period",
                        snapshot_text_or(vip->holder, "the holder"));
    } else if (problems_add_outage(view, CRITICAL("vip_down"))) {
        problems_remedy(view, "fix the other problems");
        problems_refer(view, ", or ", snapshot_text_or(vip->holder, view->self), "");
    } else if (problems_cannot_tell(vip) && view->problems->status == STATUS_OK) {
        problems_report_unknown(view, vip, STATUS_WARNING);
    }
}

void problems_report_unknown(const struct view *view, const struct snapshot_vip *vip,
                             enum status status)
{
    const struct snapshot_delay *booted = problems_find_booted(vip);

    problems_add(view, PROBLEM(status, "vip_unknown"), "the state of VIP %s is unknown: %s",
                 vip->name, snapshot_text_or(vip->verdict_reason, "?"));
    if (booted != nullptr && problems_has_cause(vip, "startup_delay")) {
        problems_remedy(view, "if no other host serves the VIP, %s",
                        advise_take(view, vip, booted).text);
        return;
    }
    problems_remedy(view, "compare with %s on another node",
                    advice_quote(view->facts, RUN_STATUS, ADVICE_EACH).text);
    problems_refer(view, ", and ", view->self, "");
}
