// SPDX-License-Identifier: MIT
#include "status/problems.h"

#include "problems_cause.h"
#include "problems_view.h"
#include "shared/duration.h"
#include "shared/facts.h"
#include "status/refusal.h"

#include <assert.h>
#include <inttypes.h>
#include <stdbool.h>
#include <string.h>

/* A check without a result for that long beyond its interval and timeout is not run any more. A
 * checker that died is back after a second or two, which is not worth a warning. */
#define STALE_MS 5000

static const char *const status_names[] = {
    [STATUS_OK] = "ok",
    [STATUS_WARNING] = "warning",
    [STATUS_CRITICAL] = "critical",
    [STATUS_UNKNOWN] = "unknown",
};
static_assert(sizeof(status_names) / sizeof(status_names[0]) == STATUS_COUNT, "a name per status");

static bool judge_waiting(const struct view *view);
static void judge_twin(const struct view *view);
static void judge_mute(const struct view *view);
static void judge_check(const struct view *view, const json_t *check);
static void judge_swarm(const struct view *view, const json_t *split);
static void judge_reload(const struct view *view, const json_t *reload);

const char *problems_status_name(enum status status)
{
    assert(status < STATUS_COUNT);
    return status_names[status];
}

void problems_find(const json_t *facts, struct problems *ret)
{
    struct view view = {
        .facts = facts,
        .self = facts_text_or(facts, "node", "this node"),
        .interval_ms = facts_number(facts, "interval_ms"),
        .starting = facts_is_true(facts, "starting"),
        .mute = facts_is_true(facts, "mute"),
        .checker_lost = facts_is_true(facts, "checker_lost"),
        .problems = ret,
    };
    const json_t *item;
    size_t i;

    *ret = (struct problems){
        .status = STATUS_OK,
        .critical = json_array(),
        .warnings = json_array(),
    };
    if (judge_waiting(&view))
        return; /* it hears nothing yet, so it can judge nobody */
    problems_find_cause(&view);
    judge_mute(&view);
    problems_say_cause(&view);
    json_array_foreach(json_object_get(facts, "vips"), i, item)
    {
        problems_find_vip(&view, item);
    }
    problems_say_doubled(&view);
    json_array_foreach(json_object_get(facts, "nodes"), i, item)
    {
        problems_find_node(&view, item);
    }
    json_array_foreach(json_object_get(facts, "refuses"), i, item)
    {
        const struct refusal_text text = refusal_of_other(facts, item);

        problems_add(&view, WARNING("join_refused"), "%s", text.problem);
        problems_remedy(&view, "%s", text.remedy);
    }
    problems_find_files(&view);
    json_array_foreach(json_object_get(facts, "checks"), i, item)
    {
        judge_check(&view, item);
    }
    if (view.checker_lost) {
        problems_add(&view, WARNING("checker_lost"),
                     "checks no longer run on %s; their last results still count", view.self);
        problems_remedy(&view, "%s", advice_restart(facts, view.self).text);
    }
    judge_swarm(&view, json_object_get(facts, "swarm_split"));
    judge_reload(&view, json_object_get(facts, "reload"));
}

/* Nobody hears this node, and it may not know who has a VIP. */
static void judge_mute(const struct view *view)
{
    enum status status = STATUS_WARNING;
    const json_t *vip;
    size_t i;

    json_array_foreach(json_object_get(view->facts, "vips"), i, vip)
    {
        if (facts_text(vip, "answered_by") != NULL ||
            json_is_object(json_object_get(vip, "conflict")))
            status = STATUS_CRITICAL;
    }
    if (view->mute) {
        problems_add(view, PROBLEM(status, "cannot_send"), "%s cannot send heartbeats to any node",
                     view->self);
        problems_remedy(view,
                        "check its address, interface and firewall: run 'vipgossip doctor' on %s",
                        view->self);
    }
}

/* Does this node wait for an address of its own? */
static bool judge_waiting(const struct view *view)
{
    const char *waits_for = facts_text(view->facts, "waits_for");
    const char *node = facts_text(view->facts, "node");

    if (waits_for == NULL)
        return false;
    if (facts_number(view->facts, "retry_ms") >= 0) {
        judge_twin(view);
    } else {
        problems_add(view, WARNING("waiting_for_address"), "%s waits for %s",
                     node != NULL ? node : "this host", waits_for);
        if (node != NULL)
            problems_remedy(view, "give this host that address ('ip address'), or stop the process "
                                  "that uses the port ('ss -ulpn')");
        else
            problems_remedy(
                view, "give this host such an address ('ip address'), or correct %s in %s and %s",
                facts_is_true(view->facts, "open") ? "the VIP's address or `join`"
                                                   : "the node's address",
                advice_configuration(view->facts), advice_restart(view->facts, "this host").text);
    }
    judge_reload(view, json_object_get(view->facts, "reload"));
    return true;
}

