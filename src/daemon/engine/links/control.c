// SPDX-License-Identifier: MIT
#include "links/control.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "common/array.h"
#include "common/span.h"
#include "log/log.h"

static const struct {
    const char *line;
    enum request request;
    bool has_name; /* may be followed by a space and an argument */
} requests[] = {
    {CONTROL_STATUS, REQUEST_STATUS, false},
    {CONTROL_STATUS_COUNT, REQUEST_STATUS_COUNT, false},
    {CONTROL_EVENTS, REQUEST_EVENTS, false},
    {CONTROL_EVENTS_FOLLOW, REQUEST_EVENTS_FOLLOW, false},
    {CONTROL_DRAIN, REQUEST_DRAIN, true},
    {CONTROL_UNDRAIN, REQUEST_UNDRAIN, true},
    {CONTROL_TAKE, REQUEST_TAKE, true},
    {CONTROL_TAKE_RELEASE, REQUEST_TAKE_RELEASE, true},
    {CONTROL_RELOAD, REQUEST_RELOAD, false},
    {CONTROL_FORGET, REQUEST_FORGET, true},
    {CONTROL_KEYS, REQUEST_KEYS, true},
    {CONTROL_TEST, REQUEST_TEST, false},
    {CONTROL_TEST_RESULT, REQUEST_TEST_RESULT, false},
    {CONTROL_MIGRATING, REQUEST_MIGRATING, false},
    {CONTROL_MIGRATED, REQUEST_MIGRATED, false},
};

enum request request_parse(const char *bytes, size_t length, char *ret_name)
{
    const char *end = memchr(bytes, '\n', (size_t)span_min(length, CONTROL_REQUEST_MAX));

    ret_name[0] = '\0';
    if (end == nullptr)
        return length < CONTROL_REQUEST_MAX ? REQUEST_PARTIAL : REQUEST_UNKNOWN;
    for (size_t i = 0; i < ARRAY_SIZE(requests); i++) {
        const size_t word_length = strlen(requests[i].line);

        if ((size_t)(end - bytes) < word_length ||
            memcmp(bytes, requests[i].line, word_length) != 0)
            continue;
        const char *rest = bytes + word_length;
        if (rest == end)
            return requests[i].request;
        if (requests[i].has_name && rest[0] == ' ' && rest + 1 < end) {
            (void)snprintf(ret_name, CONTROL_REQUEST_MAX, "%.*s", (int)(end - rest - 1), rest + 1);
            return requests[i].request;
        }
    }
    return REQUEST_UNKNOWN;
}

#define ACCEPT_PAUSE_MS 100U /* after accept() has failed */

enum client_state {
    CLIENT_READING,   /* the request is not complete yet */
    CLIENT_COUNTING,  /* waits for control_end_count() */
    CLIENT_ANSWERED,  /* closed as soon as the reply is written */
    CLIENT_FOLLOWING, /* receives events until it disconnects */
};

/* A connection. Frees itself when both of its handles are closed. */
struct control_client {
    uv_pipe_t pipe;
    uv_timer_t timeout;
    struct control *control;
    enum client_state state;
    uint64_t since_ms; /* when the client connected, in loop time */
    unsigned handles;  /* libuv handles still open */
    size_t length;
    char request[CONTROL_REQUEST_MAX];
};

struct control_write {
    uv_write_t request;
    char bytes[];
};

static void on_handle_closed(uv_handle_t *handle)
{
    struct control_client *client = handle->data;

    if (--client->handles == 0)
        free(client);
}

static void close_client(struct control_client *client)
{
    struct control *control = client->control;

    for (unsigned i = 0; i < CONTROL_CLIENTS_MAX; i++)
        if (control->clients[i] == client)
            control->clients[i] = nullptr;
    if (!uv_is_closing((uv_handle_t *)&client->pipe)) {
        uv_close((uv_handle_t *)&client->pipe, on_handle_closed);
        uv_close((uv_handle_t *)&client->timeout, on_handle_closed);
    }
}

static void on_timeout(uv_timer_t *timer)
{
    close_client(timer->data);
}

