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

#define TOP_KEYS                                                                                \
    "cluster, key_file, node_key_file, join, heartbeat_interface, priority, "                   \
    "forget_after, min_nodes, port, interval, pause_tolerance, startup_delay, control_socket, " \
    "state_dir, fail_open, spread, hook, hook_timeout, webhook, webhook_file, webhook_proxy, "  \
    "realtime, log_level, node, vip, pool, check"

static void test_what_has_no_end_is_refused_where_it_begins(void **)
{
    static const struct refused files[] = {
        {"node \"a\" {\n address = \"192.168.4.1\"\n",
         "f.conf:1: the { on this line has no matching }"},
        {"cluster = \"a\"\nvip \"v\" {\n node \"a\" {\n}\n",
         "f.conf:2: the { on this line has no matching }"},
        {"node \"a\" {\n address = {\"192.168.4.1\",\n",
         "f.conf:2: address: the { on this line has no matching }"},
        {"node \"a\" {\n address = 192.168.4.1\nnode \"b\" {\n address = 192.168.4.2\n}\n",
         "f.conf:3: a node section cannot be inside a node section; is a } missing before this "
         "line?"},
        {"cluster = \"a\"\n}\n", "f.conf:2: unexpected } without a matching {"},
        {"cluster = \"a\n\"", "f.conf:1: unterminated string; add the closing \" on the same line"},
        {"cluster = 'a", "f.conf:1: unterminated string; add the closing ' on the same line"},
        {"\n/* never\nending\n", "f.conf:2: unterminated comment; close it with */"},
    };
    ASSERT_REFUSED(files);
}

static void test_a_value_that_needs_quotes_says_so(void **)
{
    static const struct refused files[] = {
        {"port = 71*12\n", "f.conf:1: unexpected *; quote a value that contains this character"},
        {GOOD "check x {\n exec = {/usr/bin/test, -e, /x/*}\n}\n/* end */",
         "f.conf:6: unexpected *; quote a value that contains this character"},
        {"cluster = ${HOME}",
         "f.conf:1: unexpected $: a value that contains ${NAME} needs double quotes"},
        {"check x { http = http://a/b=c }",
         "f.conf:1: http: unexpected =; quote a value that contains ="},
        {"check x { contains = is ready }",
         "f.conf:1: contains: unexpected text after the value; quote a value that contains "
         "spaces, and put no space between a number and its unit"},
        {"interval = 1 s", "f.conf:1: interval: unexpected s after the value; quote a value that "
                           "contains spaces, and put no space between a number and its unit"},
        {"cluster = \"a\\n\"",
         "f.conf:1: invalid escape: \\ may only precede \" or \\; write \\\\ for one backslash"},
        {"cluster = 'a\\x00b'",
         "f.conf:1: invalid escape: \\ may only precede ' or \\; write \\\\ for one backslash"},
    };
    ASSERT_REFUSED(files);
}

static void test_typographic_and_invisible_characters_are_named(void **)
{
    static const struct refused files[] = {
        {"cluster = \u201ca\u201d", "f.conf:1: unexpected \u201c: replace it with \""},
        {"cluster = \"a\u201d\n",
         "f.conf:1: a string opened with \" cannot be closed with \u201d; replace it with \""},
        {"hook = {/bin/x, \u2013e}", "f.conf:1: unexpected \u2013: replace it with -"},
        {"port = 7112\u200b\n", "f.conf:1: invisible character <U+200B>; delete it"},
        {"cluster = \"web\u00a0\"", "f.conf:1: cluster: \"web<U+00A0>\" is not a valid name; "
                                    "expected 1 to 63 letters, digits and . _ : -"},
        {"node m\u00fcller { }",
         "f.conf:1: unexpected \u00fc; quote a value that contains this character"},
        {"port = \xe4", "f.conf:1: unexpected byte 0xe4; save the file as UTF-8"},
    };
    ASSERT_REFUSED(files);
}

