// SPDX-License-Identifier: MIT
/*
 * The start of the steward, and its own process. What it reads it reads in a child, for a disk may
 * hang.
 */
#include "steward/steward.h"

#include "host/clock.h"
#include "host/place.h"
#include "host/reader.h"
#include "launch/launch.h"
#include "steward/writer.h"
#include "supervisor.h"

#include "conf/key.h"
#include "log/log.h"
#include "sandbox/sandbox.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/pidfd.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

/* What the supervisor and its checker need to end, beside the hook. */
#define SLACK_NS NS_PER_S

/* Three socketpairs, the keeper's end first. */
struct ends {
    int orders[2];
    int texts[2]; /* for the writer */
    int stops[2]; /* for the supervisor */
};

struct work {
    const struct steward_begin *begin;
    char checker_path[4200];
    int checker_file; /* opened at the start; or -errno */
    int fd;
    int stops_fd;
    struct supervisor supervisor;
    bool replaces;                   /* the supervisor retires, and the next one has other rights */
    struct ipc_checker_setup *setup; /* for the checker, as it was taken last */
    struct writer writer;
    struct reader reader;
    struct steward_report *report; /* the last one, without keys */
};

static int find_places(struct ipc_setup *setup)
{
    struct place_interfaces interfaces;
    const int self = place_find_self(&setup->conf);

    if (self < 0 || place_find_interfaces(&setup->conf, self, &interfaces) < 0)
        return -1;
    conf_set_self(&setup->conf, self);
    setup->self = (uint8_t)self;
    memcpy(setup->interfaces, interfaces.names, sizeof(setup->interfaces));
    return 0;
}

/* In the child that reads: while it hangs it must not keep these open, or nobody would see the end
 * of this process. */
static void close_own(const struct work *work)
{
    (void)close(work->fd);
    (void)close(work->writer.fd);
    (void)close(work->stops_fd);
    if (work->supervisor.pid != 0)
        (void)close(work->supervisor.control_fd);
}

/* In the child: everything that the daemon does with its files at start. */
static void read_all(void *arg, void *ret)
{
    const struct work *work = arg;
    const struct steward_begin *begin = work->begin;
    struct steward_report *report = ret;
    struct ipc_setup *setup = &report->setup;

    close_own(work);
    *report = (struct steward_report){.result = -1};
    setup->magic = IPC_SETUP_MAGIC;
    setup->build = ipc_build();
    setup->verbose = begin->setup->verbose;
    if (conf_read_file(begin->file, begin->setup->conf.self_name, &setup->conf, &report->error) < 0)
        return;
    log_keep_errors(report->error.text, sizeof(report->error.text));
    if (find_places(setup) < 0)
        return;
    report->result = conf_keys_read(&setup->conf, &setup->keys, &report->error);
}

static int send_all(int fd, const void *bytes, size_t length)
{
    const char *next = bytes;

    while (length > 0) {
        const ssize_t sent = send(fd, next, length, MSG_NOSIGNAL);

        if (sent < 0 && errno != EINTR)
            return -errno;
        if (sent > 0) {
            next += sent;
            length -= (size_t)sent;
        }
    }
    return 0;
}

/* 0 or -errno: the keeper has ended. */
static int tell(struct work *work)
{
    const int result = send_all(work->fd, work->report, sizeof(*work->report));

    explicit_bzero(&work->report->setup.keys, sizeof(work->report->setup.keys));
    return result;
}

static int tell_failure(struct work *work, const struct conf_error *error)
{
    *work->report = (struct steward_report){.result = -1, .error = *error};
    return tell(work);
}

/* The child reads; the report is sent when it is done, and this process serves others meanwhile. */
static int begin_reading(struct work *work)
{
    const struct reader_job job = {.work = read_all,
                                   .arg = work,
                                   .report = work->report,
                                   .size = sizeof(*work->report),
                                   .what = work->begin->file,
                                   .patience_ms = READER_PATIENCE_MS};
    struct conf_error error;

    work->report->result = -1;
    return reader_begin(&work->reader, &job, &error) < 0 ? tell_failure(work, &error) : 0;
}

