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
    json_array_foreach(json_object_get(facts, "vips"), i, item)
    {
        problems_find_vip(&view, item);
    }
    problems_say_cause(&view);
    problems_say_doubled(&view);
    json_array_foreach(json_object_get(facts, "nodes"), i, item)
    {
        problems_find_node(&view, item);
    }
    json_array_foreach(json_object_get(facts, "refuses"), i, item)
    {
        const struct refusal_text text = refusal_of_other(facts, item);

        problems_add(&view, STATUS_WARNING, "%s; %s", text.problem, text.remedy);
    }
    problems_find_files(&view);
    json_array_foreach(json_object_get(facts, "checks"), i, item)
    {
        judge_check(&view, item);
    }
    if (view.checker_lost)
        problems_add(
            &view, STATUS_WARNING,
            "the checker of %s has ended for good, the last results of its checks stay valid: type "
            "'systemctl restart vipgossipd' on %s",
            view.self, view.self);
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
    if (view->mute)
        problems_add(view, status,
                     "%s can send no heartbeat to any node: see to it that its address is on "
                     "this host, its interface up, and UDP not blocked by a firewall; type "
                     "'vipgossip doctor' on %s, which says what is wrong",
                     view->self, view->self);
}

/* Does this node wait for an address of its own? */
static bool judge_waiting(const struct view *view)
{
    const char *waits_for = facts_text(view->facts, "waits_for");

    if (waits_for == NULL)
        return false;
    if (facts_number(view->facts, "retry_ms") >= 0)
        judge_twin(view);
    else if (facts_text(view->facts, "node") == NULL && facts_is_true(view->facts, "open"))
        problems_add(view, STATUS_WARNING,
                     "this host waits for %s: give it one, or correct the VIP's address, or set "
                     "join, and restart vipgossipd",
                     waits_for);
    else if (facts_text(view->facts, "node") == NULL)
        problems_add(
            view, STATUS_WARNING,
            "this host waits for %s, and takes part in nothing until then: give it the address of "
            "its node section ('ip address' shows those that it has), or correct that section and "
            "restart vipgossipd",
            waits_for);
    else
        problems_add(
            view, STATUS_WARNING,
            "%s waits for %s, and takes part in nothing until then: give this host that address "
            "('ip address'), or end what uses the port ('ss -ulpn')",
            view->self, waits_for);
    judge_reload(view, json_object_get(view->facts, "reload"));
    return true;
}

/* The other host serves, so nothing has to be done in haste. */
static void judge_twin(const struct view *view)
{
    problems_add(view, STATUS_WARNING,
                 "another host runs as node %s too, a cloned machine perhaps, so this one holds "
                 "nothing and tries again in %s: type 'vipgossip doctor' on this host, which says "
                 "how to find the other one; the clone needs an address and a node section of its "
                 "own, then type 'systemctl restart vipgossipd' here",
                 view->self, duration_from_ms(facts_number(view->facts, "retry_ms")).text);
}

void problems_write(const struct problems *problems, json_t *facts)
{
    json_t *sentences = json_array();

    (void)json_array_extend(sentences, problems->critical);
    (void)json_array_extend(sentences, problems->warnings);
    (void)json_object_set_new(facts, "status", json_string(status_names[problems->status]));
    (void)json_object_set_new(facts, "problems", sentences);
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

    if (facts_is_false(check, "ok") && detail == NULL)
        problems_add(
            view, STATUS_WARNING,
            "check %s counts as failed on %s, because it has had no result since the start: "
            "read the log of vipgossipd for what it says of the checker",
            name, view->self);
    else if (facts_is_false(check, "ok") && !problems_is_idle_role(check))
        problems_add(view, STATUS_WARNING, "check %s fails on %s (%s): mend what it looks at", name,
                     view->self, detail);
    if (heard_ms > patience_ms && !view->checker_lost)
        problems_add(
            view, STATUS_WARNING,
            "check %s has had no result on %s for %s, the last one stays valid: read the log of "
            "vipgossipd for what it says of the checker",
            name, view->self, duration_from_ms(heard_ms).text);
}

/* After a failed reload the file and the running configuration differ. */
static void judge_reload(const struct view *view, const json_t *reload)
{
    const char *error = facts_text(reload, "error");

    if (error != NULL)
        problems_add(
            view, STATUS_WARNING,
            "the last reload of %s failed and what was before stays: %s; correct it and call "
            "'vipgossip reload'",
            view->self, error);
}

/* Managers of one swarm are compared by the index of its log; those of two swarms cannot be. */
static void judge_swarm(const struct view *view, const json_t *split)
{
    const char *one = json_string_value(json_array_get(split, 0));
    const char *other = json_string_value(json_array_get(split, 1));

    if (one != NULL && other != NULL)
        problems_add(
            view, STATUS_WARNING,
            "%s and %s are managers of different Docker Swarms, and who is drained in one of "
            "them may be missed: compare 'docker node ls' on both, and give each swarm a "
            "cluster of its own",
            one, other);
}
