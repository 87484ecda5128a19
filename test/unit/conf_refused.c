// SPDX-License-Identifier: MIT
/* Files that are refused, each with its whole message: what is wrong, where, what is allowed. */
#include "conf_support.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

struct refused {
    const char *text;
    const char *message;
};

static void assert_refused(const struct refused *files, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        struct conf_error error;
        read_bad(files[i].text, &error);
        if (strcmp(error.text, files[i].message) != 0)
            fail_msg("file:\n%s\nsays:   %s\nwanted: %s", files[i].text, error.text,
                     files[i].message);
    }
}

#define ASSERT_REFUSED(files) assert_refused(files, sizeof(files) / sizeof((files)[0]))

/* Found by search: the first four bytes of their BLAKE2b-256 are b1d1fa72. */
#define COLLISION_1 "n109809"
#define COLLISION_2 "n139505"

#define TOP_KEYS                                                           \
    "cluster, key_file, node_key_file, join, priority, "                   \
    "forget_after, port, interval, control_socket, state_dir, fail_open, " \
    "hook, hook_timeout, realtime, log_level, node, vip, check"

static void test_what_has_no_end_is_refused_where_it_begins(void **state)
{
    (void)state;
    static const struct refused files[] = {
        {"node \"a\" {\n address = \"192.168.4.1\"\n", "f.conf:1: the { of this line has no }"},
        {"cluster = \"a\"\nvip \"v\" {\n node \"a\" {\n}\n",
         "f.conf:2: the { of this line has no }"},
        {"node \"a\" {\n address = {\"192.168.4.1\",\n",
         "f.conf:2: address: the { of this line has no }"},
        {"node \"a\" {\n address = 192.168.4.1\nnode \"b\" {\n address = 192.168.4.2\n}\n",
         "f.conf:3: a section node cannot stand in a section node; is a } missing before this "
         "line?"},
        {"cluster = \"a\"\n}\n", "f.conf:2: this } has no {"},
        {"cluster = \"a\n\"", "f.conf:1: a string has no closing \" in its line"},
        {"cluster = 'a", "f.conf:1: a string has no closing ' in its line"},
        {"\n/* never\nending\n", "f.conf:2: the comment that begins in this line has no end"},
    };
    ASSERT_REFUSED(files);
}

static void test_a_value_that_needs_quotes_says_so(void **state)
{
    (void)state;
    static const struct refused files[] = {
        {"port = 71*12\n", "f.conf:1: unexpected * outside of quotes: a value with it needs them"},
        {GOOD "check x {\n exec = {/usr/bin/test, -e, /x/*}\n}\n/* end */",
         "f.conf:6: unexpected * outside of quotes: a value with it needs them"},
        {"cluster = ${HOME}",
         "f.conf:1: unexpected $: a value with ${NAME} in it needs double quotes"},
        {"check x { http = http://a/b=c }",
         "f.conf:1: http: unexpected = behind http://a/b: a value with = in it needs quotes"},
        {"check x { contains = is ready }",
         "f.conf:1: contains: unexpected ready behind its value: a value with a blank in it needs "
         "quotes, and a number and its unit have none between them"},
        {"interval = 1 s",
         "f.conf:1: interval: unexpected s behind its value: a value with a blank in it needs "
         "quotes, and a number and its unit have none between them"},
        {"cluster = \"a\\n\"",
         "f.conf:1: a \\ in a string stands before \" or \\ only; write \\\\ for one backslash"},
        {"cluster = 'a\\x00b'",
         "f.conf:1: a \\ in a string stands before ' or \\ only; write \\\\ for one backslash"},
    };
    ASSERT_REFUSED(files);
}