static int go_on_reading(struct work *work)
{
    struct conf_error error;

    switch (reader_serve(&work->reader, &error)) {
    case READER_FAILED:
        return tell_failure(work, &error);
    case READER_DONE:
        return tell(work);
    case READER_WAITS:
        break;
    }
    return 0;
}

static void keep_setup(struct work *work, const struct ipc_setup *from, uint32_t generation)
{
    work->setup->magic = IPC_CHECKER_MAGIC;
    work->setup->build = ipc_build();
    work->setup->self = from->self;
    work->setup->verbose = from->verbose;
    work->setup->generation = generation;
    work->setup->conf = from->conf;
}

static int start_checker(struct work *work)
{
    const struct supervisor_begin begin = {.setup = work->setup,
                                           .user = &work->begin->user,
                                           .path = work->checker_path,
                                           .file = work->checker_file,
                                           .checker_fd = work->begin->checker_fd,
                                           .stops_fd = work->stops_fd};

    return supervisor_start(&begin, &work->supervisor);
}

/* The running checker goes on with it, unless it needs other rights. If a new one cannot be
 * started, the log says so and the former results stay valid. */
static void take(struct work *work, uint32_t generation)
{
    const struct conf *next = &work->report->setup.conf;
    const bool fits = supervisor_fits(&work->begin->user, &work->setup->conf, next);

    keep_setup(work, &work->report->setup, generation);
    if (work->replaces)
        return; /* the next checker begins with it */
    if (work->supervisor.pid == 0) {
        if (conf_needs_checker(next))
            (void)start_checker(work);
    } else if (fits) {
        supervisor_tell(&work->supervisor, work->setup);
    } else {
        supervisor_retire(&work->supervisor);
        work->replaces = true;
    }
}

/* The supervisor has ended. False: with the engine. The next one is started even if there are no
 * checks and no hook any more: the engine may have news for the former hook under way. */
static bool replace_checker(struct work *work)
{
    const bool replaces = work->replaces;

    supervisor_collect(&work->supervisor);
    work->replaces = false;
    if (replaces)
        (void)start_checker(work);
    return replaces;
}

/* The next checker begins with it, too. */
static void take_held(struct work *work, const struct steward_request *request)
{
    memcpy(work->setup->held, request->held, sizeof(work->setup->held));
    work->setup->knows_held = request->generation != 0;
    work->setup->serial = request->serial;
    if (work->supervisor.pid != 0 && !work->replaces)
        supervisor_tell(&work->supervisor, work->setup);
}

/* One order. False: the keeper has ended. */
static bool obey(struct work *work)
{
    struct steward_request request;

    if (recv(work->fd, &request, sizeof(request), MSG_WAITALL) != (ssize_t)sizeof(request))
        return false;
    if (request.order == STEWARD_READ)
        return begin_reading(work) == 0;
    if (request.order == STEWARD_TAKE && work->report->result == 0)
        take(work, request.generation);
    if (request.order == STEWARD_HELD)
        take_held(work, &request);
    return true;
}

enum source {
    SOURCE_KEEPER,
    SOURCE_CHECKER,
    SOURCE_WRITER,
    SOURCE_READER,
    SOURCE_COUNT,
};

/* Returns when the keeper, or the checker for good, has ended. */
static void serve(struct work *work)
{
    bool goes_on = true;

    while (goes_on) {
        struct pollfd sources[SOURCE_COUNT] = {
            [SOURCE_KEEPER] = {.fd = work->fd, .events = POLLIN},
            [SOURCE_CHECKER] = {.fd = work->supervisor.pid != 0 ? work->supervisor.pidfd : -1,
                                .events = POLLIN},
            [SOURCE_WRITER] = writer_source(&work->writer),
            [SOURCE_READER] = reader_source(&work->reader)};

        if (poll(sources, SOURCE_COUNT, reader_wait_ms(&work->reader)) < 0)
            continue;
        /* First: the last message of a keeper that has ended may be a text to write. */
        if (sources[SOURCE_WRITER].revents != 0)
            writer_serve(&work->writer);
        goes_on = go_on_reading(work) == 0;
        if (goes_on && sources[SOURCE_KEEPER].revents != 0)
            goes_on = obey(work);
        else if (sources[SOURCE_CHECKER].revents != 0)
            goes_on = replace_checker(work);
    }
}

