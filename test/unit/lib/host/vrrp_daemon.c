// SPDX-License-Identifier: MIT
/* Which lines of /proc/net/raw and raw6 reveal a VRRP daemon. */
#include "host/vrrp_daemon.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>
#include <sys/socket.h>

#include <cmocka.h>

#define HEADING       "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when\n"
#define LINE(address) "  70: " address " 00000000:0000 07 00000000:00000070 00:00000000\n"
#define ZEROS         "000000000000000000000000"
#if __BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__
#define MARKER_IPV4 LINE("000000E0:0070")
#define MARKER_IPV6 LINE("00000EFF" ZEROS ":0070")
#else
#define MARKER_IPV4 LINE("E0000000:0070")
#define MARKER_IPV6 LINE("FF0E0000" ZEROS ":0070")
#endif
#define VRRP_IPV4 LINE("00000000:0070")
#define VRRP_IPV6 LINE("00000000" ZEROS ":0070")

static unsigned count(uint8_t family, const char *lines)
{
    char text[1024];
    FILE *table = fmemopen(text, (size_t)snprintf(text, sizeof(text), HEADING "%s", lines), "r");

    assert_non_null(table);
    const unsigned ret = vrrp_daemon_count_sockets(table, family);

    assert_int_equal(fclose(table), 0);
    return ret;
}

static void sockets_for_vrrp_and_ah_count_and_others_do_not(void **)
{
    assert_int_equal(count(AF_INET, ""), 0);
    assert_int_equal(count(AF_INET, LINE("00000070:0001") LINE("00000000:00FF")), 0);
    assert_int_equal(count(AF_INET, VRRP_IPV4 LINE("0100000A:0070")), 2);
    assert_int_equal(count(AF_INET, LINE("00000000:0033")), 1);
    assert_int_equal(count(AF_INET6, VRRP_IPV6), 1);
}

static void each_marker_accounts_for_one_socket(void **)
{
    assert_int_equal(count(AF_INET, MARKER_IPV4), 0);
    assert_int_equal(count(AF_INET, VRRP_IPV4 MARKER_IPV4 MARKER_IPV4 VRRP_IPV4), 0);
    assert_int_equal(count(AF_INET, VRRP_IPV4 MARKER_IPV4 VRRP_IPV4), 1);
    assert_int_equal(count(AF_INET6, VRRP_IPV6 MARKER_IPV6), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(sockets_for_vrrp_and_ah_count_and_others_do_not),
        cmocka_unit_test(each_marker_accounts_for_one_socket),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
