// SPDX-License-Identifier: MIT
/*
 * Parses the command line and runs a subcommand. Options may come before or after the subcommand;
 * the table in commands.c says which options each one accepts.
 */
#include "cli/cli.h"

#include "commands.h"
#include "ipc/control.h"
#include "shared/duration.h"
#include "status/problems.h"
#include "text/buffer.h"
#include "text/secret.h"

#include <errno.h>
#include <getopt.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#define OPTIONS_MAX 32

enum {
    OPTION_WORD = 1, /* getopt's code for an operand, if optstring begins with '-' */
    OPTION_ROW = 256 /* getopt's code for option_rows[0]; the others follow */
};

struct request {
    const char *command_name;
    struct invocation invocation;
    const char *operands[OPERANDS_MAX + 1]; /* one extra, to quote a surplus operand in the error */
    char allowed_hosts[1024];               /* all --allow-host values */
    char error[160];                        /* empty if there is none */
};

/* The state of an error stream that masks arguments that look like tokens. Such arguments cannot
 * simply be refused, because a file or node may have a random-looking name. */
struct redactor {
    FILE *target;
    int argc;
    char **argv;
};

static ssize_t write_lines(void *arg, const char *bytes, size_t size)
{
    const struct redactor *redactor = arg;
    char *text = strndup(bytes, size);

    if (text == nullptr)
        return 0;
    for (int i = 1; i < redactor->argc; i++)
        secret_hide_quoted(text, redactor->argv[i]);
    const bool is_written = fputs(text, redactor->target) >= 0;

    free(text);
    return is_written ? (ssize_t)size : 0;
}

/* Returns a redacting stream, which must be closed while `redactor` is still valid. Returns the
 * target stream itself if there is nothing to hide. */
static FILE *open_redactor(struct redactor *redactor)
{
    bool has_secret = false;

    for (int i = 1; i < redactor->argc; i++)
        has_secret = has_secret || secret_has_any(redactor->argv[i]);
    FILE *stream = has_secret
                       ? fopencookie(redactor, "w", (cookie_io_functions_t){.write = write_lines})
                       : nullptr;

    if (stream == nullptr)
        return redactor->target;
    setlinebuf(stream); /* so that a token is written in one piece */
    return stream;
}

/* Records an error if an argument looks like a key. `follow` is exempt, because its arguments
 * belong to the program that it runs. */
static void refuse_keys(int argc, char *argv[], struct request *request)
{
    if (request->command_name != nullptr && strcmp(request->command_name, "follow") == 0)
        return;
    for (int i = 1; i < argc; i++)
        if (secret_has_key(argv[i]))
            (void)snprintf(request->error, sizeof(request->error),
                           "argument %d looks like a key; keys belong in a file or on standard "
                           "input",
                           i);
}

static void parse_wait(const char *text, struct request *request)
{
    request->invocation.wait_ms = duration_parse_ms(text);
    if (request->invocation.wait_ms < 0 && request->error[0] == '\0')
        (void)snprintf(
            request->error, sizeof(request->error),
            "--wait '%.40s' is not a duration: use a whole number followed by ms, s, m or h", text);
}

static void add_allowed_hosts(const char *names, struct request *request)
{
    if (!buffer_append(request->allowed_hosts, sizeof(request->allowed_hosts), ",%s", names))
        (void)snprintf(request->error, sizeof(request->error), "--allow-host is too long");
}

static void apply_option(const struct option_row *row, const char *value, struct request *request)
{
    /* Elsewhere the last value wins, as usual; here it would leave a VIP out. */
    if (row->flag == FLAG_VIP && request->invocation.vip != nullptr &&
        strcmp(request->invocation.vip, value) != 0)
        (void)snprintf(request->error, sizeof(request->error),
                       "--vip can be given only once: run the command for each VIP");
    request->invocation.flags |= row->flag;
    if (row->flag == FLAG_SOCKET)
        request->invocation.socket = value;
    else if (row->flag == FLAG_VIP)
        request->invocation.vip = value;
    else if (row->flag == FLAG_SINCE)
        request->invocation.since = value;
    else if (row->flag == FLAG_WAIT)
        parse_wait(value, request);
    else if (row->flag == FLAG_CONFIG)
        request->invocation.config = value;
    else if (row->flag == FLAG_FORMAT)
        request->invocation.format = value;
    else if (row->flag == FLAG_LISTEN)
        request->invocation.listen = value;
    else if (row->flag == FLAG_ALLOW_HOST)
        add_allowed_hosts(value, request);
}

