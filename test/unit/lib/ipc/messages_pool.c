// SPDX-License-Identifier: MIT
/* The validators of the checker's messages about pools. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <netinet/in.h>

#include "ipc/pool.h"

static bool is_valid(const void *message)
{
    return ipc_is_valid(IPC_CHECKER_TO_ENGINE, message, ipc_length(message));
}

static void test_tenants_are_bounded_and_only_the_first_is_ready(void **)
{
    static const struct ipc_tenants good = {
        .type = IPC_POOL_TENANTS,
        .count = 2,
        .vip = "192.0.2.1",
        .tenants = {
            {.service = "web", .id = 1, .is_ready = 1},
            {.service = "dns", .id = 2, .port_count = 1, .ports = {{53, 53, IPPROTO_UDP}}}}};
    struct ipc_tenants bad[7];
    for (unsigned i = 0; i < 7; i++) {
        bad[i] = good;
    }
    bad[0].count = TENANTS_MAX + 1;
    bad[1].tenants[1].is_ready = 1;
    bad[2].tenants[1].id = 0;
    bad[3].tenants[1].service[1] = '\n';
    bad[4].tenants[1].port_count = IPC_PORTS_MAX + 1;
    bad[5].tenants[1].ports[0].protocol = IPPROTO_ICMP;
    bad[6].vip[0] = '\0';
    assert_true(is_valid(&good));
    for (unsigned i = 0; i < 7; i++) {
        assert_false(is_valid(&bad[i]));
    }
}

static void test_mistakes_are_as_long_as_their_count_and_of_a_known_kind(void **)
{
    struct ipc_mistakes mistakes = {.type = IPC_POOL_MISTAKES};
    assert_int_equal(ipc_length(&mistakes), 4);
    assert_true(is_valid(&mistakes));
    mistakes.count = 1;
    mistakes.mistakes[0].kind = IPC_MISTAKE_KIND_COUNT;
    assert_false(is_valid(&mistakes));
    mistakes.mistakes[0].kind = IPC_MISTAKE_DOCKER;
    assert_true(is_valid(&mistakes));
    mistakes.mistakes[0].subject[IPC_SUBJECT_MAX - 1] = 'x';
    assert_false(is_valid(&mistakes));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_tenants_are_bounded_and_only_the_first_is_ready),
        cmocka_unit_test(test_mistakes_are_as_long_as_their_count_and_of_a_known_kind),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
