// SPDX-License-Identifier: MIT
/*
 * commands: the tables of subcommands and options. Help, argument checking and shell completion are
 * all derived from them.
 */
#pragma once

#include "shared/invocation.h"

#include <stddef.h>

struct command {
    const char *heading; /* of the group that this command begins in the help, or nullptr */
    const char *name;
    int (*run)(const struct invocation *invocation);
    const char *usage;
    const char *help;
    const char *operand;                /* the operand's name, or nullptr if there is none */
    bool has_many_operands;             /* up to OPERANDS_MAX operands */
    unsigned flags;                     /* the accepted options */
    bool is_plugin;                     /* exits like a monitoring plugin: any error is UNKNOWN */
    void (*print_more_help)(FILE *out); /* may be nullptr */
};

/* Flags that every command accepts; the others are in shared/invocation.h. */
#define FLAG_SOCKET  (1U << 29)
#define FLAG_HELP    (1U << 30)
#define FLAG_VERSION (1U << 31)
#define FLAGS_COMMON (FLAG_SOCKET | FLAG_HELP | FLAG_VERSION)

struct option_row {
    unsigned flag;
    const char *name;
    char letter;       /* the short form, or 0 */
    const char *value; /* the value's name, or nullptr if there is none */
    /* The values that shell completion offers, separated by spaces. If nullptr, it offers file
     * names for PATH and FILE, and VIP names for NAME. */
    const char *choices;
    const char *help;
};

/* The last row has a nullptr name. */
extern const struct option_row option_rows[];
/* Returns the option for "--name" or "-l", or nullptr. */
const struct option_row *options_find(const char *word);
/* Returns the length of a help text's summary: its first clause or line. */
int options_summary(const char *help);

/* The last row has a nullptr name. */
extern const struct command command_rows[];
const struct command *commands_find(const char *name);
/* Lists the known commands, and returns CLI_USAGE. */
int commands_refuse_unknown(const char *name, FILE *err);
/* Prints the help for `command`, or the overview if it is nullptr. */
void commands_print_help(const struct command *command, FILE *out);

#define COMPLETE_OPTION "--complete"

/*
 * Prints the completions for the last of `words`, the nullptr-terminated arguments after the
 * program's name; the last may be empty. Each line has a word, a tab and a description. The line
 * ":files" tells the shell to offer files. Returns an exit code.
 */
int complete_print(char *const words[], FILE *out);
