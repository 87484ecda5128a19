// SPDX-License-Identifier: MIT
#include "shared/file_mode.h"

bool file_mode_allows(const struct stat *status, const struct passwd *user, unsigned bit)
{
    if (status->st_uid == user->pw_uid)
        return (status->st_mode & (bit << 6)) != 0;
    if (status->st_gid == user->pw_gid)
        return (status->st_mode & (bit << 3)) != 0;
    return (status->st_mode & bit) != 0;
}
