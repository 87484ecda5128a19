// SPDX-License-Identifier: MIT
/*
 * The subcommands, and how argv selects one of them. Options may stand before or after the
 * subcommand; the table says which options a subcommand knows.
 */
#include "cli/cli.h"

#include "complete.h"
#include "discreet.h"
#include "table.h"

#include "admin/command.h"
#include "decode/command.h"
#include "doctor/command.h"
#include "events/command.h"
#include "import/command.h"
#include "ipc/control.h"
#include "migrate/command.h"
#include "report/command.h"
#include "rotate/command.h"
#include "scripts/command.h"
#include "shared/duration.h"
#include "status/command.h"
#include "status/problems.h"
#include "text/secret.h"

#include <errno.h>
#include <getopt.h>
#include <stdbool.h>
#include <stddef.h>
#include <string.h>

static int help_command(const struct invocation *invocation);

static const struct command commands[] = {
    {
        .name = "status",
        .run = status_command,
        .usage = "status [--json] [--watch] [--perfdata]",
        .help = "show the holder of each VIP, the state of each node, and any problems;\n"
                "exits with 0 OK, 1 WARNING, 2 CRITICAL, 3 UNKNOWN (the daemon does not respond)",
        .flags = FLAG_JSON | FLAG_WATCH | FLAG_PERFDATA,
        .usage_exit = STATUS_UNKNOWN,
    },
    {
        .name = "events",
        .run = events_command,
        .usage = "events [--follow] [--json] [--since TIME]",
        .help = "list state changes and their reasons, including those before a restart",
        .flags = FLAG_JSON | FLAG_FOLLOW | FLAG_SINCE,
        .usage_exit = CLI_USAGE,
    },
    {
        .name = "follow",
        .run = follow_command,
        .usage = "follow [--vip NAME] PROGRAM [ARGUMENT...]",
        .help = "run PROGRAM whenever this node acquires or releases a VIP;\n"
                "it runs as the calling user, starting with the current state, one run at a time.\n"
                "Its environment has VIPGOSSIP_EVENT, VIPGOSSIP_VIP and the other hook variables",
        .operand = "PROGRAM",
        .takes_several = true,
        .flags = FLAG_VIP,
        .usage_exit = CLI_USAGE,
    },
    {
        .name = "metrics",
        .run = metrics_command,
        .usage = "metrics [--format FORMAT]",
        .help = "print metrics for Prometheus and similar collectors;\n"
                "FORMAT is openmetrics (the default) or prometheus, the older text format\n"
                "that node_exporter's textfile collector reads",
        .flags = FLAG_FORMAT,
        .usage_exit = CLI_USAGE,
    },
    {
        .name = "serve",
        .run = serve_command,
        .usage = "serve [--listen ADDRESS:PORT] [--allow-host NAMES]",
        .help = "serve a status page, status, metrics and events over HTTP;\n"
                "the paths are /, /status, /metrics and /events, all read-only. There is no\n"
                "authentication: anyone who can reach ADDRESS:PORT can read them",
        .flags = FLAG_LISTEN | FLAG_ALLOW_HOST,
        .usage_exit = CLI_USAGE,
    },
    {
        .name = "drain",
        .run = drain_command,
        .usage = "drain [--vip NAME] [--wait DURATION] [--json]",
        .help = "move this node's VIPs to other nodes, for maintenance;\n"
                "the node takes no VIP while another candidate is up, even after a restart.\n"
                "Open connections stay on this node for DURATION [30s], or for keep_connections.\n"
                "--wait returns when the VIPs have moved and those connections have closed.\n"
                "DURATION is a whole number followed by ms, s, m or h",
        .flags = FLAG_VIP | FLAG_WAIT | FLAG_JSON,
        .usage_exit = CLI_USAGE,
    },
    {
        .name = "undrain",
        .run = undrain_command,
        .usage = "undrain [--vip NAME]",
        .help = "let a drained node hold VIPs again",
        .flags = FLAG_VIP,
        .usage_exit = CLI_USAGE,
    },
    {
        .name = "doctor",
        .run = doctor_command,
        .usage = "doctor [-c FILE] [--json] [--verbose]",
        .help = "check the host, network and configuration for problems;\n"
                "works with or without a running daemon, and changes nothing. Prints each problem\n"
                "with its remedy, and counts the other checks. Exits with 0 ok, 1 warn, 2 fail",
        .flags = FLAG_JSON | FLAG_CONFIG | FLAG_VERBOSE,
        .usage_exit = CLI_USAGE,
        .more = doctor_list_checks,
    },
    {
        .name = "report",
        .run = report_command,
        .usage = "report [-c FILE] [FILE]",
        .help = "collect diagnostics for a bug report;\n"
                "writes status, doctor, events, versions and the configuration to standard output\n"
                "or a new FILE. Keys, passwords and program arguments are left out",
        .operand = "FILE",
        .flags = FLAG_CONFIG,
        .usage_exit = CLI_USAGE,
    },
    {
        .name = "reload",
        .run = reload_command,
        .usage = "reload",
        .help = "reload the daemon's configuration and keys, and print the result",
        .usage_exit = CLI_USAGE,
    },
    {
        .name = "forget",
        .run = forget_command,
        .usage = "forget NODE",
        .help = "remove a dead node from an open cluster, on all nodes",
        .operand = "NODE",
        .usage_exit = CLI_USAGE,
    },
    {
        .name = "keygen",
        .run = keygen_command,
        .usage = "keygen [FILE]",
        .help = "generate a key;\n"
                "writes it to standard output, or to a new FILE that only its owner can read",
        .operand = "FILE",
        .usage_exit = CLI_USAGE,
    },
    {
        .name = "pubkey",
        .run = pubkey_command,
        .usage = "pubkey",
        .help = "print the public key for the private key on standard input",
        .usage_exit = CLI_USAGE,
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
        .takes_several = true, /* to refuse a key without printing it */
        .flags = FLAG_CONFIG | FLAG_FORCE,
        .usage_exit = CLI_USAGE,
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
        .usage_exit = CLI_USAGE,
    },
    {
        .name = "import",
        .run = import_command,
        .usage = "import [FILE...]",
        .help = "convert keepalived.conf to vipgossip.conf;\n"
                "reads this host's keepalived.conf, or one FILE per node, and lists every\n"
                "difference in behaviour on standard error.\n"
                "Exits with 0 same behaviour, 1 differences to review, 2 no result",
        .operand = "FILE",
        .takes_several = true,
        .usage_exit = CLI_USAGE,
    },
    {
        .name = "migrate",
        .run = migrate_command,
        .usage = "migrate prepare|finish|back",
        .help = "switch this host from keepalived to vipgossip, or back;\n"
                "run prepare on every host, then finish on every host. If the host has no\n"
                "cluster key yet, prepare reads it from standard input",
        .operand = "STEP",
        .usage_exit = CLI_USAGE,
    },
    {
        .name = "scripts",
        .run = scripts_command,
        .usage = "scripts [-c FILE]",
        .help = "run the checks and notify programs that set a user;\n"
                "started by vipgossip-scripts.socket",
        .flags = FLAG_CONFIG,
        .usage_exit = CLI_USAGE,
    },
    {
        .name = "help",
        .run = help_command,
        .usage = "help [COMMAND]",
        .help = "show this help, or the help for one command",
        .operand = "COMMAND",
        .usage_exit = CLI_USAGE,
    },
};
#define COMMAND_COUNT (sizeof(commands) / sizeof(commands[0]))

