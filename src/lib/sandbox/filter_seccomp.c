// SPDX-License-Identifier: MIT
/*
 * The seccomp filter. A forbidden call raises SIGSYS; the handler logs the call's name, and the
 * process dies of that signal. There is no escape: the handler cannot be replaced, and the kernel
 * kills the process if SIGSYS is blocked or ignored. A call of another architecture (32-bit on a
 * 64-bit kernel) kills the process without a message. Only io_uring and the calls that open or
 * look up a path fail with an error instead.
 */
#include "sandbox/sandbox.h"

#include "common/array.h"
#include "log/log.h"

#include <errno.h>
#include <fcntl.h>
#include <malloc.h>
#include <seccomp.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <unistd.h>

#define TEXT_MAX 200

/* The calls behind malloc(), stdio, time, signals, abort() and exit(), across architectures and C
 * library versions. None takes a path. */
static const struct sandbox_call common[] = {
    /* memory: never executable */
    {SCMP_SYS(brk), {}},
    {SCMP_SYS(mmap), {{2, PROT_EXEC, 0}}},
    {SCMP_SYS(mmap2), {{2, PROT_EXEC, 0}}},
    {SCMP_SYS(mprotect), {{2, PROT_EXEC, 0}}},
    {SCMP_SYS(mremap), {}},
    {SCMP_SYS(munmap), {}},
    {SCMP_SYS(madvise), {}},
    {SCMP_SYS(mlock), {}},
    {SCMP_SYS(mlock2), {}},
    {SCMP_SYS(munlock), {}},
    /* I/O on open descriptors; not F_SETOWN and the like, which can send signals */
    {SCMP_SYS(read), {}},
    {SCMP_SYS(readv), {}},
    {SCMP_SYS(write), {}},
    {SCMP_SYS(writev), {}},
    {SCMP_SYS(close), {}},
    {SCMP_SYS(fcntl), {{1, SANDBOX_INT_MASK, F_GETFL}}},
    {SCMP_SYS(fcntl), {{1, SANDBOX_INT_MASK, F_SETFL}}},
    {SCMP_SYS(fcntl), {{1, SANDBOX_INT_MASK, F_GETFD}}},
    {SCMP_SYS(fcntl), {{1, SANDBOX_INT_MASK, F_SETFD}}},
    {SCMP_SYS(fcntl64), {{1, SANDBOX_INT_MASK, F_GETFL}}},
    {SCMP_SYS(fcntl64), {{1, SANDBOX_INT_MASK, F_SETFL}}},
    {SCMP_SYS(fcntl64), {{1, SANDBOX_INT_MASK, F_GETFD}}},
    {SCMP_SYS(fcntl64), {{1, SANDBOX_INT_MASK, F_SETFD}}},
    {SCMP_SYS(lseek), {}},
    {SCMP_SYS(_llseek), {}},
    {SCMP_SYS(fstat), {}},
    {SCMP_SYS(fstat64), {}},
    {SCMP_SYS(poll), {}},
    {SCMP_SYS(ppoll), {}},
    {SCMP_SYS(ppoll_time64), {}},
    /* time; usually served by the vDSO */
    {SCMP_SYS(clock_gettime), {}},
    {SCMP_SYS(clock_gettime64), {}},
    {SCMP_SYS(clock_getres), {}},
    {SCMP_SYS(clock_getres_time64), {}},
    {SCMP_SYS(gettimeofday), {}},
    {SCMP_SYS(time), {}},
    {SCMP_SYS(nanosleep), {}},
    {SCMP_SYS(clock_nanosleep), {}},
    {SCMP_SYS(clock_nanosleep_time64), {}},
    {SCMP_SYS(timerfd_create), {}},
    {SCMP_SYS(timerfd_gettime), {}},
    {SCMP_SYS(timerfd_gettime64), {}},
    {SCMP_SYS(timerfd_settime), {}},
    {SCMP_SYS(timerfd_settime64), {}},
    {SCMP_SYS(restart_syscall), {}},
    /* randomness, locks */
    {SCMP_SYS(getrandom), {}},
    {SCMP_SYS(futex), {}},
    {SCMP_SYS(futex_time64), {}},
    {SCMP_SYS(sched_yield), {}},
    /* signals; only the action for SIGABRT may be changed */
    {SCMP_SYS(rt_sigprocmask), {}},
    {SCMP_SYS(rt_sigreturn), {}},
    {SCMP_SYS(sigreturn), {}},
    {SCMP_SYS(rt_sigaction), {{0, SANDBOX_INT_MASK, SIGABRT}}},
    /* process and thread id, memory size (for qsort()), exit */
    {SCMP_SYS(getpid), {}},
    {SCMP_SYS(sysinfo), {}},
    {SCMP_SYS(gettid), {}},
    {SCMP_SYS(exit), {}},
    {SCMP_SYS(exit_group), {}},
};

