// SPDX-License-Identifier: MIT
#include "links/state_link.h"

#include <errno.h>
#include <string.h>

#include "log/log.h"

/* The most events to read in one loop iteration, so that heartbeats are not delayed. */
#define READS_MAX 64

/* How long to wait for the disk. The drain command waits a little longer. */
#define SAVE_TIMEOUT_MS 3000

static bool on_event(void *arg)
{
    struct state_link *link = arg;

    events_restore(&link->history->events, link->event.bytes, link->event.length);
    earlier_runs_read(&link->history->runs, link->event.bytes, link->event.length);
    return true;
}

/* Returns false if the event must be sent again later. An event that is too long is dropped. */
static bool send_event(struct state_link *link, const char *bytes, size_t length)
{
    struct ipc_event event = {.type = IPC_STATE_EVENT, .length = (uint16_t)length};

    if (length > sizeof event.bytes)
        return true;
    memcpy(event.bytes, bytes, length);
    return channel_send(&link->events_channel, &event) == 0;
}

void state_link_send_events(struct state_link *link)
{
    size_t length;
    const char *event;

    while ((event = events_unsent(&link->history->events, &length)) != nullptr &&
           send_event(link, event, length))
        events_mark_sent(&link->history->events);
}

static void finish_drain_save(struct state_link *link, int error)
{
    if (error != 0) {
        log_warning(
            "%s: cannot save the drain state: %s; a restart would lose the change", link->path,
            error == ETIMEDOUT ? "the disk did not respond in time" : strerrordesc_np(error));
    } else if (!link->is_pending) {
        log_notice("%s: drain state saved", link->path);
    }
    (void)uv_timer_stop(&link->save_timer);
    link->is_pending = false;
    link->error = error;
}

static void on_timeout(uv_timer_t *timer)
{
    finish_drain_save(timer->data, ETIMEDOUT);
}

/* Sends the drain state. Only one request is in flight at a time; states that are superseded
 * meanwhile are never sent. */
static void send_drain(struct state_link *link)
{
    const int error = channel_send(&link->files_channel, &link->drain);

    link->sent = error == 0 ? link->drain.sequence : 0;
    if (error != 0)
        finish_drain_save(link, EPIPE);
}

static void send_epoch(struct state_link *link)
{
    const struct ipc_epoch order = {.type = IPC_STATE_EPOCH, .epoch = link->epoch};

    if (link->epoch != link->epoch_sent && channel_send(&link->files_channel, &order) == 0) {
        link->epoch_sent = link->epoch;
        link->writes_epoch = true;
    }
}

/* Only one epoch is in flight at a time, so that the socket still has room for a drain request if
 * the disk hangs. */
void state_link_store_epoch(struct state_link *link, uint32_t epoch)
{
    link->epoch = epoch;
    if (!link->writes_epoch)
        send_epoch(link);
}

static void send_members(struct state_link *link)
{
    if (link->has_members && channel_send(&link->files_channel, &link->members) == 0) {
        link->has_members = false;
        link->writes_members = true;
    }
}

/* Only one list is in flight at a time, as with the epoch. */
void state_link_store_members(struct state_link *link, const struct ipc_saved_members *members)
{
    link->members = *members;
    link->members.type = IPC_STATE_MEMBERS;
    link->has_members = true;
    if (!link->writes_members)
        send_members(link);
}

void state_link_store_identity(struct state_link *link, const struct conf_identity *identity)
{
    const struct ipc_identity request = {.type = IPC_STATE_IDENTITY, .identity = *identity};
    const bool is_stored = identity->name_status == link->identity.name_status &&
                           strcmp(identity->name, link->identity.name) == 0;

    if (!is_stored && channel_send(&link->files_channel, &request) == 0)
        link->identity = *identity;
}

static bool on_reply(void *arg)
{
    struct state_link *link = arg;
    const struct ipc_saved *reply = &link->reply;

    if (reply->request == IPC_STATE_EPOCH) {
        link->writes_epoch = false;
        send_epoch(link);
    } else if (reply->request == IPC_STATE_MEMBERS) {
        link->writes_members = false;
        send_members(link);
    } else if (link->sent != 0 && reply->sequence == link->sent) {
        /* Only the first reply counts: a killed process and its replacement may both reply. */
        link->sent = 0;
        if (reply->sequence != link->drain.sequence)
            send_drain(link);
        else
            finish_drain_save(link, reply->error <= 0 && reply->error >= -EHWPOISON ? -reply->error
                                                                                    : EIO);
    }
    return true;
}

static void on_end(void *arg, int)
{
    struct state_link *link = arg;

    link->sent = 0;
}

void state_link_store_drained(struct state_link *link, const struct conf *conf, bool node,
                              uint32_t vips)
{
    link->drain.sequence++;
    ipc_drained_fill(conf, node, vips, &link->drain);
    link->is_pending = true;
    (void)uv_timer_start(&link->save_timer, on_timeout, SAVE_TIMEOUT_MS, 0);
    if (link->sent == 0)
        send_drain(link);
}

int state_link_open(struct state_link *link, uv_loop_t *loop)
{
    (void)uv_timer_init(loop, &link->save_timer);
    link->save_timer.data = link;
    link->events_channel = (struct channel){.fd = link->events_fd,
                                            .direction = IPC_EVENTS,
                                            .batch = READS_MAX,
                                            .skips_invalid = true,
                                            .inbox = {&link->event, sizeof link->event},
                                            .on_message = on_event,
                                            .arg = link};
    link->files_channel = (struct channel){.fd = link->drained_fd,
                                           .direction = IPC_STATE_TO_ENGINE,
                                           .batch = 1,
                                           .skips_invalid = true,
                                           .inbox = {&link->reply, sizeof link->reply},
                                           .on_message = on_reply,
                                           .on_end = on_end,
                                           .arg = link};
    const int error = channel_open(&link->events_channel, loop);
    return error != 0 ? error : channel_open(&link->files_channel, loop);
}

void state_link_close(struct state_link *link)
{
    if (link->sent != 0 && link->sent != link->drain.sequence)
        send_drain(link);
    send_epoch(link);
    send_members(link);
    uv_close((uv_handle_t *)&link->save_timer, nullptr);
    channel_close(&link->events_channel);
    channel_close(&link->files_channel);
}
