// SPDX-License-Identifier: MIT
#include "engine/state_link.h"

#include <errno.h>
#include <string.h>

#include "ipc/archive.h"
#include "ipc/checker.h"
#include "log/log.h"

/* In one turn of the loop, which has heartbeats to send. */
#define READS_MAX 64

/* With the disk. The command waits a little longer. */
#define PATIENCE_MS 3000

static void lose(uv_poll_t *poll, int *fd)
{
    (void)uv_poll_stop(poll);
    *fd = -1;
}

static void on_events(uv_poll_t *poll, int status, int events)
{
    struct state_link *link = poll->data;
    char event[ARCHIVE_EVENT_MAX];

    (void)events;
    for (unsigned n = 0; n < READS_MAX && status == 0; n++) {
        const long length = ipc_packet_receive(link->events_fd, event, sizeof event);

        if (length == -EAGAIN) {
            return;
        }
        if (length <= 0) {
            status = UV_EOF;
        } else if (archive_is_event(event, (size_t)length)) {
            events_recall(link->events, event, (size_t)length);
        }
    }
    if (status != 0) {
        lose(poll, &link->events_fd);
    }
}

void state_link_send_events(struct state_link *link)
{
    size_t length;
    const char *event;

    while (link->events_fd >= 0 && (event = events_untold(link->events, &length)) != NULL) {
        if (length <= ARCHIVE_EVENT_MAX && ipc_packet_send(link->events_fd, event, length) < 0) {
            return;
        }
        events_tell(link->events);
    }
}

static void conclude(struct state_link *link, int error)
{
    if (error != 0) {
        log_warning(
            "%s: cannot save the drain state: %s; a restart would lose the change", link->path,
            error == ETIMEDOUT ? "the disk did not respond in time" : strerrordesc_np(error));
    } else if (!link->is_pending) {
        log_notice("%s: drain state saved", link->path);
    }
    (void)uv_timer_stop(&link->patience);
    link->is_pending = false;
    link->error = error;
}

static void on_patience(uv_timer_t *timer)
{
    conclude(timer->data, ETIMEDOUT);
}

/* One order is under way at a time; those that a newer one replaces meanwhile are skipped. */
static void send_order(struct state_link *link)
{
    const int error = ipc_packet_send(link->drained_fd, &link->order, sizeof link->order);

    link->sent = error == 0 ? link->order.sequence : 0;
    if (error != 0) {
        conclude(link, EPIPE);
    }
}

static void send_epoch(struct state_link *link)
{
    const struct ipc_epoch order = {.epoch = link->epoch};

    if (link->epoch != link->epoch_sent && link->drained_fd >= 0 &&
        ipc_packet_send(link->drained_fd, &order, sizeof order) == 0) {
        link->epoch_sent = link->epoch;
        link->writes_epoch = true;
    }
}

/* One is under way at a time, so that a disk that hangs leaves room for an order to drain. */
void state_link_store_epoch(struct state_link *link, uint32_t epoch)
{
    link->epoch = epoch;
    if (!link->writes_epoch) {
        send_epoch(link);
    }
}

static void send_members(struct state_link *link)
{
    if (link->has_members && link->drained_fd >= 0 &&
        ipc_packet_send(link->drained_fd, &link->members, sizeof link->members) == 0) {
        link->has_members = false;
        link->writes_members = true;
    }
}

/* One list is under way at a time, as with the epoch. */
void state_link_store_members(struct state_link *link, const struct ipc_remembered *members)
{
    link->members = *members;
    link->has_members = true;
    if (!link->writes_members) {
        send_members(link);
    }
}

void state_link_store_identity(struct state_link *link, const struct conf_identity *identity)
{
    const bool is_stored = identity->standing == link->identity.standing &&
                           strcmp(identity->name, link->identity.name) == 0;

    if (!is_stored && link->drained_fd >= 0 &&
        ipc_packet_send(link->drained_fd, identity, sizeof *identity) == 0) {
        link->identity = *identity;
    }
}

static void on_stored(uv_poll_t *poll, int status, int events)
{
    struct state_link *link = poll->data;
    struct ipc_stored answer;
    const long length = ipc_packet_receive(link->drained_fd, &answer, sizeof answer);

    (void)events;
    if (status != 0 || (length <= 0 && length != -EAGAIN)) {
        lose(poll, &link->drained_fd);
        link->sent = 0;
        return;
    }
    if (length == (long)sizeof answer && answer.sequence == IPC_EPOCH_SEQUENCE) {
        link->writes_epoch = false;
        send_epoch(link);
        return;
    }
    if (length == (long)sizeof answer && answer.sequence == IPC_MEMBERS_SEQUENCE) {
        link->writes_members = false;
        send_members(link);
        return;
    }
    /* A process that was killed, and the next one, may both answer an order. */
    if (length != (long)sizeof answer || link->sent == 0 || answer.sequence != link->sent) {
        return;
    }
    link->sent = 0;
    if (answer.sequence != link->order.sequence) {
        send_order(link);
    } else {
        conclude(link, answer.error <= 0 && answer.error >= -EHWPOISON ? -answer.error : EIO);
    }
}

void state_link_store_drained(struct state_link *link, const struct conf *conf, bool node,
                              uint32_t vips)
{
    link->order.sequence++;
    ipc_drained_fill(conf, node, vips, &link->order);
    link->is_pending = true;
    (void)uv_timer_start(&link->patience, on_patience, PATIENCE_MS, 0);
    if (link->sent == 0) {
        send_order(link);
    }
}

static int watch(struct state_link *link, uv_poll_t *poll, int fd, uv_poll_cb on_readable)
{
    int error = fd < 0 ? 0 : uv_poll_init(link->patience.loop, poll, fd);

    if (fd >= 0 && error == 0) {
        poll->data = link;
        error = uv_poll_start(poll, UV_READABLE, on_readable);
    }
    return error;
}

int state_link_open(struct state_link *link, uv_loop_t *loop)
{
    int error;

    (void)uv_timer_init(loop, &link->patience);
    link->patience.data = link;
    error = watch(link, &link->events_poll, link->events_fd, on_events);
    return error != 0 ? error : watch(link, &link->drained_poll, link->drained_fd, on_stored);
}

void state_link_close(struct state_link *link)
{
    if (link->sent != 0 && link->sent != link->order.sequence) {
        send_order(link);
    }
    send_epoch(link);
    send_members(link);
    uv_close((uv_handle_t *)&link->patience, NULL);
    if (link->events_poll.data != NULL) {
        uv_close((uv_handle_t *)&link->events_poll, NULL);
    }
    if (link->drained_poll.data != NULL) {
        uv_close((uv_handle_t *)&link->drained_poll, NULL);
    }
}