static void test_typographic_and_invisible_characters_are_named(void **state)
{
    (void)state;
    static const struct refused files[] = {
        {"cluster = \u201ca\u201d", "f.conf:1: unexpected \u201c: write \" in its place"},
        {"cluster = \"a\u201d\n",
         "f.conf:1: a string begins with \" and does not end with \u201d: write \" in its place"},
        {"hook = {/bin/x, \u2013e}", "f.conf:1: unexpected \u2013: write - in its place"},
        {"port = 7112\u200b\n", "f.conf:1: a character that cannot be seen, <U+200B>; delete it"},
        {"cluster = \"web\u00a0\"",
         "f.conf:1: cluster: \"web<U+00A0>\" is no name, allowed are 1 to "
         "63 letters, digits and . _ : -"},
        {"node m\u00fcller { }",
         "f.conf:1: unexpected \u00fc outside of quotes: a value with it needs them"},
        {"port = \xe4", "f.conf:1: unexpected byte 0xe4; save the file as UTF-8"},
    };
    ASSERT_REFUSED(files);
}

static void test_habits_of_other_files_are_answered(void **state)
{
    (void)state;
    static const struct refused files[] = {
        {"cluster: a", "f.conf:1: cluster: has a colon behind it: write cluster = VALUE"},
        {"node: a", "f.conf:1: node: has a colon behind it: write node \"NAME\" {"},
        {"port 7112\n", "f.conf:1: port: is not followed by =: write port = VALUE"},
        {"port = 7112;", "f.conf:1: unexpected ;: leave it out; a , separates the values of a "
                         "list, # begins a comment"},
        {"[cluster]",
         "f.conf:1: unexpected [: a list is written {\"a\", \"b\"}, a section: node \"a\" "
         "{ }"},
        {"node \"a\" { address += \"192.168.4.1\" }",
         "f.conf:1: unexpected +: a value with it needs quotes; there is no +=, a list has all its "
         "values in one { }"},
        {"cluster = \"a\"\n\"port\" = 1\n",
         "f.conf:2: \"port\": the name of a key stands without quotes"},
        {"{ \"cluster\": \"a\" }",
         "f.conf:1: before { stand a section and its name: node \"NAME\" {"},
        {"= 1", "f.conf:1: before = stands the name of a key"},
        {"cluster = a, port = 1", "f.conf:1: cluster: unexpected , behind its value: leave it out"},
        {"port = 1\n, cluster = a",
         "f.conf:2: unexpected ,: it separates the values of a list in { }"},
        {"vrrp_instance VI_1 {",
         "f.conf:1: vrrp_instance: unknown key, but one of keepalived; vipgossip.conf(5) says what "
         "stands for it; allowed are " TOP_KEYS},
    };
    ASSERT_REFUSED(files);
}

static void test_lists_are_refused_with_what_they_need(void **state)
{
    (void)state;
    static const struct refused files[] = {
        {"port = {7112}\n", "f.conf:1: port: has one value, which stands without { }"},
        {"node \"a\" { address = {} }",
         "f.conf:1: address: this list is empty; name at least one value or leave the key out"},
        {"node a { address = 10.0.0.1, 10.0.0.2 }",
         "f.conf:1: address: unexpected ,: several values stand in braces, such as address = "
         "{\"A\", \"B\"}"},
        {"node a { address = \"10.0.0.1\" \"10.0.0.2\" }",
         "f.conf:1: address: unexpected \"10.0.0.2\": several values stand in braces, such as "
         "address = {\"A\", \"B\"}"},
        {"node \"a\" { address = {\"192.168.4.1\" \"192.168.4.2\"} }",
         "f.conf:1: address: a , or the } of the list is missing before \"192.168.4.2\""},
        {"node a { address = {10.0.0.1,\n priority = 3 }",
         "f.conf:2: address: a value or a } is missing before priority ="},
        {"node a { address = {,10.0.0.1} }", "f.conf:1: address: unexpected , in place of a value"},
        {"node a { address = {{10.0.0.1}} }",
         "f.conf:1: address: unexpected { in place of a value"},
        {GOOD "hook = \"/bin/hook -x y\"\n",
         "f.conf:5: hook: \"/bin/hook -x y\" is one string; the program and each argument are "
         "values of a list: hook = {\"/bin/hook\", \"ARGUMENT\"}"},
    };
    ASSERT_REFUSED(files);
}

