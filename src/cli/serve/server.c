// SPDX-License-Identifier: MIT
#include "server.h"

#include "common/array.h"
#include "log/log.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define ACCEPTS_MAX 64 /* per loop iteration */
#define SWEEP_MS    1000

constexpr size_t CLIENT_MEMORY = 32 * 1024; /* limits the size of the request headers */

static const char too_many_clients[] = "HTTP/1.1 503 Service Unavailable\r\n"
                                       "Content-Type: text/plain; charset=utf-8\r\n"
                                       "Connection: close\r\nRetry-After: 1\r\n\r\n"
                                       "too many connections: retry in a second\n";

static void on_http_timer(uv_timer_t *timer);

/* Runs libmicrohttpd, and schedules its next timeout. */
static void run_http(struct server *server)
{
    MHD_UNSIGNED_LONG_LONG wait_ms;

    (void)MHD_run(server->http);
    if (MHD_get_timeout(server->http, &wait_ms) == MHD_YES)
        (void)uv_timer_start(&server->http_timer, on_http_timer, wait_ms, 0);
}

static void on_http_timer(uv_timer_t *timer)
{
    run_http(timer->data);
}

static void on_traffic(uv_poll_t *poll, int, int)
{
    run_http(poll->data);
}

void client_suspend(struct http_client *client)
{
    client->is_suspended = true;
    MHD_suspend_connection(client->connection);
}

static void client_resume(struct http_client *client)
{
    if (client->connection == nullptr || !client->is_suspended)
        return;
    client->is_suspended = false;
    MHD_resume_connection(client->connection);
}

unsigned client_followers(const struct server *server)
{
    unsigned count = 0;

    for (size_t i = 0; i < CLIENTS_MAX; i++)
        count += server->clients[i].connection != nullptr && server->clients[i].follows ? 1 : 0;
    return count;
}

static struct http_client *find_slot(struct server *server)
{
    for (size_t i = 0; i < CLIENTS_MAX; i++)
        if (server->clients[i].connection == nullptr)
            return &server->clients[i];
    return nullptr;
}

static void disconnect(struct http_client *client)
{
    client->is_closing = true;
    (void)shutdown(client->fd, SHUT_RDWR);
    client_resume(client);
}

/* Assigns a slot to a new connection, and frees the slot of a closed one. */
static void on_connection(void *arg, struct MHD_Connection *connection, void **context,
                          enum MHD_ConnectionNotificationCode what)
{
    struct server *server = arg;
    struct http_client *client = *context;

    if (what == MHD_CONNECTION_NOTIFY_STARTED) {
        client = find_slot(server);
        if (client == nullptr)
            return; /* answer_request() will close it */
        *client = (struct http_client){
            .server = server,
            .connection = connection,
            .fd =
                MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd,
            .since_ms = uv_now(server->loop),
        };
        *context = client;
    } else if (client != nullptr) {
        client->connection = nullptr;
        if (client->follows && client_followers(server) == 0)
            upstream_unfollow(&server->upstream);
    }
}

/* Resumes the clients that are waiting for the daemon. */
static void on_upstream_changed(void *arg)
{
    struct server *server = arg;

    for (size_t i = 0; i < CLIENTS_MAX; i++)
        client_resume(&server->clients[i]);
    run_http(server);
}

/* If no slot is free, evicts the client that has spent the longest time sending its request. */
static bool make_room(struct server *server)
{
    struct http_client *slow = nullptr;

    if (find_slot(server) != nullptr)
        return true;
    for (size_t i = 0; i < CLIENTS_MAX; i++) {
        struct http_client *client = &server->clients[i];

        if (!client->is_answered && !client->is_suspended &&
            uv_now(server->loop) - client->since_ms >= EVICT_AFTER_MS &&
            (slow == nullptr || client->since_ms < slow->since_ms))
            slow = client;
    }
    if (slow == nullptr)
        return false;
    disconnect(slow);
    run_http(server);
    return find_slot(server) != nullptr;
}

/* Sends a 503 and closes the connection without waiting for the client. */
static void refuse(int fd)
{
    char rest[1024];

    (void)send(fd, too_many_clients, sizeof(too_many_clients) - 1, MSG_NOSIGNAL | MSG_DONTWAIT);
    (void)shutdown(fd, SHUT_WR);
    /* Closing with unread data would send a reset, which can discard the response. */
    (void)recv(fd, rest, sizeof(rest), MSG_DONTWAIT);
    (void)close(fd);
}

