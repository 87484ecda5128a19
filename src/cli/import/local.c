// SPDX-License-Identifier: MIT
#include "local.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

bool local_is_own(const char *path)
{
    static const char home[] = "/etc/keepalived/";
    char *real = realpath(path, NULL);
    const bool ret = real != NULL && strncmp(real, home, strlen(home)) == 0;

    free(real);
    return ret;
}

const char *local_name(struct pool *pool)
{
    char name[HOST_NAME_MAX + 1] = "";

    if (gethostname(name, sizeof(name) - 1) < 0)
        return "";
    return pool_text(pool, name, strcspn(name, "."));
}

bool local_has_user(const char *name)
{
    return getpwnam(name) != NULL;
}

/* The caller need not be root, so a directory that it cannot search proves nothing. */
static bool is_missing(const char *path)
{
    struct stat status;

    if (stat(path, &status) < 0)
        return errno != EACCES;
    return !S_ISREG(status.st_mode) || (status.st_mode & (S_IXUSR | S_IXGRP | S_IXOTH)) == 0;
}

bool local_lacks_program(struct pool *pool, const char *path)
{
    static const char *const directories[] = {"/usr/local/sbin", "/usr/local/bin", "/usr/sbin",
                                              "/usr/bin",        "/sbin",          "/bin"};

    if (strchr(path, '/') != NULL)
        return path[0] != '/' || is_missing(path);
    for (size_t i = 0; i < sizeof(directories) / sizeof(directories[0]); i++) {
        if (!is_missing(pool_format(pool, "%s/%s", directories[i], path)))
            return false;
    }
    return true;
}

bool local_lacks_interpreter(const char *path)
{
    const int fd = is_missing(path) ? -1 : open(path, O_RDONLY | O_CLOEXEC);
    char magic[2] = "";

    if (fd < 0)
        return false;
    const bool is_read = read(fd, magic, sizeof(magic)) == sizeof(magic);
    (void)close(fd);
    return is_read && memcmp(magic, "#!", 2) != 0 && memcmp(magic, "\177E", 2) != 0;
}
