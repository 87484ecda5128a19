// SPDX-License-Identifier: MIT
/* What the parent reports to systemd. */
#include "notify.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cmocka.h>

/* Binds a datagram socket; `name` begins with '@' for the abstract space. */
static int bind_listener(const char *name)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    const int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

    memcpy(address.sun_path, name, strlen(name));
    if (name[0] == '@')
        address.sun_path[0] = '\0';
    assert_int_equal(bind(fd, (struct sockaddr *)&address,
                          (socklen_t)(offsetof(struct sockaddr_un, sun_path) + strlen(name))),
                     0);
    return fd;
}

static void assert_notified(const char *name)
{
    const int fd = bind_listener(name);
    char text[64] = "";

    assert_int_equal(setenv("NOTIFY_SOCKET", name, 1), 0);
    notify_send("READY=1\nSTATUS=fine");
    assert_int_equal(recv(fd, text, sizeof(text) - 1, 0), 19);
    assert_string_equal(text, "READY=1\nSTATUS=fine");
    (void)close(fd);
    (void)unsetenv("NOTIFY_SOCKET");
}

static void test_systemd_is_told_by_path_and_by_abstract_name(void **)
{
    char directory[] = "/tmp/vipgossip-notify-XXXXXX";
    char name[64];

    assert_non_null(mkdtemp(directory));
    (void)snprintf(name, sizeof(name), "%s/socket", directory);
    assert_notified(name);
    assert_int_equal(unlink(name), 0);
    assert_int_equal(rmdir(directory), 0);
    (void)snprintf(name, sizeof(name), "@notify-test-%d", (int)getpid());
    assert_notified(name);
}

static void test_the_watchdog_is_told_twice_as_often_as_asked(void **)
{
    char own[16];

    (void)unsetenv("WATCHDOG_PID");
    (void)unsetenv("WATCHDOG_USEC");
    assert_int_equal(notify_watchdog_ns(), 0);
    (void)setenv("WATCHDOG_USEC", "10000000", 1);
    assert_int_equal(notify_watchdog_ns(), UINT64_C(5000000000));
    (void)snprintf(own, sizeof(own), "%d", (int)getpid());
    (void)setenv("WATCHDOG_PID", own, 1);
    assert_int_equal(notify_watchdog_ns(), UINT64_C(5000000000));
    (void)setenv("WATCHDOG_PID", "1", 1);
    assert_int_equal(notify_watchdog_ns(), 0); /* meant for another process */
    (void)unsetenv("WATCHDOG_PID");
    (void)setenv("WATCHDOG_USEC", "-1", 1);
    assert_int_equal(notify_watchdog_ns(), 0);
    (void)setenv("WATCHDOG_USEC", "soon", 1);
    assert_int_equal(notify_watchdog_ns(), 0);
    (void)unsetenv("WATCHDOG_USEC");
}

static void test_nobody_is_told_when_nobody_asked(void **)
{
    char name[64];
    char text[8];
    int fd;

    (void)snprintf(name, sizeof(name), "@notify-test-%d", (int)getpid());
    fd = bind_listener(name);
    (void)unsetenv("NOTIFY_SOCKET");
    notify_send("READY=1");
    (void)setenv("NOTIFY_SOCKET", "relative/path", 1);
    notify_send("READY=1");
    (void)setenv("NOTIFY_SOCKET", "", 1);
    notify_send("READY=1");
    assert_int_equal(recv(fd, text, sizeof(text), 0), -1);
    (void)unsetenv("NOTIFY_SOCKET");
    (void)close(fd);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_systemd_is_told_by_path_and_by_abstract_name),
        cmocka_unit_test(test_the_watchdog_is_told_twice_as_often_as_asked),
        cmocka_unit_test(test_nobody_is_told_when_nobody_asked),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