static void test_habits_of_other_files_are_answered(void **)
{
    static const struct refused files[] = {
        {"cluster: a", "f.conf:1: \"cluster:\" ends with a colon; write cluster = VALUE"},
        {"node: a", "f.conf:1: \"node:\" ends with a colon; write node \"NAME\" {"},
        {"port 7112\n", "f.conf:1: port: expected = after the key; write port = VALUE"},
        {"port = 7112;", "f.conf:1: unexpected ;: remove it; commas separate the values of a list, "
                         "and # starts a comment"},
        {"[cluster]",
         "f.conf:1: unexpected [: write a list as {\"a\", \"b\"} and a section as node \"a\" { }"},
        {"node \"a\" { address += \"192.168.4.1\" }",
         "f.conf:1: unexpected +: quote a value that contains +; += is not supported, so put all "
         "values of a list in one { }"},
        {"cluster = \"a\"\n\"port\" = 1\n",
         "f.conf:2: \"port\": remove the quotes around the key name"},
        {"{ \"cluster\": \"a\" }",
         "f.conf:1: expected a section type and name before {, such as node \"NAME\" {"},
        {"= 1", "f.conf:1: expected a key name before ="},
        {"cluster = a, port = 1", "f.conf:1: cluster: unexpected comma after the value; remove it"},
        {"port = 1\n, cluster = a",
         "f.conf:2: unexpected comma; commas only separate the values of a list in { }"},
        {"vrrp_instance VI_1 {",
         "f.conf:1: vrrp_instance: unknown key; this is a keepalived keyword: "
         "'vipgossip import FILE' converts a keepalived.conf; valid keys: " TOP_KEYS},
    };
    ASSERT_REFUSED(files);
}

static void test_lists_are_refused_with_what_they_need(void **)
{
    static const struct refused files[] = {
        {"port = {7112}\n", "f.conf:1: port: takes a single value; remove the { }"},
        {"node \"a\" { address = {} }",
         "f.conf:1: address: empty list; add at least one value, or remove the key"},
        {"node a { address = 10.0.0.1, 10.0.0.2 }",
         "f.conf:1: address: unexpected ,; put multiple values in braces, such as address = "
         "{\"A\", \"B\"}"},
        {"node a { address = \"10.0.0.1\" \"10.0.0.2\" }",
         "f.conf:1: address: unexpected \"10.0.0.2\"; put multiple values in braces, such as "
         "address = {\"A\", \"B\"}"},
        {"node \"a\" { address = {\"192.168.4.1\" \"192.168.4.2\"} }",
         "f.conf:1: address: expected a comma or } before \"192.168.4.2\""},
        {"node a { address = {10.0.0.1,\n priority = 3 }",
         "f.conf:2: address: expected a value or } before priority ="},
        {"node a { address = {,10.0.0.1} }", "f.conf:1: address: expected a value, found ,"},
        {"node a { address = {{10.0.0.1}} }", "f.conf:1: address: expected a value, found {"},
        {GOOD "hook = \"/bin/hook -x y\"\n",
         "f.conf:5: hook: \"/bin/hook ...\" is a single string; list the program and each "
         "argument separately: hook = {\"/bin/hook\", \"ARGUMENT\"}"},
    };
    ASSERT_REFUSED(files);
}

static void test_a_value_that_is_missing_is_said_in_its_line(void **)
{
#define NO_VALUE "missing value; add one after the =, or remove the key"
    static const struct refused files[] = {
        {"cluster =\nport = 1\n", "f.conf:1: cluster: " NO_VALUE},
        {"cluster = \n\nnode \"a\" { }\n", "f.conf:1: cluster: " NO_VALUE},
        {"vip v {\n mode =\n}\n", "f.conf:2: mode: " NO_VALUE},
        {"cluster = \"a\"\nport =\n\n# the end\n", "f.conf:2: port: " NO_VALUE},
        {"cluster = a\nport = # 7112\n",
         "f.conf:2: port: missing value; # and // start a comment unless the value is quoted"},
    };
    ASSERT_REFUSED(files);
}

