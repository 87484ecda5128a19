// SPDX-License-Identifier: MIT
/* Sections check and the hook. */
#include "conf_support.h"

#include "common/span.h"
#include "conf/routed.h"

#include <stdio.h>
#include <string.h>

static void read_check(const char *keys, struct conf *ret)
{
    char text[4096];

    (void)snprintf(text, sizeof(text), GOOD "check \"c\" { %s }\n", keys);
    read_good(text, ret);
    assert_int_equal(ret->check_count, 1);
}

static void test_a_check_has_the_documented_defaults(void **)
{
    struct conf conf;

    read_check("tcp = \"127.0.0.1:80\"", &conf);
    assert_string_equal(conf.checks[0].name, "c");
    assert_int_equal(conf.checks[0].kind, CONF_CHECK_TCP);
    assert_int_equal(conf.checks[0].interval_ns, 1000 * NS_PER_MS);
    assert_int_equal(conf.checks[0].timeout_ns, 1000 * NS_PER_MS);
    assert_int_equal(conf.checks[0].rise, 2);
    assert_int_equal(conf.checks[0].fall, 3);
    assert_int_equal(conf.checks[0].weight, 0);
    assert_int_equal(conf.checks[0].vips, 0);
    assert_false(conf.checks[0].holder_only);
    assert_int_equal(conf.checks[0].start_period_ns, 30 * NS_PER_S);
    assert_string_equal(conf_word(&conf, &conf.checks[0].target, 0), "127.0.0.1:80");
    assert_true(conf_needs_checker(&conf));
    read_good(GOOD, &conf);
    assert_false(conf_needs_checker(&conf));
}

static void test_program_and_arguments_are_kept_as_they_are(void **)
{
    struct conf conf;
    const struct conf_words *words = &conf.checks[0].target;

    read_check("exec = {\"/bin/echo\", \"a b\", \"\", \"$x\"} interval = 5s weight = -20 rise = 1 "
               "fall = 7 timeout = 1s vip = \"v\"",
               &conf);
    assert_int_equal(conf.checks[0].kind, CONF_CHECK_EXEC);
    assert_int_equal(words->count, 4);
    assert_string_equal(conf_word(&conf, words, 0), "/bin/echo");
    assert_string_equal(conf_word(&conf, words, 1), "a b");
    assert_string_equal(conf_word(&conf, words, 2), "");
    assert_string_equal(conf_word(&conf, words, 3), "$x");
    assert_string_equal(conf_word(&conf, words, 4), "");
    assert_int_equal(conf.checks[0].weight, -20);
    assert_int_equal(conf.checks[0].vips, 1);
    assert_int_equal(conf.checks[0].fall, 7);
}

static void test_only_a_program_that_is_alone_may_be_a_command_by_mistake(void **)
{
    struct conf conf;
    struct conf_error error;

    read_check("exec = {\"/opt/my check\",}", &conf);
    assert_string_equal(conf_word(&conf, &conf.checks[0].target, 0), "/opt/my check");
    read_check("exec = {\"/opt/my check\", \"-x\"}", &conf);
    assert_int_equal(conf.checks[0].target.count, 2);
    read_bad(GOOD "check c { exec = {\"/bin/check -x\"} }", &error);
    assert_non_null(strstr(error.text, "exec = {\"/bin/check\", \"ARGUMENT\"}"));
}

static void test_a_socket_may_be_written_as_docker_does(void **)
{
    struct conf conf;

    read_check("docker = unix:///run/docker.sock", &conf);
    assert_string_equal(conf_word(&conf, &conf.checks[0].target, 0), "/run/docker.sock");
}

static void test_host_and_port_are_taken_apart(void **)
{
    static const struct {
        const char *text;
        const char *host; /* nullptr: refused */
        uint16_t port;
    } cases[] = {
        {"127.0.0.1:80", "127.0.0.1", 80},
        {"web.example:65535", "web.example", 65535},
        {"[2001:db8::1]:443", "2001:db8::1", 443},
        {"127.0.0.1", nullptr, 0},
        {"127.0.0.1:", nullptr, 0},
        {"127.0.0.1:0", nullptr, 0},
        {"127.0.0.1:080", nullptr, 0},
        {"127.0.0.1:65536", nullptr, 0},
        {"127.0.0.1:80x", nullptr, 0},
        {"2001:db8::1:80", nullptr, 0},
        {"[2001:db8::1]80", nullptr, 0},
        {"[2001:db8::1", nullptr, 0},
        {"[]:80", nullptr, 0},
        {":80", nullptr, 0},
        {"a b:80", nullptr, 0},
        {"", nullptr, 0},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        char host[CONF_HOST_MAX + 1] = "";
        uint16_t port = 0;
        bool good = conf_split_host_port(cases[i].text, host, &port);

        assert_int_equal(good, cases[i].host != nullptr);
        assert_string_equal(host, cases[i].host != nullptr ? cases[i].host : "");
        assert_int_equal(port, cases[i].port);
    }
}

