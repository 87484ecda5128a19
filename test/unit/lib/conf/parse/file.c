// SPDX-License-Identifier: MIT
/* Files that are read, and what comes of them. */
#include "conf_support.h"

#include "log/log.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

static void test_every_key_left_out_has_its_default(void **)
{
    static struct conf conf;
    read_good(GOOD, &conf);
    assert_string_equal(conf.cluster, "swarm");
    assert_string_equal(conf.key_file, "/etc/vipgossip/cluster.key");
    assert_string_equal(conf.node_key_file, "");
    assert_string_equal(conf.control_socket, "/run/vipgossip/control.sock");
    assert_string_equal(conf.state_dir, "/var/lib/vipgossip");
    assert_string_equal(conf.self_name, "");
    assert_string_equal(conf.key_text, "");
    assert_int_equal(conf.self_priority, 0);
    assert_int_equal(conf.port, 7112);
    assert_int_equal(conf.interval_ns, 200000000);
    assert_true(conf.fail_open);
    assert_false(conf.realtime);
    assert_int_equal(conf.log_level, LOG_LEVEL_INFO);
    assert_int_equal(conf.node_count, 2);
    assert_int_equal(conf.nodes[1].priority, 100);
    assert_false(conf.nodes[1].witness);
    assert_false(conf.nodes[1].has_public_key);
    assert_int_equal(conf.vip_count, 1);
    const struct conf_vip *vip = &conf.vips[0];
    assert_string_equal(vip->interface, "");
    assert_int_equal(vip->mode, CONF_AVAILABLE);
    assert_true(vip->preempt);
    assert_int_equal(vip->preempt_delay_ns, 0);
    assert_int_equal(vip->lease_ns, 800000000);
    assert_false(vip->has_lease);
    assert_int_equal(vip->kernel_lease_s, 2);
    assert_int_equal(vip->announce_refresh_ns, 60000000000);
    assert_int_equal(vip->keep_connections_ns, 86400000000000);
    assert_true(vip->keep_connections_unset);
    assert_false(vip->allow_two_servers);
    assert_false(vip->tickle);
    assert_int_equal(vip->candidates, 3);
    assert_int_equal(vip->priority[0], 200);
    assert_int_equal(vip->priority[1], 100);
}

static void test_every_key_is_read(void **)
{
    static struct conf conf;
    read_good("cluster = \"c.1\"\nkey_file = \"/k\"\nnode_key_file = \"/n\"\nport = 7113\n"
              "interval = \"1s\"\ncontrol_socket = \"/s\"\nstate_dir = \"/d\"\nfail_open = "
              "no\nrealtime = yes\n"
              "log_level = \"debug\"\n"
              "vip \"v\" { address = {\"10.0.0.9/24\", \"fd00::9\"} interface = \"eth0\"\n"
              " mode = \"available\" preempt = false preempt_delay = \"3s\" kernel_lease = \"1m\"\n"
              " announce_refresh = \"90s\" keep_connections = 1h allow_two_servers = yes nodes = "
              "{\"a\", \"b\"} node \"b\" { priority = 9 } tickle = yes }\n"
              "node \"a\" { address = {\"10.0.0.1\", \"fd00::1\"} priority = 255\n"
              " public_key = \"AQIDBAUGBwgJCgsMDQ4PEBESExQVFhcYGRobHB0eHyA=\" }\n"
              "node \"b\" { address = \"10.0.0.2\" }\n"
              "node \"c\" { address = \"10.0.0.3\" }\n"
              "node \"w\" { address = \"10.0.0.4\" witness = yes }\n",
              &conf);
    assert_string_equal(conf.cluster, "c.1");
    assert_string_equal(conf.key_file, "/k");
    assert_string_equal(conf.node_key_file, "/n");
    assert_int_equal(conf.port, 7113);
    assert_int_equal(conf.interval_ns, 1000000000);
    assert_string_equal(conf.control_socket, "/s");
    assert_string_equal(conf.state_dir, "/d");
    assert_false(conf.fail_open);
    assert_true(conf.realtime);
    assert_int_equal(conf.log_level, LOG_LEVEL_DEBUG);
    const struct conf_node *a = &conf.nodes[conf_node_index(&conf, "a")];
    assert_int_equal(a->address_count, 2);
    assert_address(&a->addresses[0], "10.0.0.1/32");
    assert_address(&a->addresses[1], "fd00::1/128");
    assert_int_equal(a->priority, 255);
    assert_true(a->has_public_key);
    assert_int_equal(a->public_key[0], 1);
    assert_int_equal(a->public_key[31], 32);
    assert_true(conf.nodes[conf_node_index(&conf, "w")].witness);
    const struct conf_vip *vip = &conf.vips[0];
    assert_string_equal(vip->name, "v");
    assert_string_equal(vip->interface, "eth0");
    assert_false(vip->preempt);
    assert_int_equal(vip->preempt_delay_ns, 3000000000);
    assert_int_equal(vip->lease_ns, 4000000000);
    assert_int_equal(vip->kernel_lease_s, 60);
    assert_int_equal(vip->announce_refresh_ns, 90000000000);
    assert_int_equal(vip->keep_connections_ns, 3600000000000);
    assert_false(vip->keep_connections_unset);
    assert_true(vip->allow_two_servers);
    assert_true(vip->tickle);
    assert_int_equal(vip->candidates, 3);
    assert_int_equal(vip->priority[0], 255);
    assert_int_equal(vip->priority[1], 9);
    assert_int_equal(conf.nodes[1].priority, 100);
    assert_int_equal(vip->address_count, 2);
    assert_address(&conf.addresses[vip->address_first], "10.0.0.9/24");
    assert_address(&conf.addresses[vip->address_first + 1], "fd00::9/128");
}

