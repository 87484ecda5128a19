// SPDX-License-Identifier: MIT
/* A host whose addresses change while they are listed, as where containers start. */
#include "host/host.h"

#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "namespace.h"
#include "skip.h"

/* More than the kernel tells in one piece: between two it notices what has changed. */
#define ADDRESSES 1000
#define READINGS  100

static void feed_ip(const char *command, unsigned count)
{
    FILE *ip = popen("ip -batch -", "we");

    assert_non_null(ip);
    for (unsigned i = 0; i < count; i++)
        (void)fprintf(ip, "addr %s 10.%u.%u.1/32 dev lo\n", command, i / 250, i % 250);
    (void)pclose(ip);
}

/* Another program that changes addresses without a pause. */
static pid_t start_changes(void)
{
    const pid_t child = fork();

    if (child != 0) {
        (void)setpgid(child, child); /* whoever comes first */
        return child;
    }
    (void)setpgid(0, 0); /* the shell and all that it starts end together */
    (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
    (void)execl("/bin/sh", "sh", "-c",
                "while :; do echo addr add 172.16.0.1/32 dev lo; "
                "echo addr del 172.16.0.1/32 dev lo; done | ip -batch -",
                (char *)nullptr);
    _exit(127);
}

static void test_what_changes_while_it_is_listed_is_listed_again(void **)
{
    unsigned failed = 0;
    pid_t child;

    if (!namespace_enter() || system("ip link set lo up") != 0)
        SKIP_BECAUSE("no network namespace can be made");
    feed_ip("add", ADDRESSES);
    child = start_changes();
    assert_true(child > 0);
    for (unsigned i = 0; i < READINGS; i++) {
        struct host host;

        if (host_read(&host) < 0 || host.address_count < ADDRESSES ||
            host.address_count > ADDRESSES + 3) /* those of lo itself, and the one that comes */
            failed++;
        host_deinit(&host);
    }
    (void)kill(-child, SIGKILL);
    (void)waitpid(child, nullptr, 0);
    assert_int_equal(failed, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_what_changes_while_it_is_listed_is_listed_again),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
