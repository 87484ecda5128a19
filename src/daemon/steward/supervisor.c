// SPDX-License-Identifier: MIT
#include "supervisor.h"

#include "host/clock.h"
#include "launch/launch.h"
#include "neighbour.h"

#include "ipc/checker.h"
#include "log/log.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/pidfd.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

/* A checker that has given no sign of life for that long stands still. */
#define SILENCE_MS (10 * IPC_CHECKER_ALIVE_MS)

/* It is started again after 1 s, then twice that, up to 30 s; from 1 s on again once it has run for
 * a minute. */
#define WAIT_FIRST_MS 1000
#define WAIT_MAX_MS   30000
#define RAN_WELL_NS   (60 * NS_PER_S)

/* No further checker is started while that many killed ones have not ended. */
#define LINGERING_MAX 4

/* Messages of the checker in one turn: a flood holds nothing up. */
#define READS_MAX 64

/* Beyond the timeout of the hook, at the end of the daemon. */
#define STOP_SLACK_MS 1000

struct supervised {
    char name[sizeof(LAUNCH_CHECKER)];
    struct launch_program program;
    struct ipc_checker_setup *setup; /* the newest, as in the memfd of `program` */
    int control_fd;                  /* our end of that in struct supervisor */
    int stops_fd;                    /* of struct supervisor_begin */
    struct neighbour neighbour;
    pid_t checker;
    int checker_fd; /* our end of IPC_CHECKER_FD_SUPERVISOR */
    int pidfd;
    uint64_t heard_ns; /* the last sign of life */
    int wait_ms;
    unsigned lingering; /* checkers that were killed and have not ended */
    bool retired;
};

enum why {
    WHY_ENDED,
    WHY_SILENT,
    WHY_STEWARD_ENDED,
};

/* The child's side of fork(). */
static _Noreturn void become_checker(const struct supervised *supervised, pid_t parent)
{
    const int error = launch_become(&supervised->program, parent);

    log_error("cannot start the checker, %s: %s", supervised->program.path, strerror(-error));
    _exit(127);
}

static int start_checker(struct supervised *supervised)
{
    const pid_t self = getpid();
    int ends[2];

    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) < 0)
        return -errno;
    supervised->checker_fd = ends[0];
    supervised->program.fds[IPC_CHECKER_FD_SUPERVISOR - LAUNCH_FD_FIRST] = ends[1];
    supervised->checker = fork();
    if (supervised->checker == 0)
        become_checker(supervised, self);
    (void)close(ends[1]);
    if (supervised->checker > 0)
        supervised->pidfd = pidfd_open(supervised->checker, 0);
    if (supervised->checker > 0 && supervised->pidfd >= 0)
        return 0;
    (void)close(ends[0]);
    supervised->checker_fd = -1;
    return -EAGAIN; /* whatever there is too little of */
}

/* Every message of the checker is a sign of life; some are questions, or for the keeper. */
static void hear_checker(struct supervised *supervised)
{
    struct ipc_neighbour question;

    supervised->heard_ns = clock_now_ns();
    for (int n = 0; n < READS_MAX; n++) {
        const long length = ipc_packet_receive(supervised->checker_fd, &question, sizeof(question));

        if (length <= 0)
            return;
        if (length == sizeof(question))
            neighbour_ask(&supervised->neighbour, &question, supervised->checker_fd);
        else if (length == sizeof(struct ipc_stops))
            (void)ipc_packet_send(supervised->stops_fd, &question, sizeof(struct ipc_stops));
    }
}

/* Until it has been silent for too long. */
static int silence_left_ms(const struct supervised *supervised)
{
    const uint64_t past_ms = (clock_now_ns() - supervised->heard_ns) / NS_PER_MS;

    return past_ms >= SILENCE_MS ? 0 : SILENCE_MS - (int)past_ms;
}