static void test_a_value_that_is_missing_is_said_in_its_line(void **state)
{
    (void)state;
#define NO_VALUE "has no value; write one behind the =, or leave the key out"
    static const struct refused files[] = {
        {"cluster =\nport = 1\n", "f.conf:1: cluster: " NO_VALUE},
        {"cluster = \n\nnode \"a\" { }\n", "f.conf:1: cluster: " NO_VALUE},
        {"vip v {\n mode =\n}\n", "f.conf:2: mode: " NO_VALUE},
        {"cluster = \"a\"\nport =\n\n# the end\n", "f.conf:2: port: " NO_VALUE},
        {"cluster = a\nport = # 7112\n",
         "f.conf:2: port: has no value: what begins with # or // is "
         "a comment, unless it stands in quotes"},
    };
    ASSERT_REFUSED(files);
}

static void test_bytes_that_are_no_text_are_refused(void **state)
{
    (void)state;
    static const struct {
        const char *bytes;
        size_t length;
        const char *message;
    } files[] = {
        {"cluster = \"a\0b\"\n", 16, "f.conf:1: unexpected byte 0x00; is this a text file?"},
        {"cluster = \"a\"\n\0\n", 16, "f.conf:2: unexpected byte 0x00; is this a text file?"},
        {"\xff\xfe"
         "c\0",
         4, "f.conf: is text in UTF-16; save it as UTF-8"},
        {"\0"
         "c\0l",
         4, "f.conf: is text in UTF-16; save it as UTF-8"},
        {"\x7f\x45LF", 4, "f.conf:1: unexpected byte 0x7f; is this a text file?"},
        {"", 0, "f.conf: is empty"},
        {"\n", 1, "f.conf:1: cluster = \"NAME\" is missing"},
    };
    for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
        struct conf conf;
        struct conf_error error;
        file_write(FILE_NAME, files[i].bytes, files[i].length);
        assert_int_equal(conf_read_file(FILE_NAME, NULL, &conf, &error), -1);
        assert_string_equal(error.text, files[i].message);
    }
}

static void test_unknown_keys_are_refused_with_what_was_meant(void **state)
{
    (void)state;
    static const struct refused files[] = {
        {"cluster = \"a\"\ncolour = 1\n", "f.conf:2: colour: unknown key, allowed are " TOP_KEYS},
        {"node \"a\" {\n adress = \"192.168.4.1\"\n}\n",
         "f.conf:2: adress: unknown key of a section node, did you mean address? Allowed are "
         "address, priority, witness, public_key"},
        {"node \"a\" { prio = 1 }",
         "f.conf:1: prio: unknown key of a section node, did you mean priority? Allowed are "
         "address, priority, witness, public_key"},
        {"node \"a\" { priority = 1 } colour = 1",
         "f.conf:1: colour: unknown key, allowed are " TOP_KEYS},
        {"node \"a\" { priority = 1 } colour",
         "f.conf:1: colour: unknown key, allowed are " TOP_KEYS},
        {"vip \"v\" { vrid = 1 }",
         "f.conf:1: vrid: unknown key of a section vip, allowed are address, interface, mode, "
         "preempt, preempt_delay, fail_open, preempt_equal, lease, kernel_lease, announce_refresh, "
         "keep_connections, "
         "allow_two_servers, tickle, source, mac, route, service, service_stop_timeout, group, "
         "priority, nodes, "
         "node, notify"},
        {GOOD "vip \"w\" { address = 192.168.4.4\n node \"a\" {\n weight = 1 } }",
         "f.conf:7: weight: unknown key of a section node, it stands in a section check; allowed "
         "are priority"},
        {"vip \"v\" {\n interval = 1s }",
         "f.conf:2: interval: unknown key of a section vip, it stands outside of sections; allowed "
         "are address, interface, mode, preempt, preempt_delay, fail_open, preempt_equal, lease, "
         "kernel_lease, announce_refresh, keep_connections, allow_two_servers, tickle, source, "
         "mac, route, service, "
         "service_stop_timeout, group, priority, nodes, node, notify"},
    };
    ASSERT_REFUSED(files);
}