static void test_bytes_that_are_no_text_are_refused(void **)
{
    static const struct {
        const char *bytes;
        size_t length;
        const char *message;
    } files[] = {
        {"cluster = \"a\0b\"\n", 16, "f.conf:1: unexpected byte 0x00; is this a text file?"},
        {"cluster = \"a\"\n\0\n", 16, "f.conf:2: unexpected byte 0x00; is this a text file?"},
        {"\xff\xfe"
         "c\0",
         4, "f.conf: encoded in UTF-16; save it as UTF-8"},
        {"\0"
         "c\0l",
         4, "f.conf: encoded in UTF-16; save it as UTF-8"},
        {"\x7f\x45LF", 4, "f.conf:1: unexpected byte 0x7f; is this a text file?"},
        {"", 0, "f.conf: the file is empty"},
        {"\n", 1, "f.conf:1: cluster = \"NAME\" is missing"},
    };
    for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
        struct conf conf;
        struct conf_error error;
        file_write(FILE_NAME, files[i].bytes, files[i].length);
        assert_int_equal(conf_read_file(FILE_NAME, nullptr, &conf, &error), -1);
        assert_string_equal(error.text, files[i].message);
    }
}

static void test_unknown_keys_are_refused_with_what_was_meant(void **)
{
    static const struct refused files[] = {
        {"cluster = \"a\"\ncolour = 1\n", "f.conf:2: colour: unknown key; valid keys: " TOP_KEYS},
        {"node \"a\" {\n adress = \"192.168.4.1\"\n}\n",
         "f.conf:2: adress: unknown key in section node; did you mean address? Valid keys: "
         "address, priority, witness, public_key"},
        {"node \"a\" { prio = 1 }", "f.conf:1: prio: unknown key in section node; did you mean "
                                    "priority? Valid keys: address, priority, witness, public_key"},
        {"node \"a\" { priority = 1 } colour = 1",
         "f.conf:1: colour: unknown key; valid keys: " TOP_KEYS},
        {"node \"a\" { priority = 1 } colour",
         "f.conf:1: colour: unknown key; valid keys: " TOP_KEYS},
        {"vip \"v\" { vrid = 1 }",
         "f.conf:1: vrid: unknown key in section vip; valid keys: address, interface, mode, "
         "preempt, preempt_delay, fail_open, preempt_equal, lease, kernel_lease, announce_refresh, "
         "keep_connections, allow_two_servers, tickle, source, mac, route, service, "
         "service_stop_timeout, group, priority, nodes, node, notify"},
        {GOOD "vip \"w\" { address = 192.168.4.4\n node \"a\" {\n weight = 1 } }",
         "f.conf:7: weight: unknown key in section node; it belongs in a check section; valid "
         "keys: priority"},
        {"vip \"v\" {\n interval = 1s }",
         "f.conf:2: interval: unknown key in section vip; it belongs at the top level; valid keys: "
         "address, interface, mode, preempt, preempt_delay, fail_open, preempt_equal, lease, "
         "kernel_lease, announce_refresh, keep_connections, allow_two_servers, tickle, source, "
         "mac, route, service, service_stop_timeout, group, priority, nodes, node, notify"},
    };
    ASSERT_REFUSED(files);
}

static void test_sections_and_keys_are_refused_with_line(void **)
{
    static const struct refused files[] = {
        {"\nnode { address = \"192.168.4.1\" }",
         "f.conf:2: node: the section name is missing; write node \"NAME\" {"},
        {"node = \"a\"\n", "f.conf:1: node: the section name is missing; write node \"NAME\" {"},
        {"node \"a\"\naddress = \"192.168.4.1\"\n",
         "f.conf:1: node: expected { after the section name; write node \"NAME\" {"},
        {"cluster = a node '' { }",
         "f.conf:1: node: \"\" is not a valid name; expected 1 to 63 letters, digits and . _ : -"},
        {"cluster = \"a\"\nport = 1\ncluster = \"a\"\n",
         "f.conf:3: cluster: already set on line 1; remove one of the two"},
        {"node \"a\" {\n address = \"192.168.4.1\"\n address = \"192.168.4.2\"\n}\n",
         "f.conf:3: address: already set on line 2; remove one of the two"},
        {GOOD "\nnode \"b\" { address = \"192.168.4.9\" }\n",
         "f.conf:6: node: \"b\" is defined twice; names must be unique"},
        {GOOD "vip \"v\" { address = \"192.168.4.9\" }\n",
         "f.conf:5: vip: \"v\" is defined twice; names must be unique"},
        {GOOD "check c { exec = /a }\ncheck c { exec = /b }\n",
         "f.conf:6: check: \"c\" is defined twice; names must be unique"},
        {GOOD
         "vip w { address = 192.168.4.9\n node \"a\" { priority = 1 }\n node \"a\" { priority = "
         "2 }\n}\n",
         "f.conf:7: node: \"a\" is defined twice; names must be unique"},
    };
    ASSERT_REFUSED(files);
}

