// SPDX-License-Identifier: MIT
/* The tables of subcommands and options, and the help that is printed from them. */
#include "commands.h"

#include "conf/conf.h"
#include "doctor/command.h"
#include "events/since.h"
#include "import/command.h"
#include "ipc/control.h"
#include "launch/launch.h"
#include "metrics/metrics.h"
#include "shared/subcommands.h"
#include "shared/table.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

const struct option_row option_rows[] = {
    {FLAG_JSON, "json", 0, nullptr, nullptr, "print JSON"},
    {FLAG_WATCH, "watch", 0, nullptr, nullptr, "refresh every second, until Ctrl-C"},
    {FLAG_PERFDATA, "perfdata", 0, nullptr, nullptr,
     "append performance data for Icinga and Nagios"},
    {FLAG_NO_COUNT, "no-count", 0, nullptr, nullptr,
     "do not count the connections that bypass egress"},
    {FLAG_FOLLOW, "follow", 0, nullptr, nullptr, "keep printing new events, until Ctrl-C"},
    {FLAG_SINCE, "since", 0, "TIME", "10m 1h 1d 03:00", "start at TIME: " SINCE_FORMS},
    {FLAG_VIP, "vip", 0, "NAME", nullptr, "apply to this VIP only"},
    {FLAG_WAIT, "wait", 0, "DURATION", "10s 30s 1m 5m", "maximum time to wait"},
    {FLAG_RELEASE, "release", 0, nullptr, nullptr, "end the take"},
    {FLAG_CONFIG, "config", 'c', "FILE", nullptr, "configuration file [" CONF_FILE_DEFAULT "]"},
    {FLAG_FORMAT, "format", 0, "FORMAT", "openmetrics prometheus", "output format [openmetrics]"},
    {FLAG_LISTEN, "listen", 0, "ADDRESS:PORT", "127.0.0.1:9712 0.0.0.0:9712",
     "address to listen on [127.0.0.1:9712]"},
    {FLAG_ALLOW_HOST, "allow-host", 0, "NAMES", nullptr,
     "additional host names to accept, separated by commas"},
    {FLAG_VERBOSE, "verbose", 0, nullptr, nullptr,
     "also list the checks that passed or were skipped"},
    {FLAG_FORCE, "force", 0, nullptr, nullptr, "skip the check that all other nodes are ready"},
    {FLAG_SOCKET, "socket", 0, "PATH", nullptr, "control socket [" CONTROL_SOCKET_DEFAULT "]"},
    {FLAG_HELP, "help", 'h', nullptr, nullptr, "show this help, or the help for a command"},
    {FLAG_VERSION, "version", 'V', nullptr, nullptr, "print the version"},
    {.name = nullptr},
};

const struct option_row *options_find(const char *word)
{
    for (const struct option_row *row = option_rows; row->name != nullptr; row++) {
        const char letter[] = {'-', row->letter, '\0'};

        if ((strncmp(word, "--", 2) == 0 && strcmp(word + 2, row->name) == 0) ||
            (letter[1] != '\0' && strcmp(word, letter) == 0))
            return row;
    }
    return nullptr;
}

int options_summary(const char *help)
{
    const size_t length = strcspn(help, ";\n");

    return (int)length - (length > 0 && help[length - 1] == ',' ? 1 : 0);
}

static void print_options(unsigned flags, FILE *out)
{
    const struct wrap_layout layout = {.indent = 2, .label_width = 23, .columns = HELP_COLUMNS};

    for (const struct option_row *row = option_rows; row->name != nullptr; row++) {
        const char letter[] = {'-', row->letter, ',', ' ', '\0'};
        char words[40];

        if ((flags & row->flag) == 0)
            continue;
        (void)snprintf(words, sizeof(words), "%s--%s%s%s", row->letter != 0 ? letter : "",
                       row->name, row->value != nullptr ? " " : "",
                       row->value != nullptr ? row->value : "");
        wrap_item(out, layout, words, row->help);
    }
}

#define SERVE_PROGRAM "vipgossip-serve"
#define SERVE_LISTEN  "127.0.0.1:9712"

/* Replaces this process with vipgossip-serve; returns only if that fails. */
static int serve_command(const struct invocation *invocation)
{
    const char *listen = invocation->listen != nullptr ? invocation->listen : SERVE_LISTEN;
    const char *hosts = invocation->allowed_hosts != nullptr ? invocation->allowed_hosts : "";
    char path[4096];

    launch_find(SERVE_PROGRAM, path, sizeof(path));
    (void)execl(path, SERVE_PROGRAM, listen, invocation->socket, hosts, (char *)nullptr);
    return CLI_FAIL(CLI_REFUSED, invocation->streams.err,
                    "cannot start %s: %s; check that vipgossip is fully installed", path,
                    strerror(errno));
}

static int help_command(const struct invocation *invocation);