/* The other host serves, so nothing has to be done in haste. */
static void judge_twin(const struct view *view)
{
    problems_add(view, WARNING("duplicate_of_this_node"),
                 "another host runs as node %s too; this one stays idle and retries in %s",
                 view->self, duration_from_ms(facts_number(view->facts, "retry_ms")).text);
    problems_remedy(view,
                    "run 'vipgossip doctor' on this host to find the other one; give the clone its "
                    "own address and name, then %s",
                    advice_restart(view->facts, "this host").text);
}

/* Lists one key of each problem, the worst first. */
static json_t *column(const struct problems *problems, const char *key)
{
    const json_t *const lists[] = {problems->critical, problems->warnings};
    json_t *ret = json_array();

    for (size_t l = 0; l < sizeof(lists) / sizeof(lists[0]); l++)
        for (size_t i = 0; i < json_array_size(lists[l]); i++)
            (void)json_array_append(ret, json_object_get(json_array_get(lists[l], i), key));
    return ret;
}

void problems_write(const struct problems *problems, json_t *facts)
{
    (void)json_object_set_new(facts, "status", json_string(status_names[problems->status]));
    (void)json_object_set_new(facts, "problems", column(problems, "text"));
    (void)json_object_set_new(facts, "problem_codes", column(problems, "code"));
    (void)json_object_set_new(facts, "problem_remedies", column(problems, "remedy"));
}

void problems_deinit(struct problems *problems)
{
    json_decref(problems->critical);
    json_decref(problems->warnings);
    *problems = (struct problems){.status = STATUS_UNKNOWN};
}

static void judge_check(const struct view *view, const json_t *check)
{
    const char *name = facts_text_or(check, "name", "?");
    const char *detail = facts_text(check, "detail");
    const int64_t heard_ms = facts_number(check, "heard_ms");
    const int64_t patience_ms =
        facts_number(check, "interval_ms") + facts_number(check, "timeout_ms") + STALE_MS;

    if (facts_is_false(check, "ok") && detail == NULL) {
        problems_add(view, WARNING("check_no_result"),
                     "check %s has had no result on %s since the start and counts as failed", name,
                     view->self);
        problems_remedy(view, "%s", advice_log(view->facts, view->self).text);
    } else if (facts_is_false(check, "ok") && !problems_is_idle_role(check)) {
        problems_add(view, WARNING("check_failed"), "check %s failed on %s: %s", name, view->self,
                     detail);
        problems_remedy(view, "repair the checked service; the check recovers by itself");
    }
    if (heard_ms > patience_ms && !view->checker_lost) {
        problems_add(view, WARNING("check_stale"),
                     "check %s has had no result on %s for %s; its last result still counts", name,
                     view->self, duration_from_ms(heard_ms).text);
        problems_remedy(view, "%s", advice_log(view->facts, view->self).text);
    }
}

/* After a failed reload the file and the running configuration differ. Variables cannot change
 * under a process, so a refused reload leaves nothing to correct there. */
static void judge_reload(const struct view *view, const json_t *reload)
{
    const char *error = facts_text(reload, "error");

    if (error != NULL && !advice_is_environment(view->facts)) {
        problems_add(view, WARNING("reload_failed"),
                     "the last reload of %s failed; it still runs the previous configuration",
                     view->self);
        problems_remedy(view, "%s; correct it and run 'vipgossip reload'", error);
    }
}

/* Managers of one swarm are compared by the index of its log; those of two swarms cannot be. */
static void judge_swarm(const struct view *view, const json_t *split)
{
    const char *one = json_string_value(json_array_get(split, 0));
    const char *other = json_string_value(json_array_get(split, 1));

    if (one != NULL && other != NULL) {
        problems_add(view, WARNING("swarm_split"),
                     "%s and %s are managers of different Docker Swarms, so a drain may be missed",
                     one, other);
        problems_remedy(
            view,
            "compare 'docker node ls' on both, and give each swarm its own vipgossip cluster");
    }
}
