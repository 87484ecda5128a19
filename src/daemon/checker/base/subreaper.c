// SPDX-License-Identifier: MIT
/*
 * The subreaper is a fork of the checker, which has threads (libuv, libcurl), so it may call only
 * async-signal-safe functions. The exception is executed_can_start(), which also allocates memory;
 * glibc allows that after fork().
 */
#include "base/subreaper.h"

#include "launch/launch.h"
#include "script/executed.h"

#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

[[noreturn]] static void exec_program(const struct subreaper *subreaper, pid_t parent)
{
    static const char not_started[] = "cannot run the command: ";
    const struct spawn_plan *plan = subreaper->plan;
    sigset_t none;

    (void)setsid();
    (void)sigemptyset(&none);
    for (int number = 1; number < NSIG; number++)
        (void)signal(number, SIG_DFL);
    (void)sigprocmask(SIG_SETMASK, &none, nullptr);
    if (dup2(subreaper->input, STDIN_FILENO) >= 0 && dup2(subreaper->output, STDOUT_FILENO) >= 0 &&
        dup2(subreaper->output, STDERR_FILENO) >= 0 &&
        prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0) == 0 && getppid() == parent) {
        if (plan->work != nullptr) {
            (void)close_range(STDERR_FILENO + 1, ~0U, 0);
            _exit(plan->work(plan->work_arg));
        }
        (void)close_range(STDERR_FILENO + 1, ~0U, CLOSE_RANGE_CLOEXEC);
        if (plan->has_started != nullptr)
            *plan->has_started = executed_can_start(plan->arguments);
        /* execve() does not modify the lists, despite its prototype. */
        (void)execve(plan->arguments[0], (char *const *)(uintptr_t)plan->arguments,
                     (char *const *)(uintptr_t)plan->environment);
    }
    spawn_note_start(plan, false);
    const char *why = strerrordesc_np(errno);
    (void)!write(STDERR_FILENO, not_started, sizeof(not_started) - 1);
    (void)!write(STDERR_FILENO, why, why != nullptr ? strlen(why) : 0);
    _exit(SPAWN_NOT_STARTED);
}

/* Kills every child in the /proc `children` file, a list of space-terminated PIDs. All are killed
 * in one pass, because a program that forks in a loop would outrun anything slower. */
static void kill_children(int children)
{
    char text[4096];
    pid_t child = 0;
    off_t at = 0;
    ssize_t length;

    while ((length = pread(children, text, sizeof(text), at)) > 0) {
        for (ssize_t i = 0; i < length; i++) {
            if (text[i] >= '0' && text[i] <= '9') {
                child = child * 10 + (text[i] - '0');
                continue;
            }
            if (child > 0)
                (void)kill(child, SIGKILL);
            child = 0;
        }
        at += length;
    }
}

struct descendants {
    pid_t program;
    bool is_reaped;
    int wait_status; /* the program's status from waitpid() */
    int children;    /* descriptor of the /proc `children` file, or -1 */
};

/* Reaps one child. Returns false if there is none or, with WNOHANG, if none has exited. */
static bool reap(struct descendants *descendants, int flags)
{
    int status = 0;
    const pid_t pid = waitpid(-1, &status, flags);

    if (pid == descendants->program) {
        descendants->wait_status = status;
        descendants->is_reaped = true;
    }
    return pid > 0;
}

/*
 * Kills and reaps until no child is left. Killing the process group gets most descendants. Those
 * that left the group become our children as their parents die, and are killed in later rounds,
 * unless the kernel lacks the /proc `children` file.
 */
static void kill_all(struct descendants *descendants)
{
    bool has_children = true;

    while (has_children) {
        (void)kill(-descendants->program, SIGKILL);
        if (!descendants->is_reaped)
            (void)kill(descendants->program, SIGKILL); /* it may not have called setsid() yet */
        kill_children(descendants->children);
        has_children =
            reap(descendants, descendants->children < 0 && descendants->is_reaped ? WNOHANG : 0);
        while (has_children && reap(descendants, WNOHANG)) {
        }
    }
}

/* Waits until the program exits or SUBREAPER_SIGNAL arrives. */
static void wait_for_program(struct descendants *descendants)
{
    sigset_t awaited;
    int number = 0;

    (void)sigemptyset(&awaited);
    (void)sigaddset(&awaited, SIGCHLD);
    (void)sigaddset(&awaited, SUBREAPER_SIGNAL);
    while (number != SUBREAPER_SIGNAL && !descendants->is_reaped) {
        (void)sigwait(&awaited, &number);
        while (reap(descendants, WNOHANG)) {
        }
    }
}

/* Exits with the program's exit code or signal, to pass its status on to the checker. */
[[noreturn]] static void exit_with_status(int wait_status)
{
    sigset_t none;

    if (WIFSIGNALED(wait_status)) {
        (void)signal(WTERMSIG(wait_status), SIG_DFL);
        (void)sigemptyset(&none);
        (void)sigprocmask(SIG_SETMASK, &none, nullptr);
        (void)kill(getpid(), WTERMSIG(wait_status));
    }
    _exit(WEXITSTATUS(wait_status));
}

void subreaper_run(const struct subreaper *subreaper, pid_t parent)
{
    const pid_t self = getpid();
    struct descendants descendants = {.wait_status = SPAWN_NOT_STARTED << 8};
    struct launch_process program = {.pid = -1};
    sigset_t all;

    (void)sigfillset(&all);
    (void)sigprocmask(SIG_SETMASK, &all, nullptr);
    (void)signal(SIGCHLD, SIG_DFL);
    (void)prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0);
    if (prctl(PR_SET_PDEATHSIG, SUBREAPER_SIGNAL, 0, 0, 0) < 0 || getppid() != parent)
        _exit(SPAWN_NOT_STARTED);
    if (launch_fork(&program) == 0)
        exec_program(subreaper, self);
    descendants.program = program.pid;
    (void)close_range(STDERR_FILENO + 1, ~0U, 0);
    descendants.children = open("/proc/thread-self/children", O_RDONLY | O_CLOEXEC);
    if (descendants.program > 0) {
        wait_for_program(&descendants);
        if (!descendants.is_reaped || !subreaper->plan->spares_descendants)
            kill_all(&descendants);
    }
    exit_with_status(descendants.wait_status);
}
