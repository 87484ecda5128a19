// SPDX-License-Identifier: MIT
#include "state/epoch_file.h"

#include "file.h"

#include "log/log.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define FILE_NAME "epoch"
#define TEXT_MAX  16

uint32_t epoch_file_read(int directory, const char *path)
{
    const int flags = O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK;
    const int fd = directory < 0 ? -1 : openat(directory, FILE_NAME, flags);
    char text[TEXT_MAX] = "";
    unsigned long long epoch;
    char *end;

    if (directory < 0 || (fd < 0 && errno == ENOENT))
        return 0;
    if (fd >= 0) {
        if (read(fd, text, sizeof(text) - 1) < 0)
            text[0] = '\0';
        (void)close(fd);
    }
    epoch = strtoull(text, &end, 10);
    if (end != text && strcmp(end, "\n") == 0 && epoch <= UINT32_MAX)
        return (uint32_t)epoch;
    log_warning("%s/" FILE_NAME " is unreadable or malformed; ignoring it", path);
    return 0;
}

void epoch_file_write(int directory, const char *path, uint32_t epoch)
{
    char text[TEXT_MAX];
    const int length = snprintf(text, sizeof(text), "%" PRIu32 "\n", epoch);
    const int error = file_replace(directory, FILE_NAME, text, (size_t)length);

    if (error < 0)
        log_warning("%s/" FILE_NAME
                    ": cannot save the metric of routed VIPs: %s; a restart would lose it",
                    path, strerror(-error));
}
