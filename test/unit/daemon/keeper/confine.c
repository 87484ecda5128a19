// SPDX-License-Identifier: MIT
/* What a keeper cannot do any more once the engine runs. */
#include "confine.h"

#include "confine_support.h"

#include <linux/if_ether.h>
#include <net/if.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/pidfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cmocka.h>

static int confine(void)
{
    return confine_keeper(&(struct confine){.is_witness = false});
}

static void name_an_interface(void)
{
    char name[IF_NAMESIZE];

    if (if_indextoname(if_nametoindex("lo"), name) == nullptr || strcmp(name, "lo") != 0)
        confine_refused();
}

static void open_a_packet_socket(void)
{
    /* Who has no CAP_NET_RAW is told so, and lives. */
    (void)socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
}

static void end_the_engine(void)
{
    (void)pidfd_send_signal(STDERR_FILENO, SIGKILL, nullptr, 0); /* no pidfd: refused */
}

static void test_nothing_that_harms_the_host_is_possible(void **)
{
    confine_assert_deadly(confine, confine_common, confine_common_count);
    confine_assert_no_files(confine);
}

static void test_what_the_keeper_is_there_for_is_possible(void **)
{
    static const struct deed deeds[] = {
        {"the name of an interface", name_an_interface},
        {"a packet socket", open_a_packet_socket},
        {"pidfd_send_signal", end_the_engine},
    };

    confine_assert_possible(confine, deeds, sizeof(deeds) / sizeof(deeds[0]));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_nothing_that_harms_the_host_is_possible),
        cmocka_unit_test(test_what_the_keeper_is_there_for_is_possible),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