static void test_addresses_of_each_vip_lie_together(void **)
{
    static struct conf conf;
    read_good(GOOD
              "vip \"w\" { address = {10.0.0.1, 10.0.0.2} }\nvip \"x\" { address = 10.0.0.3 }\n",
              &conf);
    assert_int_equal(conf.address_count, 4);
    assert_int_equal(conf.vips[1].address_first, 1);
    assert_int_equal(conf.vips[1].address_count, 2);
    assert_int_equal(conf.vips[2].address_first, 3);
    assert_int_equal(conf.vips[2].address_count, 1);
}

static void test_a_witness_is_no_candidate(void **)
{
    static struct conf conf;
    read_good("cluster = c\nnode a { address = 10.0.0.1 witness = true }\n"
              "node b { address = 10.0.0.2 }\nvip v { address = 10.0.0.9 }\n",
              &conf);
    assert_int_equal(conf.vips[0].candidates, 2);
}

static void test_forms_that_a_person_may_write_are_read_alike(void **)
{
    static const char *const files[] = {
        GOOD,
        "# comment\ncluster = swarm // comment\nnode a { address = {192.168.4.1,} priority = "
        "\"200\" }\nnode b { address = '192.168.4.2' }\nvip v { address = 192.168.4.3/32 }",
        "/* comment\n */cluster='swarm'\r\nvip\tv{address={\"192.168.4.3\"# comment\r\n}}\r\n"
        "node b{address=192.168.4.2}node a{priority=200 address=192.168.4.1}",
        "\xef\xbb\xbf" GOOD,
        "cluster\u00a0=\u00a0swarm\u3000# a blank from a web page\n\ufeffnode a { address = "
        "192.168.4.1 "
        "priority = 200 } node b { address = 192.168.4.2 witness = False }\n"
        "vip v { address = 192.168.4.3 mode = Available }\nlog_level = INFO port = 7112 // as ever",
        "cluster = swarm\rnode a { address = 192.168.4.1 priority = 200 } # an old Mac\r"
        "node b { address = 192.168.4.2 }\rvip v { address = 192.168.4.3 }\r",
        "cluster = \"${VG_TEST_CLUSTER}\"\nnode a { address = \"192.168.4.${VG_TEST_NONE:-1}\" "
        "priority = 200 }\nnode b { address = \"192.168.4.2\" }\nvip v { address = 192.168.4.3 }",
    };
    setenv("VG_TEST_CLUSTER", "swarm", 1);
    unsetenv("VG_TEST_NONE");
    for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
        static struct conf conf, first;
        read_good(files[i], &conf);
        if (i == 0)
            first = conf;
        assert_int_equal(conf_hash(&conf), conf_hash(&first));
        assert_int_equal(conf.nodes[conf_node_index(&conf, "a")].priority, 200);
    }
    unsetenv("VG_TEST_CLUSTER");
}

static void test_dollar_and_escape_in_single_quotes_are_plain(void **)
{
    static struct conf conf;
    read_good(GOOD "key_file = '/k ${HOME}\\'\\\\'\n", &conf);
    assert_string_equal(conf.key_file, "/k ${HOME}'\\");
}

