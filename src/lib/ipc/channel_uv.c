// SPDX-License-Identifier: MIT
#include "ipc/channel_uv.h"

#include <errno.h>

static void on_poll(uv_poll_t *poll, int status, int events);

/* Calls libuv only if the events have changed, because uv_poll_start() costs system calls. */
static int update_poll(struct channel *channel)
{
    const int wanted = (channel->paused ? 0 : UV_READABLE) | (channel->blocked ? UV_WRITABLE : 0);
    const int events = channel->gone ? 0 : wanted;

    if (events == channel->events)
        return 0;
    channel->events = events;
    return uv_poll_start(&channel->poll, events, on_poll); /* stops polling if `events` is 0 */
}

void channel_pause(struct channel *channel, bool paused)
{
    channel->paused = paused;
    (void)update_poll(channel);
}

void channel_abandon(struct channel *channel)
{
    channel->gone = true;
    (void)update_poll(channel);
}

int channel_send(struct channel *channel, const void *message)
{
    const int error = channel->gone ? -EPIPE : ipc_send(channel->fd, message);

    if (error < 0 && error != -EPIPE && channel->on_writable != nullptr) {
        channel->blocked = true;
        (void)update_poll(channel);
    }
    return error;
}

void channel_read(struct channel *channel)
{
    for (unsigned n = 0; n < channel->batch && !channel->gone && !channel->paused; n++) {
        int result =
            ipc_receive_with(channel->fd, channel->direction, channel->inbox, channel->attachment);

        if (result == -EAGAIN)
            return;
        if (result > 0 && !channel->on_message(channel->arg))
            result = -EBADMSG;
        if (result > 0 || (result == -EBADMSG && channel->skips_invalid))
            continue;
        channel_abandon(channel);
        if (channel->on_end != nullptr)
            channel->on_end(channel->arg, result);
    }
}

static void on_poll(uv_poll_t *poll, int status, int events)
{
    struct channel *channel = poll->data;

    /* libuv stops polling on a socket error. Reading clears the error or ends the channel. */
    if (status < 0)
        channel->events = 0;
    if (status == 0 && (events & UV_WRITABLE) != 0) {
        channel->blocked = false;
        channel->on_writable(channel->arg);
    }
    channel_read(channel);
    if (channel->on_batch != nullptr)
        channel->on_batch(channel->arg);
    (void)update_poll(channel);
}

int channel_open(struct channel *channel, uv_loop_t *loop)
{
    channel->gone = channel->fd < 0;
    if (channel->gone)
        return 0;
    const int error = uv_poll_init(loop, &channel->poll, channel->fd);
    if (error != 0)
        return error;
    channel->poll.data = channel;
    return update_poll(channel);
}

void channel_close(struct channel *channel)
{
    channel_abandon(channel);
    if (channel->poll.data != nullptr)
        uv_close((uv_handle_t *)&channel->poll, nullptr);
}
