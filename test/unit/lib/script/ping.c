// SPDX-License-Identifier: MIT
/* Which commands and scripts run ping. */
#include "script/ping.h"

#include "common/array.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cmocka.h>

#define RUNS_PING(...) ping_is_run_by((const char *const[]){__VA_ARGS__, nullptr})

static void test_ping_counts_only_as_a_program(void **)
{
    static const struct {
        const char *text;
        bool runs_ping;
    } examples[] = {
        {"ping -c1 gw", true},
        {"/usr/bin/ping6 gw -c 1", true},
        {"#!/bin/sh\nif ! timeout 2s ping -c1 gw >/dev/null 2>&1; then exit 1; fi", true},
        {"lost=$(LANG=C fping gw)", true},
        {"pidof nginx && \\\n  ping -c1 gw", true},
        {"PING=\"/bin/ping -q\"\n$PING gw", true},
        {"ping: socktype: SOCK_RAW", true},
        {"up() { ping -c1 gw; }", true},
        {"case $1 in gw) ping -c1 gw ;; esac", true},
        {"echo `ping -c1 gw`", true},
        {"LANG=$(cat f) ping gw", true},
        {"redis-cli ping", false},
        {"redis-cli -p ${PORT} ping", false},
        {"redis-cli -a \"$(cat $(ls f))\" ping", false},
        {"redis-cli -a `cat f` ping", false},
        {"redis-cli \\\n  ping", false},
        {"mysqladmin ping -h localhost", false},
        {"curl -f \\\n  http://localhost/ping", false},
        {"# if ping fails; ping again\ntrue", false},
        {"echo 'ping failed'", false},
        {"case $1 in\nping) true ;; esac", false},
        {"/usr/local/bin/check-ping", false},
        {"", false},
    };

    for (size_t i = 0; i < ARRAY_SIZE(examples); i++)
        if (ping_is_in_text(examples[i].text) != examples[i].runs_ping)
            fail_msg("misread: %s", examples[i].text);
}

static void test_a_command_is_searched_across_its_arguments(void **)
{
    assert_true(RUNS_PING("/usr/bin/env", "ping", "-c1", "gw"));
    assert_true(RUNS_PING("/bin/sh", "-c", "true && ping -c1 gw"));
    assert_false(RUNS_PING("/usr/bin/redis-cli", "ping"));
    assert_false(RUNS_PING("/dev/zero"));
}

struct script {
    int fd;
    char path[32];
};

static struct script make_script(void)
{
    struct script ret = {.fd = memfd_create("script", MFD_CLOEXEC)};

    assert_true(ret.fd >= 0);
    (void)snprintf(ret.path, sizeof(ret.path), "/proc/self/fd/%d", ret.fd);
    return ret;
}

static void test_scripts_are_read_but_data_and_binaries_are_not(void **)
{
    const struct script inner = make_script();
    const struct script outer = make_script();

    assert_true(dprintf(outer.fd, "%s\n", outer.path) > 0);
    assert_false(RUNS_PING(outer.path));
    assert_true(dprintf(inner.fd, "ping -c1 gw\n") > 0);
    assert_true(dprintf(outer.fd, "%s gw\n", inner.path) > 0);
    assert_true(RUNS_PING("/bin/bash", outer.path));
    assert_false(RUNS_PING("/bin/cat", inner.path));
    assert_int_equal(write(inner.fd, "", 1), 1);
    assert_false(RUNS_PING(inner.path));
    assert_int_equal(close(inner.fd) | close(outer.fd), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_ping_counts_only_as_a_program),
        cmocka_unit_test(test_a_command_is_searched_across_its_arguments),
        cmocka_unit_test(test_scripts_are_read_but_data_and_binaries_are_not),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