static void on_accept(uv_poll_t *poll, int, int)
{
    struct server *server = poll->data;

    for (unsigned i = 0; i < ACCEPTS_MAX; i++) {
        struct sockaddr_storage address;
        socklen_t length = sizeof(address);
        const int fd = accept4(server->listener, (struct sockaddr *)&address, &length,
                               SOCK_NONBLOCK | SOCK_CLOEXEC);

        if (fd < 0)
            return;
        if (!make_room(server)) {
            refuse(fd);
            continue;
        }
        (void)MHD_add_connection(server->http, fd, (struct sockaddr *)&address, length);
        /* libmicrohttpd 1.0 only queues the connection, so the slot looks free until the library
         * has run again. */
        run_http(server);
    }
}

/* Checks whether the client has closed. libmicrohttpd does not watch suspended connections. */
static bool is_gone(const struct http_client *client)
{
    char byte;

    return recv(client->fd, &byte, 1, MSG_PEEK | MSG_DONTWAIT) == 0;
}

static void sweep_client(struct http_client *client, uint64_t now_ms)
{
    const uint64_t age_ms = now_ms - client->since_ms;

    if (client->follows) {
        if (is_gone(client))
            disconnect(client);
        else if (now_ms - client->written_ms >= KEEPALIVE_MS)
            client_resume(client);
    } else if (age_ms >= (client->is_answered ? ANSWER_MS_MAX : READ_MS_MAX)) {
        disconnect(client);
    }
}

static void on_sweep(uv_timer_t *timer)
{
    struct server *server = timer->data;

    for (size_t i = 0; i < CLIENTS_MAX; i++)
        if (server->clients[i].connection != nullptr)
            sweep_client(&server->clients[i], uv_now(server->loop));
    /* Subscribe again if necessary, so that event streams survive a restart of the daemon. */
    if (client_followers(server) > 0)
        (void)upstream_follow(&server->upstream);
    run_http(server);
}

[[gnu::format(printf, 2, 0)]]
static void log_http_error(void *, const char *format, va_list arguments)
{
    char text[256];

    (void)vsnprintf(text, sizeof(text), format, arguments);
    text[strcspn(text, "\n")] = '\0';
    log_debug("%s", text);
}

static int watch(struct server *server)
{
    const int traffic = MHD_get_daemon_info(server->http, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd;
    int error = uv_poll_init(server->loop, &server->accepts, server->listener);

    if (error == 0)
        error = uv_poll_init(server->loop, &server->traffic, traffic);
    if (error != 0)
        return error;
    (void)uv_timer_init(server->loop, &server->http_timer);
    (void)uv_timer_init(server->loop, &server->sweep);
    server->accepts.data = server;
    server->traffic.data = server;
    server->http_timer.data = server;
    server->sweep.data = server;
    (void)uv_timer_start(&server->sweep, on_sweep, SWEEP_MS, SWEEP_MS);
    error = uv_poll_start(&server->accepts, UV_READABLE, on_accept);
    return error != 0 ? error : uv_poll_start(&server->traffic, UV_READABLE, on_traffic);
}

struct server *server_open(uv_loop_t *loop, int fd, const char *socket,
                           const struct request_names *names)
{
    struct server *server = calloc(1, sizeof(*server));

    if (server == nullptr) {
        log_error("out of memory");
        return nullptr;
    }
    server->loop = loop;
    server->listener = fd;
    upstream_init(&server->upstream, loop, socket);
    server->upstream.changed = on_upstream_changed;
    server->upstream.arg = server;
    server->names = *names;
    server->http = MHD_start_daemon(
        MHD_USE_EPOLL | MHD_USE_NO_LISTEN_SOCKET | MHD_ALLOW_SUSPEND_RESUME | MHD_USE_ERROR_LOG, 0,
        nullptr, nullptr, answer_request, server, MHD_OPTION_EXTERNAL_LOGGER, log_http_error,
        nullptr, MHD_OPTION_CONNECTION_LIMIT, (unsigned)CLIENTS_MAX,
        MHD_OPTION_CONNECTION_MEMORY_LIMIT, CLIENT_MEMORY, MHD_OPTION_NOTIFY_CONNECTION,
        on_connection, server, MHD_OPTION_END);
    if (server->http == nullptr || watch(server) != 0) {
        log_error("cannot start the HTTP server: %s", strerror(errno));
        return nullptr; /* no cleanup, as the program exits */
    }
    return server;
}

void server_close(struct server *server)
{
    uv_handle_t *const handles[] = {
        (uv_handle_t *)&server->accepts, (uv_handle_t *)&server->traffic,
        (uv_handle_t *)&server->http_timer, (uv_handle_t *)&server->sweep};

    for (size_t i = 0; i < CLIENTS_MAX; i++)
        if (server->clients[i].connection != nullptr)
            disconnect(&server->clients[i]);
    (void)MHD_run(server->http);
    MHD_stop_daemon(server->http);
    upstream_close(&server->upstream);
    for (size_t i = 0; i < ARRAY_SIZE(handles); i++)
        uv_close(handles[i], nullptr);
    (void)close(server->listener);
}
