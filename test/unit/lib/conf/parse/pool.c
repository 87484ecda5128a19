// SPDX-License-Identifier: MIT
/* Pools: their expansion to VIPs, what is refused, the scope of checks, the hash and reloads. */
#include "conf_support.h"

#include "conf/change.h"
#include "conf/environment.h"
#include "conf/slots.h"

#include <stdio.h>
#include <string.h>

#define POOL(body)   "pool lan { " body " }\n"
#define RANGE(text)  POOL("address = \"" text "\"")
#define KEY_VARIABLE "VIPGOSSIP_KEY=AQIDBAUGBwgJCgsMDQ4PEBESExQVFhcYGRobHB0eHyA="

static void test_each_address_becomes_a_vip_with_the_settings_of_the_pool(void **)
{
    static const char *const addresses[][2] = {
        {"10.0.0.254", "10.0.0.254/16"},  {"10.0.0.255", "10.0.0.255/16"},
        {"10.0.1.0", "10.0.1.0/16"},      {"10.0.9.9", "10.0.9.9/32"},
        {"fd00::ffff", "fd00::ffff/128"}, {"fd00::1:0", "fd00::1:0/128"},
    };
    static struct conf conf;

    read_good(POOL("interface = eth1 node b { priority = 7 } preempt = no address = "
                   "{\"10.0.0.254 - 10.0.1.0/16, 10.0.9.9\", FD00:0::FFFF-fd00::1:0}") GOOD,
              &conf);
    assert_int_equal(conf.vip_count, 7);
    assert_int_equal(conf_pool_vips(&conf), 0x7e);
    assert_int_equal(conf.vips[0].priority[1], 100);
    for (unsigned i = 0; i < 6; i++) {
        const struct conf_vip *vip = &conf.vips[1 + i];

        assert_string_equal(vip->name, addresses[i][0]);
        assert_int_equal(vip->address_count, 1);
        assert_address(&conf.addresses[vip->address_first], addresses[i][1]);
        assert_string_equal(conf_vip_section_name(&conf, vip), "lan");
        assert_string_equal(vip->interface, "eth1");
        assert_false(vip->preempt);
        assert_int_equal(vip->priority[1], 7);
    }
    assert_int_equal(conf_vip_index(&conf, "FD00:0:0::FFFF"), 5);
    assert_int_equal(conf_vip_index(&conf, "192.168.4.3"), -1);
    assert_true(conf_is_consistent(&conf));
}

static void test_a_pool_alone_is_a_configuration_that_needs_docker(void **)
{
    static struct conf conf;
    char text[CONF_CLIENT_TEXT];

    read_good("cluster = c\n" RANGE("10.0.0.1-10.0.0.32"), &conf);
    assert_int_equal(conf_pool_vips(&conf), UINT32_MAX);
    assert_true(conf_needs_checker(&conf));
    assert_int_equal(conf_client_count(&conf), 1);
    assert_string_equal(conf_client_socket(&conf, 0), "/var/run/docker.sock");
    assert_string_equal(conf_client_text(&conf, 0, text), "pool lan");
    read_good("cluster = c\n" POOL("address = 10.0.0.1 docker_socket = tcp://h"), &conf);
    assert_string_equal(conf_word(&conf, &conf.pools[0].socket, 0), "tcp://h:2375");
    assert_string_equal(conf_client_socket(&conf, 0), "");
}

