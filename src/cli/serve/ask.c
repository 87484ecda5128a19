// SPDX-License-Identifier: MIT
#include "ask.h"

#include "ipc/control.h"
#include "shared/client.h"

#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#define BUFFER_FIRST (64U * 1024U)

/* Remedies. Only the daemon knows whether it runs in a container, so they cover both cases. */
#define START    "run 'systemctl start vipgossipd' or start the vipgossip container"
#define RESTART  "run 'systemctl restart vipgossipd' or restart the vipgossip container"
#define READ_LOG "read 'journalctl -u vipgossipd' or the container's log"

/* Frees itself when both of its handles are closed. */
struct ask {
    uv_pipe_t pipe;
    uv_timer_t patience;
    uv_connect_t connect;
    uv_write_t write;
    struct ask_listener listener;
    const char *path;
    unsigned handles; /* that are not closed yet */
    char line[CONTROL_REQUEST_MAX];
    char *buffer;
    size_t length;
    size_t capacity;
};

static void on_closed(uv_handle_t *handle)
{
    struct ask *ask = handle->data;

    if (--ask->handles == 0) {
        free(ask->buffer);
        free(ask);
    }
}

void ask_stop(struct ask *ask)
{
    uv_close((uv_handle_t *)&ask->pipe, on_closed);
    uv_close((uv_handle_t *)&ask->patience, on_closed);
}

__attribute__((format(printf, 3, 4))) static void finish(struct ask *ask, const char *remedy,
                                                         const char *format, ...)
{
    const struct ask_listener listener = ask->listener;
    struct ask_failure why = {.remedy = remedy};
    va_list arguments;

    if (uv_is_closing((uv_handle_t *)&ask->pipe))
        return;
    va_start(arguments, format);
    (void)vsnprintf(why.problem, sizeof(why.problem), format, arguments);
    va_end(arguments);
    ask_stop(ask);
    listener.end(listener.arg, &why);
}

static void finish_late(uv_timer_t *timer)
{
    finish(timer->data, RESTART, "vipgossipd is not responding: it hangs or is frozen");
}

static void finish_unopened(struct ask *ask, int error)
{
    if (error == UV_EACCES || error == UV_EPERM)
        finish(ask, "run 'vipgossip serve' as a member of the socket's group, usually vipgossip",
               "no access to the control socket: %s", ask->path);
    else if (error == UV_EAGAIN)
        finish(ask, RESTART,
               "vipgossipd is not responding: it hangs, is frozen or has too many clients at %s",
               ask->path);
    else
        finish(ask, START, "cannot connect to vipgossipd: %s (%s)", uv_strerror(error), ask->path);
}

/* Hands out every value that is there as a whole. False: the conversation has ended. */
static bool take_values(struct ask *ask)
{
    struct client_error error = {.text = ""};
    size_t begin = 0;
    json_t *value;
    size_t taken;
    int result;

    while ((result = client_take(ask->buffer + begin, ask->length - begin, &taken, &value,
                                 &error)) == 1) {
        begin += taken;
        ask->listener.value(ask->listener.arg, value);
        if (uv_is_closing((uv_handle_t *)&ask->pipe))
            return false;
    }
    if (result < 0) {
        finish(ask, READ_LOG, "%s", error.text);
        return false;
    }
    ask->length -= begin;
    memmove(ask->buffer, ask->buffer + begin, ask->length);
    return true;
}

static void on_allocate(uv_handle_t *handle, size_t suggested, uv_buf_t *ret)
{
    struct ask *ask = handle->data;
    size_t capacity = ask->capacity;

    (void)suggested;
    if (ask->length == capacity)
        capacity = capacity == 0 ? BUFFER_FIRST : 2 * capacity;
    if (capacity != ask->capacity) {
        char *larger = realloc(ask->buffer, capacity);

        if (larger == NULL) {
            *ret = uv_buf_init(NULL, 0);
            return;
        }
        ask->buffer = larger;
        ask->capacity = capacity;
    }
    *ret = uv_buf_init(ask->buffer + ask->length, (unsigned)(ask->capacity - ask->length));
}

static void on_read(uv_stream_t *stream, ssize_t length, const uv_buf_t *buffer)
{
    struct ask *ask = stream->data;

    (void)buffer;
    if (length == UV_EOF) {
        finish(ask, READ_LOG, "vipgossipd closed the connection: it has stopped or is restarting");
    } else if (length < 0) {
        finish(ask, READ_LOG, "lost the connection to vipgossipd: %s", uv_strerror((int)length));
    } else {
        ask->length += (size_t)length;
        (void)take_values(ask);
    }
}

static void on_written(uv_write_t *request, int status)
{
    (void)request;
    (void)status; /* a daemon that refuses has answered already, and the end is read */
}

static void on_connected(uv_connect_t *request, int status)
{
    struct ask *ask = request->data;
    uv_buf_t line = uv_buf_init(ask->line, (unsigned)strlen(ask->line));

    if (status == UV_ECANCELED)
        return;
    if (status == 0)
        status = uv_write(&ask->write, (uv_stream_t *)&ask->pipe, &line, 1, on_written);
    if (status == 0)
        status = uv_read_start((uv_stream_t *)&ask->pipe, on_allocate, on_read);
    if (status != 0)
        finish_unopened(ask, status);
    else if (ask->listener.opened != NULL)
        ask->listener.opened(ask->listener.arg);
}

struct ask *ask_start(uv_loop_t *loop, const char *path, const char *request, unsigned wait_ms,
                      const struct ask_listener *listener)
{
    struct ask *ask = calloc(1, sizeof(*ask));

    if (ask == NULL)
        return NULL;
    ask->listener = *listener;
    ask->path = path;
    ask->handles = 2;
    (void)snprintf(ask->line, sizeof(ask->line), "%s\n", request);
    (void)uv_pipe_init(loop, &ask->pipe, 0);
    (void)uv_timer_init(loop, &ask->patience);
    ask->pipe.data = ask;
    ask->patience.data = ask;
    ask->connect.data = ask;
    if (wait_ms != 0)
        (void)uv_timer_start(&ask->patience, finish_late, wait_ms, 0);
    uv_pipe_connect(&ask->connect, &ask->pipe, path, on_connected);
    return ask;
}
