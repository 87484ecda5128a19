// SPDX-License-Identifier: MIT
#include "ipc/reload.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

static int send_whole(int fd, const void *bytes, size_t length)
{
    if (send(fd, bytes, length, MSG_NOSIGNAL | MSG_DONTWAIT) >= 0)
        return 0;
    return errno == ECONNRESET || errno == ENOTCONN ? -EPIPE : -errno;
}

int ipc_send_reload(int fd, const struct ipc_reload *reload)
{
    return send_whole(fd, reload, sizeof(*reload));
}

int ipc_send_failure(int fd, const struct ipc_failure *failure)
{
    return send_whole(fd, failure, sizeof(*failure));
}

long ipc_receive_answer(int fd, union ipc_answer *ret)
{
    ssize_t length = recv(fd, ret, sizeof(*ret), MSG_DONTWAIT | MSG_TRUNC);

    if (length < 0 && errno == ECONNRESET) /* see ipc/checker.c */
        length = recv(fd, ret, sizeof(*ret), MSG_DONTWAIT | MSG_TRUNC);
    return length < 0 ? -errno : length;
}

static bool is_ended(const char *text, size_t size)
{
    return memchr(text, '\0', size) != NULL;
}

bool ipc_valid_reload(const struct ipc_reload *reload, size_t length)
{
    const struct ipc_setup *setup = &reload->setup;

    if (length != sizeof(*reload) || reload->type != IPC_RELOAD || reload->unused != 0 ||
        !is_ended(reload->text, sizeof(reload->text)))
        return false;
    if (setup->magic != IPC_SETUP_MAGIC || setup->build != ipc_build() ||
        !conf_is_sound(&setup->conf) || setup->self >= setup->conf.node_count ||
        setup->keys.cluster_count > sizeof(setup->keys.cluster) / sizeof(setup->keys.cluster[0]))
        return false;
    for (unsigned i = 0; i < setup->conf.vip_count; i++)
        if (!is_ended(setup->interfaces[i], sizeof(setup->interfaces[i])))
            return false;
    return (reload->change.nodes >> setup->self & 1) == 0;
}

bool ipc_valid_failure(const struct ipc_failure *failure, size_t length)
{
    return length == sizeof(*failure) && failure->type == IPC_FAILURE &&
           is_ended(failure->text, sizeof(failure->text));
}
