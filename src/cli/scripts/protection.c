// SPDX-License-Identifier: MIT
#include "protection.h"

#include "common/array.h"
#include "script/script.h"
#include "text/buffer.h"
#include "text/textfile.h"

#include <ctype.h>
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <linux/posix_acl.h>
#include <linux/posix_acl_xattr.h>

#define LINKS_MAX       40 /* the kernel's limit */
#define ACL_ENTRIES_MAX 512

struct walk {
    const struct passwd *user;
    char *done;          /* resolved so far, PATH_MAX bytes; empty: the root directory */
    char rest[PATH_MAX]; /* yet to be resolved */
    unsigned links;
};

static bool is_trusted(uid_t uid, const struct passwd *user)
{
    return uid == 0 || uid == geteuid() || (user != NULL && uid == user->pw_uid);
}

/* Returns whether the ACL lets an untrusted user or group write. An unreadable ACL counts as
 * yes. */
static bool acl_lets_others_write(const char *path, const struct passwd *user)
{
    struct {
        struct posix_acl_xattr_header header;
        struct posix_acl_xattr_entry entries[ACL_ENTRIES_MAX];
    } acl;
    const ssize_t size = getxattr(path, "system.posix_acl_access", &acl, sizeof(acl));

    if (size < (ssize_t)sizeof(acl.header))
        return size >= 0 || (errno != ENODATA && errno != ENOTSUP);
    for (size_t i = 0; i < ((size_t)size - sizeof(acl.header)) / sizeof(acl.entries[0]); i++) {
        const unsigned tag = le16toh(acl.entries[i].e_tag);
        const uint32_t id = le32toh(acl.entries[i].e_id);

        if ((le16toh(acl.entries[i].e_perm) & ACL_WRITE) != 0 &&
            ((tag == ACL_USER && !is_trusted(id, user)) || (tag == ACL_GROUP && id != 0)))
            return true;
    }
    return false;
}

static bool others_may_write(const char *path, const struct stat *status, const struct passwd *user)
{
    if ((status->st_mode & S_IWOTH) != 0)
        return true;
    /* With an ACL the group bits are its mask, which limits every entry. */
    return (status->st_mode & S_IWGRP) != 0 &&
           (user == NULL || status->st_gid != 0 || acl_lets_others_write(path, user));
}

/* Returns whether an untrusted user could modify this path component. A sticky directory may be
 * writable by others: only an entry's owner can replace it, and the entry is checked next. */
static bool is_exposed(const char *path, const struct stat *status, const struct passwd *user)
{
    const bool is_sticky = S_ISDIR(status->st_mode) && (status->st_mode & S_ISVTX) != 0;

    return !is_trusted(status->st_uid, user) ||
           (!is_sticky && others_may_write(path, status, user));
}

static void strip_last_component(char *path)
{
    char *slash = strrchr(path, '/');

    if (slash != NULL)
        *slash = '\0';
}

/* Prepends the target of the link at the end of `done` to `rest`. The link's owner matters only in
 * a sticky directory. */
static bool follow_link(struct walk *walk, uid_t owner)
{
    char next[PATH_MAX];
    char directory[PATH_MAX];
    struct stat status;
    const ssize_t length = readlink(walk->done, next, sizeof(next));

    (void)snprintf(directory, sizeof(directory), "%s", walk->done);
    strrchr(directory, '/')[1] = '\0';
    if (length <= 0 || (size_t)length + strlen(walk->rest) >= sizeof(next) ||
        ++walk->links > LINKS_MAX || stat(directory, &status) < 0 ||
        (!is_trusted(owner, walk->user) && others_may_write(directory, &status, walk->user)))
        return false;
    memcpy(next + length, walk->rest, strlen(walk->rest) + 1);
    memcpy(walk->rest, next, sizeof(next));
    strip_last_component(walk->done);
    if (next[0] == '/')
        walk->done[0] = '\0';
    return true;
}

/* Moves one component from `rest` to `done`. Returns false if it is missing, or if an untrusted
 * user could modify it. */
