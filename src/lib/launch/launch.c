// SPDX-License-Identifier: MIT
#include "launch/launch.h"

#include "common/array.h"
#include "common/span.h"
#include "launch/carried.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/pidfd.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

/* Descriptors are first duplicated to this number or above, so that none occupies the final number
 * of another. */
#define FD_TEMPORARY_MIN (LAUNCH_FD_FIRST + LAUNCH_FDS_MAX)

/* Before Linux 5.9 there is no close_range(), so descriptors up to this number are closed one by
 * one. */
#define FDS_OPEN_MAX 1024

/* The only variables that act on a program. In particular, VIPGOSSIP_KEY is not passed on. */
static const char *const passed_names[] = {"JOURNAL_STREAM", "TZ", "ASAN_OPTIONS", "UBSAN_OPTIONS",
                                           "LSAN_OPTIONS"};
#define PASSED_COUNT ARRAY_SIZE(passed_names)

void launch_find(const char *name, char *path, size_t size)
{
    /* Relative to the executable: in the build tree, and when installed. */
    static const char *const places[] = {"libexec", VG_LIBEXEC_RELATIVE};
    char self[4096];
    const ssize_t length = readlink("/proc/self/exe", self, sizeof(self) - 1);

    self[length > 0 ? length : 0] = '\0';
    const char *slash = strrchr(self, '/');
    for (size_t i = 0; slash != nullptr && i < ARRAY_SIZE(places); i++)
        if (snprintf(path, size, "%.*s/%s/%s", (int)(slash - self), self, places[i], name) <
                (int)size &&
            access(path, X_OK) == 0)
            return;
    (void)snprintf(path, size, "%s/%s", VG_LIBEXEC_DIR, name);
}

int launch_open(const char *name, char *path, size_t size)
{
    launch_find(name, path, size);
    if (access(path, X_OK) < 0)
        return -errno;
    const int file = open(path, O_PATH | O_CLOEXEC);
    return file < 0 ? -errno : file;
}

const char *launch_obstacle(void)
{
    const int pidfd = pidfd_open(getpid(), 0);

    if (pidfd >= 0) {
        (void)close(pidfd);
        return nullptr;
    }
    if (errno == ENOSYS)
        return "the kernel is too old: vipgossip needs Linux 5.4 or later, for pidfds";
    if (errno == EPERM)
        return "a seccomp filter denies pidfd_open, which vipgossip needs; in a container, "
               "upgrade the container engine";
    return nullptr;
}

int launch_fork(struct launch_process *ret)
{
    const pid_t pid = fork();

    if (pid <= 0)
        return pid < 0 ? -errno : 0;
    const int pidfd = pidfd_open(pid, 0);
    if (pidfd >= 0) {
        *ret = (struct launch_process){pid, pidfd};
        return 1;
    }
    const int error = -errno;
    (void)kill(pid, SIGKILL);
    (void)waitpid(pid, nullptr, 0);
    return error;
}

void launch_close_others(const int *fds, size_t count)
{
    int last = LAUNCH_FD_FIRST - 1;

    for (size_t i = 0; i < count; i++)
        last = fds[i] > last ? fds[i] : last;
    if (close_range((unsigned)last + 1, ~0U, 0) < 0 && last < FDS_OPEN_MAX)
        last = FDS_OPEN_MAX;
    for (int fd = LAUNCH_FD_FIRST; fd <= last; fd++) {
        bool is_named = false;

        for (size_t i = 0; i < count; i++)
            is_named |= fds[i] == fd;
        if (!is_named)
            (void)close(fd);
    }
}

void launch_ignore_signals(void)
{
    sigset_t none;

    (void)signal(SIGINT, SIG_IGN);
    (void)signal(SIGTERM, SIG_IGN);
    (void)signal(SIGHUP, SIG_IGN);
    (void)sigemptyset(&none);
    (void)sigprocmask(SIG_SETMASK, &none, nullptr);
}

/* Moves the descriptors to the numbers that the program expects, and `*file` out of their way. */
[[nodiscard]] static int renumber_fds(const struct launch_program *program, int *file)
{
    int aside[LAUNCH_FDS_MAX + 1];

    if (program->fd_count > LAUNCH_FDS_MAX)
        return -EMFILE;
    for (size_t i = 0; i <= program->fd_count; i++) {
        const int fd = i < program->fd_count ? program->fds[i] : *file;

        aside[i] = fd < 0 ? -1 : fcntl(fd, F_DUPFD_CLOEXEC, FD_TEMPORARY_MIN);
        if (fd >= 0 && aside[i] < 0)
            return -errno;
    }
    *file = aside[program->fd_count];
    launch_close_others(aside, program->fd_count + 1);
    for (size_t i = 0; i < program->fd_count; i++)
        if (aside[i] >= 0 && dup2(aside[i], LAUNCH_FD_FIRST + (int)i) < 0)
            return -errno;
    const int null = open("/dev/null", O_RDONLY | O_CLOEXEC);
    return null < 0 || dup2(null, STDIN_FILENO) < 0 ? -errno : 0;
}