static void test_slashes_within_a_value_begin_no_comment(void **)
{
    static struct conf conf;
    read_good(GOOD "key_file = /etc//vipgossip/key// # the key\n"
                   "check web { http = http://127.0.0.1:8080//health }//end\n"
                   "port = 7113/* with a comment */ interval=1s# and another\n",
              &conf);
    assert_string_equal(conf.key_file, "/etc//vipgossip/key//");
    assert_string_equal(conf_word(&conf, &conf.checks[0].target, 0),
                        "http://127.0.0.1:8080//health");
    assert_int_equal(conf.port, 7113);
    assert_int_equal(conf.interval_ns, 1000000000);
}

static void test_a_file_may_be_a_pipe(void **)
{
    static struct conf conf;
    struct conf_error error;
    char path[32];
    int ends[2];
    assert_int_equal(pipe(ends), 0);
    (void)snprintf(path, sizeof(path), "/dev/fd/%d", ends[0]);
    assert_int_equal(write(ends[1], GOOD, strlen(GOOD)), strlen(GOOD));
    assert_int_equal(close(ends[1]), 0);
    if (conf_read_file(path, nullptr, &conf, &error) != 0)
        fail_msg("%s", error.text);
    assert_string_equal(conf.cluster, "swarm");
    assert_int_equal(close(ends[0]), 0);
}

static void test_self_is_the_option_then_the_environment(void **)
{
    static struct conf conf;
    struct conf_error error;
    file_write(FILE_NAME, GOOD, strlen(GOOD));
    setenv("VIPGOSSIP_NODE", "b", 1);
    assert_int_equal(conf_read_file(FILE_NAME, nullptr, &conf, &error), 0);
    assert_string_equal(conf.self_name, "b");
    assert_int_equal(conf_read_file(FILE_NAME, "a", &conf, &error), 0);
    assert_string_equal(conf.self_name, "a");
    setenv("VIPGOSSIP_NODE", "", 1);
    assert_int_equal(conf_read_file(FILE_NAME, nullptr, &conf, &error), -1);
    assert_string_equal(
        error.text,
        "environment: VIPGOSSIP_NODE: \"\" is not a configured node; the nodes are: a, b");
    unsetenv("VIPGOSSIP_NODE");
    assert_int_equal(conf_read_file(FILE_NAME, "c", &conf, &error), -1);
    assert_string_equal(error.text,
                        "f.conf: -n: \"c\" is not a configured node; the nodes are: a, b");
}

static void test_with_a_file_only_the_node_of_the_environment_counts(void **)
{
    static struct conf conf;
    setenv("VIPGOSSIP_PORT", "1", 1);
    setenv("VIPGOSSIP_PRIORITY", "7", 1);
    setenv("VIPGOSSIP_COLOUR", "red", 1);
    read_good(GOOD, &conf);
    environment_clear(nullptr);
    assert_int_equal(conf.port, 7112);
    assert_int_equal(conf.self_priority, 0);
}

/* A file with `nodes` nodes, and `vips` VIPs of `each` addresses. */
static const char *large_file(int nodes, int vips, int each)
{
    static char text[128 * 1024];
    size_t length = (size_t)snprintf(text, sizeof(text), "cluster = c\n");
#define ADD(...) length += (size_t)snprintf(text + length, sizeof(text) - length, __VA_ARGS__)
    for (int i = 0; i < nodes; i++)
        ADD("node n%d { address = 10.1.0.%d }\n", i, i + 1);
    for (int i = 0; i < vips; i++) {
        ADD("vip v%d { address = {", i);
        for (int j = 0; j < each; j++)
            ADD("10.2.%d.%d,", j / 10 + 100 * (i / 20), (i % 20) * 10 + j % 10 + 1);
        ADD("} }\n");
    }
    assert_true(length < sizeof(text));
    return text;
}

