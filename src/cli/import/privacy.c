// SPDX-License-Identifier: MIT
#include "privacy.h"

#include "base/input.h"

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

/* Returns true for a regular file that all users can reach and read. */
static bool is_public(const char *path)
{
    char real[PATH_MAX];
    struct stat status;

    if (realpath(path, real) == nullptr || stat(real, &status) < 0 || !S_ISREG(status.st_mode) ||
        (status.st_mode & S_IROTH) == 0)
        return false;
    for (char *slash = strrchr(real, '/'); slash != real; slash = strrchr(real, '/')) {
        *slash = '\0';
        if (stat(real, &status) < 0 || (status.st_mode & S_IXOTH) == 0)
            return false;
    }
    return true;
}

static bool is_input_public(const struct plan *plan, const struct import_file *files, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (!is_public(files[i].stream != nullptr ? "/dev/stdin" : files[i].name))
            return false;
    for (unsigned i = 0; i < plan->host_count; i++)
        for (const struct included *one = plan->hosts[i].included; one != nullptr; one = one->next)
            if (!is_public(one->path))
                return false;
    return true;
}

void privacy_protect_output(const struct plan *plan, const struct import_file *files, size_t count,
                            const struct cli_streams *streams)
{
    const int fd = fileno(streams->out);
    struct stat status;

    if (!is_input_public(plan, files, count) && fstat(fd, &status) == 0 &&
        S_ISREG(status.st_mode) && (status.st_mode & S_IROTH) != 0 &&
        fchmod(fd, status.st_mode & S_IRWXU) < 0)
        cli_error(streams->err,
                  "other users can read the output, and any password in it: chmod: %s",
                  strerror(errno));
}
