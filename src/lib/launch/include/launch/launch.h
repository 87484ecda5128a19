// SPDX-License-Identifier: MIT
/* launch: starts, kills and reaps processes. No other module calls fork() or posix_spawn(). */
#pragma once

#include <stddef.h>
#include <sys/types.h>

#define LAUNCH_FD_FIRST 3 /* the first descriptor that a program is given */
#define LAUNCH_FDS_MAX  14

struct launch_process {
    pid_t pid; /* 0 if there is no process; then `pidfd` is not valid */
    int pidfd;
};

/* Finds a helper program in the libexec directory relative to the running executable, or else at
 * its installed path. */
void launch_find(const char *name, char *path, size_t size);

/* Finds and opens a program, so that later starts run the same file even after an upgrade. Returns
 * the descriptor (close-on-exec) or -errno. */
[[nodiscard]] int launch_open(const char *name, char *path, size_t size);

/* Returns the reason why this host cannot supervise processes, or nullptr if it can. */
const char *launch_obstacle(void);

/* Forks. Returns 0 in the child, 1 in the parent after filling in `ret`, or -errno. */
[[nodiscard]] int launch_fork(struct launch_process *ret);

/* Closes every descriptor from LAUNCH_FD_FIRST upwards that is not in `fds`. */
void launch_close_others(const int *fds, size_t count);

/* Ignores the signals that a terminal or systemd sends to all of the daemon's processes. Only the
 * parent acts on them. */
void launch_ignore_signals(void);

struct launch_program {
    const char *name;
    const char *path;
    int file;       /* from launch_open(), or -1 to execute `path` */
    const int *fds; /* renumbered from LAUNCH_FD_FIRST; a negative one leaves a gap */
    size_t fd_count;
    bool carries_variables; /* see launch/carried.h */
};

/* Executes the program with a minimal environment. Returns only on failure, with -errno. */
[[nodiscard]] int launch_exec(const struct launch_program *program);

/* Starts a program from PATH with this process's environment. An entry of -1 in `stdio` inherits
 * that stream. Returns the pid, which the caller must wait for, or -errno. */
pid_t launch_spawn(const char *const *arguments, const int stdio[static 3]);

/* Runs a program from PATH. Returns 0 if it succeeded, 1 if it failed, or -errno if it did not
 * start. */
[[nodiscard]] int launch_run(const char *const *arguments);

/* The memory that holds the command line and the environment, which ps(1) shows. */
struct launch_title {
    char *bytes;
    size_t size;
};

/* Must be called before the environment is changed. */
struct launch_title launch_find_title(int argc, char *argv[]);

/* Sets the name that ps(1) shows for a forked child. This erases the child's arguments and
 * environment. */
void launch_set_title(struct launch_title title, const char *name);

/* Sends SIGKILL. */
void launch_kill(const struct launch_process *process);

struct launch_end {
    int code; /* the exit code, or -1 if killed by `signal` */
    int signal;
};

/* Waits up to `wait_ms` for the process to exit, and reaps it. Returns false if it is still
 * running. */
bool launch_reap(struct launch_process *process, int wait_ms, struct launch_end *ret);

/* Like launch_reap(), but kills the process after `timeout_ms`. Returns false if it is stuck in
 * the kernel, for example on a hung disk. */
bool launch_stop(struct launch_process *process, int timeout_ms, struct launch_end *ret);
