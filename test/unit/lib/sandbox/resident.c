// SPDX-License-Identifier: MIT
/* Each test runs in a child that has a limit on locked memory, and no right to exceed it. */
#include "sandbox/resident.h"

#include "log/log.h"
#include "sandbox/sandbox.h"

#include <linux/capability.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "skip.h"

#define KIB         ((size_t)1024)
#define MIB         (1024 * KIB)
#define USUAL_LIMIT (8 * MIB)
#define BLOCK       ((size_t)RESIDENT_BLOCK_MAX - 8 * KIB)
#define EXIT_SKIP   77

/* The kernel refuses MADV_COLD for a locked page. */
static bool is_locked(void *address)
{
    const size_t size = (size_t)sysconf(_SC_PAGESIZE);

    return madvise((char *)address - (uintptr_t)address % size, size, MADV_COLD) < 0;
}

static bool confine(rlim_t soft, rlim_t hard)
{
    struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
    struct __user_cap_data_struct none[2] = {};

    return setrlimit(RLIMIT_MEMLOCK, &(struct rlimit){soft, hard}) == 0 &&
           syscall(SYS_capset, &header, none) == 0;
}

/* A sanitizer replaces mlock() with a function that does nothing. */
static bool can_lock(void)
{
    static char probe;

    return mlock(&probe, 1) == 0 && is_locked(&probe) && munlock(&probe, 1) == 0;
}

static void run(bool (*child)(void), rlim_t soft, rlim_t hard)
{
    int status = 0;
    const pid_t pid = fork();

    assert_true(pid >= 0);
    if (pid == 0) {
        log_open("child", LOG_LEVEL_ERROR);
        if (!confine(soft, hard) || !can_lock())
            _exit(EXIT_SKIP);
        _exit(child() ? 0 : 1);
    }
    assert_int_equal(waitpid(pid, &status, 0), pid);
    if (WIFEXITED(status) && WEXITSTATUS(status) == EXIT_SKIP)
        SKIP_BECAUSE("this build or user cannot lock enough memory");
    assert_int_equal(status, 0);
}

[[gnu::noinline]]
static bool deep_frame_is_locked(void)
{
    char frame[200 * KIB];

    explicit_bzero(frame, sizeof(frame));
    return is_locked(frame);
}

static bool locks_later_memory(void)
{
    struct resident resident;

    resident_lock(&resident, "child");
    char *block = calloc(1, BLOCK);
    resident_follow_heap(&resident);
    const bool ret = resident.is_locked && block != nullptr && is_locked(block + BLOCK - 1) &&
                     deep_frame_is_locked();
    free(block);
    return ret;
}

static void test_later_allocations_and_deeper_calls_are_locked(void **)
{
    run(locks_later_memory, USUAL_LIMIT, USUAL_LIMIT);
}

static void test_a_low_soft_limit_is_raised(void **)
{
    run(locks_later_memory, 64 * KIB, USUAL_LIMIT);
}

[[gnu::noinline]]
static void use_much_stack(void)
{
    char frame[2 * MIB];

    explicit_bzero(frame, sizeof(frame));
}

static bool grows_beyond_the_limit(void)
{
    struct resident resident;

    resident_lock(&resident, "child");
    if (!resident.is_locked || setrlimit(RLIMIT_MEMLOCK, &(struct rlimit){MIB, MIB}) < 0)
        return false;
    use_much_stack();
    char *block = calloc(1, BLOCK);
    char *large = calloc(1, 2 * USUAL_LIMIT);
    resident_follow_heap(&resident);
    const bool ret = block != nullptr && large != nullptr && !is_locked(block + BLOCK - 1) &&
                     !is_locked(large) && !resident.is_locked;
    free(large);
    free(block);
    return ret;
}

static void test_the_limit_stops_neither_the_stack_nor_the_heap(void **)
{
    run(grows_beyond_the_limit, USUAL_LIMIT, USUAL_LIMIT);
}

static bool keeps_only_the_secret_locked(void)
{
    static char secret[32];
    struct resident resident;

    if (sandbox_lock_secret(secret, sizeof(secret)) < 0)
        return false;
    resident_lock(&resident, "child");
    resident_follow_heap(&resident);
    return !resident.is_locked && is_locked(secret) && !deep_frame_is_locked();
}

static void test_a_limit_that_is_too_low_leaves_the_keys_locked(void **)
{
    run(keeps_only_the_secret_locked, 64 * KIB, 64 * KIB);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_later_allocations_and_deeper_calls_are_locked),
        cmocka_unit_test(test_a_low_soft_limit_is_raised),
        cmocka_unit_test(test_the_limit_stops_neither_the_stack_nor_the_heap),
        cmocka_unit_test(test_a_limit_that_is_too_low_leaves_the_keys_locked),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
