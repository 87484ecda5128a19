// SPDX-License-Identifier: MIT
/* What the environment says about checks and preemption, and a whole configuration in it. */
#include "conf_support.h"

#include "common/span.h"
#include "conf/environment.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define KEY    "VIPGOSSIP_KEY=AQIDBAUGBwgJCgsMDQ4PEBESExQVFhcYGRobHB0eHyA="
#define OURS   KEY, "VIPGOSSIP_VIRTUAL_IPS=10.0.0.9"
#define THEIRS KEY, "KEEPALIVED_UNICAST_PEERS=10.0.0.1", "KEEPALIVED_VIRTUAL_IPS=10.0.0.9"
#define OPEN   KEY, "KEEPALIVED_VIRTUAL_IPS=10.0.0.9"
#define TEXT   "VIPGOSSIP_CONFIG=cluster = web\nvip a { address = 10.0.0.9 }\n"

#define READ(...) read_all((const char *const[]){__VA_ARGS__, nullptr})

static struct conf conf;
static struct conf_error error;

/* Returns the error, or "". The variables stay set. */
static const char *read_all(const char *const *variables)
{
    environment_set(variables);
    (void)conf_read_environment(nullptr, &conf, &error);
    return error.text;
}

static const char *word(const struct conf_words *words)
{
    return conf_word(&conf, words, 0);
}

static void test_the_webhook_is_independent_of_the_hook(void **)
{
    assert_string_equal(READ(OURS, "VIPGOSSIP_WEBHOOK=https://a/b?c=d"), "");
    assert_int_equal(conf.hook.count, 0);
    assert_string_equal(word(&conf.webhook), "https://a/b?c=d");
    assert_string_equal(READ(THEIRS, "VIPGOSSIP_WEBHOOK=http://a", "KEEPALIVED_NOTIFY=/bin/true"),
                        "");
    assert_int_equal(conf.notify_count, 1);
    assert_string_equal(conf_word(&conf, &conf.notifies[0].exec, 3), "/bin/true");
    assert_string_equal(word(&conf.webhook), "http://a");
    assert_non_null(strstr(READ(OURS, "VIPGOSSIP_WEBHOOK=ntfy.sh/topic"), "expected a URL"));
    assert_string_equal(READ(TEXT "hook = /bin/true", KEY, "VIPGOSSIP_WEBHOOK=http://a"), "");
}

static void test_each_check_variable_makes_one_check(void **)
{
    assert_string_equal(READ(OURS, "VIPGOSSIP_FOLLOW=proxy_traefik", "VIPGOSSIP_CHECK_TCP=80",
                             "VIPGOSSIP_CHECK_HTTP=http://a/b", "VIPGOSSIP_CHECK_DNS=pi.hole@::1"),
                        "");
    assert_int_equal(conf.check_count, 4);
    assert_int_equal(conf.checks[0].kind, CONF_CHECK_CONTAINER);
    assert_true(conf.checks[0].role);
    assert_string_equal(word(&conf.checks[0].target), "proxy_traefik");
    assert_string_equal(conf_client_socket(&conf, 0), "/var/run/docker.sock");
    assert_string_equal(word(&conf.checks[1].target), "127.0.0.1:80");
    assert_false(conf.checks[1].role);
    assert_int_equal(conf.checks[1].rise, 2);
    assert_string_equal(word(&conf.checks[2].target), "http://a/b");
    assert_string_equal(word(&conf.checks[3].target), "pi.hole");
    assert_string_equal(word(&conf.checks[3].server), "[::1]:53");
    assert_string_equal(READ(OURS, "VIPGOSSIP_FOLLOW=a", "VIPGOSSIP_DOCKER=/d.sock"), "");
    assert_string_equal(conf_client_socket(&conf, 1), "/d.sock");
    assert_true(conf.checks[0].is_swarm_optional);
    assert_string_equal(READ(OURS, "VIPGOSSIP_DOCKER=/d.sock"), "");
    assert_false(conf.checks[0].is_swarm_optional);
    assert_false(conf.checks[0].rise_at_start);
    assert_non_null(strstr(READ(OURS, "VIPGOSSIP_CHECK_TCP=web"),
                           "VIPGOSSIP_CHECK_TCP: \"web\" is not HOST:PORT"));
}

