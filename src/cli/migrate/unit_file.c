// SPDX-License-Identifier: MIT
#include "unit_file.h"

#include "launch/launch.h"
#include "shared/invocation.h"
#include "text/atomic_file.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

struct paths {
    char unit[PATH_MAX];
    char draft[PATH_MAX];
    char wants[PATH_MAX];
    char link[PATH_MAX];
};

static struct paths paths_of(const struct unit_file *file)
{
    struct paths ret;

    (void)snprintf(ret.unit, PATH_MAX, UNIT_FILE_DIRECTORY "/%s", file->name);
    (void)snprintf(ret.draft, PATH_MAX, UNIT_FILE_DIRECTORY "/.%s.new", file->name);
    (void)snprintf(ret.wants, PATH_MAX, UNIT_FILE_DIRECTORY "/%s.wants", file->wanted_by);
    (void)snprintf(ret.link, PATH_MAX, UNIT_FILE_DIRECTORY "/%s.wants/%s", file->wanted_by,
                   file->name);
    return ret;
}

static bool reload_systemd(FILE *err)
{
    (void)fflush(nullptr);
    return launch_run((const char *const[]){"systemctl", "daemon-reload", nullptr}) == 0 ||
           CLI_FAIL(false, err, "'systemctl daemon-reload' has failed");
}

bool unit_file_exists(const struct unit_file *file)
{
    const struct paths paths = paths_of(file);
    struct stat status;

    return lstat(paths.unit, &status) == 0;
}

/* Overrides the umask, because systemd warns of a unit that others cannot read. */
[[nodiscard]] static int make_readable(int fd, const void *)
{
    return fchmod(fd, 0644) < 0 ? -errno : 0;
}

/* Returns 0 or -errno. */
[[nodiscard]] static int write_unit(const struct paths *paths, const char *text,
                                    const char *wanted_by)
{
    const struct atomic_file file = {.directory = AT_FDCWD,
                                     .name = paths->unit,
                                     .draft = paths->draft,
                                     .mode = 0644,
                                     .is_synced = true,
                                     .prepare = make_readable};
    char *whole;
    const int length = asprintf(&whole, "%s\n[Install]\nWantedBy=%s\n", text, wanted_by);

    if (length < 0)
        return -ENOMEM;
    const int error = atomic_file_write(&file, whole, (size_t)length);

    free(whole);
    return error;
}

/* Returns 0 or -errno. */
[[nodiscard]] static int enable(const struct paths *paths)
{
    if (mkdir(paths->wants, 0755) < 0 && errno != EEXIST)
        return -errno;
    return symlink(paths->unit, paths->link) < 0 && errno != EEXIST ? -errno : 0;
}

static void disable(const struct paths *paths)
{
    if (unlink(paths->link) == 0)
        (void)rmdir(paths->wants); /* only if it is empty, as with `systemctl disable` */
}

bool unit_file_add(const struct unit_file *file, const char *text, FILE *err)
{
    const struct paths paths = paths_of(file);
    int result = enable(&paths);

    /* The unit appears last, so one that exists is complete and was enabled. */
    if (result == 0)
        result = write_unit(&paths, text, file->wanted_by);
    if (result == 0)
        return reload_systemd(err);
    disable(&paths);
    return CLI_FAIL(false, err, "cannot write %s: %s", paths.unit, strerror(-result));
}

bool unit_file_remove(const struct unit_file *file, FILE *err)
{
    const struct paths paths = paths_of(file);

    disable(&paths);
    if (unlink(paths.unit) == 0)
        return reload_systemd(err);
    const int error = errno;

    return !unit_file_exists(file) ||
           CLI_FAIL(false, err, "cannot delete %s: %s", paths.unit, strerror(error));
}
