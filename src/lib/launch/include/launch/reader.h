// SPDX-License-Identifier: MIT
/*
 * reader: reads the configuration in a child process, because a pipe that is never closed or a disk
 * that does not answer may block it for ever. A child that hangs in a disk cannot even be killed:
 * it is left behind, and collected when it has ended.
 */
#ifndef LAUNCH_READER_H
#define LAUNCH_READER_H

#include "conf/conf.h"
#include "launch/launch.h"

#include <poll.h>
#include <stddef.h>
#include <stdint.h>

/* No writer of a configuration takes that long; a named pipe may have no writer at all. */
#define READER_PATIENCE_MS 10000

/*
 * Reads `file`, or the environment if `file` is NULL. `node` is -n and may be NULL. 0, or -1 and
 * the reason in `error`.
 */
int reader_read(const char *file, const char *node, struct conf *ret, struct conf_error *error);

struct reader_job {
    void (*work)(void *arg, void *report); /* runs in the child and fills the report */
    void *arg;                             /* need not outlive reader_begin() */
    void *report; /* `size` bytes without a pointer; both processes are the same program */
    size_t size;
    const char *what; /* is read: a name for people */
    int patience_ms;
    bool closes_others; /* the child inherits no descriptor: if it hangs, it holds none open */
};

/* A job under way; all 0 before the first one. */
struct reader {
    struct reader_job job;
    struct launch_process child;
    int fd; /* where its report comes from, -1: it was killed, and has not ended */
    size_t length;
    uint64_t end_ms;
};

enum reader_state {
    READER_FAILED = -1, /* there is no report, and `error` says why */
    READER_WAITS,
    READER_DONE, /* the report is complete */
};

/* Runs a job to its end. 0, or -1 and the reason in `error`. */
int reader_run(const struct reader_job *job, struct conf_error *error);

/* Begins a job. 0, or -1 and why not in `error`: also while a child of before has not ended. */
int reader_begin(struct reader *reader, const struct reader_job *job, struct conf_error *error);
/* Kills the child of a job, if there is one. */
void reader_cancel(struct reader *reader);
/* What to wait for, and for how long at most; -1: for ever. */
struct pollfd reader_source(const struct reader *reader);
int reader_wait_ms(const struct reader *reader);
/* Goes on with it, after that wait. A child whose time is over is killed; that takes 500 ms at
 * most, whether it ends or not. */
enum reader_state reader_step(struct reader *reader, struct conf_error *error);

#endif