static const char about[] =
    "vipgossip monitors and controls vipgossipd, the virtual IP (VIP) failover daemon.\n";

/* What the arguments said. */
struct request {
    const char *command_name;
    const char *operands[OPERANDS_MAX + 1]; /* the last one only to refuse it */
    size_t operand_count;
    const char *socket;
    unsigned flags;
    const char *vip;
    const char *since;
    int64_t wait_ms;
    const char *config;
    const char *format;
    const char *listen;
    char allowed_hosts[1024]; /* of every --allow-host */
    char mistake[160];        /* empty: none so far */
};

static void read_arguments(int argc, char *argv[], struct request *ret);
static void take_option(const struct option_row *row, const char *value, struct request *request);
static void take_mistake(int option, const char *word, struct request *request);
static void take_wait(const char *text, struct request *request);
static void take_hosts(const char *names, struct request *request);
static void take_word(const char *word, struct request *request);
static const struct command *find_command(const char *name);
static int run_request(const struct request *request, const struct cli_streams *streams);
static int refuse_unknown(const char *name, FILE *err);
static bool fits(const struct command *command, const struct request *request, FILE *err);
static int flush(int code, const struct command *command, const struct cli_streams *streams);
static void print_overview(FILE *out);
static void print_help(const struct command *command, FILE *out);