static char *find_variable(const char *name)
{
    const size_t length = strlen(name);

    for (char **entry = environ; entry != nullptr && *entry != nullptr; entry++)
        if (strncmp(*entry, name, length) == 0 && (*entry)[length] == '=')
            return *entry;
    return nullptr;
}

int launch_exec(const struct launch_program *program)
{
    char name[32];
    char *const arguments[] = {name, nullptr};
    char *passed[PASSED_COUNT + 1] = {nullptr};
    size_t count = 0;
    int file = program->file;
    const int result = renumber_fds(program, &file);

    if (result < 0)
        return result;
    (void)snprintf(name, sizeof(name), "%s", program->name);
    for (size_t i = 0; i < PASSED_COUNT; i++) {
        passed[count] = find_variable(passed_names[i]);
        count += passed[count] != nullptr ? 1 : 0;
    }
    char *const *environment = program->carries_variables ? carried_wrap(passed) : passed;
    if (environment == nullptr)
        return -ENOMEM;
    if (file >= 0)
        (void)execveat(file, "", arguments, environment, AT_EMPTY_PATH);
    else
        (void)execve(program->path, arguments, environment);
    return -errno;
}

pid_t launch_spawn(const char *const *arguments, const int stdio[static 3])
{
    posix_spawn_file_actions_t actions;
    int error = posix_spawn_file_actions_init(&actions);
    pid_t pid = 0;

    if (error != 0)
        return -error;
    for (int fd = 0; fd < 3 && error == 0; fd++)
        if (stdio[fd] >= 0)
            error = posix_spawn_file_actions_adddup2(&actions, stdio[fd], fd);
    if (error == 0)
        error = posix_spawnp(&pid, arguments[0], &actions, nullptr,
                             (char *const *)(uintptr_t)arguments, environ);
    (void)posix_spawn_file_actions_destroy(&actions);
    return error == 0 ? pid : -error;
}

int launch_run(const char *const *arguments)
{
    const pid_t pid = launch_spawn(arguments, (const int[]){-1, -1, -1});
    int status = 0;

    if (pid < 0)
        return pid;
    return waitpid(pid, &status, 0) == pid && status == 0 ? 0 : 1;
}

struct launch_title launch_find_title(int argc, char *argv[])
{
    char *end = argv[0];

    for (int i = 0; i < argc && argv[i] == end; i++)
        end += strlen(end) + 1;
    for (char **entry = environ; *entry != nullptr && *entry == end; entry++)
        end += strlen(end) + 1;
    return (struct launch_title){argv[0], (size_t)(end - argv[0])};
}

/* A name longer than the command line overflows into the environment, which the kernel supports;
 * see /proc/pid/cmdline in proc(5). */
void launch_set_title(struct launch_title title, const char *name)
{
    (void)prctl(PR_SET_NAME, name);
    if (title.size == 0)
        return;
    (void)clearenv();
    memset(title.bytes, 0, title.size);
    (void)snprintf(title.bytes, title.size, "%s", name);
}

void launch_kill(const struct launch_process *process)
{
    if (process->pid != 0)
        (void)pidfd_send_signal(process->pidfd, SIGKILL, nullptr, 0);
}

bool launch_reap(struct launch_process *process, int wait_ms, struct launch_end *ret)
{
    struct pollfd ended = {.fd = process->pidfd, .events = POLLIN};
    siginfo_t info = {};

    (void)poll(&ended, 1, wait_ms);
    if (waitid(P_PIDFD, (id_t)process->pidfd, &info, WEXITED | WNOHANG) == 0 && info.si_pid == 0)
        return false;
    (void)close(process->pidfd);
    process->pid = 0;
    ret->code = info.si_code == CLD_EXITED ? info.si_status : -1;
    ret->signal = info.si_code == CLD_EXITED ? 0 : info.si_status;
    return true;
}

bool launch_stop(struct launch_process *process, int timeout_ms, struct launch_end *ret)
{
    if (launch_reap(process, timeout_ms, ret))
        return true;
    launch_kill(process);
    return launch_reap(process, KILLED_WAIT_MS, ret);
}
