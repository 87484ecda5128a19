// SPDX-License-Identifier: MIT
#include "host/proc.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

int proc_walk(const char *path, proc_visit *visit, void *arg)
{
    alignas(struct dirent64) char entries[8192];
    const int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    bool continues = true;
    ssize_t length;

    if (fd < 0)
        return -errno;
    while (continues && (length = getdents64(fd, entries, sizeof(entries))) > 0) {
        for (ssize_t at = 0; continues && at < length;) {
            const struct dirent64 *entry = (const void *)(entries + at);

            if (entry->d_name[0] >= '1' && entry->d_name[0] <= '9')
                continues = visit(arg, entry->d_name);
            at += entry->d_reclen;
        }
    }
    (void)close(fd);
    return 0;
}