/* A key is never a valid argument. Those of the program that `follow` runs are not ours. */
static void refuse_keys(int argc, char *argv[], struct request *request)
{
    if (request->command_name != NULL && strcmp(request->command_name, "follow") == 0)
        return;
    for (int i = 1; i < argc; i++) {
        if (secret_has_key(argv[i]))
            (void)snprintf(request->mistake, sizeof(request->mistake),
                           "argument %d looks like a key; keys belong in a file or on standard "
                           "input",
                           i);
    }
}

int cli_run(int argc, char *argv[], const struct cli_streams *streams)
{
    struct request request = {.wait_ms = -1};

    if (argc > 1 && strcmp(argv[1], COMPLETE_OPTION) == 0)
        return complete_print(&(struct commands){commands, COMMAND_COUNT}, argv + 2, streams->out);
    read_arguments(argc, argv, &request);
    refuse_keys(argc, argv, &request);
    struct discreet discreet = {streams->err, argc, argv};
    const struct cli_streams filtered = {
        .in = streams->in, .out = streams->out, .err = discreet_open(&discreet)};
    const int code = run_request(&request, &filtered);

    if (filtered.err != streams->err)
        (void)fclose(filtered.err);
    return code;
}

#define OPTIONS_MAX 32

enum {
    OPTION_WORD = 1, /* getopt's number for what is no option, when the list begins with '-' */
    OPTION_ROW = 256 /* that of the first row of the table */
};

/* Fills what getopt_long() wants to know. */
static void list_options(struct option longs[static OPTIONS_MAX],
                         char letters[static 2 * OPTIONS_MAX + 3])
{
    const struct option_row *row;
    size_t length = 2;

    (void)snprintf(letters, 3, "-:");
    for (size_t i = 0; i + 1 < OPTIONS_MAX && (row = options_at(i)) != NULL; i++) {
        longs[i] = (struct option){row->name, row->value != NULL ? required_argument : no_argument,
                                   NULL, OPTION_ROW + (int)i};
        if (row->letter != 0)
            length += (size_t)snprintf(letters + length, 3, "%c%s", row->letter,
                                       row->value != NULL ? ":" : "");
    }
}

static void read_arguments(int argc, char *argv[], struct request *ret)
{
    struct option longs[OPTIONS_MAX] = {{NULL, 0, NULL, 0}};
    char letters[2 * OPTIONS_MAX + 3];
    int option;

    list_options(longs, letters);
    opterr = 0; /* the messages are ours, on the caller's stream */
    optind = 0; /* glibc: restart the scan */
    while ((option = getopt_long(argc, argv, letters, longs, NULL)) != -1) {
        const char short_form[] = {'-', (char)option, '\0'};

        if (option == OPTION_WORD)
            take_word(optarg, ret);
        else if (option == '?' || option == ':')
            take_mistake(option, argv[optind - 1], ret);
        else
            take_option(option >= OPTION_ROW ? options_at((size_t)(option - OPTION_ROW))
                                             : options_find(short_form),
                        optarg, ret);
    }
    for (; optind < argc; optind++) /* what follows "--" */
        take_word(argv[optind], ret);
}

