// SPDX-License-Identifier: MIT
#include "keyfile.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#define TEMPORARY      ".vipgossip-rotate.tmp"
#define ACL            "system.posix_acl_access"
#define ATTRIBUTES_MAX 4096 /* bytes of all names, and of one value */

int keyfile_open(const char *path, struct keyfile *ret)
{
    char real[PATH_MAX];

    if (realpath(path, real) == NULL)
        return -errno;
    char *name = strrchr(real, '/') + 1;
    (void)snprintf(ret->name, sizeof(ret->name), "%.*s", NAME_MAX, name);
    *name = '\0';
    ret->directory = open(real, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (ret->directory < 0)
        return -errno;
    /* A lock on the file would not outlive its replacement. */
    ret->original = flock(ret->directory, LOCK_EX | LOCK_NB) < 0
                        ? -1
                        : openat(ret->directory, ret->name,
                                 O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
    if (ret->original >= 0)
        return 0;
    const int error = -errno;
    (void)close(ret->directory);
    return error;
}

void keyfile_close(const struct keyfile *file)
{
    (void)close(file->original);
    (void)close(file->directory);
}

int keyfile_read(int fd, char *text, size_t size)
{
    size_t length = 0;
    ssize_t got = 1;

    while (length < size && (got = read(fd, text + length, size - length)) > 0)
        length += (size_t)got;
    if (got < 0)
        return -errno;
    if (length == size)
        return -EINVAL;
    text[length] = '\0';
    return strlen(text) == length ? 0 : -EINVAL;
}

static int copy_attributes(int from, int to)
{
    char names[ATTRIBUTES_MAX];
    char value[ATTRIBUTES_MAX];
    const ssize_t length = flistxattr(from, names, sizeof(names));

    if (length < 0)
        return errno == ENOTSUP ? 0 : -errno;
    (void)fremovexattr(to, ACL); /* inherited from the directory */
    for (const char *name = names; name < names + length; name += strlen(name) + 1) {
        /* These two are the kernel's hashes of the former contents. */
        if (strcmp(name, "security.ima") == 0 || strcmp(name, "security.evm") == 0)
            continue;
        const ssize_t size = fgetxattr(from, name, value, sizeof(value));
        if (size < 0 || (fsetxattr(to, name, value, (size_t)size, 0) < 0 && errno != ENOTSUP))
            return -errno;
    }
    return 0;
}

static int fill(int fd, int original, const char *text)
{
    struct stat status;

    if (fstat(original, &status) < 0 || fchown(fd, status.st_uid, status.st_gid) < 0)
        return -errno;
    const int error = copy_attributes(original, fd);
    if (error < 0)
        return error;
    if (fchmod(fd, status.st_mode & ACCESSPERMS) < 0)
        return -errno;
    const ssize_t written = write(fd, text, strlen(text));
    if (written < 0 || fsync(fd) < 0)
        return -errno;
    return (size_t)written == strlen(text) ? 0 : -ENOSPC;
}

int keyfile_replace(const struct keyfile *file, const char *text)
{
    (void)unlinkat(file->directory, TEMPORARY, 0); /* left by a run that was killed */
    const int fd =
        openat(file->directory, TEMPORARY, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (fd < 0)
        return -errno;
    int error = fill(fd, file->original, text);
    if (close(fd) < 0 && error == 0)
        error = -errno;
    if (error == 0 && renameat(file->directory, TEMPORARY, file->directory, file->name) < 0)
        error = -errno;
    if (error < 0)
        (void)unlinkat(file->directory, TEMPORARY, 0);
    else
        (void)fsync(file->directory); /* the file is replaced, whatever this returns */
    return error;
}