static void test_sections_and_keys_are_refused_with_line(void **state)
{
    (void)state;
    static const struct refused files[] = {
        {"\nnode { address = \"192.168.4.1\" }",
         "f.conf:2: node: its name is missing: write node \"NAME\" {"},
        {"node = \"a\"\n", "f.conf:1: node: its name is missing: write node \"NAME\" {"},
        {"node \"a\"\naddress = \"192.168.4.1\"\n",
         "f.conf:1: node: behind its name stands a {: write node \"NAME\" {"},
        {"cluster = a node '' { }",
         "f.conf:1: node: \"\" is no name, allowed are 1 to 63 letters, digits and . "
         "_ : -"},
        {"cluster = \"a\"\nport = 1\ncluster = \"a\"\n",
         "f.conf:3: cluster: is there twice, first in line 1"},
        {"node \"a\" {\n address = \"192.168.4.1\"\n address = \"192.168.4.2\"\n}\n",
         "f.conf:3: address: is there twice, first in line 2"},
        {GOOD "\nnode \"b\" { address = \"192.168.4.9\" }\n",
         "f.conf:6: node: \"b\" is there twice; names are unique"},
        {GOOD "vip \"v\" { address = \"192.168.4.9\" }\n",
         "f.conf:5: vip: \"v\" is there twice; names are unique"},
        {GOOD "check c { exec = /a }\ncheck c { exec = /b }\n",
         "f.conf:6: check: \"c\" is there twice; names are unique"},
        {GOOD
         "vip w { address = 192.168.4.9\n node \"a\" { priority = 1 }\n node \"a\" { priority = "
         "2 }\n}\n",
         "f.conf:7: node: \"a\" is there twice; names are unique"},
    };
    ASSERT_REFUSED(files);
}

static void test_comments_do_not_shift_the_line(void **state)
{
    (void)state;
    static const struct refused files[] = {
        {"/* one */ /* two */\n# three\n// four\ncolour = 1\n",
         "f.conf:4: colour: unknown key, allowed are " TOP_KEYS},
        {"/* one\n * two\n */ cluster = \"a\" # x\r\nport = 0 /* y */\n",
         "f.conf:4: port: 0 is out of range, allowed is 1 to 65535"},
        {"node \"a\" { address = {\"192.168.4.1\", # the first\n\n /* the second */ \"x\"} }\n"
         "cluster = \"a\"",
         "f.conf:3: address: \"x\" is no address, allowed is IPv4 such as 192.168.4.3 or IPv6 such "
         "as 2001:db8::3"},
    };
    ASSERT_REFUSED(files);
}

static void test_variables_of_the_environment_are_refused_unless_set(void **state)
{
    (void)state;
    static const struct refused files[] = {
        {"\ncluster = \"${VG_TEST_UNSET}\"",
         "f.conf:2: cluster: ${VG_TEST_UNSET} is not set in the environment; set it, or write "
         "${VG_TEST_UNSET:-DEFAULT}"},
        {"cluster = \"${VG TEST}\"", "f.conf:1: cluster: a ${ in a string begins ${NAME} or "
                                     "${NAME:-DEFAULT}, with letters, digits and _ in NAME"},
        {"cluster = \"${VG_TEST\"\nkey_file = \"}\"",
         "f.conf:1: cluster: a ${ in a string begins ${NAME} or ${NAME:-DEFAULT}, with letters, "
         "digits and "
         "_ in NAME"},
        {"cluster = \"${VG_TEST_UNSET:-}\"",
         "f.conf:1: cluster: \"\" is no name, allowed are 1 to 63 letters, digits and . _ : -"},
    };
    unsetenv("VG_TEST_UNSET");
    ASSERT_REFUSED(files);
}