static void take_option(const struct option_row *row, const char *value, struct request *request)
{
    request->flags |= row->flag;
    if (row->flag == FLAG_SOCKET)
        request->socket = value;
    else if (row->flag == FLAG_VIP)
        request->vip = value;
    else if (row->flag == FLAG_SINCE)
        request->since = value;
    else if (row->flag == FLAG_WAIT)
        take_wait(value, request);
    else if (row->flag == FLAG_CONFIG)
        request->config = value;
    else if (row->flag == FLAG_FORMAT)
        request->format = value;
    else if (row->flag == FLAG_LISTEN)
        request->listen = value;
    else if (row->flag == FLAG_ALLOW_HOST)
        take_hosts(value, request);
}

/* Remembers the first one. */
static void take_mistake(int option, const char *word, struct request *request)
{
    char *text = request->mistake;
    const size_t size = sizeof(request->mistake);

    if (text[0] != '\0')
        return;
    if (option == ':')
        (void)snprintf(text, size, "option '%s' needs a value", word);
    else if (optopt > 0 && optopt < OPTION_ROW)
        (void)snprintf(text, size, "unknown option '-%c'", optopt);
    else if (optopt != 0)
        (void)snprintf(text, size, "option '%s' takes no value", word);
    else
        (void)snprintf(text, size, "unknown option '%s'", word);
}

static void take_wait(const char *text, struct request *request)
{
    request->wait_ms = duration_parse_ms(text);
    if (request->wait_ms < 0 && request->mistake[0] == '\0')
        (void)snprintf(
            request->mistake, sizeof(request->mistake),
            "--wait '%.40s' is not a duration: use a whole number followed by ms, s, m or h", text);
}

static void take_hosts(const char *names, struct request *request)
{
    const size_t used = strlen(request->allowed_hosts);
    const size_t room = sizeof(request->allowed_hosts) - used;

    if ((size_t)snprintf(request->allowed_hosts + used, room, ",%s", names) >= room)
        (void)snprintf(request->mistake, sizeof(request->mistake), "--allow-host is too long");
}

static void take_word(const char *word, struct request *request)
{
    if (request->command_name == NULL)
        request->command_name = word;
    else if (request->operand_count <= OPERANDS_MAX)
        request->operands[request->operand_count++] = word;
}

static const struct command *find_command(const char *name)
{
    for (size_t i = 0; i < COMMAND_COUNT; i++) {
        if (strcmp(commands[i].name, name) == 0)
            return &commands[i];
    }
    return NULL;
}

static int run_request(const struct request *request, const struct cli_streams *streams)
{
    const struct command *command = NULL;

    if (request->command_name != NULL) {
        command = find_command(request->command_name);
        if (command == NULL)
            return refuse_unknown(request->command_name, streams->err);
    }
    if (request->mistake[0] != '\0') {
        (void)fprintf(streams->err, "vipgossip: %s; see 'vipgossip --help'\n", request->mistake);
        return command != NULL ? command->usage_exit : CLI_USAGE;
    }
    if ((request->flags & FLAG_VERSION) != 0) {
        (void)fprintf(streams->out, "vipgossip %s\n", VG_VERSION);
        return flush(CLI_DONE, command, streams);
    }
    if ((request->flags & FLAG_HELP) != 0) {
        print_help(command, streams->out);
        return flush(CLI_DONE, command, streams);
    }
    if (command == NULL) {
        print_overview(streams->err);
        return CLI_USAGE;
    }
    if (!fits(command, request, streams->err))
        return command->usage_exit;
    const struct invocation invocation = {
        .socket = request->socket != NULL ? request->socket : CONTROL_SOCKET_DEFAULT,
        .socket_is_given = request->socket != NULL,
        .operand = request->operands[0],
        .operands = request->operands,
        .operand_count = request->operand_count,
        .flags = request->flags,
        .vip = request->vip,
        .since = request->since,
        .wait_ms = request->wait_ms,
        .config = request->config,
        .format = request->format,
        .listen = request->listen,
        .allowed_hosts = request->allowed_hosts,
        .streams = *streams,
    };
    return flush(command->run(&invocation), command, streams);
}