static void test_comments_do_not_shift_the_line(void **)
{
    static const struct refused files[] = {
        {"/* one */ /* two */\n# three\n// four\ncolour = 1\n",
         "f.conf:4: colour: unknown key; valid keys: " TOP_KEYS},
        {"/* one\n * two\n */ cluster = \"a\" # x\r\nport = 0 /* y */\n",
         "f.conf:4: port: 0 is out of range; expected 1 to 65535"},
        {"node \"a\" { address = {\"192.168.4.1\", # the first\n\n /* the second */ \"x\"} }\n"
         "cluster = \"a\"",
         "f.conf:3: address: \"x\" is not an IP address; expected IPv4 such as 192.168.4.3 or IPv6 "
         "such as 2001:db8::3"},
    };
    ASSERT_REFUSED(files);
}

static void test_variables_of_the_environment_are_refused_unless_set(void **)
{
    static const struct refused files[] = {
        {"\ncluster = \"${VG_TEST_UNSET}\"",
         "f.conf:2: cluster: ${VG_TEST_UNSET} is not set in the environment; set it, or write "
         "${VG_TEST_UNSET:-DEFAULT}"},
        {"cluster = \"${VG TEST}\"",
         "f.conf:1: cluster: invalid variable reference; expected ${NAME} or ${NAME:-DEFAULT}, "
         "with letters, digits and _ in NAME"},
        {"cluster = \"${VG_TEST\"\nkey_file = \"}\"",
         "f.conf:1: cluster: invalid variable reference; expected ${NAME} or ${NAME:-DEFAULT}, "
         "with letters, digits and _ in NAME"},
        {"cluster = \"${VG_TEST_UNSET:-}\"", "f.conf:1: cluster: \"\" is not a valid name; "
                                             "expected 1 to 63 letters, digits and . _ : -"},
    };
    unsetenv("VG_TEST_UNSET");
    ASSERT_REFUSED(files);
}

static void test_what_is_missing_is_named(void **)
{
    static const struct refused files[] = {
        {"port = 1\n", "f.conf:1: cluster = \"NAME\" is missing"},
        {"cluster = \"a\"\n",
         "f.conf:1: no VIP is defined; add a section vip \"NAME\" { address = ... }, or a pool"},
        {"cluster = \"a\"\nnode \"a\" { address = \"192.168.4.1\" }\n",
         "f.conf:1: no VIP is defined; add a section vip \"NAME\" { address = ... }, or a pool"},
        {GOOD "node \"c\" {\n priority = 3\n}\n",
         "f.conf:7: node: section \"c\" ends here without address = \"192.168.4.1\"; give an "
         "address to every node or to none, or set join"},
        {GOOD "vip \"w\" { }\n",
         "f.conf:5: vip: section \"w\" ends here without address = \"192.168.4.3\""},
        {GOOD "vip \"w\" { address = 192.168.4.4 node \"a\" {\n} }\n",
         "f.conf:6: node: section \"a\" ends here without priority = 100"},
    };
    ASSERT_REFUSED(files);
}

