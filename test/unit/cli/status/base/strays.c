// SPDX-License-Identifier: MIT
/* Which copies of a VIP status advises deleting. */
#include "base/strays.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <linux/if_addr.h>

enum {
    ETH0 = 2,
    KUBE_IPVS
};

static struct kernel_link links[] = {{.ifindex = ETH0, .name = "eth0"},
                                     {.ifindex = KUBE_IPVS, .name = "ipvs0", .isolated = true}};
static struct kernel_address addresses[8];
static struct host host = {.link_count = 2, .links = links, .addresses = addresses};

static struct kernel_address *add(unsigned ifindex, const char *text, uint8_t prefix)
{
    struct kernel_address *ret = &addresses[host.address_count++];

    *ret = (struct kernel_address){.ifindex = ifindex, .valid_s = UINT32_MAX};
    assert_true(conf_address_parse(text, &ret->address));
    ret->address.prefix = prefix;
    return ret;
}

static void assert_deletions(const char *wanted)
{
    static const struct snapshot_vip vip = {
        .interface = "eth0",
        .addresses = {.count = 2, .items = {"10.0.0.100/32", "fd00::100/128"}}};
    char text[128];

    strays_list_deletions(&host, &vip, text, sizeof(text));
    assert_string_equal(text, wanted);
}

static void the_commands_have_the_prefix_lengths_that_the_kernel_has(void **)
{
    host.address_count = 0;
    (void)add(ETH0, "10.0.0.10", 24);
    add(ETH0, "10.0.0.100", 24)->flags = IFA_F_SECONDARY;
    (void)add(ETH0, "fd00::100", 64);
    assert_deletions("ip addr del 10.0.0.100/24 dev eth0; ip addr del fd00::100/64 dev eth0");
}

static void a_copy_that_is_no_leftover_or_takes_another_along_gets_no_command(void **)
{
    host.address_count = 0;
    (void)add(KUBE_IPVS, "10.0.0.100", 32);
    add(ETH0, "10.0.0.100", 32)->mark = KERNEL_MARK;
    add(ETH0, "10.0.0.100", 16)->is_route_source = true;
    add(ETH0, "fd00::100", 64)->valid_s = 3600;
    (void)add(ETH0, "10.0.0.100", 24);
    add(ETH0, "10.0.0.1", 24)->flags = IFA_F_SECONDARY;
    assert_deletions("");
}

static void the_main_address_of_the_host_gets_no_command(void **)
{
    host.address_count = 0;
    host.default_ifindex_ipv4 = ETH0;
    (void)add(ETH0, "10.0.0.100", 24);
    (void)add(ETH0, "192.168.9.1", 24);
    assert_deletions("");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_commands_have_the_prefix_lengths_that_the_kernel_has),
        cmocka_unit_test(a_copy_that_is_no_leftover_or_takes_another_along_gets_no_command),
        cmocka_unit_test(the_main_address_of_the_host_gets_no_command),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
