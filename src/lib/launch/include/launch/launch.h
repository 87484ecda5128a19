// SPDX-License-Identifier: MIT
/*
 * launch: starts, kills and collects processes. No other module calls fork() or
 * posix_spawn().
 */
#ifndef LAUNCH_LAUNCH_H
#define LAUNCH_LAUNCH_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

#define LAUNCH_FD_FIRST 3 /* where a program finds the first of its descriptors */
#define LAUNCH_FDS_MAX  12

struct launch_process {
    pid_t pid; /* 0: there is none, and `pidfd` means nothing */
    int pidfd;
};

/* Finds a program: libexec/NAME beside this one, or else where it is installed. */
void launch_find(const char *name, char *path, size_t size);

/* Finds and opens it, so that a later start runs this very file even if an upgrade has replaced it.
 * Returns the descriptor (close-on-exec), or -errno. */
int launch_open(const char *name, char *path, size_t size);

/* Returns a sentence if this host cannot supervise processes, or else NULL. */
const char *launch_obstacle(void);

/* Forks. Returns 0 in the child; 1 in the parent, and fills `ret`; or -errno. */
int launch_fork(struct launch_process *ret);

/* Closes every descriptor from LAUNCH_FD_FIRST on that is not in `fds`. */
void launch_close_others(const int *fds, size_t count);

/* Ignores the signals that a terminal or systemd sends to all processes of the daemon: the parent
 * alone decides what follows from them. */
void launch_ignore_signals(void);

struct launch_program {
    const char *name;
    const char *path;
    int file;       /* of launch_open(); -1: `path` is executed */
    const int *fds; /* become LAUNCH_FD_FIRST and the following; a negative one leaves a gap */
    size_t fd_count;
};

/* Executes the program, with almost no environment. Returns only with an error: -errno. */
int launch_exec(const struct launch_program *program);

/* Starts a helper program, found by PATH, with this process's environment. `stdio` has its standard
 * input, output and error, -1 for this process's own. The caller waits for it. Its pid, or -errno.
 */
pid_t launch_spawn(const char *const *arguments, const int stdio[static 3]);

/* Runs such a program to its end. 0: it has succeeded; 1: it has failed; -errno: it did not start.
 */
int launch_run(const char *const *arguments);

/* The memory of the command line and the environment, which ps(1) shows. */
struct launch_title {
    char *bytes;
    size_t size;
};

/* Finds that memory. To be called before the environment is changed. */
struct launch_title launch_find_title(int argc, char *argv[]);

/* Names a fork in ps(1). It has no arguments and no environment afterwards. */
void launch_set_title(struct launch_title title, const char *name);

/* Sends SIGKILL. */
void launch_kill(const struct launch_process *process);

struct launch_end {
    int code;   /* the exit code; -1: killed by `signal` */
    int signal; /* else 0 */
};

/* Waits at most `wait_ms` for the end of the process, and collects it. False: it still runs. */
bool launch_collect(struct launch_process *process, int wait_ms, struct launch_end *ret);

/* The same, but kills it after `patience_ms`. False: it hangs in the kernel, a disk perhaps. */
bool launch_stop(struct launch_process *process, int patience_ms, struct launch_end *ret);

#endif
