// SPDX-License-Identifier: MIT
#include "own_file.h"

#include "base/default_file.h"
#include "base/value.h"
#include "import/survey.h"

#include "servers/running.h"
#include "shared/invocation.h"
#include "shared/unit.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

struct choice {
    long pid;
    int rank;
};

/* Several keepalived daemons may run. The one that migrate would stop is meant, unless it only
 * balances load. Among equals the youngest wins, because a wrapper script may have its name. */
static void consider(void *arg, long pid, const char *name)
{
    struct choice *best = arg;
    const int rank = 2 * survey_runs_vrrp("", pid) + unit_keepalived_has_process(pid);

    (void)name;
    if (best->pid == 0 || rank > best->rank || (rank == best->rank && pid > best->pid))
        *best = (struct choice){pid, rank};
}

static void report_default(const char *path, FILE *err)
{
    const char *other = default_file_find_other(path);

    if (other != NULL)
        cli_error(err,
                  "converting %s, which this keepalived reads by default.\n"
                  "If it runs with '-f %s', pass that file instead.",
                  path, other);
}

/* keepalived leaves its directory when it becomes a daemon, so a relative name leads nowhere. The
 * default file stands in only if it has the same name. */
static bool replace_lost_file(struct own_file *file, FILE *err)
{
    char usual[PATH_MAX];

    survey_find_file("", 0, usual);
    if (strstr(file->path, "/cwd/") == NULL ||
        strcmp(value_base_name(file->path), value_base_name(usual)) != 0)
        return CLI_FAIL(false, err,
                        "keepalived (pid %ld) is running, but its configuration cannot be found at "
                        "%s.\nPass that configuration, as in 'vipgossip import FILE'.",
                        file->pid, file->path);
    cli_error(err,
              "converting %s. keepalived (pid %ld) was started with a relative path, so make sure "
              "that it reads this file.",
              usual, file->pid);
    (void)snprintf(file->path, sizeof(file->path), "%s", usual);
    return true;
}

bool own_file_find(FILE *err, struct own_file *ret)
{
    struct choice best = {0};

    running_each_process("", (const char *const[]){"keepalived", NULL}, consider, &best);
    ret->pid = best.pid;
    survey_find_file("", ret->pid, ret->path);
    if (ret->pid == 0)
        report_default(ret->path, err);
    else if (access(ret->path, F_OK) < 0 && errno == ENOENT)
        return replace_lost_file(ret, err);
    else if (strcmp(ret->path, DEFAULT_FILE_USUAL) != 0)
        cli_error(err, "converting %s, which the running keepalived (pid %ld) reads.", ret->path,
                  ret->pid);
    return true;
}
