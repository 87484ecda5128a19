// SPDX-License-Identifier: MIT
#include "server.h"

#include "log/log.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define ACCEPTS_MAX       64 /* in one turn of the loop */
#define SWEEP_MS          1000
#define MEMORY_OF_A_GUEST ((size_t)32 * 1024) /* its headers have to fit into that */

static const char no_place[] = "HTTP/1.1 503 Service Unavailable\r\n"
                               "Content-Type: text/plain; charset=utf-8\r\n"
                               "Connection: close\r\nRetry-After: 1\r\n\r\n"
                               "too many connections: retry in a second\n";

static void on_again(uv_timer_t *timer);

/* Lets libmicrohttpd work, and sees to it that it goes on when it wants to. */
static void run_http(struct server *server)
{
    MHD_UNSIGNED_LONG_LONG wait_ms;

    (void)MHD_run(server->http);
    if (MHD_get_timeout(server->http, &wait_ms) == MHD_YES)
        (void)uv_timer_start(&server->again, on_again, wait_ms, 0);
}

static void on_again(uv_timer_t *timer)
{
    run_http(timer->data);
}

static void on_traffic(uv_poll_t *poll, int status, int events)
{
    (void)status;
    (void)events;
    run_http(poll->data);
}

void guest_suspend(struct guest *guest)
{
    guest->is_suspended = true;
    MHD_suspend_connection(guest->connection);
}

void guest_resume(struct guest *guest)
{
    if (guest->connection == NULL || !guest->is_suspended)
        return;
    guest->is_suspended = false;
    MHD_resume_connection(guest->connection);
}

unsigned guest_followers(const struct server *server)
{
    unsigned count = 0;

    for (size_t i = 0; i < GUESTS_MAX; i++)
        count += server->guests[i].connection != NULL && server->guests[i].follows ? 1 : 0;
    return count;
}

static struct guest *find_place(struct server *server)
{
    for (size_t i = 0; i < GUESTS_MAX; i++) {
        if (server->guests[i].connection == NULL)
            return &server->guests[i];
    }
    return NULL;
}

static void expel(struct guest *guest)
{
    guest->leaves = true;
    (void)shutdown(guest->fd, SHUT_RDWR);
    guest_resume(guest);
}

/* A connection begins or ends, as libmicrohttpd says. */
static void on_connection(void *arg, struct MHD_Connection *connection, void **context,
                          enum MHD_ConnectionNotificationCode what)
{
    struct server *server = arg;
    struct guest *guest = *context;

    if (what == MHD_CONNECTION_NOTIFY_STARTED) {
        guest = find_place(server);
        if (guest == NULL)
            return; /* answer_request() ends it */
        *guest = (struct guest){
            .server = server,
            .connection = connection,
            .fd =
                MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd,
            .since_ms = uv_now(server->loop),
        };
        *context = guest;
    } else if (guest != NULL) {
        guest->connection = NULL;
        if (guest->follows && guest_followers(server) == 0)
            board_leave(&server->board);
    }
}

/* The daemon has spoken, or does not: whoever waits for that goes on. */
static void on_news(void *arg)
{
    struct server *server = arg;

    for (size_t i = 0; i < GUESTS_MAX; i++)
        guest_resume(&server->guests[i]);
    run_http(server);
}

/* If there is no place, takes that of the slowest one that has not even asked. */
static bool make_place(struct server *server)
{
    struct guest *slow = NULL;

    if (find_place(server) != NULL)
        return true;
    for (size_t i = 0; i < GUESTS_MAX; i++) {
        struct guest *guest = &server->guests[i];

        if (!guest->is_answered && !guest->is_suspended &&
            uv_now(server->loop) - guest->since_ms >= HURRY_MS &&
            (slow == NULL || guest->since_ms < slow->since_ms))
            slow = guest;
    }
    if (slow == NULL)
        return false;
    expel(slow);
    run_http(server);
    return find_place(server) != NULL;
}

/* Says so, and does not wait until that is read. */
static void refuse(int fd)
{
    char rest[1024];

    (void)send(fd, no_place, sizeof(no_place) - 1, MSG_NOSIGNAL | MSG_DONTWAIT);
    (void)shutdown(fd, SHUT_WR);
    /* What is left unread would make the kernel take the answer back. */
    (void)recv(fd, rest, sizeof(rest), MSG_DONTWAIT);
    (void)close(fd);
}

static void on_arrival(uv_poll_t *poll, int status, int events)
{
    struct server *server = poll->data;

    (void)status;
    (void)events;
    for (unsigned i = 0; i < ACCEPTS_MAX; i++) {
        struct sockaddr_storage address;
        socklen_t length = sizeof(address);
        const int fd = accept4(server->listener, (struct sockaddr *)&address, &length,
                               SOCK_NONBLOCK | SOCK_CLOEXEC);

        if (fd < 0)
            return;
        if (!make_place(server))
            refuse(fd);
        else
            (void)MHD_add_connection(server->http, fd, (struct sockaddr *)&address, length);
    }
    run_http(server);
}

