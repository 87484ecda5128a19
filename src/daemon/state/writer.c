// SPDX-License-Identifier: MIT
/* writer: the event loop of vipgossip-state. */
#include "state/state.h"

#include "common/array.h"
#include "common/clock.h"
#include "ipc/alive.h"
#include "ipc/loop.h"
#include "log/log.h"
#include "sandbox/sandbox.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <seccomp.h>
#include <string.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#define BATCH_MAX 32
/* The pause after each batch, so that a flapping node or a faulty engine cannot wear out the disk.
 * Meanwhile events queue in the socket and in the engine. */
#define PAUSE_MS 50
/* The retry interval while writes fail. */
#define RETRY_MS 1000

static const struct sandbox_call calls[] = {
    {SCMP_SYS(recv), {}},      {SCMP_SYS(recvfrom), {}}, {SCMP_SYS(send), {}},
    {SCMP_SYS(sendto), {}},    {SCMP_SYS(pread64), {}},  {SCMP_SYS(pwrite64), {}},
    {SCMP_SYS(fdatasync), {}}, {SCMP_SYS(fsync), {}},    {SCMP_SYS(flock), {}},
    {SCMP_SYS(openat), {}},    {SCMP_SYS(unlinkat), {}}, {SCMP_SYS(renameat), {}},
    {SCMP_SYS(renameat2), {}},
};

/* Events that arrive together are written together. */
struct batch {
    uint64_t newest; /* the number of the last event */
    size_t count;
    struct archive_slot slots[BATCH_MAX];
};

struct state {
    const struct state_setup *setup;
    int file;          /* the event archive, or -errno: events are then dropped */
    int drained_fd;    /* -1 once the engine has closed it */
    int members_error; /* the result of the last attempt to save the members */
};

/* Returns the descriptor of the event archive, or -errno. */
[[nodiscard]] static int open_events(int directory)
{
    const int flags = O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK;
    struct stat status;

    if (directory < 0)
        return directory;
    const int file = openat(directory, ARCHIVE_FILE, flags, 0600);
    if (file < 0)
        return -errno;
    if (fstat(file, &status) < 0 || !S_ISREG(status.st_mode)) {
        (void)close(file);
        return -EINVAL;
    }
    /* Reserve the space in case the disk fills up later. If it is full now, writing will report
     * that. */
    (void)posix_fallocate(file, 0, (off_t)ARCHIVE_SLOTS * ARCHIVE_SLOT_BYTES);
    return file;
}

/* Drops privileges. Switches to the engine's user only if that user owns state_dir, because this
 * process must create files there. */
[[nodiscard]] static int confine(struct state *state)
{
    const struct sandbox_list list = {.calls = calls, .count = ARRAY_SIZE(calls)};
    const struct state_setup *setup = state->setup;
    struct privilege_user user = setup->user;
    struct stat status;

    if (setup->directory >= 0 && fstat(setup->directory, &status) == 0 && status.st_uid != user.uid)
        user.change = false;
    state->file = open_events(setup->directory);
    int result = privilege_drop_engine(&user);
    if (result < 0)
        return result;
    sandbox_forbid_dumps();     /* a change of user may have made the process dumpable */
    if (state->file == -EACCES) /* root may lack CAP_DAC_OVERRIDE, so retry as the owner */
        state->file = open_events(setup->directory);
    sandbox_try_forbid_files(setup->directory >= 0 ? setup->path : nullptr, "state process");
    result = sandbox_filter_calls(&list);
    return result == -ENOSYS ? 0 : result;
}

static void store_members(struct state *state, const struct ipc_saved_members *members)
{
    const struct state_setup *setup = state->setup;
    const int error = members_file_write(setup->directory, setup->cluster, members);

    if (error < 0 && error != state->members_error)
        log_warning(
            "%s: cannot save the list of nodes: %s; after a restart they must be discovered again",
            setup->path, strerror(-error));
    state->members_error = error;
}

static void store_identity(const struct state_setup *setup, const struct conf_identity *identity)
{
    const int error = identity_file_write(setup->directory, setup->cluster, identity);

    if (error < 0 && identity->name_status != CONF_NAME_OWN)
        log_warning("%s: cannot save that another host has this name: %s; after a restart this "
                    "host may take the name while the other one is down",
                    setup->path, strerror(-error));
}

/* Handles one request to save a file. The request stays in the socket until it is answered, so that
 * the next state process finds it if this one is killed. */
static void handle_request(struct state *state)
{
    union {
        uint16_t type;
        struct ipc_drained drained;
        struct ipc_epoch epoch;
        struct ipc_saved_members members;
        struct ipc_identity identity;
    } order;
    struct ipc_saved reply = {.type = IPC_STATE_SAVED};
    const ssize_t length =
        recv(state->drained_fd, &order, sizeof(order), MSG_DONTWAIT | MSG_PEEK | MSG_TRUNC);

    if (length == 0)
        state->drained_fd = -1;
    if (length <= 0)
        return;
    if ((size_t)length <= sizeof(order) &&
        ipc_is_valid(IPC_ENGINE_TO_STATE, &order, (size_t)length))
        reply.request = order.type;
    if (reply.request == IPC_STATE_DRAINED) {
        reply.sequence = order.drained.sequence;
        reply.error =
            drained_write(state->setup->directory, order.drained.text, order.drained.length);
    } else if (reply.request == IPC_STATE_EPOCH) {
        epoch_file_write(state->setup->directory, state->setup->path, order.epoch.epoch);
    } else if (reply.request == IPC_STATE_MEMBERS) {
        store_members(state, &order.members);
    } else if (reply.request == IPC_STATE_IDENTITY) {
        store_identity(state->setup, &order.identity.identity);
    }
    (void)ipc_send(state->drained_fd, &reply);
    (void)ipc_receive_raw(state->drained_fd, &order, sizeof(order));
}

