// SPDX-License-Identifier: MIT
#include "file.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

long file_read(const char *directory, const char *name, struct file_text ret,
               struct timespec *ret_written)
{
    struct stat status;
    char path[PATH_MAX];
    ssize_t length;
    int fd;

    ret.bytes[0] = '\0';
    (void)snprintf(path, sizeof(path), "%s/%s", directory, name);
    fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
    if (fd < 0)
        return errno == ENOENT || errno == ENOTDIR ? 0 : -errno;
    length = read(fd, ret.bytes, ret.max + 1);
    if (length < 0)
        length = -errno;
    else
        ret.bytes[length] = '\0';
    if (ret_written != NULL && fstat(fd, &status) == 0)
        *ret_written = status.st_mtim;
    (void)close(fd);
    return length > (ssize_t)ret.max ? -EFBIG : length;
}

/* 0 once the text is on the disk under a name of its own, or -errno. */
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

static bool is_written(int directory, const char *name, const char *text, size_t length)
{
    const int fd = openat(directory, name, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
    char there[1024];
    ssize_t count;

    if (fd < 0)
        return false;
    while ((count = read(fd, there, sizeof(there))) > 0 && (size_t)count <= length &&
           memcmp(there, text, (size_t)count) == 0) {
        text += count;
        length -= (size_t)count;
    }
    (void)close(fd);
    return count == 0 && length == 0;
}

int file_replace(int directory, const char *name, const char *text, size_t length)
{
    char new_name[NAME_MAX];
    int error;

    if (directory < 0)
        return directory;
    if (is_written(directory, name, text, length))
        return 0;
    (void)snprintf(new_name, sizeof(new_name), "%s.new", name);
    error = write_new(directory, new_name, text, length);
    if (error < 0)
        return error;
    if (renameat(directory, new_name, directory, name) < 0 || fsync(directory) < 0)
        return -errno;
    return 0;
}