/* Records an invalid option, unless an error has been recorded already. */
static void note_bad_option(int option, const char *word, struct request *request)
{
    char *text = request->error;
    const size_t size = sizeof(request->error);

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

static void add_operand(const char *word, struct request *request)
{
    if (request->command_name == nullptr)
        request->command_name = word;
    else if (request->invocation.operand_count <= OPERANDS_MAX)
        request->operands[request->invocation.operand_count++] = word;
}

/* Builds the option lists for getopt_long(). */
static void list_options(struct option longs[static OPTIONS_MAX],
                         char letters[static 2 * OPTIONS_MAX + 3])
{
    (void)snprintf(letters, 3, "-:");
    for (size_t i = 0; i + 1 < OPTIONS_MAX && option_rows[i].name != nullptr; i++) {
        const struct option_row *row = &option_rows[i];

        longs[i] =
            (struct option){row->name, row->value != nullptr ? required_argument : no_argument,
                            nullptr, OPTION_ROW + (int)i};
        if (row->letter != 0)
            (void)buffer_append(letters, 2 * OPTIONS_MAX + 3, "%c%s", row->letter,
                                row->value != nullptr ? ":" : "");
    }
}

static void read_arguments(int argc, char *argv[], struct request *ret)
{
    struct option longs[OPTIONS_MAX] = {{nullptr, 0, nullptr, 0}};
    char letters[2 * OPTIONS_MAX + 3];
    int option;

    list_options(longs, letters);
    opterr = 0; /* errors are printed on the caller's stream */
    optind = 0; /* glibc: restart the scan */
    while ((option = getopt_long(argc, argv, letters, longs, nullptr)) != -1) {
        const char short_form[] = {'-', (char)option, '\0'};

        if (option == OPTION_WORD)
            add_operand(optarg, ret);
        else if (option == '?' || option == ':')
            note_bad_option(option, argv[optind - 1], ret);
        else
            apply_option(option >= OPTION_ROW ? &option_rows[option - OPTION_ROW]
                                              : options_find(short_form),
                         optarg, ret);
    }
    for (; optind < argc; optind++) /* what follows "--" */
        add_operand(argv[optind], ret);
}

/* Returns whether the command accepts these options and operands; prints an error if not. */
static bool check_arguments(const struct command *command, const struct request *request, FILE *err)
{
    const unsigned unknown = request->invocation.flags & ~command->flags & ~FLAGS_COMMON;
    const size_t operands_max = command->has_many_operands    ? OPERANDS_MAX
                                : command->operand != nullptr ? 1
                                                              : 0;

    for (const struct option_row *row = option_rows; row->name != nullptr; row++)
        if ((unknown & row->flag) != 0)
            return CLI_FAIL(false, err, "%s has no option --%s; usage: vipgossip %s", command->name,
                            row->name, command->usage);
    if (request->invocation.operand_count > operands_max)
        return CLI_FAIL(false, err, "unexpected argument '%s'; usage: vipgossip %s",
                        request->operands[operands_max], command->usage);
    return true;
}

static int failure_code(const struct command *command, enum cli_exit code)
{
    return command != nullptr && command->is_plugin ? STATUS_UNKNOWN : (int)code;
}

/* Returns `code`, or a failure if the output could not be written. */
static int flush(int code, const struct command *command, const struct cli_streams *streams)
{
    if (fflush(streams->out) == 0 && ferror(streams->out) == 0)
        return code;
    cli_error(streams->err, "cannot write the output: %s", strerror(errno));
    return failure_code(command, CLI_REFUSED);
}

static int run_request(struct request *request, const struct cli_streams *streams)
{
    const struct command *command = nullptr;

    if (request->command_name != nullptr) {
        command = commands_find(request->command_name);
        if (command == nullptr)
            return commands_refuse_unknown(request->command_name, streams->err);
    }
    if (request->error[0] != '\0') {
        cli_error(streams->err, "%s; see 'vipgossip --help'", request->error);
        return failure_code(command, CLI_USAGE);
    }
    if ((request->invocation.flags & FLAG_VERSION) != 0) {
        (void)fprintf(streams->out, "vipgossip %s\n", VG_VERSION);
        return flush(CLI_DONE, command, streams);
    }
    if ((request->invocation.flags & FLAG_HELP) != 0) {
        commands_print_help(command, streams->out);
        return flush(CLI_DONE, command, streams);
    }
    if (command == nullptr) {
        commands_print_help(nullptr, streams->err);
        return CLI_USAGE;
    }
    if (!check_arguments(command, request, streams->err))
        return failure_code(command, CLI_USAGE);
    request->invocation.socket_is_given = (request->invocation.flags & FLAG_SOCKET) != 0;
    request->invocation.operand = request->operands[0];
    request->invocation.streams = *streams;
    return flush(command->run(&request->invocation), command, streams);
}

int cli_run(int argc, char *argv[], const struct cli_streams *streams)
{
    struct request request = {.invocation = {.socket = CONTROL_SOCKET_DEFAULT,
                                             .operands = request.operands,
                                             .wait_ms = -1,
                                             .allowed_hosts = request.allowed_hosts}};

    if (argc > 1 && strcmp(argv[1], COMPLETE_OPTION) == 0)
        return complete_print(argv + 2, streams->out);
    read_arguments(argc, argv, &request);
    refuse_keys(argc, argv, &request);
    struct redactor redactor = {streams->err, argc, argv};
    const struct cli_streams filtered = {
        .in = streams->in, .out = streams->out, .err = open_redactor(&redactor)};
    const int code = run_request(&request, &filtered);

    if (filtered.err != streams->err)
        (void)fclose(filtered.err);
    return code;
}
