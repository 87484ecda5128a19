// SPDX-License-Identifier: MIT
/*
 * child: one supervised process. Each has a socketpair with the parent and a timer that shows that
 * its loop runs (ipc/alive.h). The parent sleeps until a child ends or its timer expires.
 */
#ifndef PARENT_CHILD_H
#define PARENT_CHILD_H

#include "ipc/channel.h"
#include "ipc/loop.h"
#include "launch/reader.h"

struct child {
    const char *name; /* as in ps(1) and in the log */
    struct launch_process process;
    struct launch_process lingering; /* a predecessor that was killed and hangs in the kernel */
    int fd;                          /* this process's end of the socketpair; -1: closed */
    int alive_fd;
    unsigned overdue; /* looks in a row at which the timer was expired */
    uint64_t look_ns; /* the next look, while it is overdue or killed */
    bool is_killed;
    struct launch_end end; /* of the last process */
    uint64_t started_ns;
    uint64_t restart_ns; /* no process is started before */
    uint64_t pause_ns;   /* before the last restart; 0: there was none */
};

/* Descriptors that a child inherits beside its socket and its timer; a negative one is none. */
struct child_fds {
    int fds[LAUNCH_FDS_MAX];
    size_t count;
};

/* 0 or -errno. */
int child_init(struct child *child, const char *name);

bool child_runs(const struct child *child);

/* Forks. Returns 0 in the child, where `child->fd` is the other end; 1 in the parent; or -1 with
 * the reason in the log. With `inherited` NULL the child closes nothing: it executes a program. */
int child_fork(struct child *child, const struct child_fds *inherited);

/* Waits for the child's first message. Returns false, with the child stopped, if no valid one
 * arrives. */
bool child_await(struct child *child, enum ipc_direction direction, void *ret, size_t size);

void child_watch(const struct child *child, struct loop *loop);
void child_watch_reader(const struct reader *reader, struct loop *loop);

/* Checks the child after loop_wait(). Returns true if it has just exited; see `child->end`. */
bool child_update(struct child *child, const struct loop *loop);

void child_close_socket(struct child *child);
void child_kill(struct child *child);

/* Waits at most `patience_ns` for the child's end, then kills it. */
void child_stop(struct child *child, uint64_t patience_ns);

/* Sets the time of the restart: after 1 s, then twice that, up to 30 s. Returns the pause. */
uint64_t child_back_off(struct child *child);

/* "exited with code 1", "was killed by signal 9 (Killed)". Returns `text`. */
const char *child_describe_end(const struct child *child, char *text, size_t size);

#endif