static void close_others(const struct work *work)
{
    for (int fd = LAUNCH_FD_FIRST; fd < LAUNCH_FDS_OPEN_MAX; fd++)
        if (fd != work->fd && fd != work->begin->checker_fd && fd != work->writer.fd &&
            fd != work->writer.directory && fd != work->stops_fd)
            (void)close(fd);
}

/* A checker that retires leaves the waiting events of the hook to the next one. */
static void stop_checker(struct work *work)
{
    const uint64_t patience_ns = work->setup->conf.hook_timeout_ns + SLACK_NS;

    supervisor_stop(&work->supervisor, patience_ns);
    if (work->replaces && start_checker(work) == 0)
        supervisor_stop(&work->supervisor, patience_ns);
}

static _Noreturn void steward_main(const struct steward_begin *begin, const struct ends *ends)
{
    const pid_t keeper = getppid();
    struct work work = {.begin = begin,
                        .fd = ends->orders[1],
                        .stops_fd = ends->stops[1],
                        .writer = {.fd = ends->texts[1], .directory = begin->drain_directory}};
    int error;

    (void)prctl(PR_SET_NAME, "vipgossip-files");
    close_others(&work);
    work.checker_file = launch_open(LAUNCH_CHECKER, work.checker_path, sizeof(work.checker_path));
    launch_leave_signals();
    sandbox_hide();
    work.report = calloc(1, sizeof(*work.report));
    work.setup = calloc(1, sizeof(*work.setup));
    error =
        work.report == NULL || work.setup == NULL ? -ENOMEM : privilege_drop_steward(&begin->user);
    if (error == 0)
        error = launch_die_with(keeper);
    if (error < 0) {
        log_error("cannot give up what the reader of the configuration must not have: %s",
                  strerror(-error));
        _exit(1);
    }
    work.report->result = -1;
    (void)sandbox_lock_secret(&work.report->setup.keys, sizeof(work.report->setup.keys));
    keep_setup(&work, begin->setup, 0);
    if ((conf_needs_checker(&work.setup->conf) && start_checker(&work) < 0) ||
        send_all(work.fd, "", 1) < 0)
        _exit(1);
    serve(&work);
    writer_stop(&work.writer, (int)(SLACK_NS / NS_PER_MS));
    stop_checker(&work);
    _exit(0);
}

/* The new process sends a byte once it and the checker run. */
static int wait_for_start(const struct steward *steward)
{
    char ready = 0;
    ssize_t length;

    do {
        length = read(steward->fd, &ready, 1);
    } while (length < 0 && errno == EINTR);
    return length == 1 ? 0 : -1; /* it has said why */
}

static void close_pair(const int fds[2])
{
    for (unsigned i = 0; i < 2; i++)
        if (fds[i] >= 0)
            (void)close(fds[i]);
}

static int start_with(const struct steward_begin *begin, struct ends *ends, struct steward *ret)
{
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends->orders) < 0 ||
        socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends->texts) < 0 ||
        socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends->stops) < 0)
        return -errno;
    ret->pid = fork();
    if (ret->pid == 0)
        steward_main(begin, ends);
    if (ret->pid < 0)
        return -errno;
    ret->pidfd = pidfd_open(ret->pid, 0);
    if (ret->pidfd < 0)
        return -errno;
    ret->fd = ends->orders[0];
    ret->texts_fd = ends->texts[0];
    ret->stops_fd = ends->stops[0];
    ends->orders[0] = ends->texts[0] = ends->stops[0] = -1;
    return 0;
}

int steward_start(const struct steward_begin *begin, struct steward *ret)
{
    struct ends ends = {{-1, -1}, {-1, -1}, {-1, -1}};
    const int error = start_with(begin, &ends, ret);

    /* These ends belong to the steward. It ends when the other ends are closed. */
    close_pair(ends.orders);
    close_pair(ends.texts);
    close_pair(ends.stops);
    if (error < 0) {
        log_error("cannot start the process that reads the configuration: %s", strerror(-error));
        ret->pid = 0;
        return -1;
    }
    if (wait_for_start(ret) == 0)
        return 0;
    steward_stop(ret, 0);
    return -1;
}
