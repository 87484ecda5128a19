// SPDX-License-Identifier: MIT
/*
 * child: one supervised process, with its socket to the parent and its watchdog timer
 * (ipc/alive.h).
 */
#pragma once

#include "ipc/channel.h"
#include "ipc/loop.h"
#include "launch/reader.h"

struct child {
    const char *name; /* as in ps(1) and in the log */
    struct launch_process process;
    struct launch_process lingering; /* a killed predecessor that is stuck in the kernel */
    int fd;                          /* this end of the socketpair; -1 if closed */
    int alive_fd;
    unsigned overdue;  /* consecutive checks that found the watchdog timer expired */
    uint64_t check_ns; /* time of the next check, if the child is overdue or killed */
    bool is_killed;
    struct launch_end end; /* how the last process exited */
    uint64_t started_ns;
    uint64_t restart_ns; /* the earliest time for a restart */
    uint64_t pause_ns;   /* the last back-off delay, or 0 */
};

/* The descriptors that a child inherits besides its socket and timer. Negative ones are ignored. */
struct child_fds {
    int fds[LAUNCH_FDS_MAX];
    size_t count;
};

/* Returns 0 or -errno. */
[[nodiscard]] int child_init(struct child *child, const char *name);

bool child_is_running(const struct child *child);

/* Forks. Returns 0 in the child, where `child->fd` is the other end, and 1 in the parent. Logs a
 * failure and returns -1. Pass nullptr for `inherited` if the child will execute a program. */
int child_fork(struct child *child, const struct child_fds *inherited);

/* Waits for the child's first message. Returns false, with the child stopped, if no valid one
 * arrives. */
bool child_await(struct child *child, enum ipc_direction direction, void *ret, size_t size);

void child_watch(const struct child *child, struct loop *loop);
void child_watch_reader(const struct reader *reader, struct loop *loop);

/* Checks the child after loop_wait(). Returns true if it has just exited; see `child->end`. */
bool child_update(struct child *child, const struct loop *loop);

void child_kill(struct child *child);

/* Returns true if a signal has ended the child, other than the SIGKILL that the parent sends. */
bool child_has_crashed(const struct child *child);

/* Waits up to `timeout_ns` for the child to exit. Logs a crash. */
void child_wait(struct child *child, uint64_t timeout_ns);

/* Like child_wait(), but then kills the child and closes its socket. */
void child_stop(struct child *child, uint64_t timeout_ns);

/* Schedules the restart with a delay that doubles from 1 s to 30 s. Returns the delay. */
uint64_t child_back_off(struct child *child);

/* Writes a phrase such as "exited with code 1" to `text`, and returns `text`. */
const char *child_describe_end(const struct child *child, char *text, size_t size);
