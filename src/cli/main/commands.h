// SPDX-License-Identifier: MIT
/*
 * table: what a command and an option are. Help, the check of the arguments and the completions of
 * the shells all come from the two tables, `commands` in cli.c and the one in options.c.
 */
#ifndef CLI_COMMANDS_H
#define CLI_COMMANDS_H

#include "shared/invocation.h"

#include <stdbool.h>
#include <stddef.h>

struct command {
    const char *name;
    int (*run)(const struct invocation *invocation);
    const char *usage;
    const char *help;
    const char *operand;                /* what its operand is called, NULL: it takes none */
    bool takes_several;                 /* operands, up to OPERANDS_MAX */
    unsigned flags;                     /* that it knows */
    bool is_plugin;                     /* exits like a monitoring plugin: any error is UNKNOWN */
    void (*print_more_help)(FILE *out); /* prints what its help says beside that, NULL: nothing */
};

/* Flags that every command knows; the others are in shared/invocation.h. */
#define FLAG_SOCKET  (1U << 29)
#define FLAG_HELP    (1U << 30)
#define FLAG_VERSION (1U << 31)
#define FLAGS_COMMON (FLAG_SOCKET | FLAG_HELP | FLAG_VERSION)

struct option_row {
    unsigned flag;
    const char *name;
    char letter;         /* 0: it has no short form */
    const char *value;   /* what its value is called, NULL: it takes none */
    const char *choices; /* values that a shell offers, separated by blanks; NULL: files for PATH
                            and FILE, names of VIPs for NAME */
    const char *help;
};

/* The row of a flag's position in the table, NULL behind the last one. */
const struct option_row *options_at(size_t index);
/* The row of "--name" or "-l", or NULL. */
const struct option_row *options_find(const char *word);
/* How much of a help text fits into one line of a list: its first sentence or line. */
int options_summary(const char *help);
/* Prints a line for each option that is in `flags`. */
void options_print(unsigned flags, FILE *out);

/* Returns the command at `index`, or NULL past the end. */
const struct command *commands_at(size_t index);
const struct command *commands_find(const char *name);
/* Lists the known commands, and returns CLI_USAGE. */
int commands_refuse(const char *name, FILE *err);
/* Prints the help for `command`, or the overview if it is NULL. */
void commands_print_help(const struct command *command, FILE *out);

#define COMPLETE_OPTION "--complete"

/*
 * `words` end in NULL: those behind the name of the program, the last one is to be completed, and
 * may be empty. Prints a line for each word that can stand there: the word, a tab, what it means.
 * One line ":files" means that the shell offers files. Returns an exit code.
 */
int complete_print(char *const words[], FILE *out);

#endif