static int refuse_unknown(const char *name, FILE *err)
{
    (void)fprintf(err, "vipgossip: unknown command '%s'; the commands are", name);
    for (size_t i = 0; i < COMMAND_COUNT; i++) {
        const char *before = i == 0 ? " " : i + 1 < COMMAND_COUNT ? ", " : " and ";
        (void)fprintf(err, "%s%s", before, commands[i].name);
    }
    (void)fprintf(err, "\n");
    return CLI_USAGE;
}

/* Does the command know these options and operands? If not, says so. */
static bool fits(const struct command *command, const struct request *request, FILE *err)
{
    const unsigned unknown = request->flags & ~command->flags & ~FLAGS_OF_EVERY;
    const size_t operands_max = command->takes_several     ? OPERANDS_MAX
                                : command->operand != NULL ? 1
                                                           : 0;
    const struct option_row *row;

    for (size_t i = 0; (row = options_at(i)) != NULL; i++) {
        if ((unknown & row->flag) == 0)
            continue;
        (void)fprintf(err, "vipgossip: %s has no option --%s; usage: vipgossip %s\n", command->name,
                      row->name, command->usage);
        return false;
    }
    if (request->operand_count > operands_max) {
        (void)fprintf(err, "vipgossip: unexpected argument '%s'; usage: vipgossip %s\n",
                      request->operands[operands_max], command->usage);
        return false;
    }
    return true;
}

/* If the output could not be written, the command has failed: returns `code`, or failure. */
static int flush(int code, const struct command *command, const struct cli_streams *streams)
{
    if (fflush(streams->out) == 0 && ferror(streams->out) == 0)
        return code;
    (void)fprintf(streams->err, "vipgossip: cannot write the output: %s\n", strerror(errno));
    return command != NULL && command->usage_exit == STATUS_UNKNOWN ? STATUS_UNKNOWN : CLI_REFUSED;
}

static int help_command(const struct invocation *invocation)
{
    const struct command *command;

    if (invocation->operand == NULL) {
        print_overview(invocation->streams.out);
        return CLI_DONE;
    }
    command = find_command(invocation->operand);
    if (command == NULL)
        return refuse_unknown(invocation->operand, invocation->streams.err);
    print_help(command, invocation->streams.out);
    return CLI_DONE;
}

static void print_overview(FILE *out)
{
    (void)fprintf(out, "%s\nUsage: vipgossip [--socket PATH] COMMAND [OPTION ...]\n\n", about);
    for (size_t i = 0; i < COMMAND_COUNT; i++) {
        const char *help = commands[i].help;
        const char *gap = strlen(commands[i].usage) > 27 ? "\n                              " : " ";

        (void)fprintf(out, "  %-27s%s%.*s\n", commands[i].usage, gap, options_summary(help), help);
    }
    (void)fprintf(out, "\n");
    options_print(FLAGS_OF_EVERY, out);
    (void)fprintf(out, "\n"
                       "See vipgossip(8) for details.\n");
}

/* Of one command, or of all if `command` is NULL. */
static void print_help(const struct command *command, FILE *out)
{
    if (command == NULL) {
        print_overview(out);
        return;
    }
    (void)fprintf(out, "Usage: vipgossip %s [--socket PATH]\n\n%s\n", command->usage,
                  command->help);
    if (command->flags != 0) {
        (void)fprintf(out, "\n");
        options_print(command->flags, out);
    }
    if (command->more != NULL)
        command->more(out);
}
