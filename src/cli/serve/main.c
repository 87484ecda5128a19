// SPDX-License-Identifier: MIT
/*
 * `vipgossip serve` executes this as `vipgossip-serve LISTEN SOCKET HOSTS`. It is a separate
 * program so that no other part of vipgossip links a web server.
 */
#include "server.h"

#include "common/array.h"
#include "launch/privilege.h"
#include "log/log.h"
#include "sandbox/sandbox.h"
#include "serve/listen.h"
#include "serve/request.h"
#include "shared/invocation.h"

#include <errno.h>
#include <seccomp.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#define NICE 10

/* The system calls allowed in the sandbox. A compromised server could only answer its clients and
 * connect to the Unix sockets that its user may access, such as the control socket. */
static const struct sandbox_call calls[] = {
    /* connections to the daemon */
    {SCMP_SYS(socket),
     {{0, SANDBOX_INT_MASK, AF_UNIX},
      {1, SANDBOX_SOCKET_TYPE, SOCK_STREAM},
      {2, SANDBOX_INT_MASK, 0}}},
    {SCMP_SYS(connect), {{2, SANDBOX_INT_MASK, sizeof(struct sockaddr_un)}}},
};

/* Returns true if `user` may connect to `socket`, or if the socket does not exist yet. Switches the
 * real IDs temporarily, because access() checks those. */
static bool may_connect(const struct privilege_user *user, const char *socket)
{
    bool may = false;

    if (setresgid(user->gid, (gid_t)-1, (gid_t)-1) == 0 &&
        setresuid(user->uid, (uid_t)-1, (uid_t)-1) == 0)
        may = access(socket, R_OK | W_OK) == 0 || errno == ENOENT;
    if (setresuid(geteuid(), (uid_t)-1, (uid_t)-1) != 0 ||
        setresgid(getegid(), (gid_t)-1, (gid_t)-1) != 0)
        return false;
    return may;
}

/* Lowers the CPU priority and drops all capabilities. Root also switches to the daemon's user, if
 * that user may connect to `socket`. Returns 0 or -errno. */
[[nodiscard]] static int confine_user(const char *socket)
{
    struct privilege_user user = privilege_find_user();

    (void)!nice(NICE);
    user.change = user.change && may_connect(&user, socket);
    return privilege_drop_engine(&user);
}

/* Denies all file access and installs the system call filter. Returns 0 or -errno. */
[[nodiscard]] static int confine_server(void)
{
    const struct sandbox_list list = {calls, ARRAY_SIZE(calls), .uses_sockets = true,
                                      .is_server = true};

    sandbox_forbid_dumps();
    sandbox_try_forbid_files(nullptr, "server");
    const int result = sandbox_filter_calls(&list);
    return result == -ENOSYS ? 0 : result;
}

static void on_signal(uv_poll_t *poll, int, int)
{
    uv_stop(poll->loop);
}

/* Uses a signalfd, because the sandbox does not allow signal handlers. */
static int watch_signals(uv_loop_t *loop, uv_poll_t *poll)
{
    sigset_t signals;

    (void)signal(SIGPIPE, SIG_IGN);
    (void)sigemptyset(&signals);
    (void)sigaddset(&signals, SIGTERM);
    (void)sigaddset(&signals, SIGINT);
    (void)sigprocmask(SIG_BLOCK, &signals, nullptr);
    const int fd = signalfd(-1, &signals, SFD_NONBLOCK | SFD_CLOEXEC);
    if (fd < 0 || uv_poll_init(loop, poll, fd) != 0)
        return -1;
    return uv_poll_start(poll, UV_READABLE, on_signal);
}

static int run(uv_loop_t *loop, int fd, const char *socket, const struct request_names *names)
{
    uv_poll_t signals;

    if (watch_signals(loop, &signals) != 0)
        return CLI_REFUSED;
    struct server *server = server_open(loop, fd, socket, names);
    if (server == nullptr)
        return CLI_REFUSED;
    const int error = confine_server();
    if (error < 0) {
        log_error("cannot install the seccomp filter: %s", strerror(-error));
        return CLI_REFUSED;
    }
    (void)uv_run(loop, UV_RUN_DEFAULT);
    server_close(server);
    uv_close((uv_handle_t *)&signals, nullptr);
    (void)uv_run(loop, UV_RUN_DEFAULT);
    free(server);
    return CLI_DONE;
}

static int serve(int fd, const char *socket, const struct request_names *names)
{
    uv_loop_t loop;
    int error = sandbox_refuse_io_uring(); /* or uv_loop_init() would set up io_uring */

    if (error == 0 || error == -ENOSYS)
        error = uv_loop_init(&loop);
    if (error != 0) {
        log_error("cannot start: %s", strerror(-error));
        return CLI_REFUSED;
    }
    const int code = run(&loop, fd, socket, names);
    (void)uv_loop_close(&loop);
    return code;
}

int main(int argc, char *argv[])
{
    struct request_names names = {.count = 0};
    union endpoint endpoint;
    char where[LISTEN_TEXT_MAX];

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
    const int fd = listen_open(&endpoint);
    if (fd < 0) {
        log_error("cannot listen on %s: %s", argv[1], strerror(-fd));
        return CLI_REFUSED;
    }
    const int error = confine_user(argv[2]);
    if (error < 0) {
        log_error("cannot drop privileges: %s", strerror(-error));
        return CLI_REFUSED;
    }
    listen_describe(fd, where);
    log_info("%s shows the cluster status; the API is at /status, /metrics and /events", where);
    return serve(fd, argv[2], &names);
}
