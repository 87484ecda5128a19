// SPDX-License-Identifier: MIT
/*
 * `vipgossip doctor` checks everything that a VIP needs, with or without a running daemon, and
 * prints a remedy for each problem. It changes nothing.
 *
 * The modules of the doctor, by part. Each calls only those below it, which test/layers.sh checks.
 * The modules of checks/ never call each other.
 *
 * ./: runs the checks
 *   command          the table of checks, and the report
 *   gather           collects the facts before any check runs
 *
 * checks/: one module for each subject, with the names of its checks
 *   cloud            cloud
 *   configuration    configuration, key, node, state_dir
 *   conflict         address, rivals, duplicate, vrrp
 *   connections      connections
 *   daemon           service, daemon, agreement
 *   firewall         firewall
 *   groups           groups
 *   health           checks, targets
 *   interface        interface, mtu
 *   kernel           kernel, conntrack, ip_vs, clock
 *   manager          manager
 *   peers            members, peers, reachable
 *   privileges       capabilities, limits
 *   programs         programs
 *   route            route
 *   servers          servers
 *   sysctl           arp_ignore, arp_announce, rp_filter, ip_nonlocal_bind, ipv6,
 *                    promote_secondaries
 *   udp              port, udp_source
 *   units            units
 *   virtual_mac      mac
 *
 * findings/: the wording that checks share
 *   problems         lists the problems of the daemon's status under the checks
 *   commands         the programs that would not run as configured, also for `vipgossip migrate`
 *   runnable_remedy  the fixes for such a program
 *   denial           why the daemon cannot use a file or a socket
 *   remedy           remedies that depend on how this host runs its daemons
 *   line             records the findings of one check
 *
 * facts/: finds things out, and has no wording; model.h holds what has been gathered
 *   scan             probes the peers' ports and the VIPs; listens for VRRP
 *   arp              ARP requests; proxy ARP and port security
 *   ruleset          what firewall rules would do with a heartbeat
 *   traffic          routes, IPVS, and the rules that preserve connections
 *   runnable         whether a configured program would run
 *   shebang          the interpreter that a script was written for
 *   access           which files the daemon's user may use
 *   keepalived       how keepalived is set up on this host
 *   systemd          units, and what they wait for
 *   processes        running programs, their sockets and capabilities
 *   host             the interfaces and addresses of the VIPs
 *   cluster          this node's role, and its peers
 *   files            reads files below the root
 */
#include "doctor/command.h"

#include "checks/cloud.h"
#include "checks/configuration.h"
#include "checks/conflict.h"
#include "checks/connections.h"
#include "checks/daemon.h"
#include "checks/firewall.h"
#include "checks/groups.h"
#include "checks/health.h"
#include "checks/interface.h"
#include "checks/kernel.h"
#include "checks/manager.h"
#include "checks/peers.h"
#include "checks/privileges.h"
#include "checks/programs.h"
#include "checks/route.h"
#include "checks/servers.h"
#include "checks/sysctl.h"
#include "checks/udp.h"
#include "checks/units.h"
#include "checks/virtual_mac.h"
#include "common/array.h"
#include "conf/environment.h"
#include "facts/cluster.h"
#include "facts/files.h"
#include "findings/commands.h"
#include "findings/line.h"
#include "findings/problems.h"
#include "gather.h"
#include "shared/table.h"
#include "text/buffer.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum needs {
    NEEDS_CONF = 1U << 0,
    NEEDS_HOST = 1U << 1,
    NEEDS_SELF = 1U << 2,
    NEEDS_DAEMON = 1U << 3,
    NEEDS_HOLDER = 1U << 4, /* skipped on a witness */
    /* The check finds causes of problems that `status` reports. While a daemon runs, the result is
     * never more severe than the daemon's status. */
    EXPLAINS_STATUS = 1U << 5,
    /* The check also works before the daemon starts. But a running daemon's status can refute its
     * findings, so it is skipped if this user may not read the status. */
    USES_STATUS = 1U << 6,
};
#define NEEDS_LINK (NEEDS_CONF | NEEDS_HOST | NEEDS_HOLDER)

