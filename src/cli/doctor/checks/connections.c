// SPDX-License-Identifier: MIT
#include "checks/connections.h"

#include "common/array.h"
#include "facts/processes.h"
#include "facts/traffic.h"
#include "findings/remedy.h"

#include <errno.h>
#include <string.h>

static void judge_rules(const struct doctor *doctor, enum doctor_result severity,
                        struct doctor_line *line)
{
    const int error = doctor->preserve_rules_error;

    if (error == EPERM && !doctor_has_net_admin(doctor)) {
        doctor_say(line, DOCTOR_SKIP, "only root can test whether the kernel can keep connections");
    } else if (error != 0) {
        doctor_say(
            line, severity,
            "a planned move resets connections: the kernel rejects the rules that keep them (%s)",
            strerror(error));
        doctor_remedy(line, error == EPERM
                                ? ADVICE_USER_NAMESPACE
                                : "Use Linux 5.12 or later with NF_TABLES_NETDEV, NFT_FWD_NETDEV, "
                                  "NFT_DUP_NETDEV, NFT_FIB_NETDEV, NFT_LIMIT, BRIDGE, INET_DIAG "
                                  "and policy routing");
    }
}

static void judge_ipvs(const struct doctor *doctor, const struct conf_vip *vip,
                       struct doctor_line *line)
{
    if (vip->keep_connections_unset || !doctor_has_ipvs_service(doctor, vip))
        return;
    doctor_say(line, DOCTOR_WARN,
               "IPVS on this host balances VIP %s, so a planned move resets those connections",
               vip->name);
    doctor_remedy(
        line, "Set %s",
        doctor_advise_setting(doctor, "keep_connections", "VIPGOSSIP_KEEP_CONNECTIONS", "0s").text);
}

/* Reports why connections were not preserved. */
static void judge_obstacle(const struct doctor *doctor, const char *vip,
                           const struct snapshot_entry *node, struct doctor_line *line)
{
    const struct advice_text run_doctor = advice_format(
        "Run %s on that node", advice_quote(doctor->status, RUN_DOCTOR, node->name).text);
    const struct {
        const char *name, *cause, *remedy;
    } obstacles[] = {
        {"no_reply", "that node did not reply in time", "Check the load and the log of that node"},
        {"refused", "that host cannot keep connections", run_doctor.text},
        {"filtered", "a full-size test frame with a foreign source address did not arrive",
         "Give both nodes the same MTU, turn off port security or source filters for them, and let "
         "the hypervisor's firewall admit the cluster's UDP port from any address; or set "
         "keep_connections to 0s"},
        {"unreachable", "the former holder did not reply to probes",
         "Check the link between the two nodes, and that their firewalls allow ping to the VIP"},
    };

    for (size_t i = 0; i < ARRAY_SIZE(obstacles); i++) {
        if (strcmp(node->text, obstacles[i].name) != 0)
            continue;
        doctor_say(line, DOCTOR_WARN, "connections of VIP %s could not be kept with %s: %s", vip,
                   node->name, obstacles[i].cause);
        doctor_remedy(line, "%s", obstacles[i].remedy);
    }
}

/* Reports the problems that the daemon had with preserving connections in earlier switchovers. */
static void judge_daemon(const struct doctor *doctor, struct doctor_line *line)
{
    EACH_VIP (vip, doctor->status) {
        const struct snapshot_kept *kept = &vip->kept_connections;
        const bool is_wanted = kept->configured != TRUTH_NO;

        if (kept->error != nullptr) {
            doctor_say(line, is_wanted ? DOCTOR_WARN : DOCTOR_OK,
                       "vipgossipd cannot keep the connections of VIP %s: %s", vip->name,
                       kept->error);
            if (kept->error_number == EPERM)
                doctor_remedy(line, ADVICE_USER_NAMESPACE);
            else
                doctor_remedy(line, "To find the cause, %s; to retry, %s",
                              advice_log(doctor->status, ADVICE_HERE).text,
                              doctor_advise_restart(doctor).text);
        }
        EACH_ENTRY (node, &kept->obstacles)
            if (node->text != nullptr && (is_wanted || strcmp(node->text, "refused") != 0))
                judge_obstacle(doctor, vip->name, node, line);
    }
}

void doctor_connections(const struct doctor *doctor, struct doctor_line *line)
{
    const struct conf_vip *on_loopback = nullptr;
    enum doctor_result severity = DOCTOR_OK;
    bool any = false;

    EACH_CONF_VIP (vip, doctor) {
        if (!doctor_preserves_connections(doctor, vip))
            continue;
        if (doctor_is_on_loopback(doctor, vip)) {
            on_loopback = vip;
            continue;
        }
        any = true;
        /* A host that cannot preserve connections has a fault only if keep_connections is set. */
        if (!vip->keep_connections_unset)
            severity = DOCTOR_WARN;
        judge_ipvs(doctor, vip, line);
    }
    if (!any) {
        doctor_say(line, DOCTOR_OK, "a planned move resets connections: %s",
                   on_loopback != nullptr ? "the VIP is on lo" : "keep_connections is 0s");
        return;
    }
    judge_rules(doctor, severity, line);
    judge_daemon(doctor, line);
    if (doctor->preserve_rules_error == 0)
        doctor_say(
            line, DOCTOR_OK,
            "this host can keep connections%s; a move that keeps them probes the path first, and "
            "resets them if that fails",
            on_loopback != nullptr ? ", except those of a VIP on lo" : "");
}
