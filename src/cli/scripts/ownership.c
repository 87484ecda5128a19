// SPDX-License-Identifier: MIT
#include "ownership.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static bool is_exposed(const struct stat *status, const struct passwd *user)
{
    const bool is_ours = status->st_uid == 0 || status->st_uid == geteuid();
    const bool has_group = user == NULL || status->st_gid != 0;

    if (!is_ours && (user == NULL || status->st_uid != user->pw_uid))
        return true;
    if (S_ISDIR(status->st_mode) && (status->st_mode & S_ISVTX) != 0)
        return false;
    return (status->st_mode & (has_group ? S_IWGRP | S_IWOTH : S_IWOTH)) != 0;
}

static bool protects_each_part(const char *path, const struct passwd *user,
                               char ret[static PATH_MAX])
{
    for (size_t length = 0; path[length] != '\0';) {
        struct stat status;

        length += 1 + strcspn(path + length + 1, "/");
        (void)snprintf(ret, PATH_MAX, "%.*s", (int)length, path);
        if (stat(ret, &status) < 0 || is_exposed(&status, user))
            return false;
    }
    return true;
}

/* A symbolic link can be replaced where it lies, and so can its target. */
bool ownership_protects(const char *path, const struct passwd *user, char ret[static PATH_MAX])
{
    char target[PATH_MAX];

    (void)snprintf(ret, PATH_MAX, "%s", path);
    return realpath(path, target) != NULL && protects_each_part(path, user, ret) &&
           protects_each_part(target, user, ret);
}
