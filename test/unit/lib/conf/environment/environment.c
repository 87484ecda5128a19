// SPDX-License-Identifier: MIT
/* VIPGOSSIP_* as the whole configuration. */
#include "conf_support.h"

#include "log/log.h"

#include <stdlib.h>
#include <string.h>

#define KEY_1 "AQIDBAUGBwgJCgsMDQ4PEBESExQVFhcYGRobHB0eHyA="
#define KEY_2 "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAE="

#define VARIABLES_MAX 12

struct variable {
    const char *name; /* after VIPGOSSIP_ */
    const char *value;
};

static int read_variables(const struct variable *variables, const char *self_name, struct conf *ret,
                          struct conf_error *error)
{
    environment_clear(nullptr);
    for (; variables->name != nullptr; variables++) {
        char name[64] = "VIPGOSSIP_";
        setenv(strcat(name, variables->name), variables->value, 1);
    }
    int result = conf_read_environment(self_name, ret, error);
    environment_clear(nullptr);
    return result;
}

static void test_the_least_that_is_needed_gives_defaults(void **)
{
    static struct conf conf;
    struct conf_error error;
    static const struct variable variables[] = {
        {"PEERS", "192.168.4.1=200,192.168.4.2"},
        {"VIRTUAL_IPS", "192.168.4.3"},
        {"KEY_FILE", "/run/secrets/key"},
        {nullptr, nullptr},
    };
    assert_int_equal(read_variables(variables, nullptr, &conf, &error), 0);
    assert_string_equal(conf.cluster, "vipgossip");
    assert_string_equal(conf.key_file, "/run/secrets/key");
    assert_string_equal(conf.key_text, "");
    assert_string_equal(conf.control_socket, "/run/vipgossip/control.sock");
    assert_string_equal(conf.self_name, "");
    assert_int_equal(conf.self_priority, 0);
    assert_int_equal(conf.port, 7112);
    assert_int_equal(conf.interval_ns, 200000000);
    assert_true(conf.fail_open);
    assert_int_equal(conf.log_level, LOG_LEVEL_INFO);
    assert_int_equal(conf.node_count, 2);
    assert_string_equal(conf.nodes[0].name, "192.168.4.1");
    assert_int_equal(conf.nodes[0].priority, 200);
    assert_string_equal(conf.nodes[1].name, "192.168.4.2");
    assert_int_equal(conf.nodes[1].priority, 100);
    assert_address(&conf.nodes[1].addresses[0], "192.168.4.2/32");
    assert_int_equal(conf.vip_count, 1);
    assert_string_equal(conf.vips[0].name, "vip");
    assert_int_equal(conf.vips[0].mode, CONF_AVAILABLE);
    assert_int_equal(conf.vips[0].candidates, 3);
    assert_int_equal(conf.vips[0].priority[0], 200);
    assert_int_equal(conf.vips[0].lease_ns, 800000000);
    assert_int_equal(conf.vips[0].kernel_lease_s, 2);
}

static void test_quotes_that_a_file_of_variables_keeps_are_taken_away(void **)
{
    static struct conf conf;
    struct conf_error error;
    static const struct variable variables[] = {
        {"PEERS", "\"10.0.0.1=7,10.0.0.2=Witness\"\r"},
        {"VIRTUAL_IPS", "['10.0.0.8', '10.0.0.9']"},
        {"KEY", "\"" KEY_1 "\""},
        {"CLUSTER", "'swarm' "},
        {"INTERVAL", "\"1s\""},
        {"NODE", "\"10.0.0.1\""},
        {nullptr, nullptr},
    };
    if (read_variables(variables, nullptr, &conf, &error) != 0)
        fail_msg("%s", error.text);
    assert_int_equal(conf.nodes[0].priority, 7);
    assert_true(conf.nodes[1].witness);
    assert_int_equal(conf.address_count, 2);
    assert_string_equal(conf.cluster, "swarm");
    assert_int_equal(conf.interval_ns, 1000000000);
    assert_string_equal(conf.self_name, "10.0.0.1");
}

