// SPDX-License-Identifier: MIT
/*
 * `vipgossip scripts`: runs the checks and notify programs that have a `user`, on behalf of the
 * unprivileged daemon (script/script.h). It runs as root and trusts only the configuration file: a
 * request chooses among the commands there, and passes no descriptor, input or search path.
 */
#include "shared/subcommands.h"

#include "launch/launch.h"
#include "relay.h"
#include "script/executed.h"
#include "script/script.h"
#include "scripts/protection.h"
#include "text/arguments.h"
#include "text/utf8.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <poll.h>
#include <pwd.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#define REQUESTS_MAX    64 /* concurrent requests: every check, plus those being killed */
#define REQUEST_WAIT_MS 5000
#define EXIT_SIGNALED   128 /* the signal number is added, as in a shell */

struct server {
    const char *path; /* the configuration file */
    FILE *log;
    struct conf conf; /* the first version that was seen to have a `user` */
};

/* Loads the configuration, provided that only root can change it: anyone with write access could
 * run any command as root. */
static bool load(struct server *server)
{
    struct conf_error error;
    char part[PATH_MAX];

    if (!protection_check_path(server->path, nullptr, part))
        return CLI_FAIL(
            false, server->log,
            "%s must exist and be writable by root only; run 'chown root %s; chmod go-w %s'", part,
            part, part);
    if (conf_read_file(server->path, nullptr, &server->conf, &error) == 0)
        return true;
    return CLI_FAIL(false, server->log, "%s", error.text);
}

/* Refuses a program that others could replace, since they could then run anything as its user. */
static bool is_protected(const struct script_request *request, FILE *log)
{
    char part[PATH_MAX];

    if (protection_check_command(request->arguments, getpwnam(request->user), part))
        return true;
    utf8_clean(part);
    return CLI_FAIL(false, log,
                    "refused %s: %s is missing, or a user other than %s could replace it; install "
                    "a copy that only root can write, such as in /usr/local/sbin",
                    request->arguments[0], part, request->user);
}

static bool become_user(const char *name)
{
    const struct passwd *user = getpwnam(name);

    return user != nullptr && initgroups(name, user->pw_gid) == 0 && setgid(user->pw_gid) == 0 &&
           setuid(user->pw_uid) == 0;
}

/* Executes the program as its user. Standard output is discarded, because a check may print every
 * second; errors go to the log. */
[[noreturn]] static void become_program(const struct script_request *request, bool *has_started,
                                        FILE *log)
{
    const int null = open("/dev/null", O_RDWR | O_CLOEXEC);

    (void)setsid();
    (void)clearenv();
    (void)setenv("PATH", SCRIPT_PATH, 1);
    (void)setenv("VIPGOSSIP_NODE", request->node, 1);
    if (!become_user(request->user)) {
        cli_error(log, "cannot switch to user %s", request->user);
        _exit(SCRIPT_NOT_RUN);
    }
    *has_started = executed_can_start(request->arguments);
    /* Like keepalived, execvp() hands a script without #! to the shell. */
    if (null >= 0 && dup2(null, STDIN_FILENO) >= 0 && dup2(null, STDOUT_FILENO) >= 0)
        (void)execvp(request->arguments[0], (char *const *)(uintptr_t)request->arguments);
    *has_started = false;
    cli_error(log, "cannot run %s: %s", request->arguments[0], strerror(errno));
    _exit(SCRIPT_NOT_RUN);
}

/* Runs the program until it ends or the client hangs up. Returns its exit code. The child sets
 * `has_started`, which must be shared memory. */
static uint8_t run(const struct script_request *request, int client, bool *has_started, FILE *log)
{
    struct launch_process program;
    struct launch_end end;

    if (!is_protected(request, log))
        return SCRIPT_NOT_RUN;
    const int result = launch_fork(&program);
    if (result == 0)
        become_program(request, has_started, log);
    if (result < 0)
        return SCRIPT_NOT_RUN;
    struct pollfd ends[] = {{.fd = program.pidfd, .events = POLLIN}, {.fd = client}};
    if (poll(ends, 2, -1) < 0 || ends[0].revents == 0) {
        launch_kill(&program); /* the child may not have its own process group yet */
        (void)kill(-program.pid, SIGKILL);
    }
    if (!launch_reap(&program, -1, &end))
        return SCRIPT_NOT_RUN;
    return (uint8_t)(end.code >= 0 ? end.code : EXIT_SIGNALED + end.signal);
}