static void test_each_mistake_is_refused_with_its_cause(void **)
{
    static const char *const rows[][2] = {
        {GOOD RANGE("10.0.0.9-10.0.0.1"), "is reversed; write 10.0.0.1-10.0.0.9"},
        {GOOD RANGE("10.0.0.1-fd00::1"), "mixes IPv4 and IPv6"},
        {GOOD RANGE("10.0.0.1-9"), "write both ends of a range in full"},
        {GOOD RANGE("10.0.0.1\xe2\x80\x93"
                    "10.0.0.9"),
         "has a typographic dash"},
        {GOOD RANGE("10.0.0.1 \xe2\x80\x93 10.0.0.9"), "has a typographic dash"},
        {GOOD "pool lan { address = 10.0.0.1 - 10.0.0.9 }", "write a range in quotes"},
        {GOOD RANGE("10.0.0.1-"), "write both ends of a range in full"},
        {GOOD RANGE("10.0.0.1-10.0.0.2-10.0.0.3"), "write both ends of a range in full"},
        {GOOD RANGE(" , "), "contains no address"},
        {GOOD RANGE("10.0.0.96/28"), "is a network; write a range"},
        {GOOD RANGE("fd00::100/124"), "is a network; write a range"},
        {GOOD RANGE("10.0.0.250-10.0.1.3/24"), "10.0.0.255/24 is the network or broadcast"},
        {GOOD RANGE("10.0.0.1/16-10.0.0.3/24"), "two prefix lengths"},
        {GOOD RANGE("126.255.255.255-128.0.0.1"), "is a loopback address"},
        {"cluster = c\n" RANGE("10.0.0.1") "check a { tcp = h:1 }", "add vip = \"lan\""},
        {GOOD RANGE("fe80::1"), "is link-local"},
        {GOOD RANGE("10.0.0.1-10.0.0.32"), "the limit is 32 VIPs, which leaves 31"},
        {GOOD RANGE("2001::1-feff:ffff:ffff:ffff:ffff:ffff:ffff:ffff"), "the limit is 32 VIPs"},
        {GOOD RANGE("10.0.0.1-10.0.0.31") "pool b { address = 10.0.1.1 }", "the limit is 32"},
        {GOOD RANGE("10.0.0.1-10.0.0.3 10.0.0.2"), "10.0.0.2 is listed twice"},
        {GOOD RANGE("192.168.4.3-192.168.4.9"), "is also an address of vip \"v\""},
        {GOOD RANGE("192.168.4.2"), "is an address of node \"b\""},
        {GOOD RANGE("10.0.0.1-10.0.0.3") "pool b { address = 10.0.0.3 }", "also in pool \"lan\""},
        {GOOD RANGE("10.0.0.1") RANGE("10.0.0.2"), "\"lan\" is defined twice"},
        {GOOD "pool v { address = 10.0.0.1 }", "\"v\" is defined twice"},
        {GOOD POOL("interface = eth0"), "ends here without address"},
        {GOOD POOL("address = 10.0.0.1 mac = none"), "mac: not allowed in a pool, because"},
        {GOOD POOL("notify master { exec = /x }"), "notify: not allowed in a pool, because"},
        {GOOD POOL("interfac = eth0"), "did you mean interface?"},
        {"cluster = c\n" POOL("address = 10.0.0.1 mode = quorum"), "pool: \"lan\": mode quorum"},
    };
    struct conf_error error;

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        read_bad(rows[i][0], &error);
        if (strstr(error.text, rows[i][1]) == nullptr)
            fail_msg("row %zu: %s", i, error.text);
    }
}

static void test_a_check_of_a_service_applies_to_a_pool_only_if_it_is_meant_for_it(void **)
{
    static struct conf conf;

    read_good(GOOD RANGE("10.0.0.1-10.0.0.2") "check a { container = proxy }\n"
                                              "check b { docker = /s }\n"
                                              "check c { tcp = h:1 vip = lan }\n"
                                              "check d { tcp = h:1 vip = 10.0.0.2 }\n",
              &conf);
    assert_int_equal(conf.checks[0].vips, 1);
    assert_int_equal(conf.checks[1].vips, 0);
    assert_int_equal(conf.checks[2].vips, 6);
    assert_int_equal(conf.checks[3].vips, 4);
    read_good("cluster = c\n" RANGE("10.0.0.1") "check a { docker = /s }", &conf);
    assert_int_equal(conf.checks[0].vips, 0);
}

static void count_ignored(void *arg, const char *text)
{
    *(int *)arg += strstr(text, " is ignored without VIPGOSSIP_VIRTUAL_IPS") != nullptr;
}

static void test_the_checks_of_a_removed_vip_are_ignored_with_a_note(void **state)
{
    static struct conf conf;
    struct conf_error error;
    int count = 0;

    environment_set((const char *const[]){KEY_VARIABLE, "VIPGOSSIP_POOL=10.0.0.1",
                                          "VIPGOSSIP_DOCKER=/s", "VIPGOSSIP_FOLLOW=proxy",
                                          "VIPGOSSIP_CHECK_TCP=80", nullptr});
    assert_int_equal(conf_read_environment(nullptr, &conf, &error), 0);
    assert_int_equal(conf.check_count, 1);
    assert_int_equal(conf.checks[0].kind, CONF_CHECK_DOCKER);
    conf_environment_notes(nullptr, count_ignored, &count);
    assert_int_equal(count, 2);
    (void)environment_clear(state);
}