static void test_variables_that_do_not_count_are_named(void **)
{
    char text[512];
    environment_clear(nullptr);
    setenv("VIPGOSSIP_NODE", "a", 1);
    assert_false(conf_environment_ignored(FILE_NAME, text, sizeof(text)));
    setenv("VIPGOSSIP_PEER", "10.0.0.1", 1);
    assert_true(conf_environment_ignored(FILE_NAME, text, sizeof(text)));
    assert_string_equal(text, "VIPGOSSIP_PEER (did you mean VIPGOSSIP_PEERS?) is ignored: "
                              "the configuration is read from a file");
    environment_clear(nullptr);
}

static void test_what_kubernetes_sets_for_a_service_is_passed_over(void **)
{
    static struct conf conf;
    struct conf_error error;
    char text[512];
    static const struct variable variables[] = {
        {"PEERS", "10.0.0.1"},
        {"VIRTUAL_IPS", "10.0.0.9"},
        {"KEY", KEY_1},
        {"SERVICE_HOST", "10.96.0.7"},
        {"SERVICE_PORT", "7112"},
        {"SERVICE_PORT_GOSSIP", "7112"},
        {"PORT", "udp://10.96.0.7:7112"},
        {"PORT_7112_UDP", "udp://10.96.0.7:7112"},
        {"PORT_7112_UDP_ADDR", "10.96.0.7"},
        {"WEB_PORT", "tcp://10.96.0.8:80"},
        {nullptr, nullptr},
    };
    if (read_variables(variables, nullptr, &conf, &error) != 0)
        fail_msg("%s", error.text);
    assert_int_equal(conf.port, 7112);

    setenv("VIPGOSSIP_PORT", "tcp://10.96.0.7:7113", 1);
    setenv("VIPGOSSIP_SERVICE_HOST", "10.96.0.7", 1);
    assert_false(conf_environment_ignored(FILE_NAME, text, sizeof(text)));
    setenv("VIPGOSSIP_PEERS", "10.0.0.1", 1);
    assert_true(conf_environment_ignored(nullptr, text, sizeof(text)));
    assert_string_equal(
        text,
        "ignoring the service variables set by Kubernetes: VIPGOSSIP_PORT, VIPGOSSIP_SERVICE_HOST");
    environment_clear(nullptr);
}

static void test_every_variable_is_read(void **)
{
    static struct conf conf;
    struct conf_error error;
    static const struct variable variables[] = {
        {"PEERS", " fd00:0::1=7,fd00::2 , 10.0.0.3=witness"},
        {"VIRTUAL_IPS", "10.0.0.8/24\tfd00::9"},
        {"KEY", KEY_1 " " KEY_2},
        {"CLUSTER", "swarm"},
        {"INTERFACE", "eth0"},
        {"INTERVAL", "1s"},
        {"MODE", "available"},
        {"NODE", "fd00::0:1"},
        {"PORT", "7113"},
        {"LOG_LEVEL", "debug"},
        {"PRIORITY", "9"},
        {nullptr, nullptr},
    };
    assert_int_equal(read_variables(variables, nullptr, &conf, &error), 0);
    assert_string_equal(conf.nodes[0].name, "fd00::1");
    assert_int_equal(conf.nodes[0].priority, 7);
    assert_true(conf.nodes[2].witness);
    assert_int_equal(conf.vips[0].candidates, 3);
    assert_int_equal(conf.vips[0].address_count, 2);
    assert_address(&conf.addresses[0], "10.0.0.8/24");
    assert_address(&conf.addresses[1], "fd00::9/128");
    assert_string_equal(conf.key_text, KEY_1 " " KEY_2);
    assert_string_equal(conf.key_file, "");
    assert_string_equal(conf.cluster, "swarm");
    assert_string_equal(conf.vips[0].interface, "eth0");
    assert_int_equal(conf.interval_ns, 1000000000);
    assert_int_equal(conf.vips[0].lease_ns, 4000000000);
    assert_int_equal(conf.port, 7113);
    assert_int_equal(conf.log_level, LOG_LEVEL_DEBUG);
    assert_string_equal(conf.self_name, "fd00::1");
    assert_int_equal(conf.self_priority, 9);
}

