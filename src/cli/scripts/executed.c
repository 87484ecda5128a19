// SPDX-License-Identifier: MIT
#include "executed.h"

#include "ownership.h"

#include "script/script.h"

#include <fcntl.h>
#include <fnmatch.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define DEPTH_MAX       8   /* of programs that run each other */
#define FIRST_LINE_MAX  256 /* as in the kernel */
#define FIRST_WORDS_MAX 8

enum role {
    ROLE_NONE,
    ROLE_WRAPPER,     /* runs the command in its arguments */
    ROLE_SHELL,       /* runs a script, or the command after -c */
    ROLE_INTERPRETER, /* runs a script, unless it is given code or a module */
};

struct search {
    const struct passwd *user;
    char *exposed; /* PATH_MAX bytes */
    unsigned depth;
};

static bool check_command(struct search search, const char *program, const char *const *arguments);

static enum role role_of(const char *program)
{
    static const struct {
        const char *pattern;
        enum role role;
    } known[] = {
        {"@(env|timeout|nice|nohup|setsid)", ROLE_WRAPPER},
        {"?(a|ba|da|k|z)sh", ROLE_SHELL},
        {"@(python|perl|ruby|php|node)*([0-9.])", ROLE_INTERPRETER},
    };

    for (size_t i = 0; i < sizeof(known) / sizeof(known[0]); i++)
        if (fnmatch(known[i].pattern, strrchr(program, '/') + 1, FNM_EXTMATCH) == 0)
            return known[i].role;
    return ROLE_NONE;
}

/* Finds a program as execvp() does. */
static bool find(const char *name, char ret[static PATH_MAX])
{
    if (name[0] == '/')
        return snprintf(ret, PATH_MAX, "%s", name) < PATH_MAX;
    for (const char *at = SCRIPT_PATH; *at != '\0' && name[0] != '\0'; at += strspn(at, ":")) {
        const int length = (int)strcspn(at, ":");

        if (snprintf(ret, PATH_MAX, "%.*s/%s", length, at, name) < PATH_MAX &&
            access(ret, X_OK) == 0)
            return true;
        at += length;
    }
    return false;
}

static bool check_first_line(struct search search, const char *program)
{
    const int fd = open(program, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
    char line[FIRST_LINE_MAX + 1] = "";
    const char *words[FIRST_WORDS_MAX + 1] = {NULL};
    char *rest = line + 2;

    if (fd < 0)
        return true; /* only a binary can be executed without being read */
    (void)!read(fd, line, FIRST_LINE_MAX);
    (void)close(fd);
    if (strncmp(line, "#!", 2) != 0)
        return true;
    line[strcspn(line, "\n")] = '\0';
    for (size_t i = 0; i < FIRST_WORDS_MAX; i++)
        words[i] = strtok_r(i == 0 ? line + 2 : NULL, " \t", &rest);
    return words[0] == NULL || words[0][0] != '/' || check_command(search, words[0], words + 1);
}

/* Options, their values and NAME=VALUE come first, and are no programs. */
static bool check_wrapped(struct search search, const char *const *arguments)
{
    char program[PATH_MAX];

    for (; *arguments != NULL; arguments++)
        if (find(*arguments, program))
            return check_command(search, program, arguments + 1);
    return true;
}

/* Looks at the first word of a shell's command, if that is the path of a file. */
static bool check_inline(struct search search, const char *command)
{
    char program[PATH_MAX];

    command += strspn(command, " \t\"'");
    (void)snprintf(program, sizeof(program), "%.*s", (int)strcspn(command, " \t\n\"';&|<>"),
                   command);
    return program[0] != '/' || access(program, F_OK) < 0 ||
           check_command(search, program, (const char *const[]){NULL});
}

static bool check_script(struct search search, enum role role, const char *const *arguments)
{
    for (; *arguments != NULL; arguments++) {
        const char *word = *arguments;

        if (word[0] == '/')
            return ownership_protects(word, search.user, search.exposed);
        if (role == ROLE_SHELL && fnmatch("-*([a-z])c*([a-z])", word, FNM_EXTMATCH) == 0)
            return arguments[1] == NULL || check_inline(search, arguments[1]);
        if (role == ROLE_INTERPRETER && fnmatch("-*([a-zA-Z])[cemr]", word, FNM_EXTMATCH) == 0)
            return true;
    }
    return true;
}

static bool check_command(struct search search, const char *program, const char *const *arguments)
{
    if (!ownership_protects(program, search.user, search.exposed) || ++search.depth > DEPTH_MAX ||
        !check_first_line(search, program))
        return false;
    const enum role role = role_of(program);

    if (role == ROLE_WRAPPER)
        return check_wrapped(search, arguments);
    return role == ROLE_NONE || check_script(search, role, arguments);
}

bool executed_is_protected(const char *const *arguments, const struct passwd *user,
                           char ret[static PATH_MAX])
{
    return check_command((struct search){user, ret, 0}, arguments[0], arguments + 1);
}
