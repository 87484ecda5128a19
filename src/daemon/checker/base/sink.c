// SPDX-License-Identifier: MIT
#include "base/sink.h"

#include "launch/launch.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#define SINK_NAME "vipgossip-sink"

/* Runs in a fork of the checker, so it may call only async-signal-safe functions. Like the checker
 * it ignores SIGTERM, which lets a program print while systemd stops both. */
[[noreturn]] static void discard_input(void)
{
    char bytes[64 * 1024];

    while (read(STDIN_FILENO, bytes, sizeof(bytes)) > 0) {
    }
    _exit(0);
}

/* Gives up the checker's name, session and descriptors, and makes `fd` a blocking stdin. */
static void detach(int fd)
{
    (void)prctl(PR_SET_NAME, SINK_NAME);
    (void)strncpy(program_invocation_name, SINK_NAME, strlen(program_invocation_name));
    (void)setsid();
    (void)fcntl(fd, F_SETFL, 0);
    (void)dup2(fd, STDIN_FILENO);
    (void)close(STDOUT_FILENO);
    (void)close(STDERR_FILENO);
    launch_close_others(nullptr, 0);
}

/* Forks a second time, so that the sink is not the checker's child. Exits with 0 or an errno. */
[[noreturn]] static void fork_sink(int fd)
{
    struct launch_process sink;
    const int result = launch_fork(&sink);

    if (result == 0) {
        detach(fd);
        discard_input();
    }
    _exit(result < 0 ? -result : 0);
}

static bool has_writer(int fd)
{
    struct pollfd end = {.fd = fd};

    (void)poll(&end, 1, 0);
    return (end.revents & POLLHUP) == 0;
}

int sink_start(int fd)
{
    struct launch_process child;
    struct launch_end end;

    if (!has_writer(fd))
        return 0;
    const int result = launch_fork(&child);
    if (result == 0)
        fork_sink(fd);
    if (result < 0)
        return result;
    return launch_reap(&child, -1, &end) && end.code >= 0 ? -end.code : -ECHILD;
}