static void test_a_whole_configuration_takes_the_key_and_other_variables_on_top(void **)
{
    assert_string_equal(READ(TEXT, KEY, "VIPGOSSIP_PREEMPT=no", "KEEPALIVED_VIRTUAL_IPS=10.0.0.8"),
                        "");
    assert_true(conf_environment_is_source());
    assert_string_equal(conf.cluster, "web");
    assert_int_equal(conf.vip_count, 1);
    assert_false(conf.vips[0].preempt);
    assert_string_equal(conf.key_file, "");
    assert_string_equal(READ(TEXT "key_file = \"/k\""), "");
    assert_string_equal(conf.key_file, "/k");
    assert_non_null(strstr(READ(TEXT "colour = red"), "VIPGOSSIP_CONFIG:3: colour: unknown key"));
    assert_non_null(strstr(READ(TEXT, OURS), "move the setting of VIPGOSSIP_VIRTUAL_IPS into it"));
}

static void test_the_checks_of_keepalived_images_are_taken(void **)
{
    assert_string_equal(READ(THEIRS, "KEEPALIVED_CHECK_PORT=53", "KEEPALIVED_CHECK_IP=any"), "");
    assert_string_equal(word(&conf.checks[0].target), "127.0.0.1:53");
    assert_string_equal(READ(THEIRS, "KEEPALIVED_CHECK_PORT=53", "KEEPALIVED_CHECK_IP=2001:db8::1"),
                        "");
    assert_string_equal(word(&conf.checks[0].target), "[2001:db8::1]:53");
    assert_string_equal(READ(THEIRS, "KEEPALIVED_CHECK_SCRIPT=a || b",
                             "KEEPALIVED_CHECK_PORT=", "KEEPALIVED_CHECK_INTERVAL=5",
                             "KEEPALIVED_CHECK_FALL=4", "KEEPALIVED_CHECK_WEIGHT=10"),
                        "");
    assert_int_equal(conf.check_count, 1);
    assert_string_equal(conf_word(&conf, &conf.checks[0].target, 2), "a || b");
    assert_int_equal(conf.checks[0].interval_ns, 5 * NS_PER_S);
    assert_int_equal(conf.checks[0].timeout_ns, 5 * NS_PER_S);
    assert_int_equal(conf.checks[0].fall, 4);
    assert_int_equal(conf.checks[0].weight, -10);
}

static void test_with_their_variables_a_node_without_a_check_waits_before_it_preempts(void **)
{
    assert_string_equal(READ(THEIRS), "");
    assert_int_equal(conf.vips[0].preempt_delay_ns, 15 * NS_PER_S);
    assert_string_equal(READ(THEIRS, "VIPGOSSIP_PREEMPT_DELAY=2s"), "");
    assert_int_equal(conf.vips[0].preempt_delay_ns, 2 * NS_PER_S);
    assert_string_equal(READ(THEIRS, "VIPGOSSIP_FOLLOW=a"), "");
    assert_int_equal(conf.vips[0].preempt_delay_ns, 0);
}

static void test_the_router_id_selects_the_port(void **)
{
    assert_string_equal(READ(OPEN, "KEEPALIVED_ROUTER_ID=51"), "");
    assert_int_equal(conf.port, 7112);
    assert_string_equal(READ(OPEN, "KEEPALIVED_ROUTER_ID=host-1", "KEEPALIVED_VRID=52"), "");
    assert_int_equal(conf.port, 7252);
    assert_string_equal(READ(OPEN, "KEEPALIVED_ROUTER_ID=52", "VIPGOSSIP_PORT=7112"), "");
    assert_int_equal(conf.port, 7112);
}

static void test_listed_peers_stay_on_the_default_port(void **)
{
    assert_string_equal(READ(THEIRS, "KEEPALIVED_ROUTER_ID=52"), "");
    assert_int_equal(conf.port, 7112);
    assert_string_equal(READ(OPEN, "KEEPALIVED_ROUTER_ID=52", "VIPGOSSIP_PEERS=10.0.0.1"), "");
    assert_int_equal(conf.port, 7112);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_webhook_is_independent_of_the_hook),
        cmocka_unit_test(test_each_check_variable_makes_one_check),
        cmocka_unit_test(test_a_whole_configuration_takes_the_key_and_other_variables_on_top),
        cmocka_unit_test(test_the_checks_of_keepalived_images_are_taken),
        cmocka_unit_test(test_with_their_variables_a_node_without_a_check_waits_before_it_preempts),
        cmocka_unit_test(test_the_router_id_selects_the_port),
        cmocka_unit_test(test_listed_peers_stay_on_the_default_port),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