static void test_priority_is_that_of_the_node_that_this_is(void **)
{
    static struct conf conf;
    struct conf_error error;
    static const struct variable variables[] = {
        {"PEERS", "10.0.0.1=7,10.0.0.2=8"},
        {"VIRTUAL_IPS", "10.0.0.9"},
        {"KEY", KEY_1},
        {"PRIORITY", "250"},
        {nullptr, nullptr},
    };
    assert_int_equal(read_variables(variables, nullptr, &conf, &error), 0);
    assert_int_equal(conf.nodes[1].priority, 8);
    conf_set_self(&conf, 1);
    assert_string_equal(conf.self_name, "10.0.0.2");
    assert_int_equal(conf.nodes[0].priority, 7);
    assert_int_equal(conf.nodes[1].priority, 250);
    assert_int_equal(conf.vips[0].priority[0], 7);
    assert_int_equal(conf.vips[0].priority[1], 250);
}

static void test_self_without_a_priority_keeps_that_of_the_list(void **)
{
    static struct conf conf;
    struct conf_error error;
    static const struct variable variables[] = {
        {"PEERS", "10.0.0.1=7,10.0.0.2=8"},
        {"VIRTUAL_IPS", "10.0.0.9"},
        {"KEY", KEY_1},
        {nullptr, nullptr},
    };
    assert_int_equal(read_variables(variables, "10.0.0.1", &conf, &error), 0);
    assert_string_equal(conf.self_name, "10.0.0.1");
    conf_set_self(&conf, 0);
    assert_int_equal(conf.nodes[0].priority, 7);
    assert_int_equal(conf.vips[0].priority[0], 7);
}

#define BASE {"PEERS", "10.0.0.1"}, {"VIRTUAL_IPS", "10.0.0.9"}
#define KEY  {"KEY", KEY_1}
#define NO_ADDRESS \
    "is not an IP address; expected IPv4 such as 192.168.4.3 or IPv6 such as 2001:db8::3"
#define NO_KEY                                                                                     \
    "not a valid key (expected 44 base64 characters, as printed by 'vipgossip keygen'); copy the " \
    "key from another node"

struct refused {
    struct variable variables[VARIABLES_MAX];
    const char *message;
};

static void assert_refused(const struct refused *cases, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        static struct conf conf;
        struct conf_error error;
        char message[512] = "environment: ";
        int result = read_variables(cases[i].variables, nullptr, &conf, &error);
        if (result != -1)
            fail_msg("not refused: %s", cases[i].message);
        assert_string_equal(error.text, strcat(message, cases[i].message));
    }
}