static const struct sandbox_call sockets[] = {
    {SCMP_SYS(setsockopt), {}}, {SCMP_SYS(recv), {}}, {SCMP_SYS(recvfrom), {}},
    {SCMP_SYS(recvmsg), {}},    {SCMP_SYS(send), {}}, {SCMP_SYS(sendto), {}},
    {SCMP_SYS(sendmsg), {}},
};

static const struct sandbox_call server[] = {
    {SCMP_SYS(accept), {}},
    {SCMP_SYS(accept4), {}},
    {SCMP_SYS(shutdown), {}},
    {SCMP_SYS(getsockname), {}},
    {SCMP_SYS(getsockopt), {}},
    {SCMP_SYS(epoll_ctl), {}},
    {SCMP_SYS(epoll_wait), {}},
    {SCMP_SYS(epoll_pwait), {}},
    {SCMP_SYS(epoll_pwait2), {}},
    {SCMP_SYS(ioctl), {{1, SANDBOX_INT_MASK, FIONBIO}}},
    {SCMP_SYS(ioctl), {{1, SANDBOX_INT_MASK, FIOCLEX}}},
    {SCMP_SYS(ioctl), {{1, SANDBOX_INT_MASK, FIONREAD}}},
};

/* The io_uring calls. libuv tries them for each new loop, and does without if they fail with
 * ENOSYS. */
static const int rings[] = {SCMP_SYS(io_uring_setup), SCMP_SYS(io_uring_enter),
                            SCMP_SYS(io_uring_register)};

/* The calls that open or look up a path. Libraries make them unasked, as malloc() does for settings
 * in /sys, and tolerate an error. These are names, because older headers lack some numbers. */
static const char *const path_calls[] = {
    "open",       "openat", "openat2", "creat",    "access",   "faccessat",
    "faccessat2", "stat",   "stat64",  "lstat",    "lstat64",  "newfstatat",
    "fstatat64",  "statx",  "statfs",  "statfs64", "readlink", "readlinkat",
};

static char *append(char *to, const char *end, const char *text)
{
    while (*text != '\0' && to < end)
        *to++ = *text++;
    return to;
}

static char *append_number(char *to, const char *end, unsigned number)
{
    char digits[12];
    size_t at = sizeof(digits) - 1;

    digits[at] = '\0';
    do {
        digits[--at] = (char)('0' + number % 10);
        number /= 10;
    } while (number > 0);
    return append(to, end, digits + at);
}

static void on_violation(int number, siginfo_t *info, void *)
{
    const char *name = sandbox_call_name(info->si_syscall);
    char text[TEXT_MAX];
    const char *end = text + sizeof(text) - 1;
    char *at = append(text, end, "the sandbox does not allow the system call ");

    at = append(at, end, name != nullptr ? name : "unknown");
    at = append(at, end, " (number ");
    at = append_number(at, end, (unsigned)info->si_syscall);
    at = append(at, end, "); exiting. This is a bug in vipgossip, or the process is compromised");
    *at = '\0';
    log_from_handler(text);
    (void)raise(number); /* fatal, because SA_RESETHAND has removed the handler */
    _exit(128 + number);
}

[[nodiscard]] static int set_handler(void)
{
    struct sigaction action = {.sa_sigaction = on_violation,
                               .sa_flags = (int)(SA_SIGINFO | SA_RESETHAND | SA_NODEFER)};

    (void)sigemptyset(&action.sa_mask);
    return sigaction(SIGSYS, &action, nullptr) < 0 ? -errno : 0;
}

