// SPDX-License-Identifier: MIT
/* What a taken-over engine may try. */
#include "confine.h"

#include "confine_support.h"

#include <errno.h>
#include <netinet/in.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

#include <cmocka.h>

static void open_a_packet_socket(void)
{
    (void)socket(AF_PACKET, SOCK_RAW, 0);
}

static void open_a_local_datagram_socket(void)
{
    (void)socket(AF_UNIX, SOCK_DGRAM, 0);
}

static void remove_a_file(void)
{
    (void)unlink("/tmp/vg-never");
}

static void connect_somewhere(void)
{
    const struct sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = "/run/x"};

    (void)connect(0, (const struct sockaddr *)&address, sizeof(address));
}

static void open_udp(void)
{
    const int flags = SOCK_NONBLOCK | SOCK_CLOEXEC;
    const struct sockaddr_in own = {.sin_family = AF_INET,
                                    .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    const int fd = socket(AF_INET, SOCK_DGRAM | flags, 0);

    if (fd < 0 || socket(AF_INET, SOCK_DGRAM, 0) < 0 ||
        connect(fd, (const struct sockaddr *)&own, sizeof(own)) < 0)
        confine_refused();
}

/* libuv from 1.50 on makes one for each loop, whatever it was told. */
static void make_a_ring(void)
{
    static char parameters[120]; /* struct io_uring_params */

    if (syscall(SYS_io_uring_setup, 8, parameters) >= 0 || errno != ENOSYS)
        confine_refused();
}

static void leave_in_order(void)
{
    exit(0);
}

static void test_nothing_that_harms_the_host_is_possible(void **)
{
    static const struct deed deeds[] = {
        {"a packet socket", open_a_packet_socket},
        {"a Unix datagram socket", open_a_local_datagram_socket},
        {"unlink", remove_a_file},
        {"connect", connect_somewhere},
    };

    confine_assert_deadly(confine_engine, confine_common, confine_common_count);
    confine_assert_no_files(confine_engine);
    confine_assert_deadly(confine_engine, deeds, sizeof(deeds) / sizeof(deeds[0]));
}

static void test_what_the_engine_is_there_for_is_possible(void **)
{
    static const struct deed deeds[] = {
        {"UDP", open_udp},
        {"a ring, as on a kernel without", make_a_ring},
        {"exit", leave_in_order},
    };

    confine_assert_possible(confine_engine, deeds, sizeof(deeds) / sizeof(deeds[0]));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_nothing_that_harms_the_host_is_possible),
        cmocka_unit_test(test_what_the_engine_is_there_for_is_possible),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
