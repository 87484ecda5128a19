// SPDX-License-Identifier: MIT
/*
 * reader: reads the configuration in a child process, because an open pipe or a hung disk may block
 * forever. A child that is stuck on a disk cannot even be killed, so it is left behind and reaped
 * later.
 */
#pragma once

#include "conf/conf.h"
#include "launch/launch.h"

#include <poll.h>
#include <stddef.h>
#include <stdint.h>

/* Long enough for any program that generates the configuration. A limit is needed because a named
 * pipe may never get a writer. */
#define READER_TIMEOUT_MS 10000

/* Reads `file`, or the environment if `file` is nullptr. `node` is the -n option or nullptr.
 * Returns 0, or -1 with the reason in `error`. */
int reader_read(const char *file, const char *node, struct conf *ret, struct conf_error *error);

struct reader_job {
    void (*work)(void *arg, void *report); /* runs in the child and fills the report */
    void *arg;                             /* need not outlive reader_begin() */
    void *report;                          /* `size` bytes, copied from the child; no pointers */
    size_t size;
    const char *input_name; /* names the input in error messages */
    int timeout_ms;
    bool closes_others; /* close inherited descriptors, in case the child hangs */
};

/* A job in progress. Zero it before the first use. */
struct reader {
    struct reader_job job;
    struct launch_process child;
    int fd; /* the pipe from the child; -1 once closed, even if the child is not reaped yet */
    size_t length;
    uint64_t end_ms;
};

enum reader_state {
    READER_FAILED = -1, /* the reason is in `error` */
    READER_WAITS,
    READER_DONE, /* the report is complete */
};

/* Runs a job to completion. Returns 0, or -1 with the reason in `error`. */
int reader_run(const struct reader_job *job, struct conf_error *error);

/* Starts a job. Returns 0, or -1 with the reason in `error`; fails while an earlier child is
 * stuck. */
int reader_begin(struct reader *reader, const struct reader_job *job, struct conf_error *error);
/* Kills the child of a job, if there is one. */
void reader_cancel(struct reader *reader);
/* These two return the descriptor and the timeout (-1 for none) to pass to poll(). */
struct pollfd reader_pollfd(const struct reader *reader);
int reader_wait_ms(const struct reader *reader);
/* Continues the job after polling. Kills a child that has timed out, which takes at most 500 ms. */
enum reader_state reader_step(struct reader *reader, struct conf_error *error);
