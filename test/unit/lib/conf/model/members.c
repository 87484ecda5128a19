// SPDX-License-Identifier: MIT
/* Open clusters: which configurations are open, and what they say about nodes that join. */
#include "conf_support.h"

#include "conf/environment.h"
#include "conf/members.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CLUSTER "cluster = \"web\"\n"
#define VIP     "vip \"v\" { address = \"192.168.4.3\" }\n"

static struct conf conf;

static int join(const char *name)
{
    struct conf_node node = {.priority = 100};
    (void)snprintf(node.name, sizeof(node.name), "%s", name);
    return conf_members_add(&conf, &node);
}

static void assert_refused(const char *text, const char *expected)
{
    struct conf_error error;
    read_bad(text, &error);
    if (strstr(error.text, expected) == nullptr)
        fail_msg("\"%s\" is not in: %s", expected, error.text);
}

static void a_cluster_is_open_with_join_or_without_addresses(void **)
{
    read_good(CLUSTER VIP, &conf);
    assert_true(conf.is_open);
    assert_int_equal(conf.node_count, 0);
    assert_int_equal(conf.forget_after_ns, UINT64_C(86400000000000));
    read_good(GOOD, &conf);
    assert_false(conf.is_open);
    read_good(GOOD "node c { priority = 7 }\njoin = {\"10.0.0.1\", \"lb.example.org\"}", &conf);
    assert_true(conf.is_open);
    assert_int_equal(conf.node_count, 2);
    assert_string_equal(conf_word(&conf, &conf.join, 1), "lb.example.org");
}

static void only_an_open_cluster_leaves_a_tie_to_the_holder(void **)
{
    read_good(CLUSTER VIP, &conf);
    assert_false(conf.vips[0].preempt_equal);
    read_good(CLUSTER VIP "node a { address = 192.168.4.1 }", &conf);
    assert_true(conf.vips[0].preempt_equal);
    read_good(CLUSTER VIP "node a { address = 192.168.4.1 }\njoin = 192.168.4.2", &conf);
    assert_false(conf.vips[0].preempt_equal);
}

static void a_node_that_joins_gets_the_settings_of_its_name(void **)
{
    read_good(CLUSTER "node b { priority = 200 }\nnode w { witness = yes }\n" VIP
                      "vip x { address = 192.168.4.4 nodes = {b, c} node c { priority = 9 } }",
              &conf);
    const int a = join("a"), b = join("b"), c = join("c"), w = join("w");
    assert_int_equal(conf.vips[0].candidates, 1U << a | 1U << b | 1U << c);
    assert_int_equal(conf.vips[1].candidates, 1U << b | 1U << c);
    assert_true(conf.nodes[w].witness);
    assert_int_equal(conf.vips[0].priority[b], 200);
    assert_int_equal(conf.vips[0].priority[c], 100);
    assert_int_equal(conf.vips[1].priority[c], 9);
}

static void assert_own_priorities(const char *name, unsigned first, unsigned second)
{
    const int self = join(name);
    conf_set_self(&conf, self);
    assert_int_equal(conf.vips[0].priority[self], first);
    assert_int_equal(conf.vips[1].priority[self], second);
}

static void the_most_specific_priority_counts(void **)
{
    read_good(CLUSTER "priority = 50\nnode b { priority = 100 }\nnode c {}\n" VIP
                      "vip x { address = 192.168.4.4 priority = 60 node c { priority = 9 } }",
              &conf);
    assert_own_priorities("a", 50, 60);
    assert_own_priorities("b", 100, 60);
    assert_own_priorities("c", 50, 9);
    read_good(GOOD "priority = 50", &conf);
    conf_set_self(&conf, 1);
    assert_int_equal(conf.vips[0].priority[0], 200);
    assert_int_equal(conf.vips[0].priority[1], 50);
}