/* Has the other side closed? Nobody looks at a connection that is suspended. */
static bool is_gone(const struct guest *guest)
{
    char byte;

    return recv(guest->fd, &byte, 1, MSG_PEEK | MSG_DONTWAIT) == 0;
}

static void sweep_guest(struct guest *guest, uint64_t now_ms)
{
    const uint64_t age_ms = now_ms - guest->since_ms;

    if (guest->follows) {
        if (is_gone(guest))
            expel(guest);
        else if (now_ms - guest->sign_ms >= SIGN_OF_LIFE_MS)
            guest_resume(guest);
    } else if (age_ms >= (guest->is_answered ? ANSWER_MS_MAX : READ_MS_MAX)) {
        expel(guest);
    }
}

static void on_sweep(uv_timer_t *timer)
{
    struct server *server = timer->data;

    for (size_t i = 0; i < GUESTS_MAX; i++) {
        if (server->guests[i].connection != NULL)
            sweep_guest(&server->guests[i], uv_now(server->loop));
    }
    /* Those who follow do so over a restart of the daemon. */
    if (guest_followers(server) > 0)
        (void)board_follow(&server->board);
    run_http(server);
}

static void report(void *arg, const char *format, va_list arguments)
    __attribute__((format(printf, 2, 0)));

static void report(void *arg, const char *format, va_list arguments)
{
    char text[256];

    (void)arg;
    (void)vsnprintf(text, sizeof(text), format, arguments);
    text[strcspn(text, "\n")] = '\0';
    log_debug("%s", text);
}

static struct MHD_Daemon *start_http(struct server *server)
{
    return MHD_start_daemon(
        MHD_USE_EPOLL | MHD_USE_NO_LISTEN_SOCKET | MHD_ALLOW_SUSPEND_RESUME | MHD_USE_ERROR_LOG, 0,
        NULL, NULL, answer_request, server, MHD_OPTION_EXTERNAL_LOGGER, report, NULL,
        MHD_OPTION_CONNECTION_LIMIT, (unsigned)GUESTS_MAX, MHD_OPTION_CONNECTION_MEMORY_LIMIT,
        MEMORY_OF_A_GUEST, MHD_OPTION_NOTIFY_CONNECTION, on_connection, server, MHD_OPTION_END);
}

static int watch(struct server *server)
{
    const int traffic = MHD_get_daemon_info(server->http, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd;
    int error = uv_poll_init(server->loop, &server->arrivals, server->listener);

    if (error == 0)
        error = uv_poll_init(server->loop, &server->traffic, traffic);
    if (error != 0)
        return error;
    (void)uv_timer_init(server->loop, &server->again);
    (void)uv_timer_init(server->loop, &server->sweep);
    server->arrivals.data = server;
    server->traffic.data = server;
    server->again.data = server;
    server->sweep.data = server;
    (void)uv_timer_start(&server->sweep, on_sweep, SWEEP_MS, SWEEP_MS);
    error = uv_poll_start(&server->arrivals, UV_READABLE, on_arrival);
    return error != 0 ? error : uv_poll_start(&server->traffic, UV_READABLE, on_traffic);
}

struct server *server_open(uv_loop_t *loop, int fd, const char *socket,
                           const struct request_names *names)
{
    struct server *server = calloc(1, sizeof(*server));

    if (server == NULL) {
        log_error("out of memory");
        return NULL;
    }
    server->loop = loop;
    server->listener = fd;
    board_init(&server->board, loop, socket);
    server->board.changed = on_news;
    server->board.arg = server;
    server->names = *names;
    server->http = start_http(server);
    if (server->http == NULL || watch(server) != 0) {
        log_error("cannot start the HTTP server: %s", strerror(errno));
        return NULL; /* the program ends */
    }
    return server;
}

void server_close(struct server *server)
{
    uv_handle_t *const handles[] = {(uv_handle_t *)&server->arrivals,
                                    (uv_handle_t *)&server->traffic, (uv_handle_t *)&server->again,
                                    (uv_handle_t *)&server->sweep};

    for (size_t i = 0; i < GUESTS_MAX; i++) {
        if (server->guests[i].connection != NULL)
            expel(&server->guests[i]);
    }
    (void)MHD_run(server->http);
    MHD_stop_daemon(server->http);
    board_close(&server->board);
    for (size_t i = 0; i < sizeof(handles) / sizeof(handles[0]); i++)
        uv_close(handles[i], NULL);
    (void)close(server->listener);
}

void server_free(struct server *server)
{
    free(server);
}