static const struct {
    const char *name;
    doctor_check *run;
    unsigned needs;
    const char *about;
} checks[] = {
    {"configuration", doctor_configuration, 0,
     "the configuration is valid, as with 'vipgossipd -t'"},
    {"key", doctor_key, NEEDS_CONF,
     "the key exists and is valid; the unit's user can read it, and others cannot"},
    {"node", doctor_node, NEEDS_CONF | NEEDS_HOST | USES_STATUS | EXPLAINS_STATUS,
     "this host's addresses identify one node"},
    {"state_dir", doctor_state_dir, NEEDS_CONF, "the drain state can be stored"},
    {"programs", doctor_programs, NEEDS_CONF,
     "the checks' programs, the notify scripts and the hook would run as configured, and the "
     "checks can use their sockets; no program is started"},
    {"groups", doctor_groups, NEEDS_CONF, "the daemon's user is in no group that it does not need"},
    {"units", doctor_units, NEEDS_CONF,
     "the VIPs' services can be started, and do not run on a standby"},
    {"checks", doctor_checks, NEEDS_DAEMON | EXPLAINS_STATUS, "this node's health checks pass"},
    {"targets", doctor_targets, NEEDS_CONF,
     "no health check connects to its own VIP, by address or by name"},
    {"capabilities", doctor_capabilities, NEEDS_CONF | USES_STATUS,
     "CAP_NET_ADMIN and CAP_NET_RAW are available"},
    {"limits", doctor_limits, NEEDS_CONF,
     "the limits on locked memory, open files and real-time priority suffice"},
    {"kernel", doctor_kernel, 0, "the kernel supports address marks, Landlock and seccomp"},
    {"service", doctor_service, 0, "the unit starts at boot"},
    {"daemon", doctor_daemon, 0,
     "the daemon is running, and its status is OK; during a boot, what it waits for"},
    {"agreement", doctor_agreement, NEEDS_CONF | NEEDS_DAEMON,
     "all nodes and the files match the running configuration"},
    {"port", doctor_port, NEEDS_CONF | USES_STATUS | EXPLAINS_STATUS,
     "all nodes use the same UDP port, and no other program uses it here"},
    {"interface", doctor_interface, NEEDS_LINK | EXPLAINS_STATUS,
     "each VIP's interface exists, is up, has a carrier, and is not a port of a bridge or bond"},
    {"route", doctor_route, NEEDS_LINK,
     "each VIP is in a connected network, and no route bypasses that"},
    {"mtu", doctor_mtu, NEEDS_CONF | NEEDS_HOST | NEEDS_SELF, "heartbeats are not fragmented"},
    {"address", doctor_address, NEEDS_CONF | NEEDS_HOST,
     "no other program has added a VIP on this host"},
    {"rivals", doctor_other_daemons, NEEDS_CONF, "no keepalived or similar daemon manages a VIP"},
    {"manager", doctor_manager, NEEDS_LINK, "no network manager removes the VIPs"},
    {"arp_ignore", doctor_arp_ignore, NEEDS_LINK,
     "this host replies to ARP requests for a VIP, and learns of a new holder"},
    {"arp_announce", doctor_arp_announce, NEEDS_LINK,
     "ARP requests do not use a VIP that another node holds"},
    {"rp_filter", doctor_rp_filter, NEEDS_LINK,
     "the reverse path filter does not drop VIP traffic"},
    {"ip_nonlocal_bind", doctor_nonlocal_bind, NEEDS_CONF,
     "whether services can bind to a VIP on a standby"},
    {"udp_source", doctor_udp_source, NEEDS_LINK,
     "UDP services on the wildcard address reply from the VIP; needs root and Linux 5.6"},
    {"servers", doctor_servers, NEEDS_LINK,
     "dnsmasq and ntpd need no other setting to serve on a VIP"},
    {"promote_secondaries", doctor_promote_secondaries, NEEDS_LINK,
     "informational: the setting has no effect on VIPs"},
    {"ipv6", doctor_ipv6, NEEDS_LINK, "IPv6 is enabled where a VIP needs it"},
    {"ip_vs", doctor_ip_vs, NEEDS_CONF,
     "no IPVS service is on a VIP, unless a running keepalived only balances its load"},
    {"connections", doctor_connections, NEEDS_LINK,
     "connections can be kept across a planned move"},
    {"conntrack", doctor_conntrack, 0, "the connection tracking table is not full"},
    {"firewall", doctor_firewall, NEEDS_CONF | EXPLAINS_STATUS,
     "this host's firewall allows heartbeats in and out; skipped if its rules cannot be read or "
     "evaluated"},
    {"members", doctor_members, NEEDS_CONF | NEEDS_DAEMON,
     "other nodes are discovered, and none with the key is refused"},
    {"peers", doctor_peers, NEEDS_CONF | NEEDS_DAEMON,
     "heartbeats pass both ways between this node and each peer"},
    {"reachable", doctor_reachable, NEEDS_CONF | NEEDS_HOST | USES_STATUS | EXPLAINS_STATUS,
     "no firewall rejects packets to a peer's UDP port, and a daemon listens there"},
    {"duplicate", doctor_duplicate, NEEDS_LINK,
     "only the holder replies to ARP requests for a VIP, and no host with proxy ARP does"},
    {"vrrp", doctor_vrrp, NEEDS_CONF | NEEDS_HOST, "no VRRP or CARP router advertises a VIP"},
    {"mac", doctor_mac, NEEDS_LINK | USES_STATUS,
     "virtual MAC addresses can work with this kernel, interface and hypervisor"},
    {"cloud", doctor_cloud, NEEDS_CONF | USES_STATUS, "no cloud network drops VIP traffic"},
    {"clock", doctor_clock, 0, "informational: clocks need not be synchronised"},
};
#define CHECK_COUNT  ARRAY_SIZE(checks)
#define NAME_WIDTH   19
#define RESULT_WIDTH 6

