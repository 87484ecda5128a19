// SPDX-License-Identifier: MIT
/* Runs the rules that find problems. Also contains the rules about this node itself. */
#include "status/problems.h"

#include "base/pauses.h"
#include "common/array.h"
#include "problems/rules.h"
#include "script/script.h"
#include "shared/duration.h"
#include "shared/json_field.h"
#include "status/network.h"

#include <stdlib.h>
#include <string.h>

/* A check is stale once its result is this much overdue. If the process that runs the checks dies,
 * it restarts within a second or two, which is not worth a warning. */
#define STALE_MS 5000
/* A failover takes two intervals on average and five at worst; startup adds one more. */
#define VACANT_INTERVALS 10

void problems_find(const json_t *json, const char *socket, struct problems *ret)
{
    struct snapshot *facts = snapshot_parse(json);

    *ret = (struct problems){.status = STATUS_UNKNOWN};
    if (facts == nullptr)
        return;
    facts->socket = socket;
    problems_judge(facts, ret);
    snapshot_free(facts);
}

/* Reports that this node cannot send; critical if another host also answers for a VIP. */
static void judge_cannot_send(const struct view *view)
{
    enum status status = STATUS_WARNING;

    EACH_VIP (vip, view->facts)
        if (vip->answered_by != nullptr || vip->conflict.is_known)
            status = STATUS_CRITICAL;
    if (view->facts->mute) {
        problems_add(view, PROBLEM(status, "cannot_send"), "%s cannot send heartbeats to any node",
                     view->self);
        problems_remedy(view, "check its address, interface and firewall");
        problems_refer(view, ": ", view->self, "");
    }
}

/* Reports that this host stays idle because another host runs as the same node. This is only a
 * warning, because the other host keeps serving. */
static void report_idle_duplicate(const struct view *view)
{
    problems_add(view, WARNING("duplicate_of_this_node"),
                 "another host runs as node %s too; this one stays idle and retries in %s",
                 view->self, duration_from_ms(view->facts->retry_ms).text);
    problems_remedy(view, "give the clone its own address and name, then %s",
                    advice_restart(view->facts, ADVICE_HERE).text);
    problems_refer(view, "; ", nullptr, " to find the other host");
}

/* Reports a failed reload, after which the file differs from the running configuration. That cannot
 * happen with environment variables, which are fixed while the daemon runs. */
static void judge_reload(const struct view *view, const struct snapshot_reload *reload)
{
    if (reload->error != nullptr && !view->facts->environment) {
        problems_add(view, WARNING("reload_failed"),
                     "the last reload of %s failed; it still runs the previous configuration",
                     view->self);
        problems_remedy(view, "%s; correct it and run %s", reload->error,
                        advice_quote(view->facts, RUN_TOOL("reload"), ADVICE_HERE).text);
    }
}

/* A node that waits for its own address serves no VIP, and knows of no other holder. */
static bool has_waited_too_long(const struct snapshot *facts)
{
    if (facts->nodes_count > 1)
        return facts->uptime_ms >= GRACE_MS;
    return facts->interval_ms >= 0 && facts->uptime_ms > VACANT_INTERVALS * facts->interval_ms;
}

/* Returns true, after reporting why, if this node is still waiting to join. */
static bool judge_waiting(const struct view *view)
{
    const char *waits_for = view->facts->waits_for;
    const char *node = view->facts->node;

    if (waits_for == nullptr)
        return false;
    if (view->facts->retry_ms >= 0) {
        report_idle_duplicate(view);
    } else {
        const enum status status =
            has_waited_too_long(view->facts) ? STATUS_CRITICAL : STATUS_WARNING;

        problems_add(view, PROBLEM(status, "waiting_for_address"), "%s waits for %s",
                     node != nullptr ? node : "this host", waits_for);
        if (view->facts->waits_for_code == IPC_WAIT_OTHER_ADDRESS)
            problems_remedy(view, "%s", advice_for_own_address(view->facts).text);
        else if (node != nullptr)
            problems_remedy(view, "give this host that address (" COMMAND("ip address")
                                  "), or stop the process that uses the "
                                  "port (" COMMAND("ss -ulpn")
                                  ")");
        else
            problems_remedy(view,
                            "give this host such an address (" COMMAND("ip address")
                            "), or correct %s in %s and %s",
                            view->facts->open ? "the VIP's address or " SETTING("join")
                                              : "the node's address",
                            advice_configuration(view->facts),
                            advice_restart(view->facts, ADVICE_HERE).text);
    }
    judge_reload(view, &view->facts->reload);
    problems_find_weakness(view);
    return true;
}

