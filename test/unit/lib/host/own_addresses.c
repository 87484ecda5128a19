// SPDX-License-Identifier: MIT
/* Which addresses of the host a node of an open cluster uses. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>
#include <linux/if_addr.h>

#include "conf/endpoint.h"
#include "host/own_addresses.h"

enum {
    VIP_LINK = 2,
    PRIVATE_LINK,
    DEFAULT_LINK
};

static struct conf conf;
static struct host host;
static struct own_view view;
static struct kernel_address addresses[8];
static struct local_route routes[8];
static struct conf_address seed;
static struct conf_node *const self = &conf.nodes[0];

static struct conf_address parse(const char *text, uint8_t prefix)
{
    struct conf_address ret;
    assert_true(conf_address_parse(text, &ret));
    ret.prefix = prefix;
    return ret;
}

static bool find_source(const struct conf_address *peer, struct conf_address *ret)
{
    const unsigned connected = local_find_interface(peer, routes, host.route_count);
    for (size_t i = 0; i < host.address_count; i++) {
        if (addresses[i].ifindex == (connected != 0 ? connected : DEFAULT_LINK)) {
            *ret = addresses[i].address;
            return true;
        }
    }
    return false;
}

static struct kernel_address *add(unsigned ifindex, const char *text)
{
    routes[host.route_count++] = (struct local_route){parse(text, 24), ifindex, 0};
    addresses[host.address_count] =
        (struct kernel_address){.address = parse(text, 24), .ifindex = ifindex};
    return &addresses[host.address_count++];
}

static void give_seed(const char *text)
{
    seed = parse(text, 32);
    view.seeds = (struct own_seeds){&seed, 1, true};
}

static void add_member(const char *first, const char *second)
{
    conf.nodes[1] = (struct conf_node){
        .addresses = {parse(first, 32), parse(second, 32)}, .address_count = 2, .joined = true};
    conf.node_count = 2;
}

static void expect(const char *wanted, unsigned further_count)
{
    char text[256];
    (void)own_addresses_choose(&view, self);
    local_list_addresses(self->addresses, self->address_count, text, sizeof(text));
    assert_string_equal(text, wanted);
    assert_int_equal(self->unicast_only_count, further_count);
}

static int set_up(void **)
{
    static struct kernel_link links[] = {{.ifindex = VIP_LINK, .name = "eth0"},
                                         {.ifindex = PRIVATE_LINK, .name = "eth1"}};
    memset(&conf, 0, sizeof(conf));
    conf.node_count = conf.vip_count = 1;
    conf.address_count = 1;
    conf.addresses[0] = parse("203.0.113.9", 32);
    conf.vips[0] = (struct conf_vip){.interface = "eth0", .address_count = 1};
    self->joined = true;
    host = (struct host){.link_count = 2,
                         .links = links,
                         .addresses = addresses,
                         .routes = routes,
                         .default_ifindex_ipv4 = DEFAULT_LINK};
    view = (struct own_view){&conf, &host, {.is_complete = true}, find_source};
    (void)add(PRIVATE_LINK, "10.0.0.2");
    (void)add(DEFAULT_LINK, "192.0.2.2");
    return 0;
}

static void the_way_to_a_seed_comes_last_and_goes_with_the_seed(void **)
{
    (void)add(VIP_LINK, "203.0.113.2");
    give_seed("10.0.0.3");
    expect("203.0.113.2, 10.0.0.2", 1);
    view.seeds = (struct own_seeds){.is_complete = false}; /* a reload resolves the names again */
    expect("203.0.113.2, 10.0.0.2", 1);
    view.seeds.is_complete = true;
    expect("203.0.113.2", 0);
}

static void a_seed_on_the_link_of_a_vip_or_on_this_host_adds_nothing(void **)
{
    (void)add(VIP_LINK, "203.0.113.2");
    give_seed("203.0.113.3");
    expect("203.0.113.2", 0);
    give_seed("10.0.0.2");
    expect("203.0.113.2", 0);
}

static void the_further_path_of_a_member_is_taken_up_but_not_by_the_default_route(void **)
{
    (void)add(VIP_LINK, "203.0.113.2");
    add_member("203.0.113.3", "198.51.100.3");
    expect("203.0.113.2", 0);
    add_member("10.0.0.3", "203.0.113.3"); /* its paths would be crossed */
    expect("203.0.113.2", 0);
    add_member("203.0.113.3", "10.0.0.3");
    expect("203.0.113.2, 10.0.0.2", 1);
}

static void the_order_does_not_depend_on_which_address_came_first(void **)
{
    give_seed("198.51.100.3");
    expect("192.0.2.2", 0);
    (void)add(VIP_LINK, "203.0.113.2");
    expect("203.0.113.2, 192.0.2.2", 1);
}

static void only_a_better_address_replaces_the_one_in_use(void **)
{
    (void)add(VIP_LINK, "172.16.0.2");
    expect("172.16.0.2", 0);
    struct kernel_address *late = add(VIP_LINK, "203.0.113.7");
    late->flags = IFA_F_TENTATIVE;
    expect("172.16.0.2", 0);
    (void)add(VIP_LINK, "203.0.113.2");
    expect("203.0.113.2", 0);
    late->flags = 0;
    expect("203.0.113.2", 0);
}

static void a_heartbeat_interface_is_waited_for_and_keeps_the_order(void **)
{
    memcpy(conf.words, "eth9\0eth1", sizeof("eth9\0eth1"));
    conf.words_length = sizeof("eth9\0eth1");
    conf.heartbeat_interfaces.count = 1;
    assert_false(own_addresses_choose(&view, self));
    assert_int_equal(self->address_count, 0);
    conf.heartbeat_interfaces.count = 2;
    expect("10.0.0.2", 0);
    (void)add(VIP_LINK, "5.0.0.2");
    expect("5.0.0.2, 10.0.0.2", 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(the_way_to_a_seed_comes_last_and_goes_with_the_seed, set_up),
        cmocka_unit_test_setup(a_seed_on_the_link_of_a_vip_or_on_this_host_adds_nothing, set_up),
        cmocka_unit_test_setup(
            the_further_path_of_a_member_is_taken_up_but_not_by_the_default_route, set_up),
        cmocka_unit_test_setup(the_order_does_not_depend_on_which_address_came_first, set_up),
        cmocka_unit_test_setup(only_a_better_address_replaces_the_one_in_use, set_up),
        cmocka_unit_test_setup(a_heartbeat_interface_is_waited_for_and_keeps_the_order, set_up),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
