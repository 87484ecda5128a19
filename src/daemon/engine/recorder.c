// SPDX-License-Identifier: MIT
#include "engine/recorder.h"

#include <errno.h>
#include <sys/socket.h>

#include "ipc/archive.h"

/* In one turn of the loop, which has heartbeats to send. */
#define READS_MAX 64

static void lose(struct recorder *recorder)
{
    (void)uv_poll_stop(&recorder->poll);
    recorder->fd = -1;
}

static void on_readable(uv_poll_t *poll, int status, int events)
{
    struct recorder *recorder = poll->data;
    char event[ARCHIVE_EVENT_MAX];

    (void)events;
    for (unsigned n = 0; n < READS_MAX && status == 0; n++) {
        const ssize_t length = recv(recorder->fd, event, sizeof event, MSG_DONTWAIT);

        if (length < 0 && (errno == EAGAIN || errno == EINTR)) {
            return;
        }
        if (length <= 0) {
            status = UV_EOF;
        } else if (archive_is_event(event, (size_t)length)) {
            events_recall(recorder->events, event, (size_t)length);
        }
    }
    if (status != 0) {
        lose(recorder);
    }
}

int recorder_open(struct recorder *recorder, uv_loop_t *loop, int fd, struct events *events)
{
    int error;

    recorder->fd = fd;
    recorder->events = events;
    if (fd < 0) {
        return 0;
    }
    error = uv_poll_init(loop, &recorder->poll, fd);
    if (error != 0) {
        return error;
    }
    recorder->poll.data = recorder;
    return uv_poll_start(&recorder->poll, UV_READABLE, on_readable);
}

void recorder_close(struct recorder *recorder)
{
    if (recorder->poll.data != NULL) {
        uv_close((uv_handle_t *)&recorder->poll, NULL);
    }
}

void recorder_tell(struct recorder *recorder)
{
    size_t length;
    const char *event;

    while (recorder->fd >= 0 && (event = events_untold(recorder->events, &length)) != NULL) {
        if (length <= ARCHIVE_EVENT_MAX &&
            send(recorder->fd, event, length, MSG_DONTWAIT | MSG_NOSIGNAL) < 0) {
            if (errno != EAGAIN && errno != EINTR) {
                lose(recorder);
            }
            return;
        }
        events_tell(recorder->events);
    }
}
