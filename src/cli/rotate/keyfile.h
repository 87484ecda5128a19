// SPDX-License-Identifier: MIT
/*
 * keyfile: replaces a key file atomically. A symbolic link stays, and its target is replaced, with
 * the same owner, group, mode and extended attributes (ACL, SELinux label).
 */
#ifndef ROTATE_KEYFILE_H
#define ROTATE_KEYFILE_H

#include <limits.h>
#include <stddef.h>

struct keyfile {
    int directory; /* locked */
    int original;  /* the file as it was found */
    char name[NAME_MAX + 1];
};

/* Returns 0, and `ret` is to be closed; or -errno. -EWOULDBLOCK: another process has it open. */
int keyfile_open(const char *path, struct keyfile *ret);
void keyfile_close(const struct keyfile *file);

/* Reads the rest of any file as a string. 0 or -errno; -EINVAL: too long, or not text. */
int keyfile_read(int fd, char *text, size_t size);

/* Returns 0, or -errno: then the file is unchanged. */
int keyfile_replace(const struct keyfile *file, const char *text);

#endif
