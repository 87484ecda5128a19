// SPDX-License-Identifier: MIT
/* Which interfaces beside that of a VIP the engine is told of. */
#include "keeper_support.h"
#include "skip.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const uint8_t cable[FRAME_MAC_BYTES] = {2, 0, 0, 0, 0, 1};

static void run_ip(const char *commands)
{
    char line[512];

    (void)snprintf(line, sizeof(line), "ip -batch - <<'END'\n%s\nEND", commands);
    if (system(line) != 0)
        SKIP_BECAUSE("this kernel lacks a kind of interface that the test needs");
}

static void look(struct keeper *keeper)
{
    updates_read(keeper);
    settle_all(keeper);
}

/* VIPs "one" and "two" are on va, whose other end is vb. */
static struct fixture *on_cable(void **state)
{
    struct fixture *fixture = fixture_of(state);

    run_ip(
        "link add va address 02:00:00:00:00:01 type veth peer name vb address 02:00:00:00:00:02\n"
        "link set va up\nlink set vb up\naddr add 10.9.0.200/24 dev va");
    interfaces_init(&fixture->keeper->interfaces[0], "va");
    look(fixture->keeper);
    assert_memory_equal(fixture->keeper->listen.reported_macs[0], cable, sizeof(cable));
    return fixture;
}

/* Which MAC addresses the engine is told of, by their last byte. */
static unsigned told_of(const struct fixture *fixture)
{
    struct ipc_message message;
    unsigned told = 0;

    while (ipc_receive_raw(fixture->engine, &message, sizeof(message)) > 0)
        if (message.type == IPC_OTHER_MAC) {
            assert_true(ipc_valid_from_keeper(&message, sizeof(message), 2, 4));
            told = told << 8 | message.mac[5];
        }
    return told;
}

static void test_an_interface_with_an_address_in_the_network_of_a_vip_is_told(void **state)
{
    struct fixture *fixture = on_cable(state);
    struct keeper *keeper = fixture->keeper;

    assert_int_equal(told_of(fixture), 0); /* that of the VIPs themselves is told otherwise */
    run_ip(
        "addr add 10.8.0.1/24 dev vb\naddr add 10.9.0.201/32 dev vb\naddr add fd08::1/64 dev vb");
    look(keeper);
    assert_int_equal(told_of(fixture), 0);
    run_ip("addr add 10.9.0.202/24 dev vb");
    look(keeper);
    assert_int_equal(told_of(fixture), 2);
    assert_true(sibling_has_mac(keeper, (const uint8_t[]){2, 0, 0, 0, 0, 2}));
    keeper->updates.resync = true;
    look(keeper);
    assert_int_equal(told_of(fixture), 0); /* once is enough */
}

static void test_another_mac_address_of_it_is_told_and_one_that_is_gone_is_forgotten(void **state)
{
    struct fixture *fixture = on_cable(state);
    struct keeper *keeper = fixture->keeper;

    run_ip("addr add 10.9.0.202/24 dev vb");
    look(keeper);
    assert_int_equal(told_of(fixture), 2);
    run_ip("link set vb address 02:00:00:00:00:03");
    look(keeper);
    assert_int_equal(told_of(fixture), 3);
    run_ip("link del vb");
    look(keeper);
    assert_int_equal(told_of(fixture), 0);
    assert_false(sibling_has_mac(keeper, (const uint8_t[]){2, 0, 0, 0, 0, 3}));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_NAMESPACE(test_an_interface_with_an_address_in_the_network_of_a_vip_is_told),
        IN_NAMESPACE(test_another_mac_address_of_it_is_told_and_one_that_is_gone_is_forgotten),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
