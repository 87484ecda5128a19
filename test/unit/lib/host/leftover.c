// SPDX-License-Identifier: MIT
/* Which addresses count as keepalived's leftovers, and which of those the host may need. */
#include "host/leftover.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>
#include <linux/if_addr.h>
#include <linux/rtnetlink.h>

enum {
    ETH0 = 2,
    ETH1
};

static struct conf conf;
static struct host host;
static struct kernel_link links[] = {{.ifindex = ETH0, .name = "eth0"},
                                     {.ifindex = ETH1, .name = "eth1"}};
static struct kernel_address addresses[8];
static struct local_route routes[8];

static struct conf_address parse(const char *text, uint8_t prefix)
{
    struct conf_address ret;

    assert_true(conf_address_parse(text, &ret));
    ret.prefix = prefix;
    return ret;
}

/* Gives the host a permanent address, and the route to its network. */
static struct kernel_address *add(unsigned ifindex, const char *text, uint8_t prefix)
{
    const struct conf_address address = parse(text, prefix);

    if (prefix < conf_address_bits(&address))
        routes[host.route_count++] = (struct local_route){address, ifindex, 0};
    addresses[host.address_count] =
        (struct kernel_address){.address = address, .ifindex = ifindex, .valid_s = UINT32_MAX};
    return &addresses[host.address_count++];
}

/* Adds an address to the only VIP, and sets that VIP's interface. */
static void name_vip(const char *text, const char *interface)
{
    struct conf_address *address = &conf.addresses[conf.address_count++];

    *address = parse(text, 0);
    address->prefix = conf_address_bits(address);
    conf.vips[0].address_count = conf.address_count;
    (void)snprintf(conf.vips[0].interface, sizeof(conf.vips[0].interface), "%s", interface);
}

static int set_up(void **)
{
    memset(&conf, 0, sizeof(conf));
    conf.vip_count = 1;
    host = (struct host){.link_count = 2, .links = links, .addresses = addresses, .routes = routes};
    return 0;
}

static void assert_deletable(const struct kernel_address *found)
{
    assert_true(leftover_matches(&conf, &host, found));
    assert_null(leftover_why_needed(&conf, &host, found));
}

static void assert_needed(const struct kernel_address *found, const char *words)
{
    const char *why = leftover_why_needed(&conf, &host, found);

    if (why == nullptr || strstr(why, words) == nullptr)
        fail_msg("expected \"%s\", but got \"%s\"", words, why != nullptr ? why : "no reason");
}

static void only_a_permanent_copy_on_the_own_interface_is_a_leftover(void **)
{
    name_vip("10.0.0.10", "");
    assert_false(leftover_matches(&conf, &host, add(ETH0, "10.0.0.1", 24)));
    assert_false(leftover_matches(&conf, &host, add(ETH0, "10.0.0.100", 32)));
    assert_false(leftover_matches(&conf, &host, add(ETH1, "10.0.0.10", 32)));
    struct kernel_address *found = add(ETH0, "10.0.0.10", 32);

    assert_deletable(found);
    found->valid_s = 3600;
    assert_false(leftover_matches(&conf, &host, found));
    found->valid_s = UINT32_MAX;
    found->mark = KERNEL_MARK;
    assert_false(leftover_matches(&conf, &host, found));
    found->mark = 0;
    conf.vips[0].pool = 1;
    assert_false(leftover_matches(&conf, &host, found));
}

static void a_configured_interface_counts_more_than_the_routes(void **)
{
    name_vip("10.0.0.10", "eth1");
    (void)add(ETH0, "10.0.0.1", 24);
    (void)add(ETH1, "10.1.0.1", 24);
    assert_false(leftover_matches(&conf, &host, add(ETH0, "10.0.0.10", 32)));
    assert_deletable(add(ETH1, "10.0.0.10", 32));
}

static void neither_a_vip_nor_a_link_local_address_stands_in_for_the_last_one(void **)
{
    name_vip("10.0.0.10", "eth0");
    name_vip("10.0.0.11", "eth0");
    name_vip("fd00::10", "eth0");
    (void)add(ETH1, "10.1.0.1", 24);
    (void)add(ETH0, "10.0.0.11", 32);
    add(ETH0, "fe80::1", 64)->scope = RT_SCOPE_LINK;
    assert_needed(add(ETH0, "10.0.0.10", 24), "no other address");
    const struct kernel_address *found = add(ETH0, "fd00::10", 64);

    assert_needed(found, "no other address");
    (void)add(ETH0, "fd00::1", 64);
    assert_deletable(found);
}

static void a_primary_address_goes_only_if_its_secondary_ones_are_leftovers_too(void **)
{
    name_vip("203.0.113.1", "eth0");
    name_vip("203.0.113.2", "eth0");
    conf.addresses[0].prefix = conf.addresses[1].prefix = 29;
    (void)add(ETH0, "10.0.0.1", 24);
    const struct kernel_address *primary = add(ETH0, "203.0.113.1", 29);
    struct kernel_address *secondary = add(ETH0, "203.0.113.2", 29);

    secondary->flags = IFA_F_SECONDARY;
    assert_deletable(primary);
    add(ETH0, "203.0.113.3", 29)->flags = IFA_F_SECONDARY;
    assert_needed(primary, "primary");
    assert_deletable(secondary);
}

