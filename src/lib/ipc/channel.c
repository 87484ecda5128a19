// SPDX-License-Identifier: MIT
#include "ipc/channel.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>

#define SEND_FLAGS    (MSG_DONTWAIT | MSG_NOSIGNAL)
#define RECEIVE_FLAGS (MSG_DONTWAIT | MSG_TRUNC) /* return the real length of a long datagram */

/* Ancillary data with one descriptor. */
union rights {
    struct cmsghdr header;
    char bytes[CMSG_SPACE(sizeof(int))];
};

[[nodiscard]] static int send_error(void)
{
    return errno == ECONNRESET || errno == ENOTCONN ? -EPIPE : -errno;
}

int ipc_send(int fd, const void *message)
{
    const size_t length = ipc_length(message);

    if (length == 0)
        return -EINVAL; /* the peer would take an empty datagram for end of file */
    return send(fd, message, length, SEND_FLAGS) < 0 ? send_error() : 0;
}

int ipc_send_with(int fd, const void *message, struct ipc_attachment attachment)
{
    struct iovec parts[] = {{(void *)(uintptr_t)message, ipc_length(message)}, attachment.keys};
    struct msghdr header = {.msg_iov = parts, .msg_iovlen = 2};
    union rights rights = {.bytes = {}};

    if (attachment.fd != nullptr) {
        rights.header = (struct cmsghdr){
            .cmsg_len = CMSG_LEN(sizeof(int)), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS};
        memcpy(CMSG_DATA(&rights.header), attachment.fd, sizeof(int));
        header.msg_control = &rights;
        header.msg_controllen = sizeof(rights);
    }
    return sendmsg(fd, &header, SEND_FLAGS) < 0 ? send_error() : 0;
}

long ipc_receive_raw(int fd, void *ret, size_t size)
{
    ssize_t length = recv(fd, ret, size, RECEIVE_FLAGS);

    /* If the peer died with unread messages, the kernel reports ECONNRESET once, ahead of the
     * peer's last messages. */
    if (length < 0 && errno == ECONNRESET)
        length = recv(fd, ret, size, RECEIVE_FLAGS);
    return length < 0 ? -errno : length;
}

/* Converts a result of ipc_receive_raw() to one of ipc_receive(). */
[[nodiscard]] static int classify(enum ipc_direction direction, const void *message, size_t size,
                                  long length)
{
    if (length <= 0)
        return length == 0 ? -EPIPE : length == -EINTR ? -EAGAIN : (int)length;
    if ((size_t)length > size || !ipc_is_valid(direction, message, (size_t)length))
        return -EBADMSG;
    return *(const uint16_t *)message;
}

int ipc_receive(int fd, enum ipc_direction direction, void *ret, size_t size)
{
    return classify(direction, ret, size, ipc_receive_raw(fd, ret, size));
}

int ipc_receive_with(int fd, enum ipc_direction direction, struct iovec ret,
                     struct ipc_attachment attachment)
{
    struct iovec parts[] = {ret, attachment.keys};
    struct msghdr header = {.msg_iov = parts, .msg_iovlen = 2};
    union rights rights = {.bytes = {}};

    if (attachment.fd != nullptr) {
        *attachment.fd = -1;
        header.msg_control = &rights;
        header.msg_controllen = sizeof(rights);
    }
    long length = recvmsg(fd, &header, RECEIVE_FLAGS | MSG_CMSG_CLOEXEC);
    if (length < 0 && errno == ECONNRESET) /* see ipc_receive_raw() */
        length = recvmsg(fd, &header, RECEIVE_FLAGS | MSG_CMSG_CLOEXEC);
    if (length < 0)
        return classify(direction, nullptr, 0, -errno);
    if (attachment.fd != nullptr && rights.header.cmsg_type == SCM_RIGHTS)
        memcpy(attachment.fd, CMSG_DATA(&rights.header), sizeof(int));
    if ((size_t)length < ret.iov_len)
        return classify(direction, ret.iov_base, ret.iov_len, length);
    if ((size_t)length != ret.iov_len + attachment.keys.iov_len)
        return -EBADMSG;
    return classify(direction, ret.iov_base, ret.iov_len, (long)ret.iov_len);
}

void ipc_await(int fd)
{
    while (poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, -1) < 0) {
    }
}
