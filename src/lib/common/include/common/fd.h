// SPDX-License-Identifier: MIT
/* fd: small operations on descriptors. A negative number stands for one that is not open. */
#pragma once

#include <errno.h>
#include <sys/socket.h>
#include <unistd.h>

/* Closes the descriptor if it is open, and sets the variable to -1. */
static inline void fd_close(int *fd)
{
    if (*fd >= 0)
        (void)close(*fd);
    *fd = -1;
}

/* Closes the descriptor after a failed call, and returns that call's -errno. */
[[nodiscard]] static inline int fd_fail(int fd)
{
    const int error = -errno;

    (void)close(fd);
    return error;
}

/* Sets a socket option whose value is an int. Returns 0, or -1 with errno set. */
static inline int fd_set_option(int fd, int level, int option, int value)
{
    return setsockopt(fd, level, option, &value, sizeof(value));
}

/* Sets SO_RCVBUF or SO_SNDBUF. The kernel's limit applies only without CAP_NET_ADMIN. */
static inline void fd_force_buffer(int fd, int option, int bytes)
{
    if (fd_set_option(fd, SOL_SOCKET, option == SO_RCVBUF ? SO_RCVBUFFORCE : SO_SNDBUFFORCE,
                      bytes) < 0)
        (void)fd_set_option(fd, SOL_SOCKET, option, bytes);
}