static void test_bad_variables_are_refused_with_their_name(void **)
{
    static const struct refused cases[] = {
        {{BASE},
         "VIPGOSSIP_KEY or VIPGOSSIP_KEY_FILE is required; generate a key with 'vipgossip keygen' "
         "and use it on every node; in Docker, run 'docker run --rm IMAGE vipgossip keygen'"},
        {{BASE, KEY, {"KEY_FILE", "/k"}},
         "VIPGOSSIP_KEY: set either VIPGOSSIP_KEY or VIPGOSSIP_KEY_FILE, not both"},
        {{BASE, {"KEY", "short"}}, "VIPGOSSIP_KEY: " NO_KEY},
        {{BASE, {"KEY", ""}}, "VIPGOSSIP_KEY: empty; give it a value or unset it"},
        {{BASE, {"KEY", KEY_1 "," KEY_2 "," KEY_1}},
         "VIPGOSSIP_KEY: too many keys; the limit is two"},
        {{BASE, KEY, {"COLOUR", "red"}},
         "VIPGOSSIP_COLOUR: unknown variable; valid names after VIPGOSSIP_: CONFIG, CLUSTER, KEY, "
         "KEY_FILE, PORT, INTERVAL, LOG_LEVEL, MIN_NODES, "
         "PEERS, JOIN, PRIORITY, PRIORITIES, VIRTUAL_IPS, POOL, "
         "INTERFACE, MODE, KEEP_CONNECTIONS, TICKLE, PREEMPT, PREEMPT_DELAY, DOCKER, FOLLOW, "
         "CHECK_TCP, CHECK_HTTP, CHECK_DNS, WEBHOOK, WEBHOOK_FILE, WEBHOOK_PROXY, NODE, "
         "PAUSE_TOLERANCE, STARTUP_DELAY, SPREAD, KERNEL_LEASE"},
        {{BASE, KEY, {"PRIO", "7"}},
         "VIPGOSSIP_PRIO: unknown variable; did you mean VIPGOSSIP_PRIORITY? Valid names after "
         "VIPGOSSIP_: CONFIG, CLUSTER, KEY, KEY_FILE, PORT, INTERVAL, LOG_LEVEL, MIN_NODES, "
         "PEERS, JOIN, "
         "PRIORITY, PRIORITIES, VIRTUAL_IPS, POOL, "
         "INTERFACE, MODE, KEEP_CONNECTIONS, TICKLE, PREEMPT, "
         "PREEMPT_DELAY, DOCKER, FOLLOW, CHECK_TCP, CHECK_HTTP, CHECK_DNS, WEBHOOK, WEBHOOK_FILE, "
         "WEBHOOK_PROXY, NODE, "
         "PAUSE_TOLERANCE, STARTUP_DELAY, SPREAD, KERNEL_LEASE"},
        {{BASE, KEY, {"CLUSTER", "''"}}, "VIPGOSSIP_CLUSTER: empty; give it a value or unset it"},
        {{BASE, KEY, {"DOCKER", "docker.sock"}},
         "VIPGOSSIP_DOCKER: \"docker.sock\" is not a socket path; expected an absolute path of at "
         "most 107 bytes, such as /var/run/docker.sock"},
        {{BASE, KEY, {"MODE", "master"}},
         "VIPGOSSIP_MODE: \"master\" is not a mode; expected \"available\" or \"quorum\""},
        {{BASE, KEY, {"MODE", "quorum"}, {"INTERVAL", "3s"}},
         "VIPGOSSIP_MODE: 12000ms is out of range for \"vip\"; mode quorum requires 3 x interval "
         "(9000ms) to 10s, and the default is 4 x interval"},
        {{BASE, KEY, {"MODE", "quorum"}, {"KEEP_CONNECTIONS", "1m"}},
         "VIPGOSSIP_KEEP_CONNECTIONS: the former holder of \"vip\" would keep serving its "
         "connections alongside the new holder, which mode quorum must prevent; remove this "
         "setting, or add allow_two_servers = true (in a configuration file) if the service "
         "tolerates two servers"},
        {{BASE, KEY, {"NODE", "10.0.0.2"}},
         "VIPGOSSIP_NODE: \"10.0.0.2\" is not a configured node; the nodes are: 10.0.0.1"},
        {{BASE, KEY, {"PRIORITY", "0"}},
         "VIPGOSSIP_PRIORITY: 0 is out of range; expected 1 to 255"},
        {{BASE, KEY, {"PORT", "http"}},
         "VIPGOSSIP_PORT: \"http\" is not a whole number without leading zeros; expected 1 to "
         "65535"},
        {{BASE, KEY, {"PORT", "http://10.0.0.1"}},
         "VIPGOSSIP_PORT: \"http://10.0.0.1\" is not a whole number without leading zeros; "
         "expected 1 to 65535"},
        {{BASE, KEY, {"INTERVAL", "1ms"}},
         "VIPGOSSIP_INTERVAL: 1ms is out of range; expected 10ms to 10s"},
        {{BASE, KEY, {"LOG_LEVEL", "trace"}},
         "VIPGOSSIP_LOG_LEVEL: \"trace\" is not a log level; expected error, warning, notice, info "
         "or debug"},
        {{BASE, KEY, {"CLUSTER", "a b"}},
         "VIPGOSSIP_CLUSTER: \"a b\" is not a valid name; expected 1 to 63 letters, digits and . _ "
         ": -"},
        {{BASE, KEY, {"INTERFACE", "a/b"}},
         "VIPGOSSIP_INTERFACE: \"a/b\" is not an interface name; expected 1 to 15 bytes without "
         "spaces, / or :"},
    };
    assert_refused(cases, sizeof(cases) / sizeof(cases[0]));
}