/* Keeps the secrets in the program's arguments out of all that this process and its children log.
 */
static bool filter_log(const struct server *server, const struct script_request *request)
{
    char *secrets = arguments_list_secrets(
        request->arguments,
        script_is_check(&server->conf, request) ? ARGUMENTS_ALL : ARGUMENTS_URLS);

    if (secrets == nullptr)
        return CLI_FAIL(false, server->log, "out of memory");
    const int error = secrets[0] != '\0' ? relay_errors(secrets, request->user) : 0;

    free(secrets);
    return error == 0 || CLI_FAIL(false, server->log, "cannot run %s: %s", request->arguments[0],
                                  strerror(-error));
}

/* Handles one request in a child process. If the file has been edited, the daemon may be running
 * the old or the new version, so the commands of both are allowed. */
static void serve(struct server *server, int client)
{
    char bytes[SCRIPT_REQUEST_BYTES];
    struct script_request request;
    struct script_reply reply = {.code = SCRIPT_NOT_RUN};
    bool *has_started = mmap(nullptr, sizeof(*has_started), PROT_READ | PROT_WRITE,
                             MAP_SHARED | MAP_ANONYMOUS, -1, 0);

    (void)poll(&(struct pollfd){.fd = client, .events = POLLIN}, 1, REQUEST_WAIT_MS);
    const ssize_t length = recv(client, bytes, sizeof(bytes), MSG_DONTWAIT | MSG_TRUNC);
    if (length <= 0 || has_started == MAP_FAILED)
        return;
    const bool is_listed = script_decode(bytes, (size_t)length, &request) &&
                           (script_is_listed(&server->conf, &request) ||
                            (load(server) && script_is_listed(&server->conf, &request)));

    if (!is_listed)
        cli_error(server->log, "refused a command that %s does not list", server->path);
    else if (filter_log(server, &request))
        reply.code = run(&request, client, has_started, server->log);
    reply.has_started = *has_started;
    (void)send(client, &reply, sizeof(reply), MSG_NOSIGNAL);
}

static bool has_user(const struct conf *conf)
{
    for (unsigned i = 0; i < conf->check_count; i++)
        if (conf->checks[i].user.count > 0)
            return true;
    for (unsigned i = 0; i < conf->notify_count; i++)
        if (conf->notifies[i].user.count > 0)
            return true;
    return false;
}

static int accept_all(struct server *server)
{
    unsigned running = 0;

    for (;;) {
        const int client = accept4(STDIN_FILENO, nullptr, nullptr, SOCK_CLOEXEC);

        if (client < 0 && errno != EINTR && errno != ECONNABORTED)
            break;
        while (running > 0 && waitpid(-1, nullptr, running < REQUESTS_MAX ? WNOHANG : 0) > 0)
            running--;
        if (client < 0)
            continue;
        if (!has_user(&server->conf)) /* the service may start before any script is configured */
            (void)load(server);
        struct launch_process child;
        const int result = launch_fork(&child);
        if (result == 0) {
            (void)dup2(client, STDIN_FILENO); /* closes the listening socket */
            serve(server, client);
            _exit(0);
        }
        if (result > 0) {
            running++;
            (void)close(child.pidfd);
        }
        (void)close(client);
    }
    return CLI_FAIL(CLI_REFUSED, server->log, "cannot accept a request: %s", strerror(errno));
}

int scripts_command(const struct invocation *invocation)
{
    int is_listening = 0;
    socklen_t size = sizeof(is_listening);

    if (getsockopt(STDIN_FILENO, SOL_SOCKET, SO_ACCEPTCONN, &is_listening, &size) < 0 ||
        is_listening == 0)
        return CLI_FAIL(CLI_USAGE, invocation->streams.err,
                        "systemd starts this command; run '" SCRIPT_ENABLE "'");
    struct server *server = calloc(1, sizeof(*server));
    if (server == nullptr)
        return CLI_REFUSED;
    server->path = invocation->config != nullptr ? invocation->config : CONF_FILE_DEFAULT;
    server->log = invocation->streams.err;
    (void)load(server); /* on failure no command is allowed; each request retries the load */
    (void)fcntl(STDIN_FILENO, F_SETFL, 0); /* systemd passes a non-blocking socket */
    const int code = accept_all(server);
    free(server);
    return code;
}
