// SPDX-License-Identifier: MIT
#include "checks/daemon.h"

#include "facts/cluster.h"
#include "facts/files.h"
#include "facts/host.h"
#include "facts/keepalived.h"
#include "facts/processes.h"
#include "facts/systemd.h"
#include "findings/problems.h"
#include "findings/remedy.h"
#include "shared/duration.h"
#include "shared/unit.h"

#include <string.h>

#define DAEMON    "vipgossipd"
#define WAITS_FOR "vipgossipd has not started yet: it waits for "

/* Returns whether the host is as it is before a migration, or after a rollback. */
static bool is_left_to_keepalived(const struct doctor *doctor)
{
    return !doctor->status->is_known && !doctor_is_locked_out(doctor) &&
           doctor_has_keepalived_setup(doctor) &&
           doctor_find_install(doctor, UNIT_DAEMON) != INSTALL_ENABLED;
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
    if (!doctor_has_systemd(doctor)) {
        doctor_say(line, DOCTOR_SKIP,
                   "systemd is not running, so it is unknown whether " DAEMON " starts at boot");
        return;
    }
    const enum doctor_install install = doctor_find_install(doctor, UNIT_DAEMON);

    if (install == INSTALL_UNKNOWN) {
        doctor_say_no_systemd_reply(doctor, UNIT_DAEMON, line);
    } else if (install == INSTALL_MISSING) {
        doctor_say(line, DOCTOR_SKIP, "vipgossipd.service is not installed");
    } else if (install == INSTALL_ENABLED) {
        doctor_say(line, DOCTOR_OK, "vipgossipd.service starts at boot");
    } else {
        doctor_say(line, DOCTOR_WARN, "vipgossipd.service is installed, but not enabled");
        if (is_left_to_keepalived(doctor))
            advise_either_daemon(doctor, line);
        else
            doctor_remedy(line, "Run '%ssystemctl enable vipgossipd'",
                          install == INSTALL_MASKED ? "systemctl unmask vipgossipd && " : "");
    }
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

static bool is_answered_elsewhere(const struct doctor *doctor, const struct conf_vip *vip)
{
    for (unsigned i = 0; i < doctor->scan.answer_count; i++)
        if (doctor_find_vip(doctor, &doctor->conf.addresses[doctor->scan.answers[i].address]) ==
            vip)
            return true;
    return false;
}

/* The boot order keeps a preferred node from taking a VIP before its service has started. Ending
 * the wait can therefore cause an outage, and gains nothing while other hosts have the VIPs. */
static const char *advise_way_out(const struct doctor *doctor)
{
    EACH_CONF_VIP (vip, doctor)
        if (!is_answered_elsewhere(doctor, vip))
            return ". If no other host serves the VIP, and your service is ready on this host, end "
                   "the wait with 'systemctl stop " UNIT_BOOT_ORDER "'";
    return "";
}

/* Reports the units that vipgossipd's start waits for. Returns false if it waits for none. */
static bool say_boot_wait(const struct doctor *doctor, struct doctor_line *line)
{
    const struct doctor_wait wait = doctor_find_wait(doctor, UNIT_DAEMON);

    if (wait.first.text[0] == '\0')
        return false;
    const struct doctor_wait order = doctor_find_wait(doctor, UNIT_BOOT_ORDER);

    if (strcmp(wait.first.text, UNIT_BOOT_ORDER) == 0 && order.all[0] != '\0')
        doctor_say(line, DOCTOR_WARN, WAITS_FOR "%s, as keepalived did (see " UNIT_BOOT_ORDER ")",
                   order.all);
    else
        doctor_say(line, DOCTOR_WARN, WAITS_FOR "%s", wait.all);
    /* Stopping the boot order does not help while vipgossipd waits for another unit too. */
    doctor_remedy(line,
                  "To see what delays the boot, run 'systemctl status %s'; vipgossipd starts by "
                  "itself when the wait is over%s",
                  advice_quote_unit(doctor_find_wait_cause(doctor, wait.first).text).text,
                  strcmp(wait.all, UNIT_BOOT_ORDER) == 0 ? advise_way_out(doctor) : "");
    return true;
}

/* Reports the daemon's overall status. The result is at least as severe as that status, even if its
 * problems are listed under other checks. */
void doctor_daemon(const struct doctor *doctor, struct doctor_line *line)
{
    const enum status status = doctor->problems.status;

    if (!doctor->status->is_known) {
        if (!say_boot_wait(doctor, line))
            say_no_daemon(doctor, line);
    } else if (status == STATUS_OK) {
        doctor_say(line, DOCTOR_OK, DAEMON " %s has been running for %s, status OK",
                   snapshot_text_or(doctor->status->version, "?"),
                   duration_from_ms(doctor->status->uptime_ms).text);
    } else if (line->result < doctor_result_of(status)) {
        doctor_say(line, doctor_result_of(status), "the status is %s",
                   problems_status_name(status));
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