static void test_bad_addresses_are_refused_with_their_variable(void **)
{
    static const struct refused cases[] = {
        {{KEY, {"PEERS", "10.0.0.1"}}, "VIPGOSSIP_VIRTUAL_IPS: not set; example: 192.168.4.3"},
        {{KEY, {"PEERS", ""}}, "VIPGOSSIP_PEERS: empty; give it a value or unset it"},
        {{KEY, {"PEERS", " , "}}, "VIPGOSSIP_PEERS: contains no address"},
        {{KEY, {"PEERS", "10.0.0.1=300"}},
         "VIPGOSSIP_PEERS: 300 is out of range; expected 1 to 255, or witness"},
        {{KEY, {"PEERS", "10.0.0.1="}},
         "VIPGOSSIP_PEERS: \"\" is not a whole number without leading zeros; expected 1 to 255, or "
         "witness"},
        {{KEY, {"PEERS", "10.0.0.1=wit"}},
         "VIPGOSSIP_PEERS: \"wit\" is not a whole number without leading zeros; expected 1 to 255, "
         "or witness"},
        {{KEY, {"PEERS", "swarm-1"}},
         "VIPGOSSIP_PEERS: \"swarm-1\" " NO_ADDRESS
         "; an open cluster needs no list, and takes host names in VIPGOSSIP_JOIN"},
        {{KEY, {"PEERS", "10.0.0.1;10.0.0.2"}},
         "VIPGOSSIP_PEERS: \"10.0.0.1;10.0.0.2\" " NO_ADDRESS},
        {{KEY, {"PEERS", "fd00::1,fd00:0::1"}, {"VIRTUAL_IPS", "10.0.0.9"}},
         "VIPGOSSIP_PEERS: \"fd00::1\" is defined twice; names must be unique"},
        {{KEY, {"PEERS", "10.0.0.1"}, {"VIRTUAL_IPS", "10.0.0.1"}},
         "VIPGOSSIP_VIRTUAL_IPS: 10.0.0.1 is an address of node \"10.0.0.1\"; a VIP must not be a "
         "host's own address"},
        {{KEY, {"PEERS", "10.0.0.1=witness"}, {"VIRTUAL_IPS", "10.0.0.9"}},
         "VIPGOSSIP_VIRTUAL_IPS: \"vip\" has no candidate; at least one node must not be a "
         "witness"},
        {{KEY, {"PEERS", "10.0.0.1"}, {"VIRTUAL_IPS", "127.0.0.1"}},
         "VIPGOSSIP_VIRTUAL_IPS: 127.0.0.1 is a loopback address; use another unicast address"},
    };
    assert_refused(cases, sizeof(cases) / sizeof(cases[0]));
}

static void test_a_long_list_item_is_refused(void **)
{
    static struct conf conf;
    struct conf_error error;
    char peers[1000];
    memset(peers, '1', sizeof(peers) - 1);
    peers[sizeof(peers) - 1] = '\0';
    const struct variable variables[] = {
        {"PEERS", peers}, {"VIRTUAL_IPS", "10.0.0.9"}, {"KEY", KEY_1}, {nullptr, nullptr}};
    assert_int_equal(read_variables(variables, nullptr, &conf, &error), -1);
    assert_non_null(strstr(error.text, "is too long for an address"));
}