/* Waits up to `wait_ms` for the poll(2) `events` or a hangup on the event socket, and handles a
 * request to save a file if one arrives. Returns the event socket's revents. */
static int poll_sockets(struct state *state, short events, unsigned wait_ms)
{
    struct loop loop;

    loop_begin(&loop, clock_now_ns());
    loop_watch(&loop, state->setup->events_fd, events);
    loop_watch(&loop, state->drained_fd, POLLIN);
    loop_wake_at(&loop, loop.now_ns + wait_ms * NS_PER_MS);
    loop_reset_watchdog(&loop, state->setup->alive_fd);
    (void)loop_wait(&loop);
    if (loop_events(&loop, state->drained_fd) != 0)
        handle_request(state);
    return loop_events(&loop, state->setup->events_fd);
}

/* Locks the archive. The state process of a daemon that has just crashed may still be writing it,
 * and two writers would give their events the same numbers. */
static void lock_events(struct state *state)
{
    while (flock(state->file, LOCK_EX | LOCK_NB) < 0 && errno == EWOULDBLOCK)
        if (poll_sockets(state, 0, PAUSE_MS) != 0)
            (void)poll(nullptr, 0,
                       PAUSE_MS); /* the engine has exited, but its events are unsaved */
}

/* Sends the saved events to the engine, oldest first. */
static void send_saved_events(struct state *state, uint64_t newest)
{
    struct archive_slot slot;

    for (uint64_t n = archive_oldest(newest); n <= newest; n++) {
        struct ipc_event event = {.type = IPC_STATE_EVENT};
        int result = -EAGAIN;

        if (!archive_read(state->file, n, &slot))
            continue;
        event.length = (uint16_t)slot.length;
        memcpy(event.bytes, slot.event, slot.length);
        while (result == -EAGAIN) {
            (void)poll_sockets(state, POLLOUT, IPC_ALIVE_SLEEP_MS);
            result = ipc_send(state->setup->events_fd, &event);
        }
        if (result < 0)
            return; /* the engine has exited */
    }
}

/* Reads a batch of events and skips invalid ones. Returns false once the engine has exited and its
 * last events have been handled. */
static bool read_events(int fd, struct batch *batch)
{
    batch->count = 0;
    while (batch->count < BATCH_MAX) {
        struct ipc_event event;
        const int result = ipc_receive(fd, IPC_EVENTS, &event, sizeof(event));

        if (result > 0)
            archive_fill(&batch->slots[batch->count++], ++batch->newest, event.bytes, event.length);
        else if (result != -EBADMSG)
            return result == -EAGAIN || batch->count > 0;
    }
    return true;
}

/* Retries until the events are on disk or the engine has exited. */
static void store_events(struct state *state, const struct batch *batch)
{
    const char *path = state->setup->path;
    int error = archive_write(state->file, batch->slots, batch->count);

    if (error == 0)
        return;
    log_warning("%s/" ARCHIVE_FILE ": cannot save events: %s; retrying", path, strerror(-error));
    while (error != 0 && poll_sockets(state, 0, RETRY_MS) == 0)
        error = archive_write(state->file, batch->slots, batch->count);
    if (error == 0)
        log_notice("%s/" ARCHIVE_FILE ": saving events again", path);
}

static void run(struct state *state)
{
    struct batch batch; /* not cleared, because most of its pages are never touched */

    batch.newest = 0;
    if (state->file >= 0) {
        lock_events(state);
        batch.newest = archive_newest(state->file);
        if (state->setup->sends_history)
            send_saved_events(state, batch.newest);
    }
    while (read_events(state->setup->events_fd, &batch)) {
        if (batch.count > 0 && state->file >= 0) {
            store_events(state, &batch);
            (void)poll_sockets(state, 0, PAUSE_MS);
        }
        (void)poll_sockets(state, POLLIN, IPC_ALIVE_SLEEP_MS);
    }
    /* Handle the engine's last requests. */
    while (poll(&(struct pollfd){state->drained_fd, POLLIN, 0}, 1, 0) > 0)
        handle_request(state);
}

int state_main(const struct state_setup *setup)
{
    struct state state = {.setup = setup, .drained_fd = setup->drained_fd};
    const int error = confine(&state);

    if (error < 0) {
        log_error("the state process cannot drop its privileges: %s", strerror(-error));
        return 1;
    }
    if (state.file < 0)
        log_notice("%s/" ARCHIVE_FILE ": cannot save events: %s; a restart will lose them",
                   setup->path, strerror(-state.file));
    run(&state);
    return 0;
}
