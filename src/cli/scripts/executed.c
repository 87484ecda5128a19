// SPDX-License-Identifier: MIT
#include "executed.h"

#include "ownership.h"

#include "script/script.h"

#include <ctype.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define DEPTH_MAX      16  /* of programs that run each other */
#define FIRST_LINE_MAX 256 /* as in the kernel */
#define WORDS_MAX      32  /* that are looked at in one command */
#define BLANKS         " \t"
#define SEPARATORS     ";&|()\n" /* of a shell's commands */

enum role {
    ROLE_WRAPPER,     /* runs the command in its arguments */
    ROLE_LOCKER,      /* likewise, after the name of a file */
    ROLE_SHELL,       /* runs a script, or the commands after -c */
    ROLE_INTERPRETER, /* runs a script, unless it is given code or a module */
};

static const struct runner {
    const char *name;
    enum role role;
    const char *code_option; /* which takes the place of a script */
} runners[] = {
    {"@(env|timeout|nice|nohup|setsid)", ROLE_WRAPPER, NULL},
    {"flock", ROLE_LOCKER, NULL},
    {"?(a|ba|da|k|z)sh", ROLE_SHELL, "-*([a-zA-Z])c*([a-zA-Z])"},
    {"python*([0-9.])", ROLE_INTERPRETER, "-*([bBdEiIOPqsSuvx])[cm]*"},
    {"perl*([0-9.])", ROLE_INTERPRETER, "-*([0-9aclnpsStTwWX])[eE]*"},
    {"ruby*([0-9.])", ROLE_INTERPRETER, "-*([0-9acdlnpsvwW])e*"},
    {"php*([0-9.])", ROLE_INTERPRETER, "-*([nq])r*"},
    {"node*([0-9.])", ROLE_INTERPRETER, "@(-+([ep])|--eval*|--print*)"},
};

struct search {
    const struct passwd *user;
    char *exposed; /* PATH_MAX bytes */
    unsigned depth;
};

static bool check_command(struct search search, const char *program, const char *const *arguments);

static bool matches(const char *pattern, const char *word)
{
    return fnmatch(pattern, word, FNM_EXTMATCH) == 0;
}

static bool is_file(const char *path)
{
    struct stat status;

    return stat(path, &status) == 0 && S_ISREG(status.st_mode);
}

/* Finds a program as execvp() does. */
static bool find(const char *name, char ret[static PATH_MAX])
{
    if (name[0] == '/')
        return snprintf(ret, PATH_MAX, "%s", name) < PATH_MAX && is_file(ret);
    for (const char *at = SCRIPT_PATH; *at != '\0'; at += strspn(at, ":")) {
        const int length = (int)strcspn(at, ":");

        if (snprintf(ret, PATH_MAX, "%.*s/%s", length, at, name) < PATH_MAX && is_file(ret) &&
            access(ret, X_OK) == 0)
            return true;
        at += length;
    }
    return false;
}

/* A file that is missing now may be there when the command runs. With a blank it is rather text. */
static bool is_missing(const char *word)
{
    return word[0] == '/' && strpbrk(word, BLANKS) == NULL && access(word, F_OK) < 0;
}

