// SPDX-License-Identifier: MIT
/*
 * Of the doctor: the running daemon, its port, its unit.
 */
#include "doctor.h"
#include "shared/duration.h"
#include "shared/facts.h"
#include "status/advice.h"
#include "status/problems.h"

#include <arpa/inet.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DAEMON "vipgossipd"

void doctor_service(const struct doctor *doctor, struct doctor_line *line)
{
    char unit[DOCTOR_FILE_MAX];

    if (!doctor_exists(doctor, "/run/systemd/system")) {
        doctor_say(line, DOCTOR_SKIP,
                   "systemd is not running, so it is unknown whether " DAEMON " starts at boot");
        return;
    }
    if (!doctor_read_unit(doctor, unit, sizeof(unit))) {
        doctor_say(line, DOCTOR_SKIP, "vipgossipd.service is not installed");
        return;
    }
    if (doctor_exists(doctor, "/etc/systemd/system/multi-user.target.wants/vipgossipd.service")) {
        doctor_say(line, DOCTOR_OK, "vipgossipd.service starts at boot");
        return;
    }
    doctor_say(line, DOCTOR_WARN, "vipgossipd.service is installed, but not enabled");
    doctor_remedy(line, "Run 'systemctl enable vipgossipd'");
}

static void say_no_daemon(const struct doctor *doctor, struct doctor_line *line)
{
    const long pid = doctor_find_process(doctor, DAEMON);

    if (doctor->socket_error == EACCES || doctor->socket_error == EPERM) {
        doctor_say(line, DOCTOR_SKIP, "no permission to use %s", doctor->socket);
        doctor_remedy(line, "Run 'sudo vipgossip doctor'");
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
        doctor_remedy(line, "After fixing any other problems, %s",
                      doctor_advise_start(doctor).text);
    }
}

/* The status that `vipgossip status` shows, and its first problem. */
void doctor_daemon(const struct doctor *doctor, struct doctor_line *line)
{
    static const enum doctor_result results[STATUS_COUNT] = {
        [STATUS_OK] = DOCTOR_OK,
        [STATUS_WARNING] = DOCTOR_WARN,
        [STATUS_CRITICAL] = DOCTOR_FAIL,
        [STATUS_UNKNOWN] = DOCTOR_SKIP,
    };
    struct problems problems;
    const json_t *sentences;

    if (!doctor->status->is_known) {
        say_no_daemon(doctor, line);
        return;
    }
    problems_judge(doctor->status, &problems);
    sentences = problems.status == STATUS_CRITICAL ? problems.critical : problems.warnings;
    if (problems.status == STATUS_OK) {
        doctor_say(line, DOCTOR_OK, DAEMON " %s has been running for %s, status OK",
                   snapshot_or(doctor->status->version, "?"),
                   duration_from_ms(doctor->status->uptime_ms).text);
    } else {
        const char *sentence = facts_text(json_array_get(sentences, 0), "text");

        doctor_say(line, results[problems.status], "%s", sentence != NULL ? sentence : "?");
        doctor_remedy(
            line, "Run 'vipgossip status' for the remedy, and 'vipgossip events' for the history");
    }
    problems_deinit(&problems);
}

/* Has the daemon this VIP with these addresses? */
static bool daemon_has_vip(const struct doctor *doctor, const struct conf_vip *vip)
{
    const struct snapshot_list *addresses = &snapshot_vip(doctor->status, vip->name)->addresses;
    bool same = addresses->total == vip->address_count;
    char text[CONF_ADDRESS_TEXT];

    for (size_t i = 0; same && i < addresses->count; i++)
        same = snapshot_is(
            addresses->items[i],
            conf_address_text(&doctor->conf.addresses[vip->address_first + i], true, text));
    return same;
}

/* The file may have been changed since the daemon read it. */
static bool file_is_what_runs(const struct doctor *doctor)
{
    const struct conf *conf = &doctor->conf;
    bool same = doctor->status->nodes_count == conf->node_count &&
                doctor->status->vips_count == conf->vip_count;

    for (unsigned i = 0; same && i < conf->node_count; i++)
        same = snapshot_node(doctor->status, conf->nodes[i].name)->is_known;
    for (unsigned i = 0; same && i < conf->vip_count; i++)
        same = daemon_has_vip(doctor, &conf->vips[i]);
    return same;
}

void doctor_agreement(const struct doctor *doctor, struct doctor_line *line)
{
    const char *version = snapshot_or(doctor->status->version, VG_VERSION);
    unsigned same = 0;

    EACH_NODE (node, doctor->status) {
        same += node->config == CONFIG_IS_SAME && !node->self;
        if (node->config != CONFIG_IS_DIFFERS)
            continue;
        doctor_say(line, DOCTOR_WARN, "%s has a different configuration", node->name);
        doctor_remedy(
            line, "Compare 'vipgossipd -t -v' on both, correct %s where it is wrong, and %s",
            advice_configuration(doctor->status), advice_apply(doctor->status, "that node").text);
    }
    if (!file_is_what_runs(doctor)) {
        doctor_say(line, DOCTOR_WARN,
                   "%s differs from the configuration that " DAEMON " is running", doctor->source);
        doctor_remedy(line, "To apply it, %s", doctor_advise_apply(doctor).text);
    }
    if (strcmp(version, VG_VERSION) != 0) {
        doctor_say(line, DOCTOR_WARN, DAEMON " is version %s, but this command is " VG_VERSION,
                   version);
        doctor_remedy(line, "To run the installed version, %s",
                      advice_restart(doctor->status, "this host").text);
    }
    doctor_say(line, DOCTOR_OK, "%s is in effect, and %u other node%s the same configuration",
               doctor->source, same, same == 1 ? " has" : "s have");
}