static bool walk_step(struct walk *walk)
{
    const char *name = walk->rest + strspn(walk->rest, "/");
    const size_t length = strcspn(name, "/");
    const size_t used = strlen(walk->done);
    const bool is_dots = length <= 2 && strspn(name, ".") == length;
    struct stat status;

    if (used + 1 + length >= PATH_MAX)
        return false;
    if (!is_dots)
        (void)buffer_append(walk->done, PATH_MAX, "/%.*s", (int)length, name);
    else if (length == 2)
        strip_last_component(walk->done);
    memmove(walk->rest, name + length, strlen(name + length) + 1);
    if (is_dots)
        return true;
    if (lstat(walk->done, &status) < 0)
        return false;
    return S_ISLNK(status.st_mode) ? follow_link(walk, status.st_uid)
                                   : !is_exposed(walk->done, &status, walk->user);
}

bool protection_check_path(const char *path, const struct passwd *user, char ret[static PATH_MAX])
{
    struct walk walk = {.user = user, .done = ret};
    char directory[PATH_MAX] = "";
    struct stat status;

    (void)snprintf(ret, PATH_MAX, "%s", path);
    if ((path[0] != '/' && getcwd(directory, sizeof(directory)) == NULL) ||
        snprintf(walk.rest, sizeof(walk.rest), "%s/%s", directory, path) >= (int)sizeof(walk.rest))
        return false;
    (void)snprintf(ret, PATH_MAX, "/");
    if (stat(ret, &status) < 0 || is_exposed(ret, &status, user))
        return false;
    ret[0] = '\0';
    while (walk.rest[0] != '\0')
        if (!walk_step(&walk))
            return false;
    return true;
}

#define DEPTH_MAX      16  /* nesting of wrappers and interpreters */
#define FIRST_LINE_MAX 256 /* the kernel's limit */
#define WORDS_MAX      32  /* words examined per command */
#define BLANKS         " \t"
#define SEPARATORS     ";&|()\n" /* between shell commands */

enum role {
    ROLE_WRAPPER,     /* runs the command in its arguments */
    ROLE_LOCKER,      /* a wrapper whose first argument is a lock file */
    ROLE_SHELL,       /* runs a script, or the commands after -c */
    ROLE_INTERPRETER, /* runs a script, unless it is given code or a module */
};