const struct command command_rows[] = {
    {
        .heading = "Monitoring",
        .name = "status",
        .run = status_command,
        .usage = "status [--json] [--watch] [--perfdata] [--no-count]",
        .help = "show each VIP's holder, each node's state, and any problems;\n"
                "exits with 0 OK, 1 WARNING, 2 CRITICAL, 3 UNKNOWN (the daemon does not respond)",
        .flags = FLAG_JSON | FLAG_WATCH | FLAG_PERFDATA | FLAG_NO_COUNT,
        .is_plugin = true,
    },
    {
        .name = "events",
        .run = events_command,
        .usage = "events [--follow] [--json] [--since TIME]",
        .help = "list state changes and their reasons;\n"
                "includes those from before a restart",
        .flags = FLAG_JSON | FLAG_FOLLOW | FLAG_SINCE,
    },
    {
        .name = "metrics",
        .run = metrics_command,
        .usage = "metrics [--format FORMAT]",
        .help = "print metrics for Prometheus and similar collectors;\n"
                "FORMAT is openmetrics (the default) or prometheus, the older text format\n"
                "that node_exporter's textfile collector reads",
        .flags = FLAG_FORMAT,
    },
    {
        .name = "serve",
        .run = serve_command,
        .usage = "serve [--listen ADDRESS:PORT] [--allow-host NAMES]",
        .help = "serve a status page, status, metrics and events over HTTP;\n"
                "the paths are /, /status, /metrics and /events, all read-only. There is no\n"
                "authentication: anyone who can reach ADDRESS:PORT can read them",
        .flags = FLAG_LISTEN | FLAG_ALLOW_HOST,
    },
    {
        .name = "message",
        .run = message_command,
        .usage = "message",
        .help = "send a test message to the webhook and the hook;\n"
                "prints the result",
    },
    {
        .heading = "Maintenance",
        .name = "drain",
        .run = drain_command,
        .usage = "drain [--vip NAME] [--wait DURATION] [--json]",
        .help = "move this node's VIPs to other nodes, for maintenance;\n"
                "the node holds a VIP only as a last resort, even after a restart.\n"
                "Open connections finish on this node only if keep_connections is set.\n"
                "--wait returns when the VIPs have moved and those connections have closed.\n"
                "DURATION is a whole number followed by ms, s, m or h",
        .flags = FLAG_VIP | FLAG_WAIT | FLAG_JSON,
    },
    {
        .name = "undrain",
        .run = undrain_command,
        .usage = "undrain [--vip NAME]",
        .help = "let a drained node hold VIPs again",
        .flags = FLAG_VIP,
    },
    {
        .name = "take",
        .run = take_command,
        .usage = "take [--vip NAME] [--wait DURATION] [--json] [--release]",
        .help = "move VIPs to this node, whatever the priorities;\n"
                "they stay until --release, a failover, a drain, a restart or a take on\n"
                "another node. --wait returns when this node serves them.\n"
                "DURATION is a whole number followed by ms, s, m or h",
        .flags = FLAG_VIP | FLAG_WAIT | FLAG_JSON | FLAG_RELEASE,
    },
    {
        .name = "reload",
        .run = reload_command,
        .usage = "reload",
        .help = "reload the daemon's configuration and keys, and print the result",
    },
    {
        .name = "forget",
        .run = forget_command,
        .usage = "forget NODE",
        .help = "remove a dead node from an open cluster, on all nodes",
        .operand = "NODE",
    },
    {
        .heading = "Troubleshooting",
        .name = "doctor",
        .run = doctor_command,
        .usage = "doctor [-c FILE] [--json] [--verbose]",
        .help = "check the host, network and configuration for problems;\n"
                "works with or without a running daemon, and changes nothing. Prints each\n"
                "problem with its remedy, and counts the other checks. Exits with 0 ok, 1 warn,\n"
                "2 fail",
        .flags = FLAG_JSON | FLAG_CONFIG | FLAG_VERBOSE,
        .print_more_help = doctor_list_checks,
    },
    {
        .name = "report",
        .run = report_command,
        .usage = "report [-c FILE] [FILE]",
        .help = "collect diagnostics for a bug report;\n"
                "writes status, doctor, events, versions and the configuration to standard\n"
                "output or a new FILE. Keys, passwords and program arguments are left out",
        .operand = "FILE",
        .flags = FLAG_CONFIG,
    },
    {
        .name = "decode",
        .run = decode_command,
        .usage = "decode [--config FILE] [FILE]",
        .help = "print captured packets as text;\n"
                "reads pcap, pcapng or hex from FILE or standard input. Without the cluster key\n"
                "from the configuration, only the headers are shown",
        .operand = "FILE",
        .flags = FLAG_CONFIG,
    },
    {
        .heading = "Keys",
        .name = "keygen",
        .run = keygen_command,
        .usage = "keygen [FILE]",
        .help = "generate a key;\n"
                "writes it to standard output, or to a new FILE that only its owner can read",
        .operand = "FILE",
    },
    {
        .name = "pubkey",
        .run = pubkey_command,
        .usage = "pubkey",
        .help = "print the public key for the private key on standard input",
    },
    {
        .name = "rotate",
        .run = rotate_command,
        .usage = "rotate add|switch|remove [-c FILE] [--force]",
        .help = "replace the cluster key of a running cluster;\n"
                "run each phase on every node before the next phase:\n"
                "  add     also accept the new key, which is read from standard input\n"
                "  switch  use the new key\n"
                "  remove  stop accepting the old key",
        .operand = "PHASE",
        .has_many_operands = true, /* so that a stray key is refused, not echoed */
        .flags = FLAG_CONFIG | FLAG_FORCE,
    },
    {
        .heading = "Migration from keepalived",
        .name = "import",
        .run = import_command,
        .usage = "import [--json] [FILE...]",
        .help = "convert keepalived.conf to vipgossip.conf;\n"
                "reads this host's keepalived.conf, or one FILE per node, and lists every\n"
                "difference in behaviour on standard error.\n"
                "Exits with 0 same behaviour, 1 differences to review, 2 no result",
        .flags = FLAG_JSON,
        .operand = "FILE",
        .has_many_operands = true,
    },
    {
        .name = "migrate",
        .run = migrate_command,
        .usage = "migrate prepare|finish|back",
        .help = "switch this host from keepalived to vipgossip, or back;\n"
                "run prepare on every host, then finish on every host. If the host has no\n"
                "cluster key yet, prepare reads it from standard input",
        .operand = "STEP",
    },
    {
        .heading = "Other commands",
        .name = "follow",
        .run = follow_command,
        .usage = "follow [--vip NAME] PROGRAM [ARGUMENT...]",
        .help = "run PROGRAM whenever this node acquires or releases a VIP;\n"
                "it runs as the calling user, starting with the current state, one run at a\n"
                "time. Its environment has VIPGOSSIP_EVENT, VIPGOSSIP_VIP and the other hook\n"
                "variables",
        .operand = "PROGRAM",
        .has_many_operands = true,
        .flags = FLAG_VIP,
    },
    {
        .name = "scripts",
        .run = scripts_command,
        .usage = "scripts [-c FILE]",
        .help = "run the checks and notify programs that set a user;\n"
                "started by vipgossip-scripts.socket",
        .flags = FLAG_CONFIG,
    },
    {
        .name = "help",
        .run = help_command,
        .usage = "help [COMMAND]",
        .help = "show this help, or the help for one command",
        .operand = "COMMAND",
    },
    {.name = nullptr},
};

