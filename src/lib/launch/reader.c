// SPDX-License-Identifier: MIT
#include "launch/reader.h"

#include "common/clock.h"
#include "common/fd.h"
#include "common/span.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

/* The result that the child sends through the pipe. */
struct report {
    int result;
    struct conf conf;
    struct conf_error error;
};

static void write_report(int fd, const struct reader_job *job)
{
    const char *next = job->report;
    size_t left = job->size;

    while (left > 0) {
        const ssize_t written = write(fd, next, left);

        if (written < 0 && errno != EINTR)
            return;
        if (written > 0) {
            next += written;
            left -= (size_t)written;
        }
    }
}

/* The child dies with its parent, because it could otherwise block on a pipe forever. */
[[noreturn]] static void child_main(int fd, const struct reader_job *job, pid_t parent)
{
    if (prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0) < 0 || getppid() != parent)
        _exit(1);
    if (job->closes_others)
        launch_close_others(&fd, 1);
    job->work(job->arg, job->report);
    write_report(fd, job);
    _exit(0);
}

/* Explains why the child exited without a report. */
static void explain_exit(const struct launch_end *end, const struct reader_job *job,
                         struct conf_error *error)
{
    const bool exited = end->code >= 0;

    if (end->signal == SIGKILL)
        (void)conf_error_set(
            error,
            "%s: reading timed out after %g s; the disk is unresponsive, or the file is "
            "a pipe that is still open for writing",
            job->input_name, job->timeout_ms / 1000.0);
    else
        (void)conf_error_set(
            error,
            "%s: the process reading it failed unexpectedly (%s %d); this is a bug in vipgossip",
            job->input_name, exited ? "exit code" : "signal", exited ? end->code : end->signal);
}

/* Kills and reaps a child that has timed out, or reaps one that has exited without a report. */
static enum reader_state give_up(struct reader *reader, bool is_late, struct conf_error *error)
{
    struct launch_end end;
    const bool ended = launch_stop(&reader->child, is_late ? 0 : KILLED_WAIT_MS, &end);

    fd_close(&reader->fd);
    if (ended)
        explain_exit(&end, &reader->job, error);
    else
        (void)conf_error_set(
            error,
            "%s: reading timed out after %g s, and the reader cannot be killed; the "
            "disk is unresponsive",
            reader->job.input_name, reader->job.timeout_ms / 1000.0);
    return READER_FAILED;
}

struct pollfd reader_pollfd(const struct reader *reader)
{
    const int fd = reader->child.pid == 0 ? -1 : reader->fd < 0 ? reader->child.pidfd : reader->fd;

    return (struct pollfd){.fd = fd, .events = POLLIN};
}

int reader_wait_ms(const struct reader *reader)
{
    const uint64_t now = (uint64_t)clock_now_ms();

    if (reader->child.pid == 0 || reader->fd < 0)
        return -1;
    return now < reader->end_ms ? (int)(reader->end_ms - now) : 0;
}

enum reader_state reader_step(struct reader *reader, struct conf_error *error)
{
    const struct reader_job *job = &reader->job;
    struct pollfd source = reader_pollfd(reader);
    struct launch_end end;

    if (reader->child.pid == 0 || reader->fd < 0) {
        if (reader->child.pid != 0)
            (void)launch_reap(&reader->child, 0, &end);
        return READER_WAITS;
    }
    if (poll(&source, 1, 0) != 1)
        return reader_wait_ms(reader) > 0 ? READER_WAITS : give_up(reader, true, error);
    const ssize_t length =
        read(reader->fd, (char *)job->report + reader->length, job->size - reader->length);
    if (length < 0 && errno == EINTR)
        return READER_WAITS;
    if (length <= 0)
        return give_up(reader, false, error);
    reader->length += (size_t)length;
    if (reader->length < job->size)
        return READER_WAITS;
    (void)launch_reap(&reader->child, KILLED_WAIT_MS, &end);
    fd_close(&reader->fd);
    return READER_DONE;
}

void reader_cancel(struct reader *reader)
{
    struct launch_end end;

    if (reader->child.pid == 0)
        return;
    (void)launch_stop(&reader->child, 0, &end);
    fd_close(&reader->fd);
}

int reader_begin(struct reader *reader, const struct reader_job *job, struct conf_error *error)
{
    const pid_t self = getpid();
    struct launch_end end;
    int ends[2];

    if (reader->child.pid != 0 && !launch_reap(&reader->child, 0, &end))
        return conf_error_set(error, "%s: an earlier read is still stuck; the disk is unresponsive",
                              job->input_name);
    if (pipe2(ends, O_CLOEXEC) < 0)
        return conf_error_set(error, "cannot create a pipe: %s", strerror(errno));
    *reader = (struct reader){
        .job = *job, .fd = ends[0], .end_ms = (uint64_t)clock_now_ms() + (uint64_t)job->timeout_ms};
    const int result = launch_fork(&reader->child);
    if (result == 0)
        child_main(ends[1], &reader->job, self);
    (void)close(ends[1]);
    if (result > 0)
        return 0;
    if (launch_obstacle() != nullptr)
        (void)conf_error_set(error, "%s", launch_obstacle());
    else
        (void)conf_error_set(error, "%s: cannot start a process to read it: %s", job->input_name,
                             strerror(-result));
    fd_close(&reader->fd);
    return -1;
}

int reader_run(const struct reader_job *job, struct conf_error *error)
{
    struct reader reader = {.length = 0};
    enum reader_state state = READER_WAITS;

    if (reader_begin(&reader, job, error) < 0)
        return -1;
    while (state == READER_WAITS) {
        struct pollfd source = reader_pollfd(&reader);

        (void)poll(&source, 1, reader_wait_ms(&reader));
        state = reader_step(&reader, error);
    }
    return state == READER_DONE ? 0 : -1;
}

struct source {
    const char *file; /* nullptr for the environment */
    const char *node;
};

static void read_source(void *arg, void *ret)
{
    const struct source *source = arg;
    struct report *report = ret;

    report->result = source->file != nullptr
                         ? conf_read_file(source->file, source->node, &report->conf, &report->error)
                         : conf_read_environment(source->node, &report->conf, &report->error);
}

int reader_read(const char *file, const char *node, struct conf *ret, struct conf_error *error)
{
    struct report *report = calloc(1, sizeof(*report));
    struct source source = {file, node};
    const struct reader_job job = {.work = read_source,
                                   .arg = &source,
                                   .report = report,
                                   .size = sizeof(*report),
                                   .input_name = file != nullptr ? file : "the environment",
                                   .timeout_ms = READER_TIMEOUT_MS};

    if (report == nullptr)
        return conf_error_set(error, "out of memory");
    int result = reader_run(&job, error);
    if (result == 0) {
        result = report->result;
        if (result == 0)
            *ret = report->conf;
        else
            *error = report->error;
    }
    explicit_bzero(report, sizeof(*report)); /* it may contain VIPGOSSIP_KEY */
    free(report);
    return result;
}
