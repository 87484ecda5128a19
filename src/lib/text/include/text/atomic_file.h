// SPDX-License-Identifier: MIT
/*
 * atomic_file: replaces a file by writing a draft and renaming it, so that a reader sees either the
 * old content or all of the new. Symbolic links under either name are replaced, never followed.
 *
 * It needs only the system calls unlinkat, openat, write, fsync, close and renameat, which the
 * state process may use.
 */
#pragma once

#include <stddef.h>
#include <sys/types.h>

struct atomic_file {
    int directory; /* where relative names begin; may be AT_FDCWD */
    const char *name;
    const char *draft; /* its temporary name, which is deleted first; nullptr for NAME.new */
    mode_t mode;       /* as for open(), so the umask applies */
    /* The content reaches the disk before it gets the name. For the renaming to survive a power cut
     * too, sync the directory afterwards. */
    bool is_synced;
    /* If set, may change the owner or mode of the draft while it is empty. Returns 0 or -errno. */
    int (*prepare)(int fd, const void *arg);
    const void *arg;
};

/* Creates or replaces the file. Returns 0, or -errno with the file unchanged and no draft left. */
[[nodiscard]] int atomic_file_write(const struct atomic_file *file, const char *text,
                                    size_t length);