static const struct {
    const char *word;
    enum colour colour;
} results[DOCTOR_RESULT_COUNT] = {
    [DOCTOR_SKIP] = {"skip", COLOUR_NONE},
    [DOCTOR_OK] = {"ok", COLOUR_GREEN},
    [DOCTOR_WARN] = {"warn", COLOUR_YELLOW},
    [DOCTOR_FAIL] = {"fail", COLOUR_RED},
};

void doctor_list_checks(FILE *out)
{
    const struct wrap_layout layout = {
        .indent = 2, .label_width = NAME_WIDTH + 2, .columns = HELP_COLUMNS};

    (void)fprintf(out, "\nIts checks are:\n");
    for (size_t i = 0; i < CHECK_COUNT; i++)
        wrap_item(out, layout, checks[i].name, checks[i].about);
}

bool doctor_find_configuration(const struct invocation *invocation,
                               char path[static DOCTOR_FILE_BYTES])
{
    const struct doctor doctor = {.root = "", .socket = invocation->socket};

    if (conf_environment_is_used())
        return false;
    (void)snprintf(path, DOCTOR_FILE_BYTES, "%s",
                   invocation->config != nullptr ? invocation->config : CONF_FILE_DEFAULT);
    if (invocation->config == nullptr)
        (void)doctor_find_daemon_file(&doctor, path, DOCTOR_FILE_BYTES);
    return true;
}

/* Returns why a check cannot run, or nullptr. */
static const char *why_skipped(const struct doctor *doctor, unsigned needs)
{
    if ((needs & (NEEDS_DAEMON | USES_STATUS)) != 0 && doctor_is_locked_out(doctor))
        return "needs permission to query the daemon";
    if ((needs & NEEDS_CONF) != 0 && !doctor->has_conf)
        return doctor_needs_root_for(doctor, doctor->file)
                   ? "needs permission to read the configuration"
                   : "needs a valid configuration";
    if ((needs & NEEDS_HOST) != 0 && !doctor->has_host)
        return "cannot read the host's interfaces and addresses";
    if ((needs & NEEDS_DAEMON) != 0 && !doctor->status->is_known)
        return "needs a running daemon";
    if ((needs & NEEDS_SELF) != 0 && doctor->self < 0)
        return "needs to know which node this host is";
    if ((needs & NEEDS_HOLDER) != 0 && doctor_is_witness(doctor))
        return "this node is a witness and never holds a VIP";
    return nullptr;
}

