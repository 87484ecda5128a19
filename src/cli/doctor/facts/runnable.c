// SPDX-License-Identifier: MIT
#include "facts/runnable.h"

#include "facts/files.h"
#include "script/executed.h"
#include "script/script.h"
#include "scripts/protection.h"
#include "text/textfile.h"

#include <errno.h>
#include <pwd.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#define HEAD_BYTES 128 /* enough to find a NUL in any binary */

struct inquiry {
    const struct doctor *doctor;
    const char *program;
    bool is_delegated; /* the scripts' service runs it, outside the daemon's sandbox */
    struct passwd user;
    bool is_restricted; /* file permissions are known to limit that user */
    struct runnable *result;
};

enum format {
    FORMAT_BINARY, /* or unreadable */
    FORMAT_SCRIPT,
    FORMAT_TEXT, /* without #! */
};

static enum format read_format(const char *path)
{
    char head[HEAD_BYTES];
    const ssize_t length = textfile_read(path, 0, head, sizeof(head));

    if (strncmp(head, "#!", 2) == 0)
        return FORMAT_SCRIPT;
    return length == (ssize_t)strlen(head) ? FORMAT_TEXT : FORMAT_BINARY;
}

/* Returns true if the file's directory is closed to the doctor. The daemon may still have access.
 */
static bool is_invisible(const char *path)
{
    return access(path, F_OK) < 0 && errno == EACCES;
}

static bool is_out_of_reach(const struct inquiry *inquiry, const struct executed_file *file)
{
    struct doctor_barrier *barrier = &inquiry->result->barrier;
    struct statvfs mount;

    if (!file->is_only_read && statvfs(file->path, &mount) == 0 &&
        (mount.f_flag & ST_NOEXEC) != 0) {
        barrier->kind = BARRIER_NOEXEC;
        return true;
    }
    return (!inquiry->is_delegated &&
            doctor_is_hidden_by_unit(inquiry->doctor, file->path, barrier)) ||
           (inquiry->is_restricted && doctor_is_closed(file->path, &inquiry->user, barrier));
}

static bool is_denied(const struct inquiry *inquiry, const char *path, unsigned bit)
{
    if (!inquiry->is_restricted || !doctor_is_denied(path, &inquiry->user, bit))
        return false;
    struct doctor_barrier *barrier = &inquiry->result->barrier;

    barrier->kind = BARRIER_MODE;
    (void)snprintf(barrier->user, sizeof(barrier->user), "%s", inquiry->user.pw_name);
    return true;
}

static enum runnable_obstacle judge_protection(const struct inquiry *inquiry, const char *path)
{
    if (is_invisible(path))
        return RUNNABLE_UNKNOWN;
    if (access(path, F_OK) < 0)
        return RUNNABLE_MISSING;
    return protection_check_path(path, &inquiry->user, inquiry->result->exposed) ? RUNNABLE_YES
                                                                                 : RUNNABLE_EXPOSED;
}

static enum runnable_obstacle judge_use(const struct inquiry *inquiry,
                                        const struct executed_file *file)
{
    struct stat status;

    if (file->path[0] != '/') /* the search in PATH has skipped what the doctor may not execute */
        return inquiry->doctor->lacks_root ? RUNNABLE_UNKNOWN : RUNNABLE_MISSING;
    if (is_invisible(file->path))
        return RUNNABLE_UNKNOWN;
    if (stat(file->path, &status) < 0 || (!file->is_only_read && !S_ISREG(status.st_mode)))
        return RUNNABLE_MISSING;
    if (is_out_of_reach(inquiry, file))
        return RUNNABLE_OUT_OF_REACH;
    if (file->is_only_read)
        return is_denied(inquiry, file->path, R_OK) ? RUNNABLE_OUT_OF_REACH : RUNNABLE_YES;

    const enum format format = read_format(file->path);
    /* Reading comes first, because the fix for it also makes the file executable. */
    if (format != FORMAT_BINARY && is_denied(inquiry, file->path, R_OK))
        return RUNNABLE_OUT_OF_REACH;
    if ((status.st_mode & (S_IXUSR | S_IXGRP | S_IXOTH)) == 0)
        return RUNNABLE_NOT_EXECUTABLE;
    if (is_denied(inquiry, file->path, X_OK))
        return RUNNABLE_OUT_OF_REACH;
    /* The scripts' service and the wrappers hand such a file to a shell, but the checker does not.
     */
    if (!inquiry->is_delegated && strcmp(file->path, inquiry->program) == 0 &&
        format == FORMAT_TEXT)
        return RUNNABLE_NO_INTERPRETER;
    return RUNNABLE_YES;
}