static void test_what_is_missing_is_named(void **state)
{
    (void)state;
    static const struct refused files[] = {
        {"port = 1\n", "f.conf:1: cluster = \"NAME\" is missing"},
        {"cluster = \"a\"\n",
         "f.conf:1: no VIP; at least one section vip NAME { address = ... } is needed"},
        {"cluster = \"a\"\nnode \"a\" { address = \"192.168.4.1\" }\n",
         "f.conf:1: no VIP; at least one section vip NAME { address = ... } is needed"},
        {GOOD "node \"c\" {\n priority = 3\n}\n",
         "f.conf:7: node: \"c\" ends here without address = \"192.168.4.1\"; give every node an "
         "address, or none, or set join"},
        {GOOD "vip \"w\" { }\n",
         "f.conf:5: vip: \"w\" ends here without address = \"192.168.4.3\""},
        {GOOD "vip \"w\" { address = 192.168.4.4 node \"a\" {\n} }\n",
         "f.conf:6: node: \"a\" ends here without priority = 100"},
    };
    ASSERT_REFUSED(files);
}

static void test_contradictions_between_sections_are_refused(void **state)
{
    (void)state;
    static const struct refused files[] = {
        {GOOD "node \"c\" {\n address = \"192.168.4.1\"\n}\n",
         "f.conf:6: address: 192.168.4.1 is already an address of node \"a\""},
        {GOOD "node \"c\" { address = {\"fd00::1\",\n \"fd00:0::1\"} }\n",
         "f.conf:6: address: fd00::1 is already an address of node \"c\""},
        {GOOD "vip \"w\" {\n address = \"192.168.4.3/24\"\n}\n",
         "f.conf:6: address: 192.168.4.3 is there twice; an address belongs to one VIP, once"},
        {GOOD "vip \"w\" { address = \"192.168.4.2\" }\n",
         "f.conf:5: address: 192.168.4.2 is an address of node \"b\"; a VIP needs one that no host "
         "has"},
        {GOOD "vip \"w\" { address = \"fe80::1\" }\n",
         "f.conf:5: address: fe80::1 is link-local; name the interface too"},
        {GOOD "vip \"w\" { address = 192.168.4.4 nodes = \"c\" }\n",
         "f.conf:5: nodes: \"c\" is no node, the nodes are: a, b"},
        {GOOD "vip \"w\" { address = 192.168.4.4\n node \"c\" { priority = 1 } }\n",
         "f.conf:6: node: \"c\" is no node, the nodes are: a, b"},
        {GOOD "vip \"w\" { address = 192.168.4.4 nodes = {\"a\"} node \"b\" { priority = 1 } }\n",
         "f.conf:5: priority: \"b\" cannot hold this VIP, so its priority has no meaning"},
        {GOOD "node \"c\" { address = 192.168.4.5 witness = true }\n"
              "vip \"w\" { address = 192.168.4.4 nodes = {\"a\", \"c\"} }\n",
         "f.conf:6: nodes: \"c\" is a witness, which never holds"},
        {"cluster = \"a\"\nnode \"a\" { address = 192.168.4.1 witness = true }\n"
         "vip \"v\" { address = 192.168.4.3 }\n",
         "f.conf:3: vip: \"v\" has no candidate; at least one node must not be a witness"},
    };
    ASSERT_REFUSED(files);
}

static void test_names_with_one_hash_are_refused(void **state)
{
    (void)state;
    static const struct refused files[] = {
        {GOOD "node \"" COLLISION_1 "\" { address = 192.168.4.5 }\n"
              "node \"" COLLISION_2 "\" { address = 192.168.4.6 }\n",
         "f.conf:6: node: \"" COLLISION_2 "\" and \"" COLLISION_1
         "\" have the same hash; rename one of them"},
        {GOOD "vip \"" COLLISION_1 "\" { address = 192.168.4.5 }\n"
              "vip \"" COLLISION_2 "\" { address = 192.168.4.6 }\n",
         "f.conf:6: vip: \"" COLLISION_2 "\" and \"" COLLISION_1
         "\" have the same hash; rename one of them"},
    };
    ASSERT_REFUSED(files);
}

static void test_control_characters_do_not_reach_the_message(void **state)
{
    (void)state;
    struct conf_error error;
    read_bad("cluster = \"a\x1b[31m\"", &error);
    assert_string_equal(error.text, "f.conf:1: cluster: \"a?[31m\" is no name, allowed are 1 to 63 "
                                    "letters, digits and . _ : -");
}

