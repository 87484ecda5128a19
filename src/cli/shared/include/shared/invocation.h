// SPDX-License-Identifier: MIT
/* invocation: the arguments and exit codes of the subcommands of `vipgossip`. */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

/* Exit codes of every command but `status`, whose codes are those of monitoring plugins. */
enum cli_exit {
    CLI_DONE = 0,
    CLI_REFUSED = 1, /* the request was refused, or failed */
    CLI_USAGE = 2,
    CLI_NO_DAEMON = 3, /* no daemon answers, or no access to its socket */
};

/* Standard input, output and error, which the caller owns. Tests pass their own. */
struct cli_streams {
    FILE *in;
    FILE *out;
    FILE *err;
};

enum command_flag {
    FLAG_JSON = 1U << 0,
    FLAG_WATCH = 1U << 1,
    FLAG_FOLLOW = 1U << 2,
    FLAG_VIP = 1U << 3,
    FLAG_WAIT = 1U << 4,
    FLAG_CONFIG = 1U << 5,
    FLAG_FORMAT = 1U << 6,
    FLAG_LISTEN = 1U << 7,
    FLAG_SINCE = 1U << 8,
    FLAG_PERFDATA = 1U << 9,
    FLAG_VERBOSE = 1U << 10,
    FLAG_ALLOW_HOST = 1U << 11,
    FLAG_FORCE = 1U << 12,
    FLAG_RELEASE = 1U << 13,
    FLAG_NO_COUNT = 1U << 14,
};

#define OPERANDS_MAX 64

struct invocation {
    const char *socket; /* path of the control socket */
    bool socket_is_given;
    const char *operand; /* the first operand, or nullptr */
    const char *const *operands;
    size_t operand_count;
    unsigned flags;            /* bits of enum command_flag */
    const char *vip;           /* nullptr: all */
    int64_t wait_ms;           /* -1: do not wait */
    const char *config;        /* nullptr: the daemon's default */
    const char *format;        /* --format; nullptr: openmetrics */
    const char *listen;        /* --listen; nullptr: the default address */
    const char *allowed_hosts; /* --allow-host, separated by commas; may be nullptr */
    const char *since;         /* nullptr: all */
    struct cli_streams streams;
};

/* Prints "vipgossip: ", the message and a newline. */
[[gnu::format(printf, 2, 3)]]
void cli_error(FILE *err, const char *format, ...);

/* Calls cli_error(), and yields `result`. */
#define CLI_FAIL(result, ...) (cli_error(__VA_ARGS__), (result))