static int add_call(scmp_filter_ctx filter, const struct sandbox_call *call)
{
    struct scmp_arg_cmp compares[SANDBOX_COMPARES_MAX];
    unsigned count = 0;

    while (count < SANDBOX_COMPARES_MAX && call->compares[count].mask != 0) {
        const struct sandbox_compare *compare = &call->compares[count];

        compares[count++] = (struct scmp_arg_cmp){
            .arg = compare->argument,
            .op = SCMP_CMP_MASKED_EQ,
            .datum_a = compare->mask,
            .datum_b = compare->value,
        };
    }
    return seccomp_rule_add_array(filter, SCMP_ACT_ALLOW, call->number, count, compares);
}

static int add_all(scmp_filter_ctx filter, const struct sandbox_call *calls, size_t count)
{
    int result = 0;

    for (size_t i = 0; i < count && result == 0; i++)
        result = add_call(filter, &calls[i]);
    return result;
}

static int refuse_io_uring(scmp_filter_ctx filter)
{
    int result = 0;

    for (size_t i = 0; i < ARRAY_SIZE(rings) && result == 0; i++)
        result = seccomp_rule_add(filter, SCMP_ACT_ERRNO(ENOSYS), rings[i], 0);
    return result;
}

static bool is_listed(const struct sandbox_list *list, int number)
{
    for (size_t i = 0; i < list->count; i++)
        if (list->calls[i].number == number)
            return true;
    return false;
}

/* Makes path_calls fail with EACCES, as Landlock does. Skips those in `list`, because libseccomp
 * lets a rule without conditions replace the conditional rules for the same call. */
static int refuse_paths(scmp_filter_ctx filter, const struct sandbox_list *list)
{
    int result = 0;

    for (size_t i = 0; i < ARRAY_SIZE(path_calls) && result == 0; i++) {
        /* The number is negative if the architecture or libseccomp lacks the call. */
        const int number = seccomp_syscall_resolve_name(path_calls[i]);

        if (number >= 0 && !is_listed(list, number))
            result = seccomp_rule_add(filter, SCMP_ACT_ERRNO(EACCES), number, 0);
    }
    return result;
}

static int fill_filter(scmp_filter_ctx filter, const struct sandbox_list *list)
{
    /* raise() and abort() may signal only this process. */
    const struct sandbox_call own_signal = {SCMP_SYS(tgkill),
                                            {{0, SANDBOX_INT_MASK, (uint64_t)getpid()}}};
    int result = seccomp_attr_set(filter, SCMP_FLTATR_ACT_BADARCH, SCMP_ACT_KILL_PROCESS);

    /* Asks for a binary tree instead of a linear filter, where libseccomp supports it. */
    (void)seccomp_attr_set(filter, SCMP_FLTATR_CTL_OPTIMIZE, 2);
    if (result == 0)
        result = add_all(filter, common, ARRAY_SIZE(common));
    if (result == 0 && list->uses_sockets)
        result = add_all(filter, sockets, ARRAY_SIZE(sockets));
    if (result == 0 && list->is_server)
        result = add_all(filter, server, ARRAY_SIZE(server));
    if (result == 0)
        result = add_call(filter, &own_signal);
    if (result == 0)
        result = refuse_io_uring(filter);
    return result == 0 ? add_all(filter, list->calls, list->count) : result;
}

/* Loads the filter unless `result` is an error, and frees it. */
[[nodiscard]] static int load(scmp_filter_ctx filter, int result)
{
    if (result == 0)
        result = seccomp_load(filter); /* sets no_new_privs too */
    seccomp_release(filter);
    (void)malloc_trim(0); /* releases about 40 KB used to build the filter */
    /* libseccomp reports every kernel error as ECANCELED. */
    return result == -ECANCELED || result == -EINVAL ? -ENOSYS : result;
}

int sandbox_refuse_io_uring(void)
{
    scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ALLOW);

    return load(filter, filter == nullptr ? -ENOMEM : refuse_io_uring(filter));
}

int sandbox_filter_calls(const struct sandbox_list *list)
{
    scmp_filter_ctx filter = seccomp_init(SCMP_ACT_TRAP);
    int result = filter == nullptr ? -ENOMEM : fill_filter(filter, list);

    if (result == 0)
        result = refuse_paths(filter, list);
    if (result == 0)
        result = set_handler();
    return load(filter, result);
}

int sandbox_limit_calls(const struct sandbox_list *list)
{
    scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ERRNO(EPERM));

    return load(filter, filter == nullptr ? -ENOMEM : fill_filter(filter, list));
}