static void test_a_long_value_does_not_hide_what_is_allowed(void **state)
{
    (void)state;
    static char text[8192];
    memcpy(text, "port = ", 7);
    memset(text + 7, 'x', sizeof(text) - 8);
    struct conf_error error;
    read_bad(text, &error);
    assert_non_null(strstr(error.text, "allowed is 1 to 65535"));
}

static void test_a_long_path_does_not_hide_what_is_wrong(void **state)
{
    (void)state;
    static char path[4000];
    struct conf conf;
    struct conf_error error;
    for (size_t i = 0; i + 2 < sizeof(path); i += 2)
        memcpy(path + i, "./", 3);
    assert_int_equal(conf_read_file(path, NULL, &conf, &error), -1);
    assert_non_null(strstr(error.text, ": is a directory, not a file"));
}

static void test_what_is_no_file_is_refused(void **state)
{
    (void)state;
    struct conf conf;
    struct conf_error error;
    assert_int_equal(conf_read_file("/tmp", NULL, &conf, &error), -1);
    assert_string_equal(error.text, "/tmp: is a directory, not a file");
    assert_int_equal(conf_read_file("/dev/null", NULL, &conf, &error), -1);
    assert_string_equal(error.text, "/dev/null: is not a regular file");
    assert_int_equal(conf_read_file("nothing", NULL, &conf, &error), -1);
    assert_string_equal(error.text, "nothing: cannot be opened: No such file or directory");
    if (access(CONF_FILE_DEFAULT, F_OK) != 0) { /* a container whose variables are misspelt */
        assert_int_equal(conf_read_file(CONF_FILE_DEFAULT, NULL, &conf, &error), -1);
        assert_non_null(
            strstr(error.text, "VIPGOSSIP_PEERS, which stands for a file, is not set either"));
    }
    assert_int_equal(mkfifo("fifo", 0600), 0);
    assert_int_equal(conf_read_file("fifo", NULL, &conf, &error), -1);
    assert_string_equal(error.text, "fifo: is empty"); /* nobody writes into it */
    assert_int_equal(unlink("fifo"), 0);
}

static void test_a_file_of_more_than_a_mebibyte_is_refused(void **state)
{
    (void)state;
    static char text[1024 * 1024 + 1];
    struct conf conf;
    struct conf_error error;
    memset(text, ' ', sizeof(text));
    memcpy(text, GOOD, strlen(GOOD));
    file_write(FILE_NAME, text, sizeof(text) - 1);
    assert_int_equal(conf_read_file(FILE_NAME, NULL, &conf, &error), 0);
    file_write(FILE_NAME, text, sizeof(text));
    assert_int_equal(conf_read_file(FILE_NAME, NULL, &conf, &error), -1);
    assert_string_equal(error.text, "f.conf: has more than 1048576 bytes");
}

static void test_a_refused_file_leaves_the_result_untouched(void **state)
{
    (void)state;
    struct conf conf, before;
    struct conf_error error;
    memset(&conf, 0x5a, sizeof(conf));
    memset(&before, 0x5a, sizeof(before));
    file_write(FILE_NAME, GOOD "port = 0\n", strlen(GOOD "port = 0\n"));
    assert_int_equal(conf_read_file(FILE_NAME, NULL, &conf, &error), -1);
    assert_memory_equal(&conf, &before, sizeof(conf));
}

static void test_connections_are_kept_in_mode_quorum_only_when_that_is_meant(void **state)
{
    (void)state;
    static struct conf conf;
    static const struct refused files[] = {
        {GOOD "vip \"w\" { address = 192.168.4.4 mode = quorum\n keep_connections = 5m }",
         "f.conf:6: keep_connections: with this the former holder of \"w\" goes on serving its "
         "connections beside the new one, which mode quorum is to exclude; leave it out, or add "
         "allow_two_servers = true if the service bears that"},
    };
    ASSERT_REFUSED(files);
    read_good("vip \"w\" { address = 192.168.4.4 mode = quorum }" GOOD, &conf);
    assert_int_equal(conf.vips[0].keep_connections_ns, 0);
}

