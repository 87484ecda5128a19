// SPDX-License-Identifier: MIT
/*
 * vipgossip-serve LISTEN SOCKET: what `vipgossip serve` becomes. A program of its own, so that
 * nothing else of vipgossip links a web server.
 */
#include "confine.h"
#include "log/log.h"
#include "sandbox/sandbox.h"
#include "serve/listen.h"
#include "serve/request.h"
#include "serve/server.h"
#include "shared/invocation.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/signalfd.h>
#include <sys/un.h>
#include <unistd.h>

static void on_signal(uv_poll_t *poll, int status, int events)
{
    (void)status;
    (void)events;
    uv_stop(poll->loop);
}

/* Read from a descriptor: the sandbox allows no handler. */
static int watch_signals(uv_loop_t *loop, uv_poll_t *poll)
{
    sigset_t signals;
    int fd;

    (void)signal(SIGPIPE, SIG_IGN);
    (void)sigemptyset(&signals);
    (void)sigaddset(&signals, SIGTERM);
    (void)sigaddset(&signals, SIGINT);
    (void)sigprocmask(SIG_BLOCK, &signals, NULL);
    fd = signalfd(-1, &signals, SFD_NONBLOCK | SFD_CLOEXEC);
    if (fd < 0 || uv_poll_init(loop, poll, fd) != 0)
        return -1;
    return uv_poll_start(poll, UV_READABLE, on_signal);
}

static int run(uv_loop_t *loop, int fd, const char *socket, const struct request_names *names)
{
    uv_poll_t signals;
    struct server *server;
    int error;

    if (watch_signals(loop, &signals) != 0)
        return CLI_REFUSED;
    server = server_open(loop, fd, socket, names);
    if (server == NULL)
        return CLI_REFUSED;
    error = confine_server();
    if (error < 0) {
        log_error("cannot install the seccomp filter: %s", strerror(-error));
        return CLI_REFUSED;
    }
    (void)uv_run(loop, UV_RUN_DEFAULT);
    server_close(server);
    uv_close((uv_handle_t *)&signals, NULL);
    (void)uv_run(loop, UV_RUN_DEFAULT);
    server_free(server);
    return CLI_DONE;
}

static int serve(int fd, const char *socket, const struct request_names *names)
{
    uv_loop_t loop;
    int error = sandbox_refuse_rings(); /* libuv makes one with the loop where it can */
    int code;

    if (error == 0 || error == -ENOSYS)
        error = uv_loop_init(&loop);
    if (error != 0) {
        log_error("cannot start: %s", strerror(-error));
        return CLI_REFUSED;
    }
    code = run(&loop, fd, socket, names);
    (void)uv_loop_close(&loop);
    return code;
}

int main(int argc, char *argv[])
{
    struct request_names names = {.count = 0};
    union endpoint endpoint;
    char where[LISTEN_TEXT_MAX];
    int error;
    int fd;

    log_open("vipgossip serve", LOG_LEVEL_INFO);
    if (argc != 4) {
        log_error("do not run this program directly: run 'vipgossip serve'");
        return CLI_USAGE;
    }
    if (!listen_parse(argv[1], &endpoint)) {
        log_error("--listen '%.80s' is not an address and port, such as 127.0.0.1:9712 or "
                  "[::1]:9712",
                  argv[1]);
        return CLI_USAGE;
    }
    if (strlen(argv[2]) >= sizeof(((struct sockaddr_un *)0)->sun_path)) {
        log_error("--socket '%.120s' is too long for a socket path", argv[2]);
        return CLI_USAGE;
    }
    if (!request_names_allow(&names, argv[3])) {
        log_error("--allow-host takes at most %d host names, separated by commas, without ports or "
                  "wildcards",
                  REQUEST_NAMES_MAX / 2);
        return CLI_USAGE;
    }
    request_names_find(&names);
    fd = listen_open(&endpoint);
    if (fd < 0) {
        log_error("cannot listen on %s: %s", argv[1], strerror(-fd));
        return CLI_REFUSED;
    }
    error = confine_user(argv[2]);
    if (error < 0) {
        log_error("cannot drop privileges: %s", strerror(-error));
        return CLI_REFUSED;
    }
    listen_describe(fd, where);
    log_info("%s shows the cluster status; the API is at /status, /metrics and /events", where);
    return serve(fd, argv[2], &names);
}