bool problems_is_normal_failure(const struct snapshot_check *check)
{
    if (check->ok != TRUTH_NO)
        return false;
    if (check->decides == TRUTH_NO)
        return true;
    return (check->role || (check->weight > 0 && !check->on_holder)) && check->detail != nullptr &&
           !check->error;
}

static void remedy_program(const struct view *view)
{
    problems_remedy(view,
                    "the check cannot run. Copy its script to %s, and make it executable%s; %s to "
                    "see what is missing",
                    view->self,
                    view->facts->lacks_units ? ""
                                             : ". If the check has a " SETTING("user")
                                               ", run " COMMAND(SCRIPT_ENABLE),
                    advice_run(view->facts, RUN_DOCTOR, view->self).text);
}

/* `detail` is that of the newest result, which passes while the check counts up to `rise`. */
static void report_failed_check(const struct view *view, const struct snapshot_check *check,
                                enum status status)
{
    const bool is_recovering = check->streak > 0;

    problems_add(view, PROBLEM(status, "check_failed"), "check %s %s on %s: %s", check->name,
                 is_recovering ? "is recovering" : "failed", view->self, check->detail);
    problems_blame_check(view, check->name);
    if (check->running == TRUTH_NO)
        problems_remedy(view, "%s", advice_clear_failure(view->facts, check, view->self).text);
    else if (is_recovering)
        problems_remedy(view, "wait until it has passed " SETTING("rise")
                              " times in a row");
    else if (problems_remedy_for_ping(view, check) != nullptr)
        problems_remedy(view, "%s", problems_remedy_for_ping(view, check));
    else if (check->error && snapshot_equals(check->kind, "exec"))
        remedy_program(view);
    else if (check->weight != 0)
        problems_remedy_weight(view, check);
    else
        problems_remedy(view, "repair the checked service, so that the check passes again");
}

static void judge_check(const struct view *view, const struct snapshot_check *check)
{
    const int64_t limit_ms =
        check->interval_ms + check->timeout_ms + STALE_MS + pauses_own_tolerance_ms(view->facts);
    const enum status status = problems_status_of_unhealthy(view, view->self, check);

    if (check->decides == TRUTH_NO)
        return;
    if (check->ok == TRUTH_NO && check->weight <= 0 && view->facts->checker_stalled) {
        problems_add(view, PROBLEM(status, "check_no_result"),
                     "check %s counts as failed on %s, because vipgossip-checker does not respond",
                     check->name, view->self);
        problems_remedy(view,
                        "check this host's memory and disk (" COMMAND("vmstat 1")
                        "), and %s",
                        advice_log(view->facts, view->self).text);
        return;
    }
    if (check->ok == TRUTH_NO && check->detail == nullptr) {
        problems_add(view, PROBLEM(status, "check_no_result"),
                     "check %s has had no result on %s since the start and counts as failed",
                     check->name, view->self);
        problems_remedy(view, "%s", advice_log(view->facts, view->self).text);
    } else if (check->ok == TRUTH_NO && !problems_is_normal_failure(check)) {
        report_failed_check(view, check, status);
    } else if (check->flapping) {
        problems_add(view, WARNING("check_flapping"), "check %s is flapping on %s", check->name,
                     view->self);
        problems_append_end(view, check->flapping_ends_ms);
        problems_remedy(view, "%s to see each failure",
                        advice_run(view->facts, RUN_TOOL("events"), view->self).text);
    }
    if (check->heard_ms > limit_ms) {
        problems_add(view, WARNING("check_stale"),
                     "check %s has had no result on %s for %s; its last result still counts",
                     check->name, view->self, duration_from_ms(check->heard_ms).text);
        problems_remedy(view, "%s", advice_log(view->facts, view->self).text);
    }
}

