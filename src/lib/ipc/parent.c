// SPDX-License-Identifier: MIT
#include "ipc/parent.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

_Static_assert(sizeof(union ipc_parent_message) == sizeof(struct ipc_reload),
               "the keys begin where the union ends");

int ipc_reload_send(int fd, struct ipc_reload *reload, void *keys, size_t keys_size)
{
    struct iovec parts[] = {{reload, sizeof(*reload)}, {keys, keys_size}};
    const struct msghdr message = {.msg_iov = parts, .msg_iovlen = 2};

    return sendmsg(fd, &message, MSG_NOSIGNAL | MSG_DONTWAIT) < 0 ? -errno : 0;
}

long ipc_parent_receive(int fd, union ipc_parent_message *ret, void *ret_keys, size_t keys_size)
{
    struct iovec parts[] = {{ret, sizeof(*ret)}, {ret_keys, keys_size}};
    struct msghdr message = {.msg_iov = parts, .msg_iovlen = 2};
    ssize_t length = recvmsg(fd, &message, MSG_DONTWAIT | MSG_TRUNC);

    if (length < 0 && errno == ECONNRESET) /* see ipc_packet_receive() */
        length = recvmsg(fd, &message, MSG_DONTWAIT | MSG_TRUNC);
    if (length < 0)
        return -errno;
    if ((size_t)length < sizeof(*ret))
        return length;
    return (size_t)length == sizeof(*ret) + keys_size ? (long)sizeof(*ret) : -EBADMSG;
}

static bool is_ended(const char *text, size_t size)
{
    return memchr(text, '\0', size) != NULL;
}

bool ipc_valid_reload(const struct ipc_reload *reload, size_t length)
{
    return length == sizeof(*reload) && reload->type == IPC_PARENT_RELOAD &&
           reload->of_members <= 1 && is_ended(reload->text, sizeof(reload->text)) &&
           ipc_setup_is_sound(&reload->setup) &&
           (reload->change.nodes >> reload->setup.self & 1) == 0;
}

bool ipc_valid_failure(const struct ipc_failure *failure, size_t length)
{
    return length == sizeof(*failure) && failure->type == IPC_PARENT_FAILURE &&
           is_ended(failure->text, sizeof(failure->text));
}

bool ipc_valid_seeds(const struct ipc_seeds *seeds, size_t length)
{
    return length == sizeof(*seeds) && seeds->type == IPC_PARENT_SEEDS &&
           seeds->count <= IPC_SEEDS_MAX;
}

bool ipc_valid_places(const struct ipc_places *places, size_t length)
{
    bool is_valid = length == sizeof(*places);

    for (unsigned vip = 0; is_valid && vip < CONF_VIPS_MAX; vip++)
        is_valid = is_ended(places->interfaces[vip], sizeof(places->interfaces[vip]));
    return is_valid;
}
