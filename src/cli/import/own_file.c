// SPDX-License-Identifier: MIT
/*
 * The result goes into /etc/vipgossip, and may name scripts that run as root. So only a keepalived
 * of root or of its own unit counts, and only files that this host sees under the same name.
 */
#include "own_file.h"

#include "base/default_file.h"

#include "shared/invocation.h"

#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define ASK "Pass keepalived's configuration, as in 'vipgossip import FILE'."

/* The keepalived of the highest rank, among all or among those that read `path`. */
struct choice {
    const char *path;
    bool may_guess;
    struct daemon *best;
    bool is_ambiguous;
};

/* keepalived leaves its directory when it becomes a daemon, so a relative path leads nowhere. */
static bool reads(const struct choice *choice, const struct daemon_options *options)
{
    return daemons_has_file(options, choice->path) ||
           (choice->may_guess && options->is_relative && access(options->file, F_OK) < 0 &&
            strcmp(basename(options->file), basename(choice->path)) == 0);
}

static void consider(void *arg, const struct daemon *daemon)
{
    struct choice *choice = arg;

    if (daemon->rank == 0 || daemon->rank < choice->best->rank ||
        (choice->path != nullptr && !reads(choice, &daemon->options)))
        return;
    if (daemon->rank == choice->best->rank) {
        choice->is_ambiguous |=
            choice->path == nullptr || strcmp(daemon->options.id, choice->best->options.id) != 0;
        return;
    }
    *choice->best = *daemon;
    choice->is_ambiguous = false;
}

/* Without a running keepalived, leaves the defaults of the installed one in `choice->best`. */
static void choose(struct choice *choice)
{
    *choice->best = (struct daemon){};
    daemons_read_options("", 0, &choice->best->options);
    daemons_visit(consider, choice);
}

static bool has_content(const char *path)
{
    struct stat status;

    return stat(path, &status) == 0 && status.st_size > 0;
}

bool own_file_find(FILE *err, struct daemon *ret)
{
    struct choice choice = {.best = ret};
    const char *path = ret->options.file;
    char usual[PATH_MAX];

    choose(&choice);
    if (ret->pid == 0) {
        if (strcmp(path, DEFAULT_FILE_USUAL) != 0 && has_content(DEFAULT_FILE_USUAL))
            cli_error(err,
                      "converting %s, which this keepalived reads by default.\n"
                      "If it runs with '-f " DEFAULT_FILE_USUAL "', pass that file instead.",
                      path);
        return true;
    }
    if (choice.is_ambiguous)
        return CLI_FAIL(false, err, "several keepalived daemons are running.\n" ASK);
    if (!daemons_has_file(&ret->options, path) || strncmp(path, "/proc/", strlen("/proc/")) == 0)
        return CLI_FAIL(false, err, "keepalived (pid %ld) %s.\n" ASK, ret->pid,
                        ret->options.is_relative
                            ? "was started with a relative path to its configuration"
                            : "reads a file that this host does not have under the same name");
    default_file_find("", nullptr, usual);
    if (!ret->is_in_unit && !daemons_has_file(&ret->options, usual) && has_content(usual))
        return CLI_FAIL(false, err,
                        "keepalived (pid %ld) runs outside keepalived.service and reads %s, but %s "
                        "exists too.\n" ASK,
                        ret->pid, path, usual);
    if (strcmp(path, DEFAULT_FILE_USUAL) != 0)
        cli_error(err, "converting %s, which the running keepalived (pid %ld) reads.", path,
                  ret->pid);
    return true;
}

void own_file_guess(struct daemon_options *ret)
{
    struct daemon own;

    choose(&(struct choice){.best = &own});
    *ret = own.options;
}

bool own_file_find_reader(const char *path, bool may_guess, struct daemon *ret)
{
    struct choice choice = {.path = path, .may_guess = may_guess, .best = ret};

    choose(&choice);
    return !choice.is_ambiguous;
}

/* Skips the files on the command line, which are read in any case. */
static const struct included *skip_given(const struct expand *ours, const struct included *one)
{
    while (one != nullptr && include_is_same(one->path, ours->given, ours->given_count))
        one = one->next;
    return one;
}

/* Two broken links count as the same, because a note reports the one. */
static bool is_same_file(const char *a, const char *b)
{
    return include_is_same(a, &b, 1) || (access(a, F_OK) < 0 && access(b, F_OK) < 0);
}

void own_file_compare_includes(const struct daemon *own, const struct expand *ours)
{
    const struct daemon_options *options = &own->options;
    struct notes unused = {.arena = ours->notes->arena};
    const char *path = arena_format(unused.arena, "%s%s", options->root, options->file);
    struct expand theirs;

    if (access(path, R_OK) < 0)
        return;
    expand_init(&theirs, &unused, options->id);
    theirs.is_local = true;
    theirs.base.root = options->root;
    expand_read_file(&theirs, path);
    const struct included *a = skip_given(ours, ours->included);
    const struct included *b = skip_given(ours, theirs.included);

    while (a != nullptr && b != nullptr && is_same_file(a->path, b->path)) {
        a = skip_given(ours, a->next);
        b = skip_given(ours, b->next);
    }
    if (a != nullptr || b != nullptr)
        note_refuse(ours->notes, nullptr,
                    "keepalived (pid %ld) sees other included files than this host, such as %s. "
                    "Copy its files into one directory, for example with 'docker cp', and pass the "
                    "copy, as in 'vipgossip import FILE'",
                    own->pid, b != nullptr ? b->path + strlen(options->root) : a->path);
}