static void on_written(uv_write_t *request, int status)
{
    struct control_client *client = request->handle->data;

    free(request->data);
    if (status < 0 || client->state == CLIENT_ANSWERED)
        close_client(client);
}

/* Queues `pack` for the client. Disconnects a client whose queue is full. */
static void send_bytes(struct control_client *client, const struct pack *pack)
{
    uv_stream_t *stream = (uv_stream_t *)&client->pipe;
    struct control_write *write = nullptr;
    uv_buf_t buffer;

    if (!pack->failed && uv_stream_get_write_queue_size(stream) + pack->length <= PACK_BYTES_MAX)
        write = malloc(sizeof *write + pack->length);
    if (write == nullptr) {
        close_client(client);
        return;
    }
    memcpy(write->bytes, pack->bytes, pack->length);
    write->request.data = write;
    buffer = uv_buf_init(write->bytes, (unsigned)pack->length);
    if (uv_write(&write->request, stream, &buffer, 1, on_written) != 0) {
        free(write);
        close_client(client);
    }
}

/* Returns the uid of the client, or -1. */
static int64_t find_user(const struct control_client *client)
{
    struct ucred user;
    socklen_t length = sizeof user;
    uv_os_fd_t fd;

    if (uv_fileno((const uv_handle_t *)&client->pipe, &fd) != 0 ||
        getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &user, &length) != 0)
        return -1;
    return user.uid;
}

static bool is_follower(const struct control_client *client)
{
    return client->state == CLIENT_FOLLOWING;
}

/* Returns true if the client may be evicted: it is slow to send its request, or it follows the
 * events and has fallen behind. */
static bool is_evictable(const struct control_client *client)
{
    const uint64_t age_ms = uv_now(client->pipe.loop) - client->since_ms;

    if (is_follower(client))
        return uv_stream_get_write_queue_size((const uv_stream_t *)&client->pipe) > 0;
    return age_ms >= CONTROL_EVICT_MS;
}

/* Returns true if there is room for another client that `follows` the events, or for another that
 * does not. Evicts an idle client if necessary. */
static bool make_room(struct control *control, bool follows)
{
    struct control_client *idle = nullptr;
    unsigned count = 0;

    for (unsigned i = 0; i < CONTROL_CLIENTS_MAX; i++) {
        struct control_client *client = control->clients[i];

        if (client == nullptr || is_follower(client) != follows)
            continue;
        count++;
        if (is_evictable(client) && (idle == nullptr || client->since_ms < idle->since_ms))
            idle = client;
    }
    if (count >= CONTROL_SLOTS_MAX && idle != nullptr) {
        close_client(idle);
        count--;
    }
    return count < CONTROL_SLOTS_MAX;
}

/* Returns false if there is no room for another follower. */
static bool start_following(struct control_client *client)
{
    if (!make_room(client->control, true))
        return false;
    client->state = CLIENT_FOLLOWING;
    (void)uv_timer_stop(&client->timeout);
    return true;
}

static bool is_read_only(enum request request)
{
    return request == REQUEST_STATUS || request == REQUEST_STATUS_COUNT ||
           request == REQUEST_EVENTS || request == REQUEST_EVENTS_FOLLOW;
}

static void send_reply(struct control_client *client, enum request request, const char *name)
{
    const struct control_source *source = &client->control->source;
    struct pack pack;

    pack_init(&pack);
    client->state = CLIENT_ANSWERED;
    if (client->control->is_finishing && !is_read_only(request))
        pack_error(&pack, "it is stopping or restarting: try again in a second");
    else if (request == REQUEST_UNKNOWN)
        pack_error(&pack, CONTROL_NO_SUCH_REQUEST
                   ": expected " CONTROL_STATUS ", " CONTROL_EVENTS ", " CONTROL_EVENTS_FOLLOW
                   ", " CONTROL_DRAIN ", " CONTROL_UNDRAIN ", " CONTROL_TAKE ", " CONTROL_FORGET
                   " or " CONTROL_RELOAD ", followed by a newline");
    else if (request == REQUEST_EVENTS_FOLLOW && !start_following(client))
        pack_error(&pack, "too many clients are following events: stop one ('pgrep -af vipgossip' "
                          "lists them), or run 'vipgossip events' without --follow");
    else
        source->serve(source->arg, &(struct control_request){request, name, find_user(client)},
                      &pack);
    if (pack.length == 0 && client->state == CLIENT_ANSWERED && !pack.failed)
        close_client(client); /* there are no events, so the reply is empty */
    else if (pack.length > 0 || pack.failed)
        send_bytes(client, &pack);
    pack_free(&pack);
}