static void test_vips_of_one_group_can_be_on_the_same_nodes(void **state)
{
    (void)state;
    static const struct refused files[] = {
        {GOOD "vip w { address = 192.168.4.4 group = g }\n"
              "vip x { address = 192.168.4.5 mode = quorum\n group = g }",
         "f.conf:7: group: \"w\" and \"x\" are in one group; give them the same mode"},
        {GOOD "vip w { address = 192.168.4.4 group = g nodes = a }\n"
              "vip x { address = 192.168.4.5 group = g }",
         "f.conf:6: group: \"w\" and \"x\" are in one group; give them the same nodes"},
    };
    ASSERT_REFUSED(files);
}

static void test_vips_share_a_mac_address_only_in_a_group_or_on_different_interfaces(void **state)
{
    (void)state;
    static struct conf conf;
    static const struct refused files[] = {
        {GOOD "vip w { address = 192.168.4.4 mac = 02:00:00:00:00:01 }\n"
              "vip x { address = 192.168.4.5 mac = 02:00:00:00:00:01 }",
         "f.conf:6: mac: \"w\" and \"x\" have the same MAC address; give each its own, put them "
         "in one group, or name their different interfaces"},
        {GOOD "vip w { address = 192.168.4.4 interface = lo mac = 02:00:00:00:00:01 }",
         "f.conf:5: mac: \"w\" is on lo, where no MAC address is used; leave it out"},
    };
    ASSERT_REFUSED(files);
    read_good("vip w { address = 192.168.4.4 mac = 02:00:00:00:0a:B1 group = g }\n"
              "vip x { address = 192.168.4.5 mac = 02:00:00:00:0a:B1 group = g }\n"
              "vip y { address = 192.168.5.5 mac = 02:00:00:00:0a:B1 interface = eth1 }\n" GOOD,
              &conf);
    assert_true(conf.vips[0].has_mac);
    assert_memory_equal(conf.vips[0].mac, "\x02\0\0\0\x0a\xb1", CONF_MAC_BYTES);
    assert_false(conf.vips[3].has_mac);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_vips_share_a_mac_address_only_in_a_group_or_on_different_interfaces),
        cmocka_unit_test(test_vips_of_one_group_can_be_on_the_same_nodes),
        cmocka_unit_test(test_what_has_no_end_is_refused_where_it_begins),
        cmocka_unit_test(test_a_value_that_needs_quotes_says_so),
        cmocka_unit_test(test_typographic_and_invisible_characters_are_named),
        cmocka_unit_test(test_habits_of_other_files_are_answered),
        cmocka_unit_test(test_lists_are_refused_with_what_they_need),
        cmocka_unit_test(test_a_value_that_is_missing_is_said_in_its_line),
        cmocka_unit_test(test_bytes_that_are_no_text_are_refused),
        cmocka_unit_test(test_unknown_keys_are_refused_with_what_was_meant),
        cmocka_unit_test(test_sections_and_keys_are_refused_with_line),
        cmocka_unit_test(test_comments_do_not_shift_the_line),
        cmocka_unit_test(test_variables_of_the_environment_are_refused_unless_set),
        cmocka_unit_test(test_what_is_missing_is_named),
        cmocka_unit_test(test_contradictions_between_sections_are_refused),
        cmocka_unit_test(test_connections_are_kept_in_mode_quorum_only_when_that_is_meant),
        cmocka_unit_test(test_names_with_one_hash_are_refused),
        cmocka_unit_test(test_control_characters_do_not_reach_the_message),
        cmocka_unit_test(test_a_long_value_does_not_hide_what_is_allowed),
        cmocka_unit_test(test_a_long_path_does_not_hide_what_is_wrong),
        cmocka_unit_test(test_what_is_no_file_is_refused),
        cmocka_unit_test(test_a_file_of_more_than_a_mebibyte_is_refused),
        cmocka_unit_test(test_a_refused_file_leaves_the_result_untouched),
    };
    return cmocka_run_group_tests(tests, directory_enter, directory_leave);
}
