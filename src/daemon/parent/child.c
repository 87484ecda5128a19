// SPDX-License-Identifier: MIT
#include "child.h"

#include "common/clock.h"
#include "common/fd.h"
#include "ipc/alive.h"
#include "log/log.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

/* Interval between checks of an unresponsive child. Checks are counted instead of seconds, so that
 * suspending the host does not make a child look frozen. */
#define CHECK_NS NS_PER_S

#define PAUSE_FIRST_NS NS_PER_S
#define PAUSE_MAX_NS   (30 * NS_PER_S)
#define STABLE_RUN_NS  (60 * NS_PER_S) /* running this long resets the restart delay */

int child_init(struct child *child, const char *name)
{
    *child = (struct child){.name = name, .fd = -1, .alive_fd = ipc_alive_open()};
    return child->alive_fd < 0 ? child->alive_fd : 0;
}

bool child_is_running(const struct child *child)
{
    return child->process.pid != 0;
}

static void begin_as_child(const struct child *child, const struct child_fds *inherited)
{
    int fds[LAUNCH_FDS_MAX + 2] = {child->fd, child->alive_fd};

    launch_ignore_signals();
    if (inherited == nullptr)
        return;
    memcpy(fds + 2, inherited->fds, inherited->count * sizeof(fds[0]));
    launch_close_others(fds, 2 + inherited->count);
}

int child_fork(struct child *child, const struct child_fds *inherited)
{
    int ends[2] = {-1, -1};

    child->started_ns = clock_now_ns();
    child->overdue = 0;
    child->is_killed = false;
    ipc_alive_reset(child->alive_fd, IPC_ALIVE_IDLE_S);
    const int result = socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) < 0
                           ? -errno
                           : launch_fork(&child->process);
    child->fd = ends[result == 0 ? 1 : 0];
    if (result == 0) {
        begin_as_child(child, inherited);
        return 0;
    }
    fd_close(&ends[1]);
    if (result > 0)
        return 1;
    fd_close(&child->fd);
    log_error("cannot start %s: %s", child->name, strerror(-result));
    return -1;
}

bool child_await(struct child *child, enum ipc_direction direction, void *ret, size_t size)
{
    ipc_await(child->fd);
    if (ipc_receive(child->fd, direction, ret, size) > 0)
        return true;
    child_stop(child, NS_PER_S);
    return false;
}

/* An expired timer stays readable, so an overdue child is checked once a second instead. */
static bool is_polled(const struct child *child)
{
    return child->overdue > 0 || child->is_killed;
}

void child_watch(const struct child *child, struct loop *loop)
{
    loop_watch(loop, child->fd, POLLIN);
    if (!child_is_running(child))
        return;
    loop_watch(loop, child->process.pidfd, POLLIN);
    if (is_polled(child))
        loop_wake_at(loop, child->check_ns);
    else
        loop_watch(loop, child->alive_fd, POLLIN);
}

void child_watch_reader(const struct reader *reader, struct loop *loop)
{
    const int wait_ms = reader_wait_ms(reader);

    loop_watch(loop, reader_pollfd(reader).fd, POLLIN);
    if (wait_ms >= 0)
        loop_wake_at(loop, loop->now_ns + (uint64_t)wait_ms * NS_PER_MS);
}

/* Stops waiting for a killed process that does not exit. At most one such process is abandoned per
 * child, so that they cannot pile up while a disk hangs. */
static bool abandon_process(struct child *child)
{
    struct launch_end end;

    if (child->lingering.pid != 0 && !launch_reap(&child->lingering, 0, &end))
        return false;
    log_warning("%s was killed but has not exited: it is stuck in the kernel", child->name);
    child->lingering = child->process;
    child->process.pid = 0;
    child->end = (struct launch_end){.code = -1, .signal = SIGKILL};
    return true;
}

bool child_update(struct child *child, const struct loop *loop)
{
    const uint64_t now_ns = clock_now_ns();
    const bool expired = loop_events(loop, child->alive_fd) != 0;

    if (!child_is_running(child))
        return false;
    bool has_ended = loop_events(loop, child->process.pidfd) != 0 &&
                     launch_reap(&child->process, 0, &child->end);
    if (!has_ended && (expired || (is_polled(child) && now_ns >= child->check_ns))) {
        child->check_ns = now_ns + CHECK_NS;
        child->overdue = ipc_alive_check(child->alive_fd) ? 0 : child->overdue + 1;
        has_ended = child->is_killed && !expired && abandon_process(child);
    }
    if (has_ended)
        fd_close(&child->fd);
    return has_ended;
}

void child_kill(struct child *child)
{
    launch_kill(&child->process);
    child->is_killed = true;
    child->check_ns = clock_now_ns() + CHECK_NS;
}

bool child_has_crashed(const struct child *child)
{
    return !child_is_running(child) && child->end.code < 0 && child->end.signal != SIGKILL;
}

static void log_crash(const struct child *child)
{
    char text[128];

    if (child_has_crashed(child))
        log_error("%s %s", child->name, child_describe_end(child, text, sizeof(text)));
}

void child_wait(struct child *child, uint64_t timeout_ns)
{
    if (child_is_running(child) &&
        launch_reap(&child->process, (int)(timeout_ns / NS_PER_MS), &child->end))
        log_crash(child);
}

void child_stop(struct child *child, uint64_t timeout_ns)
{
    if (child_is_running(child)) {
        if (launch_stop(&child->process, (int)(timeout_ns / NS_PER_MS), &child->end))
            log_crash(child);
        else
            (void)abandon_process(child);
    }
    fd_close(&child->fd);
}

uint64_t child_back_off(struct child *child)
{
    const uint64_t now_ns = clock_now_ns();

    if (child->pause_ns == 0 || now_ns - child->started_ns >= STABLE_RUN_NS)
        child->pause_ns = PAUSE_FIRST_NS;
    else
        child->pause_ns = span_min(2 * child->pause_ns, PAUSE_MAX_NS);
    child->restart_ns = now_ns + child->pause_ns;
    return child->pause_ns;
}

const char *child_describe_end(const struct child *child, char *text, size_t size)
{
    const int signal = child->end.signal;

    if (child->end.code >= 0)
        (void)snprintf(text, size, "exited with code %d", child->end.code);
    else
        (void)snprintf(text, size, "was killed by signal %d (%s)%s", signal, strsignal(signal),
                       signal == SIGSYS ? ": a forbidden system call, named earlier in the log"
                                        : "");
    return text;
}
