// SPDX-License-Identifier: MIT
#include "replace.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

static int write_new(int directory, const char *name, const char *text, size_t length)
{
    int error = 0;
    ssize_t written;
    int fd;

    (void)unlinkat(directory, name, 0); /* of a write that a crash has ended */
    fd = openat(directory, name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
    if (fd < 0)
        return -errno;
    written = write(fd, text, length);
    if (written < 0 || fsync(fd) < 0)
        error = -errno;
    else if ((size_t)written < length)
        error = -ENOSPC;
    if (close(fd) < 0 && error == 0)
        error = -errno;
    return error;
}

int replace_file(int directory, const char *name, const char *text, size_t length)
{
    char new_name[NAME_MAX + 1];
    int error;

    (void)snprintf(new_name, sizeof(new_name), "%s.new", name);
    error = directory < 0 ? directory : write_new(directory, new_name, text, length);
    if (error < 0)
        return error;
    if (renameat(directory, new_name, directory, name) < 0 || fsync(directory) < 0)
        return -errno;
    return 0;
}
