// SPDX-License-Identifier: MIT
#include "links/parent_link.h"

#include <errno.h>

#include "log/log.h"

static struct ipc_attachment keyring_of(struct parent_link *link)
{
    return (struct ipc_attachment){.keys = {&link->keyring, sizeof link->keyring}};
}

int parent_link_await_keyring(struct parent_link *link, int fd)
{
    struct ipc_order order;

    ipc_await(fd);
    const int type = ipc_receive_with(fd, IPC_AT_STARTUP, (struct iovec){&order, sizeof order},
                                      keyring_of(link));
    return type == IPC_PARENT_KEYS ? 0 : type < 0 ? type : -EBADMSG;
}

void parent_link_request(const struct parent_link *link, enum ipc_parent_type type)
{
    (void)ipc_send(link->channel.fd, &(struct ipc_order){.type = (uint16_t)type});
}

static void flush(void *arg)
{
    struct parent_link *link = arg;
    const struct ipc_order order = {.type = IPC_PARENT_REREAD, .sequence = link->reads};

    if (link->reads != 0 && channel_send(&link->channel, &order) != -EAGAIN)
        link->reads = 0;
}

static bool on_message(void *arg)
{
    const struct parent_link *link = arg;

    if (link->message.type == IPC_PARENT_RELOAD)
        link->handlers.reload(link->handlers.arg, &link->message.reload);
    else if (link->message.type == IPC_PARENT_FAILURE)
        link->handlers.failure(link->handlers.arg, &link->message.failure);
    else
        link->handlers.seeds(link->handlers.arg, &link->message.seeds);
    return true;
}

static void on_end(void *arg, int error)
{
    const struct parent_link *link = arg;

    if (error != -EPIPE) {
        log_error("invalid message from the parent process; exiting so that the daemon can be "
                  "restarted");
        parent_link_request(link, IPC_PARENT_RESTART);
    }
}

int parent_link_open(struct parent_link *link, uv_loop_t *loop, int fd,
                     const struct parent_link_handlers *handlers)
{
    link->handlers = *handlers;
    link->channel = (struct channel){.fd = fd,
                                     .direction = IPC_PARENT_TO_ENGINE,
                                     .batch = 1,
                                     .inbox = {&link->message, sizeof link->message},
                                     .attachment = keyring_of(link),
                                     .on_message = on_message,
                                     .on_writable = flush,
                                     .on_end = on_end,
                                     .arg = link};
    return channel_open(&link->channel, loop);
}

void parent_link_request_reload(struct parent_link *link, uint64_t sequence)
{
    link->reads = sequence;
    flush(link);
}

void parent_link_send_members(const struct parent_link *link, const struct ipc_members *members)
{
    (void)ipc_send(link->channel.fd, members);
}

bool parent_link_send_activity(const struct parent_link *link, uint32_t activity)
{
    const struct ipc_order order = {.type = IPC_PARENT_ACTIVITY, .sequence = activity};

    return ipc_send(link->channel.fd, &order) == 0;
}
