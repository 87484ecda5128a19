// SPDX-License-Identifier: MIT
#include "text/textfile.h"

#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

ssize_t textfile_read_fd(int fd, char *text, size_t size)
{
    size_t length = 0;

    while (length < size - 1) {
        const ssize_t count = read(fd, text + length, size - 1 - length);

        if (count > 0) {
            length += (size_t)count;
        } else if (count == 0 || (errno == EAGAIN && length > 0)) {
            break;
        } else if (errno != EINTR) {
            text[0] = '\0';
            return -errno;
        }
    }
    text[length] = '\0';
    return (ssize_t)length;
}

ssize_t textfile_read(const char *path, int flags, char *text, size_t size)
{
    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY | flags);

    if (fd < 0) {
        text[0] = '\0';
        return -errno;
    }
    const ssize_t result = textfile_read_fd(fd, text, size);

    (void)close(fd);
    return result;
}
