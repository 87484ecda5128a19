// SPDX-License-Identifier: MIT
#include "upstream.h"

#include "ipc/control.h"
#include "shared/client.h"
#include "shared/facts.h"
#include "status/problems.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* --- one request on the control socket (ipc/control.h) --- */

#define BUFFER_FIRST (64U * 1024U)

/* Remedies. Only the daemon knows whether it runs in a container, so they cover both cases. */
#define START    "run 'systemctl start vipgossipd' or start the vipgossip container"
#define RESTART  "run 'systemctl restart vipgossipd' or restart the vipgossip container"
#define READ_LOG "read 'journalctl -u vipgossipd' or the container's log"

/* Who asks. None of it is called before ask_start() has returned. */
struct ask_listener {
    void (*opened)(void *arg);               /* the daemon has the question; or NULL */
    void (*value)(void *arg, json_t *value); /* the value is the listener's */
    void (*end)(void *arg, const struct ask_failure *why); /* the last call */
    void *arg;
};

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

/* Ends it without a further call. Not to be called after `end`. */
static void ask_stop(struct ask *ask)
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

/*
 * Sends `request` to the socket at `path`. With `wait_ms` the whole answer has to come within that
 * time, with 0 it takes as long as it likes. NULL without memory.
 */
static struct ask *ask_start(uv_loop_t *loop, const char *path, const char *request,
                             unsigned wait_ms, const struct ask_listener *listener)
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

/* --- status and events --- */

#define FRESH_MS 200  /* nobody can tell facts of that age from new ones */
#define WAIT_MS  3000 /* for an answer of the daemon */
#define RETRY_MS 1000 /* after the end of the events */

static const struct ask_failure out_of_memory = {
    .problem = "vipgossip serve is out of memory",
    .remedy = "free some memory on this host",
};

void board_init(struct board *board, uv_loop_t *loop, const char *socket)
{
    memset(board, 0, sizeof(*board));
    /* With its first stream a loop of libuv opens a file, and jansson reads one for its first map.
     * When the daemon is asked no file can be opened any more. */
    json_object_seed(0);
    (void)uv_pipe_init(loop, &board->first, 0);
    uv_close((uv_handle_t *)&board->first, NULL);
    board->loop = loop;
    board->socket = socket;
}

static void forget_facts(struct board *board)
{
    json_decref(board->facts);
    board->facts = NULL;
}

static void on_facts(void *arg, json_t *facts)
{
    struct board *board = arg;
    struct problems problems;

    forget_facts(board);
    problems_find_at(facts, board->socket, &problems);
    problems_write(&problems, facts);
    problems_deinit(&problems);
    board->facts = facts_in_order(facts);
    json_decref(facts);
    board->heard_ms = uv_now(board->loop);
    ask_stop(board->status);
    board->status = NULL;
    board->changed(board->arg);
}

static void on_no_facts(void *arg, const struct ask_failure *why)
{
    struct board *board = arg;

    forget_facts(board);
    board->error = *why;
    board->heard_ms = uv_now(board->loop);
    board->status = NULL;
    board->changed(board->arg);
}

enum board_state board_look(struct board *board, uint64_t asked_ms)
{
    const struct ask_listener listener = {.value = on_facts, .end = on_no_facts, .arg = board};

    if (board->status != NULL)
        return BOARD_WAITING;
    if (board->heard_ms != 0 && board->heard_ms + FRESH_MS > asked_ms)
        return board->facts != NULL ? BOARD_THERE : BOARD_LOST;
    board->status = ask_start(board->loop, board->socket, CONTROL_STATUS, WAIT_MS, &listener);
    if (board->status != NULL)
        return BOARD_WAITING;
    board->error = out_of_memory;
    forget_facts(board);
    return BOARD_LOST;
}

uint64_t board_first_event(const struct board *board)
{
    return board->event_count > BOARD_EVENTS_MAX ? board->event_count - BOARD_EVENTS_MAX : 0;
}

const char *board_event(const struct board *board, uint64_t number)
{
    return number >= board_first_event(board) && number < board->event_count
               ? board->events[number % BOARD_EVENTS_MAX]
               : NULL;
}

/* A daemon tells again what it remembers when it is followed anew. */
static bool is_known(const struct board *board, const char *line)
{
    for (uint64_t n = board_first_event(board); n < board->event_count; n++) {
        if (strcmp(board_event(board, n), line) == 0)
            return true;
    }
    return false;
}

static void on_event(void *arg, json_t *event)
{
    struct board *board = arg;
    char *line = json_dumps(event, JSON_COMPACT | JSON_PRESERVE_ORDER);
    char **place = &board->events[board->event_count % BOARD_EVENTS_MAX];

    json_decref(event);
    if (line == NULL || strlen(line) >= BOARD_EVENT_BYTES || is_known(board, line)) {
        free(line);
        return;
    }
    free(*place);
    *place = line;
    board->event_count++;
    board->changed(board->arg);
}

static void on_followed(void *arg)
{
    struct board *board = arg;

    board->follows = true;
    board->changed(board->arg);
}

static void on_no_events(void *arg, const struct ask_failure *why)
{
    struct board *board = arg;

    board->follower = NULL;
    board->follows = false;
    board->tried_ms = uv_now(board->loop);
    board->events_error = *why;
    board->changed(board->arg);
}

enum board_state board_follow(struct board *board)
{
    const struct ask_listener listener = {
        .opened = on_followed, .value = on_event, .end = on_no_events, .arg = board};

    if (board->follower != NULL)
        return board->follows ? BOARD_THERE : BOARD_WAITING;
    if (board->tried_ms != 0 && uv_now(board->loop) - board->tried_ms < RETRY_MS)
        return BOARD_LOST;
    board->follower = ask_start(board->loop, board->socket, CONTROL_EVENTS_FOLLOW, 0, &listener);
    if (board->follower != NULL)
        return BOARD_WAITING;
    board->events_error = out_of_memory;
    return BOARD_LOST;
}

void board_leave(struct board *board)
{
    if (board->follower != NULL)
        ask_stop(board->follower);
    board->follower = NULL;
    board->follows = false;
}

void board_close(struct board *board)
{
    board_leave(board);
    if (board->status != NULL)
        ask_stop(board->status);
    board->status = NULL;
    forget_facts(board);
    for (size_t i = 0; i < BOARD_EVENTS_MAX; i++)
        free(board->events[i]);
}
