// SPDX-License-Identifier: MIT
#include "shared/file_mode.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

bool file_mode_allows(const struct stat *status, const struct passwd *user, unsigned bit)
{
    if (status->st_uid == user->pw_uid)
        return (status->st_mode & (bit << 6)) != 0;
    if (status->st_gid == user->pw_gid)
        return (status->st_mode & (bit << 3)) != 0;
    return (status->st_mode & bit) != 0;
}

int file_mode_write_private(const char *path, const char *text)
{
    const int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0600);

    if (fd < 0)
        return -errno;
    errno = ENOSPC; /* a short write sets none */
    const bool is_written = write(fd, text, strlen(text)) == (ssize_t)strlen(text) &&
                            (fsync(fd) == 0 || errno == EINVAL); /* not every mount can sync */
    const int error = is_written ? 0 : -errno;

    (void)close(fd);
    if (!is_written)
        (void)unlink(path);
    return error;
}
