// SPDX-License-Identifier: MIT
#include "steward/recorder.h"

#include "launch/launch.h"

#include "ipc/archive.h"
#include "ipc/checker.h"
#include "log/log.h"
#include "sandbox/sandbox.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <seccomp.h>
#include <string.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define BATCH_MAX 32
/* After each batch: a node that flaps, or an engine gone mad, wears no disk out. The socket and
 * then the engine keep what comes meanwhile. */
#define REST_MS 50
/* While the disk is full. */
#define SLOW_MS 1000

static const struct sandbox_call calls[] = {
    {SCMP_SYS(recv), {{0}}},      {SCMP_SYS(recvfrom), {{0}}}, {SCMP_SYS(send), {{0}}},
    {SCMP_SYS(sendto), {{0}}},    {SCMP_SYS(pread64), {{0}}},  {SCMP_SYS(pwrite64), {{0}}},
    {SCMP_SYS(fdatasync), {{0}}},
};

/* The file, or -errno. */
static int open_file(int directory)
{
    const int flags = O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK;
    struct stat status;
    int file;

    if (directory < 0)
        return directory;
    file = openat(directory, ARCHIVE_FILE, flags, 0600);
    if (file < 0)
        return -errno;
    if (fstat(file, &status) < 0 || !S_ISREG(status.st_mode)) {
        (void)close(file);
        return -EINVAL;
    }
    /* Of an engine that has just crashed another one may still be writing: two would give their
     * events the same numbers. */
    while (flock(file, LOCK_EX) < 0 && errno == EINTR)
        ;
    /* A disk that is full later does not matter then. Where it is full now, writing says so. */
    (void)posix_fallocate(file, 0, (off_t)ARCHIVE_SLOTS * ARCHIVE_SLOT_BYTES);
    return file;
}

static int confine(const struct privilege_user *user)
{
    const struct sandbox_list list = {calls, sizeof(calls) / sizeof(calls[0])};
    int result = privilege_drop_engine(user);

    if (result < 0)
        return result;
    sandbox_shut_files(NULL, "process that keeps events");
    result = sandbox_filter_calls(&list);
    return result == -ENOSYS ? 0 : result;
}

/* Sends the engine what the file has, the oldest first. The number of the newest event. */
static uint64_t recall(int file, int fd)
{
    const uint64_t newest = archive_newest(file);
    struct archive_slot slot;

    for (uint64_t n = archive_oldest(newest); n <= newest; n++)
        if (archive_read(file, n, &slot) && send(fd, slot.event, slot.length, MSG_NOSIGNAL) < 0)
            break; /* the engine has ended */
    return newest;
}

/* Waits, but not for an engine that has ended. False: it has. */
static bool rest(int fd, int wait_ms)
{
    struct pollfd source = {.fd = fd};

    return poll(&source, 1, wait_ms) <= 0;
}

/* Events that came together go to the disk together. */
struct batch {
    uint64_t newest; /* number of the last event */
    size_t count;
    struct archive_slot slots[BATCH_MAX];
};

/* Waits for an event, and takes what else has come. False: the engine has ended. */
static bool take(int fd, struct batch *batch)
{
    struct pollfd source = {.fd = fd, .events = POLLIN};
    char event[ARCHIVE_EVENT_MAX];
    long length;
    bool goes_on;

    (void)poll(&source, 1, -1);
    length = ipc_packet_receive(fd, event, sizeof(event));
    goes_on = length > 0;
    batch->count = 0;
    while (length > 0) {
        if (archive_is_event(event, (size_t)length)) /* else the engine is not what it should be */
            archive_fill(&batch->slots[batch->count++], ++batch->newest, event, (size_t)length);
        length = batch->count < BATCH_MAX ? ipc_packet_receive(fd, event, sizeof(event)) : 0;
    }
    return goes_on;
}

/* Tries until the events are on the disk, or the engine has ended. */
static void keep(const struct recorder_begin *begin, int file, const struct batch *batch)
{
    int error = batch->count == 0 ? 0 : archive_write(file, batch->slots, batch->count);

    if (error == 0)
        return;
    log_warning("%s/" ARCHIVE_FILE ": events are not kept over a restart for now: %s", begin->path,
                strerror(-error));
    while (error != 0 && rest(begin->fd, SLOW_MS))
        error = archive_write(file, batch->slots, batch->count);
    if (error == 0)
        log_notice("%s/" ARCHIVE_FILE ": events are kept again", begin->path);
}

static void serve(const struct recorder_begin *begin, int file)
{
    struct batch batch = {.newest = recall(file, begin->fd)};

    while (take(begin->fd, &batch)) {
        keep(begin, file, &batch);
        (void)rest(begin->fd, REST_MS);
    }
}

/* `alive_fd` stays open until the end of the process. */
static _Noreturn void recorder_main(const struct recorder_begin *begin, int alive_fd)
{
    int file;
    int error;

    (void)prctl(PR_SET_NAME, "vipgossip-notes");
    for (int fd = LAUNCH_FD_FIRST; fd < LAUNCH_FDS_OPEN_MAX; fd++)
        if (fd != begin->fd && fd != begin->directory && fd != alive_fd)
            (void)close(fd);
    launch_leave_signals();
    file = open_file(begin->directory);
    if (begin->directory >= 0)
        (void)close(begin->directory);
    error = file < 0 ? file : confine(&begin->user);
    if (error == 0)
        serve(begin, file);
    else
        log_notice("%s/" ARCHIVE_FILE ": events are not kept over a restart: %s", begin->path,
                   strerror(-error));
    _exit(error == 0 ? 0 : 1);
}

/* A child of a child that ends at once: init collects it. 0 or -errno. */
static int fork_away(const struct recorder_begin *begin, int alive_fd)
{
    const pid_t between = fork();
    int status = 0;

    if (between == 0) {
        const pid_t pid = fork();

        if (pid == 0)
            recorder_main(begin, alive_fd);
        _exit(pid < 0 ? errno : 0); /* an errno fits in it */
    }
    if (between < 0)
        return -errno;
    while (waitpid(between, &status, 0) < 0 && errno == EINTR)
        ;
    return WIFEXITED(status) ? -WEXITSTATUS(status) : -ECHILD;
}

void recorder_start(const struct recorder_begin *begin, struct recorder *ret)
{
    int ends[2];
    int error = pipe2(ends, O_CLOEXEC) < 0 ? -errno : 0;

    ret->alive_fd = 0;
    if (error == 0) {
        error = fork_away(begin, ends[1]);
        (void)close(ends[1]);
        ret->alive_fd = ends[0];
    }
    if (error < 0)
        log_warning("events are not kept over a restart: %s", strerror(-error));
}

void recorder_stop(struct recorder *recorder, int patience_ms)
{
    struct pollfd ended = {.fd = recorder->alive_fd};

    if (recorder->alive_fd <= 0)
        return;
    (void)poll(&ended, 1, patience_ms);
    (void)close(recorder->alive_fd);
    recorder->alive_fd = 0;
}