static void stop_counting(uv_timer_t *timeout)
{
    (void)uv_timer_start(timeout, on_timeout, CONTROL_TIMEOUT_MS, 0);
    send_reply(timeout->data, REQUEST_STATUS, "");
}

static bool is_counting(const struct control_client *client)
{
    return client != nullptr && client->state == CLIENT_COUNTING;
}

/* Starts counting connections, unless a count is already running. Returns false if that is not
 * possible. */
static bool start_counting(struct control_client *client)
{
    const struct control *control = client->control;
    bool is_under_way = false;

    for (unsigned i = 0; i < CONTROL_CLIENTS_MAX; i++)
        is_under_way |= is_counting(control->clients[i]);
    if (control->is_finishing || !(is_under_way || control->source.count(control->source.arg)))
        return false;
    client->state = CLIENT_COUNTING;
    (void)uv_timer_start(&client->timeout, stop_counting, CONTROL_COUNT_MS, 0);
    return true;
}

void control_end_count(struct control *control)
{
    for (unsigned i = 0; i < CONTROL_CLIENTS_MAX; i++)
        if (is_counting(control->clients[i]))
            stop_counting(&control->clients[i]->timeout);
}

static void on_allocate(uv_handle_t *handle, size_t, uv_buf_t *ret)
{
    struct control_client *client = handle->data;

    if (client->state != CLIENT_READING)
        client->length = 0; /* input after the request is read only to detect EOF */
    *ret = uv_buf_init(client->request + client->length,
                       (unsigned)(sizeof client->request - client->length));
}

static void on_read(uv_stream_t *stream, ssize_t length, const uv_buf_t *)
{
    struct control_client *client = stream->data;
    char name[CONTROL_REQUEST_MAX];

    if (length < 0) {
        /* The client may have closed only its sending side, and still expect the reply. */
        (void)uv_read_stop(stream);
        if (client->state != CLIENT_ANSWERED && !is_counting(client))
            close_client(client);
        return;
    }
    if (client->state != CLIENT_READING)
        return;
    client->length += (size_t)length;
    const enum request request = request_parse(client->request, client->length, name);
    if (request == REQUEST_STATUS_COUNT && start_counting(client))
        return;
    if (request != REQUEST_PARTIAL)
        send_reply(client, request, name);
}

static struct control_client *new_client(struct control *control)
{
    struct control_client *client = calloc(1, sizeof *client);

    if (client == nullptr)
        return nullptr;
    client->control = control;
    client->since_ms = uv_now(control->listener.loop);
    client->handles = 2;
    /* These calls cannot fail: they only initialize the handles. */
    (void)uv_pipe_init(control->listener.loop, &client->pipe, 0);
    (void)uv_timer_init(control->listener.loop, &client->timeout);
    client->pipe.data = client;
    client->timeout.data = client;
    return client;
}

/* Puts the client in a free slot, which make_room() must have ensured. */
static void add_client(struct control *control, struct control_client *client)
{
    unsigned i = 0;

    while (control->clients[i] != nullptr)
        i++;
    control->clients[i] = client;
}

static void refuse(struct control_client *client)
{
    struct pack pack;

    pack_init(&pack);
    pack_error(&pack, "too many clients at once: try again in a second");
    client->state = CLIENT_ANSWERED;
    send_bytes(client, &pack);
    pack_free(&pack);
}