static void assert_check_refused(const char *keys, const char *message)
{
    struct conf_error error;
    char text[1024];
    char expected[512];

    (void)snprintf(text, sizeof(text), GOOD "check \"c\" { %s }\n", keys);
    (void)snprintf(expected, sizeof(expected), "f.conf:5: %s", message);
    read_bad(text, &error);
    assert_string_equal(error.text, expected);
}

static void test_what_is_wrong_with_a_check_is_said(void **)
{
    static const struct {
        const char *keys;
        const char *message;
    } cases[] = {
        {"", "check: \"c\" has nothing to check; set one of docker, container, http, dns, tcp, "
             "exec, process, interface or gateway"},
        {"tcp = \"a:1\" exec = \"/bin/true\"",
         "exec: \"c\" already has tcp; add a second check instead"},
        {"tcp = \"nonsense\"", "tcp: \"nonsense\" is not HOST:PORT, such as 127.0.0.1:80, "
                               "web.example:443 or [2001:db8::1]:80"},
        {"exec = \"true\"", "exec: \"true\" is not an absolute path; programs run without a shell "
                            "or PATH, so list the full path first and then the arguments"},
        {"tcp = \"a:1\" status = 200",
         "check: \"c\" has status, which applies only to http checks"},
        {"tcp = \"a:1\" weight = 0",
         "weight: \"0\" is not a valid weight; expected -254 to -1 or 1 to 254"},
        {"tcp = \"a:1\" weight = -255",
         "weight: \"-255\" is not a valid weight; expected -254 to -1 or 1 to 254"},
        {"tcp = \"a:1\" vip = \"w\"", "vip: \"w\" is not a configured VIP; the VIPs are: v"},
        {"tcp = \"a:1\" rise = 0", "rise: 0 is out of range; expected 1 to 100"},
        {"tcp = \"a:1\" interval = \"10ms\"",
         "interval: 10ms is out of range; expected 100ms to 60m"},
        {"tcp = \"a:1\" timeout = \"2m\"", "timeout: 2m is out of range; expected 10ms to 1m"},
        {"tcp = \"a:1\" shell = true",
         "shell: unknown key in section check; valid keys: docker, container, docker_socket, http, "
         "unix_socket, status, contains, header, grace, ca_file, cert_file, cert_key_file, "
         "insecure, dns, server, tcp, exec, user, process, interface, gateway, interval, timeout, "
         "rise, "
         "rise_at_start, fall, weight, role, holder_only, start_period, vip"},
        {"container = \"a/b\"", "container: \"a/b\" is not a service or container name; expected "
                                "letters, digits and _.-, such as proxy_traefik"},
        {"dns = \"a..b\"", "dns: \"a..b\" is not a DNS name; expected a name such as pi.hole"},
        {"dns = \"a\" server = \"ns1\"", "server: \"ns1\" is not a DNS server address; expected an "
                                         "address such as 127.0.0.1, 127.0.0.1:5335 or [::1]:53"},
        {"tcp = \"a:1\" server = \"::1\"",
         "check: \"c\" has server, which applies only to dns checks"},
        {"tcp = \"a:1\" grace = 5s", "check: \"c\" has grace, which applies only to http checks"},
        {"http = \"http://a\" grace = 11m", "grace: 11m is out of range; expected 0ms to 10m"},
        {"docker = \"/a\" docker_socket = \"/a\"",
         "check: \"c\" has docker_socket, which applies only to container checks"},
        {"http = \"http://a\" ca_file = \"/a\"",
         "check: \"c\" has ca_file, which applies only to an https URL"},
        {"http = \"https://a\" cert_key_file = \"/a\"",
         "check: \"c\" has cert_key_file, but no cert_file"},
        {"http = \"https://a\" ca_file = \"/a\" insecure = yes",
         "check: \"c\" has ca_file, which insecure would ignore; remove one of them"},
        {"tcp = \"a:1\" role = yes weight = -5",
         "check: \"c\" has both role and weight, but a node without the role never holds the VIP; "
         "remove one of them"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        assert_check_refused(cases[i].keys, cases[i].message);
}

static void test_holder_only_refuses_the_keys_that_contradict_it(void **)
{
    static const struct {
        const char *keys;
        const char *message;
    } cases[] = {
        {"tcp = \"a:1\" holder_only = yes role = yes",
         "check: \"c\" has both holder_only and role, but a role check must run on every node to "
         "find the one with the role; remove one of them"},
        {"docker = \"/a\" holder_only = yes",
         "check: \"c\" has both holder_only and docker, but a standby needs that check too, to "
         "follow the swarm's drains; remove one of them"},
        {"tcp = \"a:1\" holder_only = yes weight = 5",
         "check: \"c\" has both holder_only and a positive weight, which would keep the VIP on the "
         "node whose service has failed; remove one of them"},
        {"tcp = \"a:1\" holder_only = yes rise_at_start = no",
         "check: \"c\" has both holder_only and rise_at_start, but such a check does not run at "
         "startup; remove one of them"},
        {"tcp = \"a:1\" start_period = 30s",
         "check: \"c\" has start_period, which applies only with holder_only = yes"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        assert_check_refused(cases[i].keys, cases[i].message);
}

static void test_checks_their_arguments_and_their_text_have_a_bound(void **)
{
    struct conf_error error;
    char text[16384] = GOOD;
    size_t length = strlen(text);

    for (int i = 0; i <= CHECKS_MAX; i++)
        length += (size_t)snprintf(text + length, sizeof(text) - length,
                                   "check \"c%d\" { tcp = \"a:1\" }\n", i);
    read_bad(text, &error);
    assert_string_equal(error.text, "f.conf:37: check: too many checks; the limit is 32");
    length = (size_t)snprintf(text, sizeof(text), GOOD "check \"c\" { exec = {\"/bin/true\"");
    for (int i = 0; i < CONF_ARGUMENTS_MAX; i++)
        length += (size_t)snprintf(text + length, sizeof(text) - length, ", \"x\"");
    (void)snprintf(text + length, sizeof(text) - length, "} }\n");
    read_bad(text, &error);
    assert_string_equal(
        error.text, "f.conf:5: exec: too many arguments; the limit is 64, including the program");
    length = (size_t)snprintf(text, sizeof(text), GOOD "check \"c\" { exec = {\"/bin/true\", \"");
    memset(text + length, 'x', CONF_WORDS_BYTES);
    (void)snprintf(text + length + CONF_WORDS_BYTES, sizeof(text) - length - CONF_WORDS_BYTES,
                   "\"} }\n");
    read_bad(text, &error);
    assert_string_equal(
        error.text,
        "f.conf:5: exec: the checks and the hook together exceed the limit of 8192 bytes of text");
}

static void test_the_hook_is_a_program_with_arguments_and_a_timeout(void **)
{
    struct conf conf;
    struct conf_error error;

    read_good(GOOD "hook = {\"/bin/echo\", \"a b\"}\nhook_timeout = 3s\n", &conf);
    assert_int_equal(conf.hook.count, 2);
    assert_string_equal(conf_word(&conf, &conf.hook, 1), "a b");
    assert_int_equal(conf.hook_timeout_ns, 3000 * NS_PER_MS);
    assert_true(conf_needs_checker(&conf));
    read_bad(GOOD "hook = \"echo\"\n", &error);
    assert_string_equal(error.text,
                        "f.conf:5: hook: \"echo\" is not an absolute path; programs run without a "
                        "shell or PATH, so list the full path first and then the arguments");
}

static void test_only_the_cloud_hook_puts_a_vip_into_a_cloud(void **)
{
    static const struct {
        const char *text;
        bool is_in_cloud;
    } cases[] = {
        {GOOD, false},
        {GOOD "hook = {\"/bin/true\", \"--vip\", \"v\"}\n", false},
        {GOOD "hook = {\"/x/vipgossip-cloud\", \"aws\"}\n", true},
        {GOOD "hook = {\"/x/vipgossip-cloud\", \"aws\", \"--vip\", \"w\"}\n", false},
        {GOOD "hook = {\"/x/vipgossip-cloud\", \"aws\", \"--vip\"}\n", false},
        {GOOD "hook = {\"/x/vipgossip-cloud\", \"--vip=w\", \"--vip\", \"v\"}\n", true},
        {GOOD "hook = {\"/x/vipgossip-cloud\", \"--vip\", \"w\", \"--vip=v\"}\n", true},
    };
    struct conf conf;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        read_good(cases[i].text, &conf);
        assert_int_equal(conf_is_in_cloud(&conf, &conf.vips[0]), cases[i].is_in_cloud);
    }
}

static void test_the_default_timeout_is_1_s_at_every_interval(void **)
{
    static const struct {
        const char *text;
        uint64_t timeout_ms;
    } cases[] = {
        {GOOD "check k { process = p interval = 10s }", 1000},
        {GOOD "check k { process = p interval = 750ms }", 1000},
        {GOOD "check k { process = p interval = 100ms }", 1000},
        {GOOD "check k { process = p timeout = 20ms interval = 2s }", 20},
    };
    struct conf conf;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        read_good(cases[i].text, &conf);
        assert_int_equal(conf.checks[0].timeout_ns, cases[i].timeout_ms * NS_PER_MS);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_check_has_the_documented_defaults),
        cmocka_unit_test(test_the_default_timeout_is_1_s_at_every_interval),
        cmocka_unit_test(test_program_and_arguments_are_kept_as_they_are),
        cmocka_unit_test(test_only_a_program_that_is_alone_may_be_a_command_by_mistake),
        cmocka_unit_test(test_a_socket_may_be_written_as_docker_does),
        cmocka_unit_test(test_host_and_port_are_taken_apart),
        cmocka_unit_test(test_what_is_wrong_with_a_check_is_said),
        cmocka_unit_test(test_holder_only_refuses_the_keys_that_contradict_it),
        cmocka_unit_test(test_the_hook_is_a_program_with_arguments_and_a_timeout),
        cmocka_unit_test(test_only_the_cloud_hook_puts_a_vip_into_a_cloud),
        cmocka_unit_test(test_checks_their_arguments_and_their_text_have_a_bound),
    };
    return cmocka_run_group_tests_name("conf_health", tests, directory_enter, directory_leave);
}
