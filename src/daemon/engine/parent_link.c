// SPDX-License-Identifier: MIT
#include "engine/parent_link.h"

#include <errno.h>
#include <poll.h>

#include "ipc/checker.h"
#include "log/log.h"

static void on_poll(uv_poll_t *poll, int status, int events);

int parent_link_await_keyring(struct parent_link *link, int fd)
{
    long length = -EAGAIN;

    while (length == -EAGAIN) {
        (void)poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, -1);
        length = ipc_packet_receive(fd, &link->keyring, sizeof link->keyring);
    }
    if (length <= 0) {
        return length == 0 ? -EPIPE : (int)length;
    }
    return length == (long)sizeof link->keyring ? 0 : -EBADMSG;
}

static void flush(struct parent_link *link)
{
    const struct ipc_order order = {.type = IPC_PARENT_READ, .sequence = link->reads};

    if (link->fd < 0) {
        return;
    }
    if (link->reads != 0 && ipc_packet_send(link->fd, &order, sizeof order) != -EAGAIN) {
        link->reads = 0;
    }
    (void)uv_poll_start(&link->poll, link->reads != 0 ? UV_READABLE | UV_WRITABLE : UV_READABLE,
                        on_poll);
}

static void on_poll(uv_poll_t *poll, int status, int events)
{
    struct parent_link *link = poll->data;
    union ipc_parent_message *message = &link->message;
    const long length = ipc_parent_receive(link->fd, message, &link->keyring, sizeof link->keyring);

    (void)status;
    (void)events;
    if (length > 0 && ipc_valid_reload(&message->reload, (size_t)length)) {
        link->handlers.reload(link->handlers.arg, &message->reload);
    } else if (length > 0 && ipc_valid_failure(&message->failure, (size_t)length)) {
        link->handlers.failure(link->handlers.arg, &message->failure);
    } else if (length > 0 && ipc_valid_seeds(&message->seeds, (size_t)length)) {
        link->handlers.seeds(link->handlers.arg, &message->seeds);
    } else if (length != -EAGAIN) {
        if (length != 0) {
            log_error("invalid message from the parent process; exiting so that the daemon can be "
                      "restarted");
            parent_link_ask_for_restart(link);
        }
        (void)uv_poll_stop(poll);
        link->fd = -1;
    }
    flush(link);
}

int parent_link_open(struct parent_link *link, uv_loop_t *loop, int fd,
                     const struct parent_link_handlers *handlers)
{
    int error = fd < 0 ? 0 : uv_poll_init(loop, &link->poll, fd);

    link->fd = fd;
    link->handlers = *handlers;
    if (fd >= 0 && error == 0) {
        link->poll.data = link;
        error = uv_poll_start(&link->poll, UV_READABLE, on_poll);
    }
    return error;
}

void parent_link_close(struct parent_link *link)
{
    if (link->poll.data != NULL) {
        uv_close((uv_handle_t *)&link->poll, NULL);
    }
}

void parent_link_read(struct parent_link *link, uint64_t sequence)
{
    link->reads = sequence;
    flush(link);
}

void parent_link_ask_for_restart(const struct parent_link *link)
{
    const struct ipc_order order = {.type = IPC_PARENT_RESTART};

    (void)ipc_packet_send(link->fd, &order, sizeof order);
}

void parent_link_send_members(const struct parent_link *link, const struct ipc_members *members)
{
    (void)ipc_packet_send(link->fd, members, sizeof *members);
}

void parent_link_look_around(const struct parent_link *link)
{
    const struct ipc_order order = {.type = IPC_PARENT_LOOK_AROUND};

    (void)ipc_packet_send(link->fd, &order, sizeof order);
}

void parent_link_yield(const struct parent_link *link)
{
    const struct ipc_order order = {.type = IPC_PARENT_YIELD};

    (void)ipc_packet_send(link->fd, &order, sizeof order);
}

bool parent_link_activity(const struct parent_link *link, uint32_t activity)
{
    const struct ipc_order order = {.type = IPC_PARENT_ACTIVITY, .sequence = activity};

    return ipc_packet_send(link->fd, &order, sizeof order) >= 0;
}
