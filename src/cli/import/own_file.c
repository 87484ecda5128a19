// SPDX-License-Identifier: MIT
/*
 * The result goes into /etc/vipgossip, and may name scripts that run as root. So only a keepalived
 * of root or of its own unit counts, and only files that this host sees under the same name.
 */
#include "own_file.h"

#include "base/default_file.h"

#include "shared/invocation.h"

#include <string.h>
#include <unistd.h>

#define ASK "Pass keepalived's configuration, as in 'vipgossip import FILE'."

bool own_file_find(FILE *err, struct daemon *ret)
{
    const char *path = ret->options.file;
    struct daemons_text doubt;

    if (!daemons_find_own(ret, &doubt))
        return CLI_FAIL(false, err, "%s.\n" ASK, doubt.text);
    if (ret->pid == 0) {
        if (strcmp(path, DEFAULT_FILE_USUAL) != 0 && default_file_has_content(DEFAULT_FILE_USUAL))
            cli_error(err,
                      "converting %s, which this keepalived reads by default.\n"
                      "If it runs with '-f " DEFAULT_FILE_USUAL "', pass that file instead.",
                      path);
        return true;
    }
    if (!daemons_has_file(&ret->options, path) || strncmp(path, "/proc/", strlen("/proc/")) == 0)
        return CLI_FAIL(false, err,
                        "keepalived (pid %ld) reads a file that this host does not have under the "
                        "same name.\n" ASK,
                        ret->pid);
    if (strcmp(path, DEFAULT_FILE_USUAL) != 0)
        cli_error(err, "converting %s, which the running keepalived (pid %ld) reads.", path,
                  ret->pid);
    return true;
}

void own_file_guess(struct daemon_options *ret)
{
    struct daemon own;

    (void)daemons_find_reader(nullptr, false, &own);
    *ret = own.options;
}

void own_file_read(const struct daemon_options *options, struct notes *notes, struct expand *ret)
{
    expand_init(ret, notes, options->id);
    ret->is_local = true;
    ret->base.root = options->root;
    expand_read_file(ret, arena_format(notes->arena, "%s%s", options->root, options->file));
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
    own_file_read(options, &unused, &theirs);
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