static void run_checks(const struct doctor *doctor, struct doctor_line lines[static CHECK_COUNT])
{
    for (size_t i = 0; i < CHECK_COUNT; i++) {
        const char *reason = why_skipped(doctor, checks[i].needs);

        lines[i].only_warns = (checks[i].needs & EXPLAINS_STATUS) != 0 &&
                              doctor->status->is_known &&
                              doctor->problems.status != STATUS_CRITICAL;
        doctor_say_problems(doctor, checks[i].name, &lines[i]);
        if (reason == nullptr)
            checks[i].run(doctor, &lines[i]);
        else
            doctor_say(&lines[i], DOCTOR_SKIP, "%s", reason);
        if (lines[i].result == DOCTOR_OK && !lines[i].has_advice)
            lines[i].remedy[0] = '\0'; /* drop the remedies of skipped findings */
    }
}

static const char *own_name(const struct doctor *doctor)
{
    if (doctor->self >= 0)
        return doctor->conf.nodes[doctor->self].name;
    return doctor->status->node;
}

static void print_json(const struct doctor *doctor, const struct doctor_line *lines,
                       enum doctor_result worst, FILE *out)
{
    json_t *list = json_array();

    for (size_t i = 0; i < CHECK_COUNT; i++)
        (void)json_array_append_new(list, json_pack("{s:s, s:s, s:s, s:s?}", "name", checks[i].name,
                                                    "result", results[lines[i].result].word,
                                                    "detail", lines[i].detail, "remedy",
                                                    buffer_or_null(lines[i].remedy)));
    json_t *whole = json_pack("{s:s, s:s?, s:s, s:o}", "version", VG_VERSION, "node",
                              own_name(doctor), "result", results[worst].word, "checks", list);
    (void)json_dumpf(whole, out, JSON_INDENT(2) | JSON_PRESERVE_ORDER);
    (void)fputc('\n', out);
    json_decref(whole);
}

static void print_remedy(const struct doctor_line *line, struct doctor_span remedy, FILE *out)
{
    char text[sizeof(line->remedy)];

    if (line->remedy[0] == '\0' || remedy.start >= remedy.end)
        return;
    (void)snprintf(text, sizeof(text), "%.*s", (int)(remedy.end - remedy.start),
                   line->remedy + remedy.start);
    doctor_capitalize(text);
    wrap_print(out, "%*sFix: %s", RESULT_WIDTH, "", text);
}

static void print_result(enum doctor_result result, FILE *out)
{
    const char *word = results[result].word;

    colour_print(out, colour_is_wanted(out), results[result].colour, word);
    (void)fprintf(out, "%*s", RESULT_WIDTH - (int)strlen(word), "");
}

/* Prints each finding with its result and the name of its check, followed by its remedy. Neither
 * gets a full stop, because either may end in something to copy. */
static void print_findings(const char *name, const struct doctor_line *line, FILE *out)
{
    for (unsigned i = 0; i < line->finding_count; i++) {
        const struct doctor_span detail = line->findings[i].detail;
        char text[sizeof(line->detail) + sizeof("  ")];

        (void)snprintf(text, sizeof(text), "  %.*s", (int)(detail.end - detail.start),
                       line->detail + detail.start);
        print_result(line->result, out);
        (void)fprintf(out, "%-*s", NAME_WIDTH, name);
        wrap_hanging(out, RESULT_WIDTH + NAME_WIDTH, text);
        print_remedy(line, line->findings[i].remedy, out);
    }
    if (line->finding_count == 0) {
        print_result(line->result, out);
        (void)fprintf(out, "%s\n", name);
    }
}

static enum doctor_result worst_of(const struct doctor_line *lines)
{
    enum doctor_result worst = DOCTOR_OK;

    for (size_t i = 0; i < CHECK_COUNT; i++)
        worst = lines[i].result > worst ? lines[i].result : worst;
    return worst;
}

static bool is_redundant(const struct doctor_line *line, const struct doctor_line *lines)
{
    for (size_t i = 0; line->is_summary && i < CHECK_COUNT; i++)
        if (!lines[i].is_summary && lines[i].result >= line->result)
            return true;
    return false;
}