/* A checker that does not read its new setup stands still, and the next one begins with it. */
static void take_setup(struct supervised *supervised, int setup)
{
    int *former = &supervised->program.fds[IPC_CHECKER_FD_CONF - LAUNCH_FD_FIRST];

    (void)close(*former);
    *former = setup;
    (void)ipc_checker_setup_read(setup, supervised->setup);
    (void)ipc_checker_setup_send(supervised->checker_fd, setup);
}

/* Does what the steward has said. False: it has ended. */
static bool obey(struct supervised *supervised)
{
    int setup = -1;
    const long length = ipc_packet_receive_with(supervised->control_fd, &(char){0}, 1, &setup);

    if (setup >= 0) {
        take_setup(supervised, setup);
    } else if (length == 1) {
        supervised->retired = true;
        (void)shutdown(supervised->checker_fd, SHUT_WR);
    }
    return length == 1;
}

/* Waits until something is to be done about the running checker. */
static enum why watch(struct supervised *supervised)
{
    supervised->heard_ns = clock_now_ns();
    for (;;) {
        struct pollfd sources[3 + NEIGHBOUR_SOURCES] = {
            {.fd = supervised->pidfd, .events = POLLIN},
            {.fd = supervised->control_fd, .events = POLLIN},
            {.fd = supervised->checker_fd, .events = POLLIN}};
        int count;

        neighbour_sources(&supervised->neighbour, sources + 3);
        count = poll(sources, sizeof(sources) / sizeof(sources[0]), silence_left_ms(supervised));

        if (silence_left_ms(supervised) == 0)
            return WHY_SILENT;
        if (count > 0 && sources[0].revents != 0)
            return WHY_ENDED;
        if (count > 0 && sources[1].revents != 0 && !obey(supervised))
            return WHY_STEWARD_ENDED;
        if (count > 0 && sources[2].revents != 0)
            hear_checker(supervised);
        neighbour_listen(&supervised->neighbour, supervised->checker_fd);
    }
}

/* Collects the checker, killed if it does not end by itself. True: exit code 0. */
static bool reap(struct supervised *supervised, int patience_ms, char *text, size_t size)
{
    struct pollfd ended = {.fd = supervised->pidfd, .events = POLLIN};
    siginfo_t info = {0};

    if (poll(&ended, 1, patience_ms) != 1) {
        (void)kill(supervised->checker, SIGKILL);
        (void)poll(&ended, 1, KILLED_WAIT_MS);
    }
    (void)waitid(P_PIDFD, (id_t)supervised->pidfd, &info, WEXITED | WNOHANG);
    (void)close(supervised->pidfd);
    (void)close(supervised->checker_fd);
    supervised->checker_fd = -1;
    if (info.si_pid == 0) {
        supervised->lingering++;
        (void)snprintf(text, size, "was killed and has not ended");
    } else if (info.si_code == CLD_EXITED) {
        (void)snprintf(text, size, "exited with code %d", info.si_status);
    } else {
        (void)snprintf(text, size, "was killed by signal %d (%s)", info.si_status,
                       strsignal(info.si_status));
    }
    return info.si_code == CLD_EXITED && info.si_status == 0;
}

/* Collects killed checkers that have ended meanwhile. */
static void collect_lingering(struct supervised *supervised)
{
    while (supervised->lingering > 0 && waitpid(-1, NULL, WNOHANG) > 0)
        supervised->lingering--;
}

/* Between two checkers; another setup ends the wait. True: the steward has ended, or this
 * supervisor is to retire. */
static bool wait_for_next(struct supervised *supervised)
{
    struct pollfd control = {.fd = supervised->control_fd, .events = POLLIN};
    const bool over =
        poll(&control, 1, supervised->wait_ms) > 0 && (!obey(supervised) || supervised->retired);

    supervised->wait_ms =
        supervised->wait_ms * 2 < WAIT_MAX_MS ? supervised->wait_ms * 2 : WAIT_MAX_MS;
    return over;
}

/* Of the checker, at the end of the daemon. */
static int stop_patience_ms(const struct supervised *supervised)
{
    return (int)(supervised->setup->conf.hook_timeout_ns / NS_PER_MS) + STOP_SLACK_MS;
}

