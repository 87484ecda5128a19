// SPDX-License-Identifier: MIT
/* Checks the running daemon, its unit, and whether it runs the current configuration. */
#include "common/array.h"
#include "facts/model.h"
#include "shared/duration.h"
#include "shared/json_field.h"
#include "status/advice.h"
#include "status/problems.h"

#include <stdio.h>
#include <string.h>

#define DAEMON "vipgossipd"

/* Returns whether the host is as it is before a migration, or after a rollback. */
static bool is_left_to_keepalived(const struct doctor *doctor)
{
    return !doctor->status->is_known && !doctor_is_locked_out(doctor) &&
           !doctor_starts_at_boot(doctor, "vipgossipd.service") &&
           doctor_has_keepalived_setup(doctor);
}

static void advise_either_daemon(const struct doctor *doctor, struct doctor_line *line)
{
    if (doctor_find_process(doctor, "keepalived") != 0) {
        doctor_remedy_migrate(doctor, line);
        return;
    }
    const char *unit = doctor_keepalived_unit(doctor);
    const struct advice_text start = doctor_has_unit(doctor, unit)
                                         ? advice_format("run 'systemctl enable --now %s'", unit)
                                         : advice_format("start keepalived");

    doctor_remedy(line,
                  "To use vipgossip, %s. To complete a rollback, %s once " DAEMON
                  " has stopped on every host",
                  advice_migrate(doctor->status).text, start.text);
}

void doctor_service(const struct doctor *doctor, struct doctor_line *line)
{
    char unit[DOCTOR_FILE_MAX];

    if (!doctor_has_systemd(doctor)) {
        doctor_say(line, DOCTOR_SKIP,
                   "systemd is not running, so it is unknown whether " DAEMON " starts at boot");
        return;
    }
    if (!doctor_read_unit(doctor, unit, sizeof(unit))) {
        doctor_say(line, DOCTOR_SKIP, "vipgossipd.service is not installed");
        return;
    }
    if (doctor_starts_at_boot(doctor, "vipgossipd.service")) {
        doctor_say(line, DOCTOR_OK, "vipgossipd.service starts at boot");
        return;
    }
    doctor_say(line, DOCTOR_WARN, "vipgossipd.service is installed, but not enabled");
    if (is_left_to_keepalived(doctor))
        advise_either_daemon(doctor, line);
    else
        doctor_remedy(line, "Run 'systemctl enable vipgossipd'");
}

static void say_no_daemon(const struct doctor *doctor, struct doctor_line *line)
{
    const long pid = doctor_find_process(doctor, DAEMON);

    if (doctor_needs_root_for(doctor, doctor->file)) {
        doctor_say(line, DOCTOR_SKIP, "cannot find " DAEMON " without its configuration");
    } else if (doctor_is_locked_out(doctor)) {
        doctor_say(line, DOCTOR_SKIP, "no permission to use %s", doctor->socket);
        doctor_remedy_sudo(doctor, line);
    } else if (pid != 0) {
        doctor_say(line, DOCTOR_FAIL, DAEMON " is running (pid %ld), but does not answer at %s",
                   pid, doctor->socket);
        doctor_remedy(
            line,
            "If it uses another control_socket, pass that with --socket PATH; if it hangs, %s",
            doctor_advise_restart(doctor).text);
    } else {
        doctor_say(line, DOCTOR_WARN, DAEMON " is not running: nothing listens at %s",
                   doctor->socket);
        if (is_left_to_keepalived(doctor))
            advise_either_daemon(doctor, line);
        else
            doctor_remedy(line, "After fixing any other problems, %s; if it does not stay up, %s",
                          doctor_advise_start(doctor).text,
                          advice_log(doctor->status, ADVICE_HERE).text);
    }
}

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

    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *problem = json_array_get(list, i);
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

/* Reports the daemon's overall status. The result is at least as severe as that status, even if its
 * problems are listed under other checks. */
void doctor_daemon(const struct doctor *doctor, struct doctor_line *line)
{
    const enum status status = doctor->problems.status;

    if (!doctor->status->is_known) {
        if (!doctor_say_boot_wait(doctor, line))
            say_no_daemon(doctor, line);
    } else if (status == STATUS_OK) {
        doctor_say(line, DOCTOR_OK, DAEMON " %s has been running for %s, status OK",
                   snapshot_text_or(doctor->status->version, "?"),
                   duration_from_ms(doctor->status->uptime_ms).text);
    } else if (line->result < results[status]) {
        doctor_say(line, results[status], "the status is %s", problems_status_name(status));
        doctor_remedy(line, "See the other findings");
        line->is_summary = true;
    }
}

/* Returns whether the daemon has this VIP with the same addresses. */
static bool daemon_has_vip(const struct doctor *doctor, const struct conf_vip *vip)
{
    const struct snapshot_list *addresses = &snapshot_vip(doctor->status, vip->name)->addresses;
    bool same = addresses->total == vip->address_count;

    for (size_t i = 0; same && i < addresses->count; i++)
        same =
            snapshot_equals(addresses->items[i],
                            CONF_NETWORK_STRING(&doctor->conf.addresses[vip->address_first + i]));
    return same;
}

/* Returns whether the configuration has the same nodes, VIPs and VIP addresses as the running
 * daemon, which may have read another file or may not report which one. */
static bool file_matches_daemon(const struct doctor *doctor)
{
    const struct conf *conf = &doctor->conf;
    bool same = doctor->status->vips_count == conf->vip_count &&
                (conf->is_open || doctor->status->nodes_count == conf->node_count);

    for (unsigned i = 0; same && !conf->is_open && i < conf->node_count; i++)
        same = snapshot_node(doctor->status, conf->nodes[i].name)->is_known;
    for (unsigned i = 0; same && i < conf->vip_count; i++)
        same = daemon_has_vip(doctor, &conf->vips[i]);
    return same;
}

void doctor_agreement(const struct doctor *doctor, struct doctor_line *line)
{
    const char *version = snapshot_text_or(doctor->status->version, VG_VERSION);
    unsigned same = 0;

    EACH_NODE (node, doctor->status)
        same += node->config == CONFIG_IS_SAME && !node->self;
    if (doctor->status->is_file_newer || !file_matches_daemon(doctor)) {
        doctor_say(line, DOCTOR_WARN,
                   "%s has changed, and may differ from the configuration that " DAEMON
                   " is running",
                   doctor->source);
        doctor_remedy(line, "To apply it, %s", advice_apply(doctor->status, ADVICE_HERE).text);
    }
    for (size_t i = 0; i < doctor->status->changed_secrets.count; i++) {
        doctor_say(line, DOCTOR_WARN, "%s has changed since " DAEMON " read it",
                   doctor->status->changed_secrets.items[i]);
        doctor_remedy(line, "To apply it, %s", advice_apply(doctor->status, ADVICE_HERE).text);
    }
    if (strcmp(version, VG_VERSION) != 0) {
        doctor_say(line, DOCTOR_WARN, DAEMON " is version %s, but this command is " VG_VERSION,
                   version);
        doctor_remedy(line, "To run the installed version, %s", doctor_advise_restart(doctor).text);
    }
    doctor_say(line, DOCTOR_OK, "%s is in effect, and %u other node%s the same configuration",
               doctor->source, same, same == 1 ? " has" : "s have");
}