static void test_a_long_key_is_refused(void **)
{
    static struct conf conf;
    struct conf_error error;
    char key[257] = "";
    memset(key, ',', sizeof(key) - 1);
    memcpy(key, KEY_1, strlen(KEY_1));
    const struct variable variables[] = {
        {"PEERS", "10.0.0.1"}, {"VIRTUAL_IPS", "10.0.0.9"}, {"KEY", key}, {nullptr, nullptr}};
    assert_int_equal(read_variables(variables, nullptr, &conf, &error), -1);
    assert_string_equal(
        error.text,
        "environment: VIPGOSSIP_KEY: too long; expected one or two keys of 44 characters");
}

static void test_peers_decide_whether_the_environment_is_used(void **)
{
    environment_clear(nullptr);
    assert_false(conf_environment_is_used());
    setenv("VIPGOSSIP_NODE", "a", 1);
    assert_false(conf_environment_is_used());
    setenv("VIPGOSSIP_PEERS", "", 1);
    assert_true(conf_environment_is_used());
    environment_clear(nullptr);
}

static void test_file_and_environment_that_say_the_same_are_the_same(void **)
{
    static struct conf conf, file;
    struct conf_error error;
    static const struct variable variables[] = {
        {"PEERS", "10.0.0.1=7,10.0.0.2=8"},
        {"VIRTUAL_IPS", "10.0.0.9"},
        {"KEY", KEY_1},
        {"CLUSTER", "c"},
        {nullptr, nullptr},
    };
    assert_int_equal(read_variables(variables, nullptr, &conf, &error), 0);
    read_good("cluster = c node 10.0.0.1 { address = 10.0.0.1 }\n"
              "node 10.0.0.2 { address = 10.0.0.2 } vip vip { address = 10.0.0.9 }",
              &file);
    assert_int_equal(conf_hash(&conf), conf_hash(&file));
}

static void test_keeping_connections_can_be_switched_off(void **)
{
    static struct conf conf;
    struct conf_error error;
    struct variable variables[] = {
        {"PEERS", "10.0.0.1"},      {"VIRTUAL_IPS", "10.0.0.9"}, {"KEY", KEY_1},
        {"KEEP_CONNECTIONS", "0s"}, {nullptr, nullptr},
    };
    assert_int_equal(read_variables(variables, nullptr, &conf, &error), 0);
    assert_int_equal(conf.vips[0].keep_connections_ns, 0);
    variables[3].value = "2s";
    assert_int_equal(read_variables(variables, nullptr, &conf, &error), 0);
    assert_int_equal(conf.vips[0].keep_connections_ns, 2000000000);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_least_that_is_needed_gives_defaults),
        cmocka_unit_test(test_quotes_that_a_file_of_variables_keeps_are_taken_away),
        cmocka_unit_test(test_variables_that_do_not_count_are_named),
        cmocka_unit_test(test_what_kubernetes_sets_for_a_service_is_passed_over),
        cmocka_unit_test(test_every_variable_is_read),
        cmocka_unit_test(test_priority_is_that_of_the_node_that_this_is),
        cmocka_unit_test(test_self_without_a_priority_keeps_that_of_the_list),
        cmocka_unit_test(test_bad_variables_are_refused_with_their_name),
        cmocka_unit_test(test_bad_addresses_are_refused_with_their_variable),
        cmocka_unit_test(test_a_long_list_item_is_refused),
        cmocka_unit_test(test_a_long_key_is_refused),
        cmocka_unit_test(test_peers_decide_whether_the_environment_is_used),
        cmocka_unit_test(test_file_and_environment_that_say_the_same_are_the_same),
        cmocka_unit_test(test_keeping_connections_can_be_switched_off),
    };
    return cmocka_run_group_tests(tests, directory_enter, directory_leave);
}