static void test_contradictions_between_sections_are_refused(void **)
{
    static const struct refused files[] = {
        {GOOD "node \"c\" {\n address = \"192.168.4.1\"\n}\n",
         "f.conf:6: address: 192.168.4.1 is already an address of node \"a\""},
        {GOOD "node \"c\" { address = {\"fd00::1\",\n \"fd00:0::1\"} }\n",
         "f.conf:6: address: fd00::1 is already an address of node \"c\""},
        {GOOD "vip \"w\" {\n address = \"192.168.4.3/24\"\n}\n",
         "f.conf:6: address: 192.168.4.3 is listed twice; an address may appear only once, in one "
         "VIP"},
        {GOOD "vip \"w\" { address = fe80::1 interface = a }\n"
              "vip \"x\" { address = fe80::1 interface = b }\n"
              "vip \"y\" { address = fe80::1 interface = a }\n",
         "f.conf:7: address: fe80::1 is listed twice; an address may appear only once on each "
         "interface"},
        {GOOD "vip \"w\" { address = fd00::9 interface = a }\n"
              "vip \"x\" { address = fd00::9 interface = b }\n",
         "f.conf:6: address: fd00::9 is listed twice; an address may appear only once, in one VIP"},
        {GOOD "heartbeat_interface = eth1\n",
         "f.conf:5: heartbeat_interface: a closed cluster uses the addresses of its nodes; remove "
         "this key, and give each node its address on that interface"},
        {GOOD "heartbeat_interface = lo\n",
         "f.conf:5: heartbeat_interface: lo reaches no other node; name the interface that does"},
        {GOOD "heartbeat_interface = {a, b, c, d, e}\n",
         "f.conf:5: heartbeat_interface: too many entries at \"e\"; the limit is 4"},
        {GOOD "vip \"w\" { address = \"192.168.4.2\" }\n",
         "f.conf:5: address: 192.168.4.2 is an address of node \"b\"; a VIP must not be a host's "
         "own address"},
        {GOOD "vip \"w\" { address = \"fe80::1\" }\n",
         "f.conf:5: address: fe80::1 is link-local; set the interface too"},
        {GOOD "vip \"w\" { address = 192.168.4.4 nodes = \"c\" }\n",
         "f.conf:5: nodes: \"c\" is not a configured node; the nodes are: a, b"},
        {GOOD "vip \"w\" { address = 192.168.4.4\n node \"c\" { priority = 1 } }\n",
         "f.conf:6: node: \"c\" is not a configured node; the nodes are: a, b"},
        {GOOD "vip \"w\" { address = 192.168.4.4 nodes = {\"a\"} node \"b\" { priority = 1 } }\n",
         "f.conf:5: priority: \"b\" is not a candidate for this VIP, so its priority has no "
         "effect"},
        {GOOD "node \"c\" { address = 192.168.4.5 witness = true }\n"
              "vip \"w\" { address = 192.168.4.4 nodes = {\"a\", \"c\"} }\n",
         "f.conf:6: nodes: \"c\" is a witness and cannot hold a VIP"},
        {"cluster = \"a\"\nnode \"a\" { address = 192.168.4.1 witness = true }\n"
         "vip \"v\" { address = 192.168.4.3 }\n",
         "f.conf:3: vip: \"v\" has no candidate; at least one node must not be a witness"},
    };
    ASSERT_REFUSED(files);
}