static const char about[] =
    "Monitors and controls vipgossipd, the virtual IP (VIP) failover daemon.\n";

const struct command *commands_find(const char *name)
{
    for (const struct command *row = command_rows; row->name != nullptr; row++)
        if (strcmp(row->name, name) == 0)
            return row;
    return nullptr;
}

int commands_refuse_unknown(const char *name, FILE *err)
{
    (void)fprintf(err, "vipgossip: unknown command '%s'; the commands are", name);
    for (const struct command *row = command_rows; row->name != nullptr; row++) {
        const char *before = row == command_rows ? " " : row[1].name != nullptr ? ", " : " and ";
        (void)fprintf(err, "%s%s", before, row->name);
    }
    (void)fprintf(err, "\n");
    return CLI_USAGE;
}

static void print_overview(FILE *out)
{
    (void)fprintf(out, "%s\nUsage: vipgossip [--socket PATH] COMMAND [OPTION ...]\n", about);
    for (const struct command *row = command_rows; row->name != nullptr; row++) {
        if (row->heading != nullptr)
            (void)fprintf(out, "\n%s:\n", row->heading);
        (void)fprintf(out, "  %-9s%.*s\n", row->name, options_summary(row->help), row->help);
    }
    (void)fprintf(out, "\nOptions:\n");
    print_options(FLAGS_COMMON, out);
    (void)fprintf(
        out, "\nSee 'vipgossip help COMMAND' for its options, and vipgossip(8) for details.\n");
}

void commands_print_help(const struct command *command, FILE *out)
{
    if (command == nullptr) {
        print_overview(out);
        return;
    }
    (void)fprintf(out, "Usage: vipgossip %s\n\n%s\n\n", command->usage, command->help);
    print_options(command->flags | FLAG_SOCKET, out);
    if (command->print_more_help != nullptr)
        command->print_more_help(out);
}

static int help_command(const struct invocation *invocation)
{
    const char *name = invocation->operand;
    const struct command *command = name != nullptr ? commands_find(name) : nullptr;

    if (name != nullptr && command == nullptr)
        return commands_refuse_unknown(name, invocation->streams.err);
    commands_print_help(command, invocation->streams.out);
    return CLI_DONE;
}