static void a_copy_that_goes_alone_takes_nothing_along_whatever_its_kind(void **)
{
    name_vip("203.0.113.1", "eth0");
    name_vip("203.0.113.2", "eth0");
    conf.addresses[0].prefix = conf.addresses[1].prefix = 29;
    (void)add(ETH0, "10.0.0.1", 24);
    struct kernel_address *primary = add(ETH0, "203.0.113.1", 29);
    struct kernel_address *secondary = add(ETH0, "203.0.113.2", 29);

    secondary->flags = IFA_F_SECONDARY;
    assert_null(leftover_why_needed_alone(&conf, &host, secondary));
    assert_non_null(leftover_why_needed_alone(&conf, &host, primary));
    assert_non_null(leftover_why_needed_alone(nullptr, &host, primary));
    primary->valid_s = 3600;
    assert_non_null(leftover_why_needed_alone(&conf, &host, primary));
}

static void a_leased_address_may_be_needed_although_it_is_no_leftover(void **)
{
    name_vip("10.0.0.10", "eth0");
    struct kernel_address *found = add(ETH1, "10.0.0.10", 24);

    found->valid_s = 3600;
    assert_non_null(leftover_why_needed_alone(&conf, &host, found));
    assert_null(leftover_why_needed_alone(nullptr, &host, found));
    host.default_ifindex_ipv4 = ETH1;
    assert_non_null(leftover_why_needed_alone(nullptr, &host, found));
}

static void the_only_route_to_a_peer_or_to_the_vip_stays(void **)
{
    name_vip("10.0.0.10", "");
    (void)add(ETH0, "192.168.9.1", 24);
    const struct kernel_address *found = add(ETH0, "10.0.0.10", 24);

    assert_needed(found, "no interface");
    name_vip("10.0.0.11", "eth0");
    assert_needed(found, "only address in its network");
    conf.addresses[0].prefix = 24;
    assert_deletable(found);
    conf.nodes[conf.node_count++] =
        (struct conf_node){.addresses = {parse("10.0.0.2", 32)}, .address_count = 1};
    assert_needed(found, "heartbeats");
}

static void the_address_in_the_network_of_the_gateway_stays_even_if_it_is_newer(void **)
{
    name_vip("10.0.0.10", "eth0");
    conf.addresses[0].prefix = 24;
    (void)add(ETH0, "192.168.9.1", 24);
    struct kernel_address *found = add(ETH0, "10.0.0.10", 24);

    host.gateway_ipv4 = parse("192.168.9.254", 32);
    assert_deletable(found);
    host.gateway_ipv4 = parse("10.0.0.254", 32);
    assert_needed(found, "main address");
    found->address.prefix = 32;
    found->peer = host.gateway_ipv4;
    assert_needed(found, "main address");
}

static void the_oldest_address_stays_unless_another_has_it_or_the_gateway_in_its_network(void **)
{
    name_vip("10.0.0.10", "eth0");
    const struct kernel_address *found = add(ETH0, "10.0.0.10", 32);

    (void)add(ETH0, "192.168.9.1", 24);
    assert_needed(found, "main address");
    host.gateway_ipv4 = parse("192.168.9.254", 32);
    assert_deletable(found);
    host.gateway_ipv4 = (struct conf_address){};
    (void)add(ETH0, "10.0.0.1", 24);
    assert_deletable(found);
}

/* Linux lists the newest IPv6 address first. */
static void the_oldest_ipv6_address_stays_behind_a_link_local_gateway(void **)
{
    name_vip("fd00::10", "eth0");
    name_vip("fd01::10", "eth0");
    host.gateway_ipv6 = parse("fe80::1", 128);
    struct kernel_address *newest = add(ETH0, "fd01::10", 64);

    (void)add(ETH0, "fd00::1", 64);
    const struct kernel_address *oldest = add(ETH0, "fd00::10", 64);

    add(ETH0, "fe80::2", 64)->scope = RT_SCOPE_LINK;
    assert_needed(oldest, "main address");
    assert_needed(newest, "only address in its network");
    newest->flags = IFA_F_NODAD;
    assert_deletable(newest);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(only_a_permanent_copy_on_the_own_interface_is_a_leftover, set_up),
        cmocka_unit_test_setup(a_configured_interface_counts_more_than_the_routes, set_up),
        cmocka_unit_test_setup(neither_a_vip_nor_a_link_local_address_stands_in_for_the_last_one,
                               set_up),
        cmocka_unit_test_setup(a_primary_address_goes_only_if_its_secondary_ones_are_leftovers_too,
                               set_up),
        cmocka_unit_test_setup(a_copy_that_goes_alone_takes_nothing_along_whatever_its_kind,
                               set_up),
        cmocka_unit_test_setup(a_leased_address_may_be_needed_although_it_is_no_leftover, set_up),
        cmocka_unit_test_setup(the_only_route_to_a_peer_or_to_the_vip_stays, set_up),
        cmocka_unit_test_setup(the_address_in_the_network_of_the_gateway_stays_even_if_it_is_newer,
                               set_up),
        cmocka_unit_test_setup(
            the_oldest_address_stays_unless_another_has_it_or_the_gateway_in_its_network, set_up),
        cmocka_unit_test_setup(the_oldest_ipv6_address_stays_behind_a_link_local_gateway, set_up),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