static void test_variables_define_a_pool_with_or_without_a_vip(void **state)
{
    static struct conf conf;
    struct conf_error error;

    environment_set(
        (const char *const[]){KEY_VARIABLE, "VIPGOSSIP_POOL=10.0.0.1 - 10.0.0.2 fd00::1",
                              "VIPGOSSIP_SPREAD=yes", "VIPGOSSIP_INTERFACE=eth1", nullptr});
    assert_int_equal(conf_read_environment(nullptr, &conf, &error), 0);
    assert_int_equal(conf_pool_vips(&conf), 7);
    assert_string_equal(conf.vips[2].interface, "eth1");
    assert_true(conf.spread);
    environment_set((const char *const[]){KEY_VARIABLE, "VIPGOSSIP_POOL=10.0.0.1",
                                          "VIPGOSSIP_VIRTUAL_IPS=10.0.0.9", "VIPGOSSIP_DOCKER=/s",
                                          "VIPGOSSIP_FOLLOW=proxy", nullptr});
    assert_int_equal(conf_read_environment(nullptr, &conf, &error), 0);
    assert_string_equal(conf_word(&conf, &conf.pools[0].socket, 0), "/s");
    assert_int_equal(conf.checks[conf_check_index(&conf, "docker")].vips, 0);
    assert_int_equal(conf.checks[conf_check_index(&conf, "follow")].vips, 1);
    environment_set((const char *const[]){KEY_VARIABLE, "VIPGOSSIP_POOL=10.0.0.1",
                                          "VIPGOSSIP_PEERS=10.0.0.1", nullptr});
    assert_int_equal(conf_read_environment(nullptr, &conf, &error), -1);
    assert_non_null(strstr(error.text, "VIPGOSSIP_POOL: 10.0.0.1 is an address of node"));
    (void)environment_clear(state);
}

static uint32_t hash_of(const char *text)
{
    static struct conf conf;

    read_good(text, &conf);
    return conf_hash(&conf);
}

static void test_the_hash_covers_which_addresses_are_in_a_pool(void **)
{
    const uint32_t hash = hash_of(GOOD RANGE("10.0.0.1-10.0.0.2"));

    assert_int_equal(hash, hash_of(GOOD "pool x { address = {10.0.0.2, 10.0.0.1} }"));
    assert_int_not_equal(hash,
                         hash_of(GOOD RANGE("10.0.0.1") "vip 10.0.0.2 { address = 10.0.0.2 }"));
    assert_int_equal(hash_of(GOOD), hash_of(GOOD "spread = no"));
}

/* Reloads `text` over `conf`, and returns the slots of the VIPs that come or go. */
static uint32_t reload(struct conf *conf, const char *text)
{
    static const char interfaces[VIPS_MAX][16];
    static char moved[VIPS_MAX][16];
    static struct conf after;
    const struct conf_reload both = {conf, &after, 0, interfaces, interfaces};
    struct conf_change change;
    struct conf_error error;

    read_good(text, &after);
    assert_int_equal(conf_change_is_allowed(&both, &error), 0);
    conf_slots_preserve(&both, &after, moved);
    conf_change_find(&both, &change);
    assert_true(conf_is_consistent(&after));
    *conf = after;
    return change.vips;
}

static void test_a_reload_touches_only_the_addresses_that_come_or_go(void **)
{
    static struct conf conf;

    read_good(GOOD, &conf);
    assert_int_equal(reload(&conf, GOOD RANGE("10.0.0.5-10.0.0.6")), 0x6);
    assert_int_equal(reload(&conf, GOOD RANGE("10.0.0.4-10.0.0.6")), 0x8);
    assert_int_equal(reload(&conf, GOOD RANGE("10.0.0.4") "pool b { address = 10.0.0.6 }"), 0x2);
    assert_int_equal(conf_pool_vips(&conf), 0xc);
    assert_string_equal(conf_vip_section_name(&conf, &conf.vips[2]), "b");
    assert_int_not_equal(
        reload(&conf, GOOD RANGE("10.0.0.4") "vip 10.0.0.6 { address = 10.0.0.6 }") & 0x4, 0);
}

static void count_note(void *arg, const char *text)
{
    *(int *)arg += strstr(text, "pool \"lan\": with kernel_lease") != nullptr;
}

static void test_a_pool_gets_each_note_once(void **)
{
    static struct conf conf;
    int count = 0;

    read_good(GOOD POOL("address = 10.0.0.1-10.0.0.9 kernel_lease = off"), &conf);
    conf_notes(&conf, count_note, &count);
    assert_int_equal(count, 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_each_address_becomes_a_vip_with_the_settings_of_the_pool),
        cmocka_unit_test(test_a_pool_alone_is_a_configuration_that_needs_docker),
        cmocka_unit_test(test_each_mistake_is_refused_with_its_cause),
        cmocka_unit_test(test_a_check_of_a_service_applies_to_a_pool_only_if_it_is_meant_for_it),
        cmocka_unit_test(test_the_checks_of_a_removed_vip_are_ignored_with_a_note),
        cmocka_unit_test(test_variables_define_a_pool_with_or_without_a_vip),
        cmocka_unit_test(test_the_hash_covers_which_addresses_are_in_a_pool),
        cmocka_unit_test(test_a_reload_touches_only_the_addresses_that_come_or_go),
        cmocka_unit_test(test_a_pool_gets_each_note_once),
    };
    return cmocka_run_group_tests(tests, directory_enter, directory_leave);
}