static void neither_members_nor_priorities_change_the_hash(void **)
{
    read_good(CLUSTER VIP, &conf);
    const uint32_t hash = conf_hash(&conf);
    read_good(CLUSTER "priority = 5 join = seed node b { priority = 7 }\n" VIP, &conf);
    (void)join("a");
    assert_int_equal(conf_hash(&conf), hash);
    read_good(CLUSTER "vip v { address = 192.168.4.3 nodes = b }", &conf);
    assert_int_not_equal(conf_hash(&conf), hash);
}

static void what_needs_a_closed_cluster_is_refused(void **)
{
    assert_refused(CLUSTER "vip v { address = 192.168.4.3 mode = quorum }",
                   ":2: vip: \"v\": mode quorum requires a closed cluster");
    assert_refused(CLUSTER VIP
                   "node a { public_key = \"AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=\" }",
                   ":3: node: \"a\": public_key requires a closed cluster");
    assert_refused(GOOD "node c { priority = 7 }", "\"c\" ends here without address");
    assert_refused(CLUSTER VIP "join = 10.0.0.256", "neither an address nor a DNS name");
    assert_refused(CLUSTER VIP "join = host:7112", "neither an address nor a DNS name");
    assert_refused(CLUSTER VIP "join = 224.0.0.18", "multicast");
    assert_refused(CLUSTER VIP "forget_after = 0s", "out of range");
}

static void addresses_and_a_key_in_the_environment_are_an_open_cluster(void **state)
{
    struct conf_error error;
    (void)setenv("VIPGOSSIP_VIRTUAL_IPS", "192.168.4.3", 1);
    (void)setenv("VIPGOSSIP_KEY_FILE", "/run/secrets/key", 1);
    (void)setenv("VIPGOSSIP_JOIN", "10.0.0.1,seed", 1);
    (void)setenv("VIPGOSSIP_PRIORITIES", "swarm-1=200, swarm-2=150", 1);
    (void)setenv("VIPGOSSIP_NODE", "swarm-2", 1);
    assert_int_equal(conf_read_environment(nullptr, &conf, &error), 0);
    assert_true(conf.is_open);
    assert_int_equal(conf.join.count, 2);
    assert_string_equal(conf.self_name, "swarm-2");
    assert_int_equal(conf.vips[0].priority[join("swarm-2")], 150);
    (void)setenv("VIPGOSSIP_PRIORITIES", "swarm-1", 1);
    assert_int_equal(conf_read_environment(nullptr, &conf, &error), -1);
    assert_non_null(strstr(error.text, "NAME=PRIORITY"));
    (void)environment_clear(state);
}

static void keepalived_without_peers_is_an_open_cluster_of_its_router_id(void **)
{
    struct conf_error error;
    (void)setenv("KEEPALIVED_VIRTUAL_IPS", "192.168.4.3", 1);
    (void)setenv("KEEPALIVED_ROUTER_ID", "51", 1);
    (void)setenv("VIPGOSSIP_KEY_FILE", "/run/secrets/key", 1);
    assert_int_equal(conf_read_environment(nullptr, &conf, &error), 0);
    assert_true(conf.is_open);
    assert_string_equal(conf.cluster, "vrid-51");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_cluster_is_open_with_join_or_without_addresses),
        cmocka_unit_test(only_an_open_cluster_leaves_a_tie_to_the_holder),
        cmocka_unit_test(a_node_that_joins_gets_the_settings_of_its_name),
        cmocka_unit_test(the_most_specific_priority_counts),
        cmocka_unit_test(neither_members_nor_priorities_change_the_hash),
        cmocka_unit_test(what_needs_a_closed_cluster_is_refused),
        cmocka_unit_test(addresses_and_a_key_in_the_environment_are_an_open_cluster),
        cmocka_unit_test(keepalived_without_peers_is_an_open_cluster_of_its_router_id),
    };
    return cmocka_run_group_tests(tests, directory_enter, directory_leave);
}