/* Runs a checker until it ends. True: no other one is to follow. */
static bool serve(struct supervised *supervised)
{
    const uint64_t started_ns = clock_now_ns();
    char text[128];
    enum why why;
    bool clean;
    int error;

    collect_lingering(supervised);
    error = supervised->lingering < LINGERING_MAX ? start_checker(supervised) : -EBUSY;
    if (error == -EBUSY) {
        log_error("the checker is not started again: %u that were killed have not ended, they hang "
                  "in the kernel",
                  supervised->lingering);
        return wait_for_next(supervised);
    }
    if (error < 0) {
        log_error("cannot start the checker: %s", strerror(-error));
        return wait_for_next(supervised);
    }
    why = watch(supervised);
    if (why == WHY_STEWARD_ENDED)
        (void)ipc_packet_send(supervised->checker_fd, "", 1); /* no other setup comes */
    clean = reap(supervised, why == WHY_STEWARD_ENDED ? stop_patience_ms(supervised) : 0, text,
                 sizeof(text));
    if (why == WHY_STEWARD_ENDED || clean || supervised->retired)
        return true; /* the engine has closed its end */
    if (clock_now_ns() - started_ns >= RAN_WELL_NS)
        supervised->wait_ms = WAIT_FIRST_MS;
    log_warning("the checker %s%s; their last results stay valid, and it is started again in "
                "%d s",
                why == WHY_SILENT ? "stood still and " : "", text, supervised->wait_ms / 1000);
    return wait_for_next(supervised);
}

/* What has to be open in the new process. */
static void close_others(const struct supervised *supervised)
{
    const int kept[] = {supervised->program.fds[0],
                        supervised->program.fds[1],
                        supervised->program.file,
                        supervised->control_fd,
                        supervised->neighbour.send_fd,
                        supervised->neighbour.listen_fds[0],
                        supervised->neighbour.listen_fds[1],
                        supervised->stops_fd};

    for (int fd = LAUNCH_FD_FIRST; fd < LAUNCH_FDS_OPEN_MAX; fd++) {
        bool keep = false;

        for (size_t i = 0; i < sizeof(kept) / sizeof(kept[0]); i++)
            keep |= fd == kept[i];
        if (!keep)
            (void)close(fd);
    }
}

static _Noreturn void supervise(struct supervised *supervised, const struct supervisor_begin *begin,
                                pid_t steward)
{
    int error;

    (void)prctl(PR_SET_NAME, "vipgossip-watch");
    close_others(supervised);
    launch_leave_signals();
    error = privilege_drop_checker(begin->user, &begin->setup->conf);
    if (error == 0)
        error = launch_die_with(steward);
    if (error < 0) {
        log_error("cannot give up what the checker must not have: %s", strerror(-error));
        _exit(1);
    }
    (void)prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);
    while (!serve(supervised)) {
    }
    _exit(0);
}

static int open_all(struct supervised *supervised, const struct supervisor_begin *begin,
                    int control_fds[2])
{
    const int fd = ipc_checker_setup_write(begin->setup);
    const int error = fd < 0 ? fd : neighbour_open(&supervised->neighbour, &begin->setup->conf);

    supervised->program = (struct launch_program){
        .path = begin->path, .name = supervised->name, .file = begin->file, .fd_count = 3};
    supervised->program.fds[IPC_CHECKER_FD_ENGINE - LAUNCH_FD_FIRST] = begin->checker_fd;
    supervised->program.fds[IPC_CHECKER_FD_CONF - LAUNCH_FD_FIRST] = fd;
    if (error < 0)
        return error;
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, control_fds) < 0)
        return -errno;
    launch_fill_environment(&supervised->program);
    supervised->control_fd = control_fds[0];
    return 0;
}