static void test_bounds_of_the_cluster_hold_at_both_ends(void **)
{
    static struct conf conf;
    struct conf_error error;
    read_good(large_file(64, 32, 31), &conf);
    assert_int_equal(conf.node_count, 64);
    assert_int_equal(conf.vip_count, 32);
    assert_int_equal(conf.vips[31].candidates, UINT64_MAX);
    read_good(large_file(1, 1, 1000), &conf);
    assert_int_equal(conf.address_count, 1000);
    read_bad(large_file(65, 1, 1), &error);
    assert_string_equal(error.text, "f.conf:66: node: too many nodes; the limit is 64");
    read_bad(large_file(1, 33, 1), &error);
    assert_string_equal(error.text, "f.conf:35: vip: too many VIPs; the limit is 32");
    read_bad(large_file(1, 1, 1001), &error);
    assert_string_equal(error.text, "f.conf:3: address: too many addresses at 10.2.100.1; the "
                                    "limit is 1000 for all VIPs together");
}

static void test_a_node_has_at_most_four_paths(void **)
{
    static struct conf conf;
    struct conf_error error;
    read_good(GOOD "node c { address = {10.0.0.1, 10.0.0.2, fd00::1, fd00::2} }", &conf);
    assert_int_equal(conf.nodes[2].address_count, 4);
    read_bad(GOOD "node c { address = {10.0.0.1, 10.0.0.2, fd00::1, fd00::2, fd00::3} }", &error);
    assert_string_equal(
        error.text, "f.conf:5: address: too many addresses at fd00::3; the limit is 4 per node");
}

static void test_the_example_file_is_right(void **)
{
    static struct conf conf;
    struct conf_error error;
    if (conf_read_file(VG_SOURCE_DIR "/vipgossip.conf.example", nullptr, &conf, &error) != 0)
        fail_msg("%s", error.text);
    assert_true(conf.node_count >= 3);
    assert_true(conf.vip_count >= 1);
}

static void note_append(void *arg, const char *text)
{
    char *all = arg;
    assert_null(strchr(text, '\n'));
    strcat(strcat(all, text), "\n");
}

static void test_notes_say_what_was_not_checked_and_what_is_unwise(void **)
{
    static struct conf conf;
    char notes[4096] = "";
    read_good(GOOD "node_key_file = \"/n\"\n"
                   "vip \"w\" { address = 192.168.4.9 nodes = \"a\" interface = eth0\n"
                   " kernel_lease = \"off\" preempt = no preempt_delay = \"1s\" }\n",
              &conf);
    conf_notes(&conf, note_append, notes);
    assert_string_equal(
        notes,
        "this host's key, addresses, interfaces and checks were not verified; run 'vipgossip "
        "doctor' to verify them\n"
        "node_key_file is set, but no node has a public_key; the daemon will refuse to start\n"
        "vip \"w\" has only one candidate, so it cannot fail over\n"
        "vip \"w\": preempt_delay has no effect with preempt = false\n"
        "vip \"w\": with kernel_lease = \"off\", its addresses stay on the interface if all "
        "processes of the daemon are killed\n");
}

static void test_only_mode_quorum_waits_for_a_service_and_a_note_names_the_limits(void **)
{
    static struct conf conf;
    char notes[4096] = "";
    read_good(GOOD "vip \"w\" { address = 192.168.4.9 service = a.service }\n"
                   "vip \"x\" { address = 192.168.4.10 service = b.service mode = quorum }\n"
                   "vip \"y\" { address = 192.168.4.11 service = c.service mode = quorum\n"
                   " service_stop_timeout = 0s }\n",
              &conf);
    assert_int_equal(conf_vip_stop_wait_ns(&conf.vips[1]), 0);
    assert_int_equal(conf_vip_stop_wait_ns(&conf.vips[2]), 30000000000);
    assert_int_equal(conf_vip_stop_wait_ns(&conf.vips[3]), 0);
    conf_notes(&conf, note_append, notes);
    assert_null(strstr(notes, "vip \"w\": mode quorum"));
    assert_non_null(strstr(notes, "vip \"x\": mode quorum waits up to 30000ms"));
    assert_non_null(strstr(notes, "may still run on two nodes if the holder's daemon is killed"));
    assert_non_null(strstr(notes, "vip \"y\": with service_stop_timeout = \"0s\""));
}

static void test_a_lease_fits_the_interval_in_mode_quorum(void **)
{
    static struct conf conf;
    struct conf_error error;
    read_good(GOOD "vip \"w\" { address = 192.168.4.9 mode = quorum lease = \"600ms\" }\n", &conf);
    assert_int_equal(conf.vips[1].mode, CONF_QUORUM);
    assert_int_equal(conf.vips[1].lease_ns, 600000000);
    assert_true(conf.vips[1].has_lease);
    read_bad(GOOD "vip \"w\" {\n address = 192.168.4.9 mode = quorum lease = \"599ms\" }\n",
             &error);
    assert_string_equal(error.text,
                        "f.conf:6: lease: 599ms is out of range for \"w\"; mode quorum requires 3 "
                        "x interval (600ms) to 10s, and the default is 4 x interval");
}

