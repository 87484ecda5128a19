// SPDX-License-Identifier: MIT
/* What the child that looks up the names of `join` can do, and what it cannot. */
#include "parent.h"
#include "skip.h"

#include "sandbox/sandbox.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

static bool is_true_in_a_child(bool confined, bool (*deed)(void))
{
    int status = 0;
    const pid_t pid = fork();

    assert_true(pid >= 0);
    if (pid == 0) {
        if (confined && resolver_confine(&(struct privilege_user){.change = false}) < 0)
            _exit(2);
        _exit(deed() ? 0 : 1);
    }
    assert_int_equal(waitpid(pid, &status, 0), pid);
    assert_true(WIFEXITED(status) && WEXITSTATUS(status) <= 1);
    return WEXITSTATUS(status) == 0;
}

static bool has_walls(void)
{
    return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && sandbox_forbid_files(nullptr) == 0 &&
           sandbox_refuse_io_uring() == 0;
}

static bool resolve(void)
{
    struct addrinfo *list;

    return getaddrinfo("localhost", nullptr, nullptr, &list) == 0;
}

/* As libvirt's module does with its directory of leases. */
static bool list_a_readable_directory(void)
{
    DIR *directory = opendir("/usr/lib");
    const bool is_listed = directory != nullptr && readdir(directory) != nullptr;

    return directory != nullptr && closedir(directory) == 0 && is_listed;
}

static bool read_another_file(void)
{
    return open("/etc/passwd", O_RDONLY | O_CLOEXEC) >= 0;
}

static bool write_a_file(void)
{
    return open("/dev/null", O_WRONLY | O_CLOEXEC) >= 0;
}

static bool run_a_program(void)
{
    return execl("/nonexistent", "x", (char *)nullptr) < 0 && errno == ENOENT;
}

static bool signal_the_parent(void)
{
    return kill(getppid(), 0) == 0;
}

static void test_it_resolves_and_can_do_nothing_else(void **)
{
    bool (*const deeds[])(void) = {read_another_file, write_a_file, run_a_program,
                                   signal_the_parent};

    if (!is_true_in_a_child(false, has_walls))
        SKIP_BECAUSE("this build or kernel has no Landlock or seccomp filter");
    assert_true(is_true_in_a_child(true, resolve));
    assert_true(is_true_in_a_child(true, list_a_readable_directory));
    for (size_t i = 0; i < sizeof(deeds) / sizeof(deeds[0]); i++) {
        assert_true(is_true_in_a_child(false, deeds[i]));
        assert_false(is_true_in_a_child(true, deeds[i]));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_it_resolves_and_can_do_nothing_else),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