static const struct runner {
    const char *name;
    enum role role;
    const char *code_option; /* matches the option that supplies inline code */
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
static bool find_program(const char *name, char ret[static PATH_MAX])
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

/* Returns true for a path that does not exist yet, but might when the command runs. A word with a
 * blank is treated as text. */
static bool is_missing(const char *word)
{
    return word[0] == '/' && strpbrk(word, BLANKS) == NULL && access(word, F_OK) < 0;
}

static bool check_first_line(struct search search, const char *program)
{
    char line[FIRST_LINE_MAX + 1] = "";
    const char *words[WORDS_MAX + 1] = {NULL};
    char *rest = line + 2;

    if (textfile_read(program, 0, line, sizeof(line)) < 0)
        return true; /* an unreadable program can only be a binary */
    if (strncmp(line, "#!", 2) != 0)
        return true;
    line[strcspn(line, "\n")] = '\0';
    for (size_t i = 0; i < WORDS_MAX; i++)
        words[i] = strtok_r(i == 0 ? line + 2 : NULL, BLANKS, &rest);
    return words[0] == NULL || words[0][0] != '/' || check_command(search, words[0], words + 1);
}

/* Copies a shell word to `ret` without its quotes. Returns the text after the word. */
static const char *parse_word(const char *text, char *ret)
{
    char quote = '\0';
    int depth = 0; /* nesting of $(...) within the word */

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

/* Splits the next shell command into `ret`, stopping at the first word that only the shell can
 * expand. "$@" is replaced by `parameters`. `buffer` must be as large as `text`. Returns the text
 * after the command. */
static const char *parse_command(const char *text, const char *const *parameters, char *buffer,
                                 const char *ret[static WORDS_MAX + 1])
{
    size_t count = 0;
    bool is_known = true;

    for (text += strspn(text, BLANKS); strcspn(text, SEPARATORS) > 0;
         text += strspn(text, BLANKS)) {
        text = parse_word(text, buffer);
        if (count == 0 && matches("@(exec|!|if|then|else|{|+([A-Za-z0-9_])=*)", buffer))
            continue;
        if (is_known && strcmp(buffer, "$@") == 0)
            while (*parameters != NULL && count < WORDS_MAX)
                ret[count++] = *parameters++;
        is_known = is_known && count < WORDS_MAX && strpbrk(buffer, "$`*?[<>") == NULL;
        if (is_known) {
            ret[count++] = buffer;
            buffer += strlen(buffer) + 1;
        }
    }
    ret[count] = NULL;
    return text + strspn(text, SEPARATORS);
}

/* Checks each command of an inline shell script. */
static bool check_inline(struct search search, const char *text, const char *const *parameters)
{
    char *buffer = malloc(strlen(text) + 1);
    bool is_protected = buffer != NULL;

    while (is_protected && *text != '\0') {
        const char *words[WORDS_MAX + 1];
        char program[PATH_MAX];

        text = parse_command(text, parameters, buffer, words);
        if (words[0] != NULL && find_program(words[0], program))
            is_protected = check_command(search, program, words + 1);
    }
    free(buffer);
    return is_protected;
}

/* Checks the command that a wrapper runs, skipping options, their values, numbers and
 * NAME=VALUE. */
static bool check_wrapped(struct search search, bool has_lock_file, const char *const *arguments)
{
    char program[PATH_MAX];

    for (const char *before = ""; *arguments != NULL; before = *arguments++) {
        const char *word = *arguments;

        if (word[0] == '-' || isdigit((unsigned char)word[0]) != 0 ||
            matches("+([A-Za-z0-9_])=*", word))
            continue;
        if (has_lock_file)
            return check_wrapped(search, false, arguments + 1);
        if (find_program(word, program))
            return check_command(search, program, arguments + 1);
        if (is_missing(word))
            return protection_check_path(word, search.user, search.exposed);
        if (strpbrk(word, BLANKS) != NULL) /* a whole command, as after env -S or flock -c */
            return check_inline(search, word, (const char *const[]){NULL});
        if (before[0] != '-')
            break;
    }
    return true;
}

/* Checks the script of `sh -c`. `arguments` are the words after -c: more options, the script, $0,
 * and the parameters. */
static bool check_shell_text(struct search search, const char *const *arguments)
{
    while (*arguments != NULL && (*arguments)[0] == '-')
        arguments++;
    return *arguments == NULL ||
           check_inline(search, arguments[0], arguments + (arguments[1] != NULL ? 2 : 1));
}

/* Checks an interpreter's script: the first word that is neither an option nor an option's
 * value. */
static bool check_script(struct search search, const struct runner *runner,
                         const char *const *arguments)
{
    for (const char *before = ""; *arguments != NULL; before = *arguments++) {
        const char *word = *arguments;

        if (matches(runner->code_option, word))
            return runner->role != ROLE_SHELL || check_shell_text(search, arguments + 1);
        if (word[0] == '/' && (is_file(word) || is_missing(word)))
            return protection_check_path(word, search.user, search.exposed);
        if (!matches("[-+]*", word) && !matches("[-+]*", before))
            break;
    }
    return true;
}

static bool check_command(struct search search, const char *program, const char *const *arguments)
{
    if (!protection_check_path(program, search.user, search.exposed) ||
        ++search.depth > DEPTH_MAX || !check_first_line(search, program))
        return false;
    for (size_t i = 0; i < ARRAY_SIZE(runners); i++) {
        const struct runner *runner = &runners[i];

        if (matches(runner->name, strrchr(program, '/') + 1))
            return runner->code_option != NULL
                       ? check_script(search, runner, arguments)
                       : check_wrapped(search, runner->role == ROLE_LOCKER, arguments);
    }
    return true;
}

bool protection_check_command(const char *const *arguments, const struct passwd *user,
                              char ret[static PATH_MAX])
{
    return check_command((struct search){user, ret, 0}, arguments[0], arguments + 1);
}