static bool check_first_line(struct search search, const char *program)
{
    const int fd = open(program, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
    char line[FIRST_LINE_MAX + 1] = "";
    const char *words[WORDS_MAX + 1] = {NULL};
    char *rest = line + 2;

    if (fd < 0)
        return true; /* only a binary can be executed without being read */
    (void)!read(fd, line, FIRST_LINE_MAX);
    (void)close(fd);
    if (strncmp(line, "#!", 2) != 0)
        return true;
    line[strcspn(line, "\n")] = '\0';
    for (size_t i = 0; i < WORDS_MAX; i++)
        words[i] = strtok_r(i == 0 ? line + 2 : NULL, BLANKS, &rest);
    return words[0] == NULL || words[0][0] != '/' || check_command(search, words[0], words + 1);
}

/* Copies a shell's word to `ret` without its quotes. Returns what follows the word. */
static const char *take_word(const char *text, char *ret)
{
    char quote = '\0';
    int depth = 0; /* of $(...), which belongs to the word */

    for (; *text != '\0'; text++) {
        if (quote == '\0' && depth == 0 && *text != '(' && strchr(BLANKS SEPARATORS, *text) != NULL)
            break;
        if (quote == '\0')
            depth += (*text == '(') - (*text == ')');
        if (*text == quote)
            quote = '\0';
        else if (quote == '\0' && (*text == '"' || *text == '\''))
            quote = *text;
        else if (*text == '\\' && quote != '\'' && text[1] != '\0')
            *ret++ = *++text;
        else
            *ret++ = *text;
    }
    *ret = '\0';
    return text;
}

/* Splits a shell's next command into `ret`, up to the first word that only the shell can resolve.
 * `parameters` replace "$@", and `room` is as large as `text`. Returns what follows the command. */
static const char *take_command(const char *text, const char *const *parameters, char *room,
                                const char *ret[static WORDS_MAX + 1])
{
    size_t count = 0;
    bool is_known = true;

    for (text += strspn(text, BLANKS); strcspn(text, SEPARATORS) > 0;
         text += strspn(text, BLANKS)) {
        text = take_word(text, room);
        if (count == 0 && matches("@(exec|!|if|then|else|{|+([A-Za-z0-9_])=*)", room))
            continue;
        if (is_known && strcmp(room, "$@") == 0)
            while (*parameters != NULL && count < WORDS_MAX)
                ret[count++] = *parameters++;
        is_known = is_known && count < WORDS_MAX && strpbrk(room, "$`*?[<>") == NULL;
        if (is_known) {
            ret[count++] = room;
            room += strlen(room) + 1;
        }
    }
    ret[count] = NULL;
    return text + strspn(text, SEPARATORS);
}

/* Looks at each command in the text for a shell. */
static bool check_inline(struct search search, const char *text, const char *const *parameters)
{
    char *room = malloc(strlen(text) + 1);
    bool is_protected = room != NULL;

    while (is_protected && *text != '\0') {
        const char *words[WORDS_MAX + 1];
        char program[PATH_MAX];

        text = take_command(text, parameters, room, words);
        if (words[0] != NULL && find(words[0], program))
            is_protected = check_command(search, program, words + 1);
    }
    free(room);
    return is_protected;
}

/* Options, their values, numbers and NAME=VALUE come first, and are no programs. */
static bool check_wrapped(struct search search, bool takes_file, const char *const *arguments)
{
    char program[PATH_MAX];

    for (const char *before = ""; *arguments != NULL; before = *arguments++) {
        const char *word = *arguments;

        if (word[0] == '-' || isdigit((unsigned char)word[0]) != 0 ||
            matches("+([A-Za-z0-9_])=*", word))
            continue;
        if (takes_file)
            return check_wrapped(search, false, arguments + 1);
        if (find(word, program))
            return check_command(search, program, arguments + 1);
        if (is_missing(word))
            return ownership_protects(word, search.user, search.exposed);
        if (strpbrk(word, BLANKS) != NULL) /* env -S, flock -c */
            return check_inline(search, word, (const char *const[]){NULL});
        if (before[0] != '-')
            break;
    }
    return true;
}

/* `arguments` follow -c: more options, the text, $0, and the parameters. */
static bool check_shell_text(struct search search, const char *const *arguments)
{
    while (*arguments != NULL && (*arguments)[0] == '-')
        arguments++;
    return *arguments == NULL ||
           check_inline(search, arguments[0], arguments + (arguments[1] != NULL ? 2 : 1));
}

/* The script is the first word that is neither an option nor, perhaps, its value. */
static bool check_script(struct search search, const struct runner *runner,
                         const char *const *arguments)
{
    for (const char *before = ""; *arguments != NULL; before = *arguments++) {
        const char *word = *arguments;

        if (matches(runner->code_option, word))
            return runner->role != ROLE_SHELL || check_shell_text(search, arguments + 1);
        if (word[0] == '/' && (is_file(word) || is_missing(word)))
            return ownership_protects(word, search.user, search.exposed);
        if (!matches("[-+]*", word) && !matches("[-+]*", before))
            break;
    }
    return true;
}

static bool check_command(struct search search, const char *program, const char *const *arguments)
{
    if (!ownership_protects(program, search.user, search.exposed) || ++search.depth > DEPTH_MAX ||
        !check_first_line(search, program))
        return false;
    for (size_t i = 0; i < sizeof(runners) / sizeof(runners[0]); i++) {
        const struct runner *runner = &runners[i];

        if (matches(runner->name, strrchr(program, '/') + 1))
            return runner->code_option != NULL
                       ? check_script(search, runner, arguments)
                       : check_wrapped(search, runner->role == ROLE_LOCKER, arguments);
    }
    return true;
}

bool executed_is_protected(const char *const *arguments, const struct passwd *user,
                           char ret[static PATH_MAX])
{
    return check_command((struct search){user, ret, 0}, arguments[0], arguments + 1);
}