/* Reports a notify script that could not run. If it should have started a service, clients are not
 * served although the VIP has a holder. */
static void report_notify_fault(const struct view *view, const struct snapshot_notify *fault)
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
    } else if (view->facts->container || view->facts->lacks_units) {
        problems_remedy(view,
                        "make the script work without privileges, because " SETTING("user")
                        " %s; then %s",
                        view->facts->container ? "has no effect in a container"
                                               : "needs vipgossip's systemd units",
                        restart.text);
    } else {
        problems_remedy(view, "run %s on %s, then %s to repeat the call",
                        COMMAND(SCRIPT_ENABLE), view->self,
                        restart.text);
    }
}

/* A receiver may restart, or move with the VIP that it is behind. */
#define WEBHOOK_FAILING_MIN_MS 30000

/* Reports a webhook that keeps failing, because an outage would then go unreported. */
static void judge_webhook(const struct view *view, const struct snapshot_webhook *webhook)
{
    if (webhook->error == nullptr || webhook->failing_ms < WEBHOOK_FAILING_MIN_MS)
        return;
    problems_add(view, WARNING("webhook_failing"), "the webhook on %s cannot deliver messages: %s",
                 view->self, webhook->error);
    problems_remedy(view, "check the receiver and the URL; %s to try again and see the reply",
                    advice_run(view->facts, RUN_TOOL("message"), view->facts->node).text);
}

/* Reports nodes that are managers of different Docker Swarms. The newest report on the swarm is
 * chosen by its Raft log index, and the indexes of two swarms are not comparable. */
static void judge_swarm(const struct view *view, const struct snapshot_list *split)
{
    const char *one = split->items[0];
    const char *other = split->items[1];

    if (one != nullptr && other != nullptr) {
        problems_add(view, WARNING("swarm_split"),
                     "%s and %s are managers of different Docker Swarms, so a drain may be missed",
                     one, other);
        problems_remedy(view, "compare " COMMAND("docker node ls")
                              " on both, and give each swarm its own vipgossip cluster");
    }
}

/* Returns whether two problems of VIPs have the same text, except for the names of those VIPs. */
static bool is_alike(const json_t *one, const json_t *other)
{
    const char *names[] = {json_field_text(one, "vip"), json_field_text(other, "vip")};
    const char *a = json_field_text_or(one, "text", "");
    const char *b = json_field_text_or(other, "text", "");

    while (names[0] != nullptr && names[1] != nullptr) {
        if (strncmp(a, names[0], strlen(names[0])) == 0 &&
            strncmp(b, names[1], strlen(names[1])) == 0) {
            a += strlen(names[0]);
            b += strlen(names[1]);
        } else if (*a != *b++) {
            return false;
        } else if (*a++ == '\0') {
            return true;
        }
    }
    return false;
}

/* Lists a problem that several VIPs share once, if one remedy serves them all. */
static void merge_equal(json_t *list)
{
    json_t *first;
    size_t i;

    json_array_foreach (list, i, first) {
        json_t *merged = json_array(); /* owns the strings of `others` */
        struct snapshot_list others = {};

        for (size_t j = i + 1; j < json_array_size(list); j++) {
            json_t *other = json_array_get(list, j);

            if (is_alike(first, other) &&
                json_field_is(other, "remedy", json_field_text_or(first, "remedy", "")) &&
                json_array_append(merged, other) == 0) {
                snapshot_append(&others, json_field_text(other, "vip"));
                (void)json_array_remove(list, j--);
            }
        }
        if (others.count > 0)
            problems_reword(first, "%s (also VIP %s)", problems_marked(first, "text"),
                            problems_join_names(&others).text);
        json_decref(merged);
    }
}

