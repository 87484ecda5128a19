// SPDX-License-Identifier: MIT
/* channel_uv: one end of a socketpair of ipc/channel.h, driven by a libuv loop. */
#pragma once

#include "ipc/channel.h"

#include <uv.h>

struct channel {
    /* Set these before channel_open(). All callbacks except on_message are optional. */
    int fd;                       /* not owned; -1 if there is no peer */
    enum ipc_direction direction; /* direction of incoming messages */
    unsigned batch;               /* the most messages to read in one loop iteration */
    bool skips_invalid;           /* if false, an invalid message ends the channel */
    struct iovec inbox;           /* holds a message until the next one is read */
    struct ipc_attachment attachment;
    bool (*on_message)(void *arg); /* returns false if the message in the inbox is invalid */
    void (*on_batch)(void *arg);   /* called after each batch of reads by the loop */
    void (*on_writable)(void *arg);
    void (*on_end)(void *arg, int error); /* `error` comes from ipc_receive() */
    void *arg;

    uv_poll_t poll;
    int events;   /* the events that `poll` is watching */
    bool blocked; /* the socket is full; on_writable will be called */
    bool paused;
    bool gone; /* nothing is read or sent any more */
};

/* Starts reading. Returns 0 or -errno. The channel must stay allocated until the loop has run after
 * channel_close(). */
[[nodiscard]] int channel_open(struct channel *channel, uv_loop_t *loop);
void channel_close(struct channel *channel);

/* Sends like ipc_send(), and queues nothing. If the peer is there but the message was not sent,
 * on_writable is called once the socket has room. */
[[nodiscard]] int channel_send(struct channel *channel, const void *message);

/* Reads one batch without waiting for the loop. */
void channel_read(struct channel *channel);
/* Leaves incoming messages in the socket while `paused`. */
void channel_pause(struct channel *channel, bool paused);
/* Stops using the channel, without calling on_end. */
void channel_abandon(struct channel *channel);