static void test_notes_say_what_weakens_the_promise_of_mode_quorum(void **)
{
    static const struct {
        const char *keys;
        const char *note; /* nullptr: none of the lease */
    } cases[] = {
        {"", "vip \"w\": two nodes may hold the VIP for up to 3s if the holder's keeper and engine "
             "are both killed or frozen, and its link cannot be probed; to prevent this, set lease "
             "to kernel_lease + 1s (lease = "
             "\"3s\")\n"},
        {"lease = \"3s\"", nullptr},
        {"lease = \"2s\" kernel_lease = \"1s\"", nullptr},
        {"lease = \"2s\" kernel_lease = \"1s\"",
         "vip \"w\": a lease of 2000ms gives the kernel a margin of 250ms to expire the addresses "
         "if keeper and engine are both frozen; 2500ms or more gives it 1s, which it may need if "
         "another program changes an address on the host in the same second\n"},
        {"lease = \"2500ms\" kernel_lease = \"1s\"", nullptr},
        {"lease = \"10s\" kernel_lease = \"9s\"", nullptr},
        {"lease = \"1500ms\" kernel_lease = \"1s\"",
         "vip \"w\": two nodes may hold the VIP for up to 2s if the holder's keeper and engine are "
         "both killed or frozen, and its link cannot be probed; to prevent this, set lease = "
         "\"2500ms\"\n"},
        {"lease = \"10s\" kernel_lease = \"10s\"",
         "vip \"w\": two nodes may hold the VIP for up to 11s if the holder's keeper and engine "
         "are both killed or frozen, and its link cannot be probed; to prevent this, set lease to "
         "kernel_lease + 1s (kernel_lease "
         "= \"2s\" and lease = \"3s\")\n"},
        {"kernel_lease = \"off\"",
         "vip \"w\": with kernel_lease = \"off\", two nodes may hold the VIP if the holder's "
         "keeper and engine are both killed or frozen\n"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        static struct conf conf;
        char notes[4096] = "";
        char file[2048];
        (void)snprintf(file, sizeof(file),
                       GOOD "vip \"w\" { address = 192.168.4.9 mode = quorum %s }\n",
                       cases[i].keys);
        read_good(file, &conf);
        conf_notes(&conf, note_append, notes);
        if (cases[i].note != nullptr)
            assert_non_null(strstr(notes, cases[i].note));
        else
            assert_null(strstr(notes, "two nodes may hold the VIP"));
        assert_non_null(
            strstr(notes, "vip \"w\": in mode quorum with two voters, the VIP is down if either "
                          "node fails; add a third node with witness = true\n"));
    }
}

static void test_a_kernel_lease_that_outlives_systemds_patience_is_noted(void **)
{
    static const struct {
        const char *lease;
        const char *note;
    } cases[] = {{"14s", nullptr},
                 {"off", nullptr},
                 {"15s", "set TimeoutStopSec=16s and WatchdogSec=32s"},
                 {"1m", "kernel_lease = \"60s\" exceeds"}};

    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        static struct conf conf;
        char notes[4096] = "";
        char file[2048];

        (void)snprintf(file, sizeof(file),
                       GOOD "vip \"w\" { address = 192.168.4.9 kernel_lease = \"%s\" }\n",
                       cases[i].lease);
        read_good(file, &conf);
        conf_notes(&conf, note_append, notes);
        if (cases[i].note != nullptr)
            assert_non_null(strstr(notes, cases[i].note));
        else
            assert_null(strstr(notes, "vipgossipd.service"));
    }
}

static void test_notes_say_who_can_still_be_spoken_for(void **)
{
    static struct conf conf;
    char notes[4096] = "";
    read_good(GOOD "node c { address = 192.168.4.9\n"
                   " public_key = \"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=\" }\n",
              &conf);
    conf_notes(&conf, note_append, notes);
    assert_non_null(strstr(notes, "only 1 of 3 nodes have a public_key; anyone with the cluster "
                                  "key can impersonate the others\n"));
}