static void test_names_with_one_hash_are_refused(void **)
{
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

static void test_control_characters_do_not_reach_the_message(void **)
{
    struct conf_error error;
    read_bad("cluster = \"a\x1b[31m\"", &error);
    assert_string_equal(error.text, "f.conf:1: cluster: \"a?[31m\" is not a valid name; expected 1 "
                                    "to 63 letters, digits and . _ : -");
}

static void test_a_long_value_does_not_hide_what_is_allowed(void **)
{
    static char text[8192];
    memcpy(text, "port = ", 7);
    memset(text + 7, 'x', sizeof(text) - 8);
    struct conf_error error;
    read_bad(text, &error);
    assert_non_null(strstr(error.text, "expected 1 to 65535"));
}

static void test_a_long_path_does_not_hide_what_is_wrong(void **)
{
    static char path[4000];
    struct conf conf;
    struct conf_error error;
    for (size_t i = 0; i + 2 < sizeof(path); i += 2)
        memcpy(path + i, "./", 3);
    assert_int_equal(conf_read_file(path, nullptr, &conf, &error), -1);
    assert_non_null(strstr(error.text, ": is a directory, not a file"));
}

static void test_what_is_no_file_is_refused(void **)
{
    struct conf conf;
    struct conf_error error;
    assert_int_equal(conf_read_file("/tmp", nullptr, &conf, &error), -1);
    assert_string_equal(error.text, "/tmp: is a directory, not a file");
    assert_int_equal(conf_read_file("/dev/null", nullptr, &conf, &error), -1);
    assert_string_equal(error.text, "/dev/null: not a regular file");
    assert_int_equal(conf_read_file("nothing", nullptr, &conf, &error), -1);
    assert_string_equal(error.text, "nothing: cannot be opened: No such file or directory");
    if (access(CONF_FILE_DEFAULT, F_OK) != 0) { /* a container whose variables are misspelt */
        assert_int_equal(conf_read_file(CONF_FILE_DEFAULT, nullptr, &conf, &error), -1);
        assert_non_null(strstr(error.text, "or set VIPGOSSIP_VIRTUAL_IPS"));
    }
    assert_int_equal(mkfifo("fifo", 0600), 0);
    assert_int_equal(conf_read_file("fifo", nullptr, &conf, &error), -1);
    assert_string_equal(error.text, "fifo: the file is empty"); /* nobody writes into it */
    assert_int_equal(unlink("fifo"), 0);
}

static void test_a_file_of_more_than_a_mebibyte_is_refused(void **)
{
    static char text[1024 * 1024 + 1];
    struct conf conf;
    struct conf_error error;
    memset(text, ' ', sizeof(text));
    memcpy(text, GOOD, strlen(GOOD));
    file_write(FILE_NAME, text, sizeof(text) - 1);
    assert_int_equal(conf_read_file(FILE_NAME, nullptr, &conf, &error), 0);
    file_write(FILE_NAME, text, sizeof(text));
    assert_int_equal(conf_read_file(FILE_NAME, nullptr, &conf, &error), -1);
    assert_string_equal(error.text, "f.conf: too large; the limit is 1048576 bytes");
}

static void test_a_refused_file_leaves_the_result_untouched(void **)
{
    struct conf conf, before;
    struct conf_error error;
    memset(&conf, 0x5a, sizeof(conf));
    memset(&before, 0x5a, sizeof(before));
    file_write(FILE_NAME, GOOD "port = 0\n", strlen(GOOD "port = 0\n"));
    assert_int_equal(conf_read_file(FILE_NAME, nullptr, &conf, &error), -1);
    assert_memory_equal(&conf, &before, sizeof(conf));
}

static void test_connections_are_kept_in_mode_quorum_only_when_that_is_meant(void **)
{
    static struct conf conf;
    static const struct refused files[] = {
        {GOOD "vip \"w\" { address = 192.168.4.4 mode = quorum\n keep_connections = 5m }",
         "f.conf:6: keep_connections: the former holder of \"w\" would keep serving its "
         "connections alongside the new holder, which mode quorum must prevent; remove this "
         "setting, or add allow_two_servers = true if the service tolerates two servers"},
    };
    ASSERT_REFUSED(files);
    read_good("vip \"w\" { address = 192.168.4.4 mode = quorum }" GOOD, &conf);
    assert_int_equal(conf.vips[0].keep_connections_ns, 0);
}

static void test_vips_of_one_group_can_be_on_the_same_nodes(void **)
{
    static const struct refused files[] = {
        {GOOD "vip w { address = 192.168.4.4 group = g }\n"
              "vip x { address = 192.168.4.5 mode = quorum\n group = g }",
         "f.conf:7: group: \"w\" and \"x\" are in the same group; give them the same mode"},
        {GOOD "vip w { address = 192.168.4.4 group = g nodes = a }\n"
              "vip x { address = 192.168.4.5 group = g }",
         "f.conf:6: group: \"w\" and \"x\" are in the same group; give them the same nodes"},
    };
    ASSERT_REFUSED(files);
}

static void test_vips_share_a_mac_address_only_in_a_group_or_on_different_interfaces(void **)
{
    static struct conf conf;
    static const struct refused files[] = {
        {GOOD "vip w { address = 192.168.4.4 mac = 02:00:00:00:00:01 }\n"
              "vip x { address = 192.168.4.5 mac = 02:00:00:00:00:01 }",
         "f.conf:6: mac: \"w\" and \"x\" have the same MAC address; give each its own, put them in "
         "one group, or set different interfaces"},
        {GOOD "vip w { address = 192.168.4.4 interface = lo mac = 02:00:00:00:00:01 }",
         "f.conf:5: mac: \"w\" is on lo, which uses no MAC address; remove this key"},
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