static void admit(struct control *control, int fd)
{
    struct control_client *client = new_client(control);

    if (client == nullptr || uv_pipe_open(&client->pipe, fd) != 0) {
        (void)close(fd);
        if (client != nullptr)
            close_client(client);
        return;
    }
    (void)uv_timer_start(&client->timeout, on_timeout, CONTROL_TIMEOUT_MS, 0);
    if (!make_room(control, false)) {
        refuse(client);
        return;
    }
    add_client(control, client);
    if (uv_read_start((uv_stream_t *)&client->pipe, on_allocate, on_read) != 0)
        close_client(client);
}

static void resume_accepting(uv_timer_t *timer);

/* Replaces uv_listen(). Without a free descriptor, libuv would open a file, which the sandbox
 * forbids, or else spin. Here the clients wait in the backlog. */
static void on_connection(uv_poll_t *poll, int, int)
{
    struct control *control = poll->data;
    const int fd = accept4(control->fd, nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK);

    if (fd >= 0) {
        control->is_starved = false;
        admit(control, fd);
    } else if (errno != EAGAIN && errno != EINTR && errno != ECONNABORTED) {
        if (!control->is_starved)
            log_warning("cannot accept clients on the control socket: %s", strerrordesc_np(errno));
        control->is_starved = true;
        (void)uv_poll_stop(poll);
        (void)uv_timer_start(&control->pause, resume_accepting, ACCEPT_PAUSE_MS, 0);
    }
}

static void resume_accepting(uv_timer_t *timer)
{
    struct control *control = timer->data;

    (void)uv_poll_start(&control->poll, UV_READABLE, on_connection);
}

int control_open(struct control *control, uv_loop_t *loop, int fd,
                 const struct control_source *source)
{
    memset(control, 0, sizeof *control);
    control->source = *source;
    int error = uv_pipe_init(loop, &control->listener, 0);
    if (error != 0)
        return error;
    control->fd = fd;
    control->poll.data = control->pause.data = control;
    (void)uv_timer_init(loop, &control->pause);
    error = uv_pipe_open(&control->listener, fd);
    if (error == 0)
        error = uv_poll_init(loop, &control->poll, fd);
    return error != 0 ? error : uv_poll_start(&control->poll, UV_READABLE, on_connection);
}

bool control_is_followed(const struct control *control)
{
    for (unsigned i = 0; i < CONTROL_CLIENTS_MAX; i++)
        if (control->clients[i] != nullptr && is_follower(control->clients[i]))
            return true;
    return false;
}

void control_publish(struct control *control, const struct pack *pack)
{
    for (unsigned i = 0; i < CONTROL_CLIENTS_MAX; i++) {
        struct control_client *client = control->clients[i];

        if (client != nullptr && is_follower(client))
            send_bytes(client, pack);
    }
}

void control_stop_listening(struct control *control)
{
    if (!uv_is_closing((uv_handle_t *)&control->listener)) {
        uv_close((uv_handle_t *)&control->poll, nullptr);
        uv_close((uv_handle_t *)&control->pause, nullptr);
        uv_close((uv_handle_t *)&control->listener, nullptr);
    }
}

static bool has_pending_reply(const struct control *control)
{
    for (unsigned i = 0; i < CONTROL_CLIENTS_MAX; i++)
        if (control->clients[i] != nullptr && !is_follower(control->clients[i]))
            return true;
    return false;
}

void control_finish(struct control *control)
{
    uv_loop_t *loop = control->listener.loop;

    control_stop_listening(control);
    control->is_finishing = true;
    control_end_count(control);
    uv_update_time(loop);
    for (unsigned i = 0; i < CONTROL_CLIENTS_MAX; i++)
        if (control->clients[i] != nullptr)
            (void)uv_timer_start(&control->clients[i]->timeout, on_timeout, CONTROL_FINISH_MS, 0);
    while (has_pending_reply(control))
        (void)uv_run(loop, UV_RUN_ONCE);
}

void control_close(struct control *control)
{
    for (unsigned i = 0; i < CONTROL_CLIENTS_MAX; i++)
        if (control->clients[i] != nullptr)
            close_client(control->clients[i]);
    control_stop_listening(control);
}