void problems_judge(const struct snapshot *facts, struct problems *ret)
{
    struct view view = {
        .facts = facts,
        .self = snapshot_own_name(facts),
        .problems = ret,
    };

    *ret = (struct problems){
        .status = STATUS_OK,
        .critical = json_array(),
        .warnings = json_array(),
    };
    if (judge_waiting(&view))
        return; /* a node that has not joined knows no peers */
    problems_find_cut_off(&view);
    judge_cannot_send(&view);
    problems_report_cut_off(&view);
    /* Within a severity, causes come before the VIPs that they affect. */
    problems_find_lost(&view);
    EACH_CHECK (check, facts)
        judge_check(&view, check);
    for (size_t i = 0; i < facts->notify_faults_count; i++)
        report_notify_fault(&view, &facts->notify_faults[i]);
    EACH_NODE (node, facts)
        problems_find_health(&view, node);
    problems_find_duplicate(&view);
    problems_each_vip(&view, problems_find_vip);
    EACH_MISTAKE (mistake, facts)
        problems_find_mistake(&view, mistake);
    EACH_NODE (node, facts)
        problems_find_node(&view, node);
    for (size_t i = 0; i < facts->refuses_count; i++) {
        const struct diagnosis text = refusal_of_other(facts, &facts->refuses[i]);

        problems_add(&view, WARNING("join_refused"), "%s", text.problem.text);
        problems_remedy(&view, "%s", text.remedy.text);
    }
    problems_find_identity(&view);
    problems_find_config(&view);
    judge_swarm(&view, &facts->swarm_split);
    judge_reload(&view, &facts->reload);
    problems_find_redundancy(&view);
    problems_find_weakness(&view);
    judge_webhook(&view, &facts->webhook);
    problems_each_vip(&view, problems_find_unexplained);
    merge_equal(ret->critical);
    merge_equal(ret->warnings);
}

/* Returns an array with the value of `key` for each problem, worst first. */
static json_t *collect_values(const struct problems *problems, const char *key)
{
    const json_t *const lists[] = {problems->critical, problems->warnings};
    json_t *ret = json_array();
    const json_t *problem;
    size_t i;

    for (size_t l = 0; l < ARRAY_SIZE(lists); l++)
        json_array_foreach (lists[l], i, problem)
            (void)json_array_append(ret, json_object_get(problem, key));
    return ret;
}

json_t *problems_split(const char *text, const char *remedy)
{
    return json_pack("{s:o, s:o}", "problem", marks_to_parts(text), "remedy",
                     marks_to_parts(remedy));
}

static json_t *collect_parts(const struct problems *problems)
{
    json_t *ret = collect_values(problems, "marked");
    const json_t *marked;
    size_t i;

    json_array_foreach (ret, i, marked)
        (void)json_array_set_new(ret, i,
                                 problems_split(json_field_text_or(marked, "text", ""),
                                                json_field_text_or(marked, "remedy", "")));
    return ret;
}

void problems_write(const struct problems *problems, json_t *facts)
{
    json_t *rest = json_copy(facts);

    if (rest != nullptr)
        (void)json_object_clear(facts);
    (void)json_object_set_new(facts, "status", json_string(problems_status_name(problems->status)));
    (void)json_object_set_new(facts, "problems", collect_values(problems, "text"));
    (void)json_object_set_new(facts, "problem_codes", collect_values(problems, "code"));
    (void)json_object_set_new(facts, "problem_levels", collect_values(problems, "level"));
    (void)json_object_set_new(facts, "problem_remedies", collect_values(problems, "remedy"));
    (void)json_object_set_new(facts, "problem_folded", collect_values(problems, "folded"));
    (void)json_object_set_new(facts, "problem_parts", collect_parts(problems));
    (void)json_object_update_missing(facts, rest);
    json_decref(rest);
}

void problems_deinit(struct problems *problems)
{
    json_decref(problems->critical);
    json_decref(problems->warnings);
    *problems = (struct problems){.status = STATUS_UNKNOWN};
}