/* The new process has them. */
static void close_own(const struct supervised *supervised)
{
    const int fds[] = {supervised->control_fd, supervised->neighbour.send_fd,
                       supervised->neighbour.listen_fds[0], supervised->neighbour.listen_fds[1],
                       supervised->program.fds[IPC_CHECKER_FD_CONF - LAUNCH_FD_FIRST]};

    for (size_t i = 0; i < sizeof(fds) / sizeof(fds[0]); i++)
        if (fds[i] >= LAUNCH_FD_FIRST)
            (void)close(fds[i]);
    launch_free_environment(&supervised->program);
}

int supervisor_start(const struct supervisor_begin *begin, struct supervisor *ret)
{
    const pid_t steward = getpid();
    struct supervised supervised = {.name = LAUNCH_CHECKER,
                                    .setup = begin->setup, /* the new process has its own copy */
                                    .control_fd = -1,
                                    .stops_fd = begin->stops_fd,
                                    .checker_fd = -1,
                                    .wait_ms = WAIT_FIRST_MS};
    int control_fds[2] = {-1, -1};
    int error;

    if (begin->file < 0) {
        log_error("cannot start the checker, %s: %s", begin->path, strerror(-begin->file));
        return -1;
    }
    error = open_all(&supervised, begin, control_fds);
    if (error == 0) {
        ret->pid = fork();
        if (ret->pid == 0)
            supervise(&supervised, begin, steward);
        error = ret->pid < 0 ? -errno : 0;
    }
    close_own(&supervised);
    if (error != 0) {
        log_error("cannot start the checker: %s", strerror(-error));
        ret->pid = 0;
        return -1;
    }
    ret->pidfd = pidfd_open(ret->pid, 0);
    ret->control_fd = control_fds[1];
    return 0;
}

/* Is each Unix socket that `other` has checks for in `conf` too? */
static bool has_sockets_of(const struct conf *conf, const struct conf *other)
{
    for (unsigned i = 0; i < other->check_count; i++) {
        const char *path = conf_check_socket(other, i);
        bool found = path[0] == '\0';

        for (unsigned j = 0; j < conf->check_count; j++)
            found |= strcmp(conf_check_socket(conf, j), path) == 0;
        if (!found)
            return false;
    }
    return true;
}

bool supervisor_fits(const struct privilege_user *user, const struct conf *conf,
                     const struct conf *other)
{
    return neighbour_is_needed(conf) == neighbour_is_needed(other) &&
           (!user->change || (has_sockets_of(conf, other) && has_sockets_of(other, conf)));
}

void supervisor_tell(const struct supervisor *supervisor, const struct ipc_checker_setup *setup)
{
    const int fd = ipc_checker_setup_write(setup);
    const int error = fd < 0 ? fd : ipc_checker_setup_send(supervisor->control_fd, fd);

    if (fd >= 0)
        (void)close(fd);
    if (error < 0)
        log_error("checks and hook stay as they were: %s", strerror(-error));
}

void supervisor_retire(const struct supervisor *supervisor)
{
    (void)ipc_packet_send(supervisor->control_fd, "", 1);
}

void supervisor_collect(struct supervisor *supervisor)
{
    (void)waitid(P_PIDFD, (id_t)supervisor->pidfd, &(siginfo_t){0}, WEXITED | WNOHANG);
    (void)close(supervisor->control_fd);
    (void)close(supervisor->pidfd);
    supervisor->pid = 0;
}

void supervisor_stop(struct supervisor *supervisor, uint64_t patience_ns)
{
    struct pollfd ended = {.fd = supervisor->pidfd, .events = POLLIN};
    siginfo_t info = {0};

    if (supervisor->pid == 0)
        return;
    (void)close(supervisor->control_fd);
    if (poll(&ended, 1, (int)(patience_ns / NS_PER_MS)) != 1) {
        (void)pidfd_send_signal(supervisor->pidfd, SIGKILL, NULL, 0);
        (void)poll(&ended, 1, KILLED_WAIT_MS);
    }
    (void)waitid(P_PIDFD, (id_t)supervisor->pidfd, &info, WEXITED | WNOHANG);
    (void)close(supervisor->pidfd);
    supervisor->pid = 0;
}