static void test_a_long_list_of_nodes_is_cut_in_the_message(void **)
{
    static struct conf conf;
    struct conf_error error;
    const char *text = large_file(64, 1, 1);
    file_write(FILE_NAME, text, strlen(text));
    assert_int_equal(conf_read_file(FILE_NAME, "n64", &conf, &error), -1);
    assert_int_equal(strncmp(error.text,
                             "f.conf: -n: \"n64\" is not a configured node; the nodes are: n0, n1",
                             51),
                     0);
    assert_string_equal(error.text + strlen(error.text) - 3, "...");
}

static void test_an_address_equals_another_whatever_its_prefix(void **)
{
    struct conf_address a = {AF_INET, 32, {10, 0, 0, 1}};
    struct conf_address b = {AF_INET, 24, {10, 0, 0, 1}};
    struct conf_address c = {AF_INET6, 128, {10, 0, 0, 1}};
    char text[CONF_ADDRESS_TEXT];
    assert_true(conf_address_equal(&a, &b));
    assert_false(conf_address_equal(&a, &c));
    assert_string_equal(conf_address_text(&b, false, text), "10.0.0.1");
    assert_string_equal(conf_address_text(&b, true, text), "10.0.0.1/24");
}

static void test_a_check_of_a_unit_that_follows_the_vip_is_noted(void **)
{
    static const struct {
        const char *check;
        bool is_noted;
    } cases[] = {
        {"process = mysqld", true},
        {"exec = {/bin/systemctl, is-active, mysql}", true},
        {"exec = {/bin/sh, -c, '! systemctl -q is-failed mysql.service'}", false},
        {"process = mysqlrouter", false},
        {"process = mysqld vip = v", false},
        {"process = mysqld holder_only = yes", false},
        {"process = mysqld role = yes", true},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        static struct conf conf;
        char notes[4096] = "";
        char file[2048];
        (void)snprintf(file, sizeof(file),
                       GOOD "vip w { address = 192.168.4.9 service = mysql.service }\n"
                            "check c { %s }\n",
                       cases[i].check);
        read_good(file, &conf);
        conf_notes(&conf, note_append, notes);
        assert_int_equal(strstr(notes, "appears to test mysql.service") != nullptr,
                         cases[i].is_noted);
        assert_int_equal(strstr(notes, "such as vip = \"w\"") != nullptr,
                         conf.checks[0].holder_only);
        assert_int_equal(strstr(notes, "holder_only = yes  vip = \"w\"") != nullptr,
                         cases[i].is_noted && !conf.checks[0].role);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_every_key_left_out_has_its_default),
        cmocka_unit_test(test_every_key_is_read),
        cmocka_unit_test(test_addresses_of_each_vip_lie_together),
        cmocka_unit_test(test_a_witness_is_no_candidate),
        cmocka_unit_test(test_forms_that_a_person_may_write_are_read_alike),
        cmocka_unit_test(test_dollar_and_escape_in_single_quotes_are_plain),
        cmocka_unit_test(test_slashes_within_a_value_begin_no_comment),
        cmocka_unit_test(test_a_file_may_be_a_pipe),
        cmocka_unit_test_teardown(test_self_is_the_option_then_the_environment, environment_clear),
        cmocka_unit_test_teardown(test_with_a_file_only_the_node_of_the_environment_counts,
                                  environment_clear),
        cmocka_unit_test(test_bounds_of_the_cluster_hold_at_both_ends),
        cmocka_unit_test(test_a_node_has_at_most_four_paths),
        cmocka_unit_test(test_the_example_file_is_right),
        cmocka_unit_test(test_notes_say_what_was_not_checked_and_what_is_unwise),
        cmocka_unit_test(test_only_mode_quorum_waits_for_a_service_and_a_note_names_the_limits),
        cmocka_unit_test(test_a_lease_fits_the_interval_in_mode_quorum),
        cmocka_unit_test(test_notes_say_what_weakens_the_promise_of_mode_quorum),
        cmocka_unit_test(test_a_kernel_lease_that_outlives_systemds_patience_is_noted),
        cmocka_unit_test(test_notes_say_who_can_still_be_spoken_for),
        cmocka_unit_test(test_a_long_list_of_nodes_is_cut_in_the_message),
        cmocka_unit_test(test_an_address_equals_another_whatever_its_prefix),
        cmocka_unit_test(test_a_check_of_a_unit_that_follows_the_vip_is_noted),
    };
    return cmocka_run_group_tests(tests, directory_enter, directory_leave);
}
