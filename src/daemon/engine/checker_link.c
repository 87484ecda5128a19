// SPDX-License-Identifier: MIT
#include "engine/checker_link.h"

#include <errno.h>
#include <stdlib.h>

#include "log/log.h"

/* In one turn of the loop: the results of all checks, and some more. */
#define RESULTS_MAX (2U * CONF_CHECKS_MAX)

union packet {
    struct ipc_result result;
    struct ipc_swarm swarm;
    struct ipc_service service;
    struct ipc_hook_result hook;
};

static void lose(struct checker_link *link, const char *why)
{
    link->gone = true;
    (void)uv_poll_stop(&link->poll);
    link->handlers.gone(link->handlers.arg, why);
}

static void on_poll(uv_poll_t *poll, int status, int events);

/* Drops the oldest one, sent or not. */
static void drop_first(struct checker_link *link)
{
    free(link->news[link->first]);
    link->first = (uint16_t)((link->first + 1) % CHECKER_NEWS_MAX);
    link->count--;
}

/* Sends what waits, and watches the socket until the rest can be sent. */
static void flush(struct checker_link *link)
{
    bool blocked = false;

    while (link->count > 0 && !blocked && !link->gone) {
        const struct ipc_news *news = link->news[link->first];
        int error = ipc_packet_send(link->fd, news, ipc_news_size(news->address_count));

        if (error == -EAGAIN || error == -ENOBUFS) {
            blocked = true;
        } else {
            drop_first(link); /* any other error shows as an end of file */
        }
    }
    if (!link->gone) {
        (void)uv_poll_start(&link->poll, blocked ? UV_READABLE | UV_WRITABLE : UV_READABLE,
                            on_poll);
    }
}

void checker_link_tell(struct checker_link *link, struct ipc_news *news)
{
    if (link->fd < 0 || link->gone) {
        free(news);
        return;
    }
    if (link->count == CHECKER_NEWS_MAX) {
        drop_first(link);
        log_warning("the hook is too slow: %d calls are queued; dropping the oldest",
                    CHECKER_NEWS_MAX);
    }
    link->news[(link->first + link->count) % CHECKER_NEWS_MAX] = news;
    link->count++;
    flush(link);
}

/* Where a message is told by its size. False: it is none. */
static bool take(struct checker_link *link, const union packet *packet, size_t length)
{
    const bool is_swarm = length == sizeof packet->swarm;
    const bool is_result = length == sizeof packet->result;

    if (is_swarm && ipc_swarm_is_valid(&packet->swarm, length)) {
        link->handlers.swarm(link->handlers.arg, &packet->swarm);
        return true;
    }
    if (is_result && ipc_result_is_valid(&packet->result, length)) {
        link->handlers.result(link->handlers.arg, &packet->result);
        return true;
    }
    if (ipc_hook_result_is_valid(&packet->hook, length)) {
        link->handlers.hook(link->handlers.arg, &packet->hook);
        return true;
    }
    if (ipc_service_is_valid(&packet->service, length)) {
        link->handlers.service(link->handlers.arg, &packet->service);
        return true;
    }
    return false;
}

static void on_poll(uv_poll_t *poll, int status, int events)
{
    struct checker_link *link = poll->data;

    if (status == 0 && (events & UV_WRITABLE) != 0) {
        flush(link);
    }
    for (unsigned n = 0; n < RESULTS_MAX && !link->gone; n++) {
        union packet packet;
        long length = ipc_packet_receive(link->fd, &packet, sizeof packet);

        if (length == -EAGAIN) {
            return;
        }
        if (length <= 0) {
            lose(link, "it has exited");
        } else if (!take(link, &packet, (size_t)length)) {
            lose(link, "it sent an invalid message");
        }
    }
}

int checker_link_open(struct checker_link *link, uv_loop_t *loop, int fd,
                      const struct checker_link_handlers *handlers)
{
    int error;

    link->fd = fd;
    link->handlers = *handlers;
    error = uv_poll_init(loop, &link->poll, fd);
    if (error != 0) {
        return error;
    }
    link->poll.data = link;
    return uv_poll_start(&link->poll, UV_READABLE, on_poll);
}

void checker_link_close(struct checker_link *link)
{
    while (link->count > 0) {
        drop_first(link);
    }
    uv_close((uv_handle_t *)&link->poll, NULL);
}
