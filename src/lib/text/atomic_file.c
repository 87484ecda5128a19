// SPDX-License-Identifier: MIT
#include "text/atomic_file.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

[[nodiscard]] static int fill_draft(const struct atomic_file *file, int fd, const char *text,
                                    size_t length)
{
    const int error = file->prepare != nullptr ? file->prepare(fd, file->arg) : 0;

    if (error < 0)
        return error;
    const ssize_t written = write(fd, text, length);
    if (written < 0 || (file->is_synced && fsync(fd) < 0))
        return -errno;
    return (size_t)written == length ? 0 : -ENOSPC;
}

int atomic_file_write(const struct atomic_file *file, const char *text, size_t length)
{
    char usual[PATH_MAX];
    const char *draft = file->draft != nullptr ? file->draft : usual;

    if (snprintf(usual, sizeof(usual), "%s.new", file->name) >= (int)sizeof(usual))
        return -ENAMETOOLONG;
    (void)unlinkat(file->directory, draft, 0); /* a crash may have left it behind */
    /* O_EXCL follows no link, even one that has appeared just now. */
    const int fd =
        openat(file->directory, draft, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, file->mode);
    if (fd < 0)
        return -errno;
    int error = fill_draft(file, fd, text, length);
    if (close(fd) < 0 && error == 0)
        error = -errno;
    if (error == 0 && renameat(file->directory, draft, file->directory, file->name) < 0)
        error = -errno;
    if (error < 0)
        (void)unlinkat(file->directory, draft, 0);
    return error;
}