/* Prints the findings. A check that has passed or was skipped is shown if it has a remedy. */
static void print_text(const struct doctor *doctor, const struct doctor_line *lines, bool verbose,
                       FILE *out)
{
    const enum doctor_result worst = worst_of(lines);
    const bool coloured = colour_is_wanted(out);
    unsigned counts[DOCTOR_RESULT_COUNT] = {};
    bool any = false;

    for (size_t i = 0; i < CHECK_COUNT; i++) {
        const struct doctor_line *line = &lines[i];

        if (!verbose && is_redundant(line, lines))
            continue;
        counts[line->result]++;
        if (!verbose && line->result <= DOCTOR_OK && line->remedy[0] == '\0')
            continue;
        any = true;
        print_findings(checks[i].name, line, out);
    }
    if (any) {
        advice_print_footnote(doctor->status, out);
        (void)fputc('\n', out);
    }
    if (worst == DOCTOR_OK && doctor_is_locked_out(doctor))
        (void)fputs("incomplete", out); /* the daemon may have any problem */
    else
        colour_print(out, coloured, results[worst].colour, results[worst].word);
    (void)fprintf(out, ": %u fail, %u warn, %u ok, %u skipped%s\n", counts[DOCTOR_FAIL],
                  counts[DOCTOR_WARN], counts[DOCTOR_OK], counts[DOCTOR_SKIP],
                  verbose ? "" : " (--verbose lists all)");
}

int doctor_command(const struct invocation *invocation)
{
    struct doctor *doctor = calloc(1, sizeof(*doctor));
    struct doctor_line *lines = calloc(CHECK_COUNT, sizeof(*lines));
    struct snapshot *status = snapshot_parse(nullptr);

    if (doctor == nullptr || lines == nullptr || status == nullptr || sodium_init() < 0) {
        cli_error(invocation->streams.err, "out of memory");
        free(doctor);
        free(lines);
        snapshot_free(status);
        return CLI_REFUSED;
    }
    doctor->root = "";
    doctor->status = status;
    doctor_gather(doctor, invocation);
    if ((invocation->flags & FLAG_JSON) == 0)
        doctor->status->footnote = &doctor->footnote;
    problems_judge(doctor->status, &doctor->problems);
    run_checks(doctor, lines);
    const enum doctor_result worst = worst_of(lines);

    if ((invocation->flags & FLAG_JSON) != 0)
        print_json(doctor, lines, worst, invocation->streams.out);
    else
        print_text(doctor, lines, (invocation->flags & FLAG_VERBOSE) != 0, invocation->streams.out);
    problems_deinit(&doctor->problems);
    snapshot_free(doctor->status);
    host_deinit(&doctor->host);
    sodium_memzero(doctor, sizeof(*doctor)); /* it may contain VIPGOSSIP_KEY */
    free(doctor);
    free(lines);
    return (int)worst - (int)DOCTOR_OK;
}

/* Prints the findings as error messages, each followed by its remedy. */
static void print_errors(const struct doctor_line *line, FILE *err)
{
    for (unsigned i = 0; i < line->finding_count; i++) {
        const struct doctor_span detail = line->findings[i].detail;

        cli_error(err, "%.*s", (int)(detail.end - detail.start), line->detail + detail.start);
        print_remedy(line, line->findings[i].remedy, err);
    }
}

bool doctor_accept_programs(const struct conf *conf, struct snapshot *status, FILE *err)
{
    struct doctor *doctor = calloc(1, sizeof(*doctor));
    struct doctor_line line = {};

    if (doctor == nullptr)
        return CLI_FAIL(false, err, "out of memory");
    doctor->root = "";
    doctor->file = CONF_FILE_DEFAULT;
    doctor->conf = *conf;
    doctor->status = status;
    doctor->has_host = host_read(&doctor->host) == 0;
    doctor->self = doctor_find_self(doctor);
    const bool ret = doctor_say_commands(doctor, &line);

    host_deinit(&doctor->host);
    free(doctor);
    if (line.result > DOCTOR_OK)
        print_errors(&line, err);
    return ret;
}
