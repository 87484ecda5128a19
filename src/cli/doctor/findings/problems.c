// SPDX-License-Identifier: MIT
#include "findings/problems.h"

#include "common/array.h"
#include "shared/json_field.h"

#include <stdio.h>
#include <string.h>

/* The check under which each problem code is shown. All other problems appear under "daemon". */
static const struct {
    const char *check;
    const char *codes; /* each surrounded by spaces */
} topics[] = {
    {"checks", " check_failed check_no_result check_stale check_flapping task_awaited "},
    {"agreement", " config_mismatch checks_differ other_addresses reload_failed "},
    {"members", " join_refused join_unanswered join_missing too_few_nodes swarm_node_missing "
                "ambiguous_name "},
    {"peers",
     " node_starting node_suspect node_dead host_down daemon_down node_firewalled node_crashed "
     "node_isolated isolated no_peer_listens cannot_send path_relayed path_one_way "
     "interval_too_short key_mismatch cluster_name_mismatch heartbeat_interface_missing "
     "heartbeat_interface_down node_flapping packet_loss "},
    {"route", " network_lost too_many_interfaces "},
};

static const enum doctor_result results[STATUS_COUNT] = {
    [STATUS_OK] = DOCTOR_OK,
    [STATUS_WARNING] = DOCTOR_WARN,
    [STATUS_CRITICAL] = DOCTOR_FAIL,
    [STATUS_UNKNOWN] = DOCTOR_SKIP,
};

enum doctor_result doctor_result_of(enum status status)
{
    return results[status];
}

static const char *check_of(const char *code)
{
    char spaced[64];

    (void)snprintf(spaced, sizeof(spaced), " %s ", code);
    for (size_t i = 0; i < ARRAY_SIZE(topics); i++)
        if (strstr(topics[i].codes, spaced) != nullptr)
            return topics[i].check;
    return "daemon";
}

/* Adds the check's problems of one severity. A line has only one result, so a warning that follows
 * a critical problem is prefixed with "warning:". */
static void say_problems(const struct doctor *doctor, const char *check, enum status status,
                         struct doctor_line *line)
{
    const json_t *list =
        status == STATUS_CRITICAL ? doctor->problems.critical : doctor->problems.warnings;
    const bool is_lesser = line->result > results[status];
    const json_t *problem;
    size_t i;

    json_array_foreach (list, i, problem) {
        const char *remedy = json_field_text_or(problem, "remedy_in_doctor",
                                                json_field_text_or(problem, "remedy", ""));

        if (strcmp(check_of(json_field_text_or(problem, "code", "")), check) != 0)
            continue;
        /* The outage itself is listed under "daemon". Other checks still need their result. */
        if (json_is_true(json_object_get(problem, "folded")) && strcmp(check, "daemon") == 0)
            continue;
        doctor_say(line, is_lesser ? line->result : results[status], "%s%s",
                   is_lesser ? "warning: " : "", json_field_text_or(problem, "text", "?"));
        if (remedy[0] != '\0')
            doctor_remedy(line, "%s", remedy);
        else
            doctor_remedy(line, "See the other findings; if there are none, %s",
                          advice_log(doctor->status, ADVICE_HERE).text);
    }
}

void doctor_say_problems(const struct doctor *doctor, const char *check, struct doctor_line *line)
{
    say_problems(doctor, check, STATUS_CRITICAL, line);
    say_problems(doctor, check, STATUS_WARNING, line);
}
