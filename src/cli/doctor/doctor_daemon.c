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
                   "no systemd runs here: what starts " DAEMON " at boot is not known");
        return;
    }
    if (!doctor_read_unit(doctor, unit, sizeof(unit))) {
        doctor_say(line, DOCTOR_SKIP, "no vipgossipd.service is installed");
        return;
    }
    if (doctor_exists(doctor, "/etc/systemd/system/multi-user.target.wants/vipgossipd.service")) {
        doctor_say(line, DOCTOR_OK, "vipgossipd.service starts at boot");
        return;
    }
    doctor_say(line, DOCTOR_WARN, "vipgossipd.service is installed, but does not start at boot");
    doctor_remedy(line, "Type 'systemctl enable vipgossipd'");
}

static void say_no_daemon(const struct doctor *doctor, struct doctor_line *line)
{
    const long pid = doctor_find_process(doctor, DAEMON);

    if (doctor->socket_error == EACCES || doctor->socket_error == EPERM) {
        doctor_say(line, DOCTOR_SKIP, "%s may not be used by this user", doctor->socket);
        doctor_remedy(line, "Type 'sudo vipgossip doctor'");
    } else if (pid != 0) {
        doctor_say(line, DOCTOR_FAIL,
                   DAEMON " runs (pid %ld), but nobody answers at %s: it hangs, or its "
                          "control_socket is another one",
                   pid, doctor->socket);
        doctor_remedy(line, "%s, or name its socket: 'vipgossip doctor --socket PATH'",
                      pid == 1 || doctor->file == NULL ? "Restart the container"
                                                       : "Run 'systemctl restart vipgossipd'");
    } else {
        doctor_say(line, DOCTOR_WARN, DAEMON " does not run: nobody answers at %s", doctor->socket);
        doctor_remedy(line, "Once the rest is well, type '%s'", doctor_start_command(doctor));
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

    if (doctor->facts == NULL) {
        say_no_daemon(doctor, line);
        return;
    }
    problems_find(doctor->facts, &problems);
    sentences = problems.status == STATUS_CRITICAL ? problems.critical : problems.warnings;
    if (problems.status == STATUS_OK) {
        doctor_say(line, DOCTOR_OK, DAEMON " %s runs for %s, status OK",
                   facts_text_or(doctor->facts, "version", "?"),
                   duration_from_ms(facts_number(doctor->facts, "uptime_ms")).text);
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
    const json_t *item;
    size_t i;

    json_array_foreach(json_object_get(doctor->facts, "vips"), i, item)
    {
        const json_t *addresses = json_object_get(item, "addresses");
        char text[CONF_ADDRESS_TEXT];
        unsigned same = 0;

        if (!facts_is(item, "name", vip->name))
            continue;
        for (unsigned j = 0; j < vip->address_count; j++) {
            const struct conf_address *own = &doctor->conf.addresses[vip->address_first + j];
            const char *theirs = json_string_value(json_array_get(addresses, j));

            same += theirs != NULL && strcmp(theirs, conf_address_text(own, true, text)) == 0;
        }
        return same == vip->address_count && json_array_size(addresses) == same;
    }
    return false;
}

/* The file may have been changed since the daemon read it. */
static bool file_is_what_runs(const struct doctor *doctor)
{
    const struct conf *conf = &doctor->conf;
    bool same = json_array_size(json_object_get(doctor->facts, "nodes")) == conf->node_count &&
                json_array_size(json_object_get(doctor->facts, "vips")) == conf->vip_count;

    for (unsigned i = 0; same && i < conf->node_count; i++)
        same = doctor_node_facts(doctor, conf->nodes[i].name) != NULL;
    for (unsigned i = 0; same && i < conf->vip_count; i++)
        same = daemon_has_vip(doctor, &conf->vips[i]);
    return same;
}

void doctor_agreement(const struct doctor *doctor, struct doctor_line *line)
{
    const char *version = facts_text_or(doctor->facts, "version", VG_VERSION);
    const json_t *node;
    unsigned same = 0;
    size_t i;

    json_array_foreach(json_object_get(doctor->facts, "nodes"), i, node)
    {
        same += facts_is(node, "config", "same") && !facts_is_true(node, "self");
        if (!facts_is(node, "config", "differs"))
            continue;
        doctor_say(line, DOCTOR_WARN, "%s has another configuration",
                   facts_text_or(node, "name", "?"));
        doctor_remedy(
            line, "Compare 'vipgossipd -t -v' on both, correct %s where it is wrong, and %s",
            advice_configuration(doctor->facts), advice_apply(doctor->facts, "that node").text);
    }
    if (!file_is_what_runs(doctor)) {
        doctor_say(line, DOCTOR_WARN, "%s is not what " DAEMON " runs with", doctor->source);
        doctor_remedy(line, "Type 'vipgossip reload'; it says what changed");
    }
    if (strcmp(version, VG_VERSION) != 0) {
        doctor_say(line, DOCTOR_WARN, DAEMON " is version %s, this command is " VG_VERSION,
                   version);
        doctor_remedy(line, "To run the installed version, %s",
                      advice_restart(doctor->facts, "this host").text);
    }
    doctor_say(line, DOCTOR_OK, "%s is what runs here, and %u other node%s the same",
               doctor->source, same, same == 1 ? " has" : "s have");
}