/* Records the obstacle, if any. Returns true if the search should go on. */
static bool record(struct runnable *result, const struct executed_file *file,
                   enum runnable_obstacle obstacle)
{
    if (obstacle == RUNNABLE_YES)
        return true;
    result->obstacle = obstacle;
    result->is_runner = file->is_runner;
    (void)snprintf(result->file, sizeof(result->file), "%s", file->path);
    (void)snprintf(result->script, sizeof(result->script), "%s",
                   file->script != nullptr ? file->script : "");
    return false;
}

static bool visit_protection(void *arg, const struct executed_file *file)
{
    const struct inquiry *inquiry = arg;

    if (file->may_be_missing &&
        (is_invisible(file->path) ||
         protection_check_file(file, &inquiry->user, inquiry->result->exposed)))
        return true;
    return record(inquiry->result, file, judge_protection(inquiry, file->path));
}

static bool visit_use(void *arg, const struct executed_file *file)
{
    const struct inquiry *inquiry = arg;

    return record(inquiry->result, file, judge_use(inquiry, file));
}

/* Any other file may be a draft, which the service will never read. */
static bool is_conf_in_use(const struct doctor *doctor)
{
    return doctor->file != nullptr && (strcmp(doctor->file, CONF_FILE_DEFAULT) == 0 ||
                                       snapshot_equals(doctor->status->config_file, doctor->file));
}

/* Applies the tests of the scripts' service. Returns true if that would start the program. */
static bool is_accepted(struct inquiry *inquiry, const char *const *arguments)
{
    const struct doctor *doctor = inquiry->doctor;
    struct runnable *result = inquiry->result;

    if (is_conf_in_use(doctor) && !protection_check_path(doctor->file, nullptr, result->exposed)) {
        result->obstacle = RUNNABLE_CONF_EXPOSED;
        return false;
    }
    return executed_visit_possible(arguments, visit_protection, inquiry);
}

void runnable_judge(const struct doctor *doctor, const char *const *arguments, const char *user,
                    struct runnable *ret)
{
    struct inquiry inquiry = {.doctor = doctor, .program = arguments[0], .result = ret};

    *ret =
        (struct runnable){.lacks_socket = user[0] != '\0' && !doctor_exists(doctor, SCRIPT_SOCKET)};
    (void)snprintf(ret->file, sizeof(ret->file), "%s", executed_guess_script(arguments).name);
    /* On a host, the socket can be enabled, so it matters what would happen then. */
    inquiry.is_delegated = user[0] != '\0' && !(ret->lacks_socket && doctor->status->container);
    if (inquiry.is_delegated) {
        const struct passwd *entry = getpwnam(user);

        if (entry == nullptr) {
            ret->obstacle = RUNNABLE_NO_USER;
            return;
        }
        inquiry.user = *entry;
        inquiry.is_restricted = entry->pw_uid != 0;
    } else {
        inquiry.is_restricted = doctor_checker_user(doctor, &inquiry.user);
    }
    ret->uid = inquiry.user.pw_uid;
    ret->gid = inquiry.user.pw_gid;
    if (!inquiry.is_delegated || is_accepted(&inquiry, arguments))
        (void)executed_visit_certain(arguments, visit_use, &inquiry);
}
