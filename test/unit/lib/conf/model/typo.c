// SPDX-License-Identifier: MIT
/* Values that could be misread, and secrets in the wrong place. */
#include "conf_support.h"

#include "conf/environment.h"

#include <stdio.h>
#include <string.h>

#define KEY          "q3Xr+0bT9/LkWm2ZyVn8cJd5HsGf7AeUoPi1RtYxB4M="
#define OTHER        "/Zk4pQ7wLx2Nv9RbT5yHc8JmD3sFg6AeUo1iWnXqK0E="
#define TOKEN        "LRK9DAWQ1ZAEFSrCNEEzLCUwhYX1U3g7wMg4dTlkkDC96fyDuyJ39nVbVjCKSDfj"
#define OPEN         "cluster = c\nvip v { address = 192.168.4.3 }\n"
#define DNS(server)  GOOD "check c { dns = pi.hole server = " server "\n}"
#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static struct conf conf;
static struct conf_error error;

static void assert_says(const char *text, const char *wanted)
{
    if (strstr(text, wanted) == nullptr)
        fail_msg("\"%s\" is not in: %s", wanted, text);
}

static void collect(void *arg, const char *text)
{
    (void)snprintf((char *)arg + strlen(arg), 512, "%s\n", text);
}

static void test_a_port_may_follow_a_hash_sign(void **)
{
    static const char *const cases[][2] = {
        {DNS("127.0.0.1#5335"), "127.0.0.1:5335"},
        {DNS("\"127.0.0.1#5335\""), "127.0.0.1:5335"},
        {DNS("::1#5335 # unbound"), "[::1]:5335"},
        {GOOD "check c { server = 127.0.0.1#5335 dns = a }", "127.0.0.1:5335"},
        {DNS("127.0.0.1 #5335"), "127.0.0.1:53"},
        {DNS("1.1.1.1#2 on the list"), "1.1.1.1:53"},
        {DNS("1.1.1.1#2, the backup"), "1.1.1.1:53"},
        {DNS("127.0.0.1#local"), "127.0.0.1:53"},
        {DNS("127.0.0.1#1st choice"), "127.0.0.1:53"},
        {DNS("127.0.0.1:5335#5353"), "127.0.0.1:5335"},
    };

    for (size_t i = 0; i < COUNT(cases); i++) {
        read_good(cases[i][0], &conf);
        assert_string_equal(conf_word(&conf, &conf.checks[0].server, 0), cases[i][1]);
    }
}

static void test_what_would_be_misread_is_refused(void **)
{
    static const char *const cases[][2] = {
        {GOOD "join = no", "f.conf:5: join: cannot be turned off"},
        {GOOD "join = {False}", "opens the cluster"},
        {GOOD "join = none", "give every node a section"},
        {GOOD "join = 10.5.0.l2", "neither an address nor a DNS name"},
        {GOOD "check c { container = no }", "or remove the check"},
        {GOOD "check c { docker = tcp://127.0.0.1#2376\n}", "such as tcp://127.0.0.1:2375"},
        {GOOD "check c { http = https://a.org#80\n}", "port after a colon"},
        {GOOD "join = 10.5.0.1O", "neither an address nor a DNS name"},
        {GOOD "join = l0.5.0.1", "neither an address nor a DNS name"},
        {GOOD "join = 10.5.0.1-10.5.0.9", "neither an address nor a DNS name"},
        {GOOD "join = q3Xr0bT9LkWm2ZyVn8cJd5HsGf7AeUoPi1RtYxB4M", "\"(hidden)\" is neither"},
        {GOOD "join = 10.5.0.1#7200", "without prefix or port"},
        {DNS("127.0.0.1#70000"), "not a DNS server address"},
        {GOOD "check c { dns = pi.hole#5335\n}", "not a DNS name"},
        {GOOD "check c { http = http://127.0.0.1#8080\n}", "port after a colon"},
        {GOOD "check c { http = \"http://127.0.0.1#8080/up\" }", "port after a colon"},
        {GOOD "check c { http = http://192.168.001.010/up }", "octal"},
        {GOOD "check c { tcp = 10.0.0.010:80 }", "octal"},
        {GOOD "state_dir = off", "would be read as a file name"},
        {GOOD "node_key_file = none", "would be read as a file name"},
        {OPEN "vip w { address = 192.168.4.4 nodes = all }", "would be read as a host name"},
        {GOOD "vip w { address = 10.0.0.4 group = none } vip x { address = 10.0.0.5 group = none }",
         "would be the name of a group"},
    };

    for (size_t i = 0; i < COUNT(cases); i++) {
        read_bad(cases[i][0], &error);
        assert_says(error.text, cases[i][1]);
    }
}

static void test_what_worked_as_meant_loads_with_a_note_if_it_is_doubtful(void **)
{
    static const char *const cases[][2] = {
        {GOOD "join = yes", "\"yes\" is looked up as a host name"},
        {OPEN "join = none", "is ignored; the cluster is open"},
        {OPEN "join = no", "is ignored; the cluster is open"},
        {GOOD "join = {a, False}", "is ignored; the cluster is open"},
        {GOOD "join = disable", "\"disable\" is looked up as a host name, and opens the cluster"},
        {GOOD "join = {a, fd00::1, 10.0.1.lan}", ""},
        {OPEN "join = lb1", ""},
        {GOOD "check c { http = https://a.org#443\n}", "line 5: the #"},
        {GOOD "check c { http = \"https://a.org#443\" }", "only up to its #"},
        {GOOD "node w { address = 192.168.4.9 witness = true } check c { docker = /d.sock }",
         "the swarm report of a witness does not count"},
        {OPEN "node w { witness = true } check c { docker = /d.sock }", "of a witness"},
        {GOOD "check c { docker = /d.sock }", ""},
        {GOOD "port = 7112#7113", "line 5: the # directly after the value starts a comment"},
        {GOOD "join = 10.5.0.1#7112", "line 5: the #"},
        {GOOD "check c { http = http://a/b contains = build#42\n}", "line 5: the #"},
        {GOOD "check c { exec = {/bin/a, \"&&\", /bin/b} }", "/bin/a gets && as an argument"},
        {GOOD "join = {10.5.0.1.nip.io, 10.5.0.1.lan, no.example, web.1}", ""},
        {GOOD "check c { tcp = 127.1:80 } check d { tcp = 10.0.0.001:80 }", ""},
        {GOOD "check c { http = \"http://a/#1\" }", "only up to its #"},
        {GOOD "vip w { address = 10.0.0.4 group = none }", ""},
        {GOOD "key_file = /var/lib/docker/volumes/" TOKEN "/key", ""},
    };

    for (size_t i = 0; i < COUNT(cases); i++) {
        char notes[2048] = "";

        read_good(cases[i][0], &conf);
        conf_notes(&conf, collect, notes);
        if (cases[i][1][0] == '\0')
            assert_string_equal(strchr(notes, '\n'), "\n"); /* only that about the host */
        assert_says(notes, cases[i][1]);
    }
}

static void test_a_docker_engine_may_be_behind_a_proxy(void **)
{
    static const char *const cases[][2] = {
        {"tcp://127.0.0.1:2375", "tcp://127.0.0.1:2375"},
        {"tcp://proxy/", "tcp://proxy:2375"},
        {"tcp://[::1]:80", "tcp://[::1]:80"},
        {"tcp://", nullptr},
        {"tcp://a:0", nullptr},
        {"tcp://a:1/v1.41", nullptr},
        {"tcp://me@a:1", nullptr},
        {"ssh://a", nullptr},
    };
    char text[512];

    for (size_t i = 0; i < COUNT(cases); i++) {
        (void)snprintf(text, sizeof(text),
                       GOOD
                       "check a { docker = '%s' } check b { container = c docker_socket = '%s' }",
                       cases[i][0], cases[i][0]);
        if (cases[i][1] == nullptr) {
            read_bad(text, &error);
            assert_says(error.text, "such as tcp://127.0.0.1:2375");
            continue;
        }
        read_good(text, &conf);
        assert_string_equal(conf_word(&conf, &conf.checks[0].target, 0), cases[i][1]);
        assert_string_equal(conf_word(&conf, &conf.checks[1].socket, 0), cases[i][1]);
        assert_string_equal(conf_client_socket(&conf, 0), "");
        assert_string_equal(conf_client_socket(&conf, 1), "");
    }
}

static void assert_no_part_of(const char *secret)
{
    for (size_t i = 0; i + 8 <= strlen(secret); i++)
        if (memmem(error.text, strlen(error.text), secret + i, 8) != nullptr)
            fail_msg("a part of a secret is in: %s", error.text);
}

static void test_no_refusal_repeats_a_secret(void **)
{
    static const char *const secrets[] = {KEY, OTHER, TOKEN, (KEY "," OTHER)};
    static const char *const places[][2] = {
        {"key_file = '", "'"},
        {"key_file = ", ""},
        {"node_key_file = '", "'"},
        {"state_dir = '", "'"},
        {"key = '", "'"},
        {"", ""},
        {"'", "'"},
        {"join = '", "'"},
        {"join = {a '", "'}"},
        {"port = '", "'"},
        {"hook = '", "'"},
        {"node '", "' {}"},
        {"node c { public_key = 'x", "' }"},
        {"check c { header = 'Bearer ", "' }"},
        {"check c { http = 'a/b?", "' }"},
        {"check c { docker = '", "' }"},
        {"check c { http = https://a cert_key_file = '", "' }"},
    };
    char text[512];

    for (size_t i = 0; i < COUNT(secrets) * COUNT(places); i++) {
        const char *const *place = places[i / COUNT(secrets)];
        const char *secret = secrets[i % COUNT(secrets)];

        (void)snprintf(text, sizeof(text), GOOD "%s%s%s", place[0], secret, place[1]);
        read_bad(text, &error);
        assert_no_part_of(secret);
    }
}

static void test_a_command_in_the_wrong_place_is_not_repeated(void **)
{
    static const char *const texts[] = {
        GOOD "check c { interval = 1s \"/usr/bin/mysql -popensesame\" }",
        GOOD "check c { exec = /usr/bin/mysql user=root -popensesame }",
        GOOD "check c {\n# exec = {/usr/bin/mysql,\n-popensesame}\n}",
    };

    for (size_t i = 0; i < COUNT(texts); i++) {
        read_bad(texts[i], &error);
        assert_no_part_of("opensesame");
    }
}

static void test_variables_are_refused_with_the_right_advice(void **state)
{
    static const char *const cases[][2] = {
        {"VIPGOSSIP_KEY_FILE=" KEY, "for the key itself, set VIPGOSSIP_KEY"},
        {"VIPGOSSIP_KEY_FILE=" TOKEN, "looks like a key or token"},
        {"VIPGOSSIP_KEY=/run/secrets/key", "set VIPGOSSIP_KEY_FILE"},
        {"VIPGOSSIP_CONFIG=/etc/my.conf", "the text of a configuration, not a path"},
        {"VIPGOSSIP_PEERS=swarm-1,swarm-2", "takes host names in VIPGOSSIP_JOIN"},
        {"VIPGOSSIP_JOIN=SWMTKN-1-" TOKEN, "\"(hidden)\" is neither"},
        {"VIPGOSSIP_CLUSTER=" OTHER "," KEY, "\"(hidden),(hidden)\" is not a valid name"},
        {"VIPGOSSIP_FOLLOW=false", "or unset the variable"},
    };

    for (size_t i = 0; i < COUNT(cases); i++) {
        environment_set(
            (const char *const[]){"VIPGOSSIP_VIRTUAL_IPS=10.0.0.9", cases[i][0], nullptr});
        assert_int_equal(conf_read_environment(nullptr, &conf, &error), -1);
        assert_says(error.text, cases[i][1]);
        assert_no_part_of(KEY TOKEN);
    }
    environment_set((const char *const[]){"VIPGOSSIP_VIRTUAL_IPS=10.0.0.9", ("VIPGOSSIP_KEY=" KEY),
                                          "VIPGOSSIP_PEERS=10.0.0.1", "VIPGOSSIP_JOIN=none",
                                          nullptr});
    assert_int_equal(conf_read_environment(nullptr, &conf, &error), -1);
    assert_says(error.text, "environment: VIPGOSSIP_JOIN: cannot be turned off");
    assert_says(error.text, "list every node in VIPGOSSIP_PEERS");
    environment_set((const char *const[]){"VIPGOSSIP_VIRTUAL_IPS=10.0.0.9", ("VIPGOSSIP_KEY=" KEY),
                                          "VIPGOSSIP_JOIN=false", nullptr});
    assert_int_equal(conf_read_environment(nullptr, &conf, &error), 0);
    assert_true(conf.is_open);
    assert_int_equal(conf.join.count, 0);
    (void)environment_clear(state);
}

static void test_variables_beside_a_file_are_named_as_ignored(void **state)
{
    char notes[2048] = "";

    environment_set((const char *const[]){"VIPGOSSIP_VIRTUAL_IPS=10.0.0.9", nullptr});
    conf_environment_notes("f.conf", collect, notes);
    assert_string_equal(
        notes, "VIPGOSSIP_VIRTUAL_IPS is ignored: the configuration is read from a file\n");
    (void)environment_clear(state);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_port_may_follow_a_hash_sign),
        cmocka_unit_test(test_what_would_be_misread_is_refused),
        cmocka_unit_test(test_what_worked_as_meant_loads_with_a_note_if_it_is_doubtful),
        cmocka_unit_test(test_a_docker_engine_may_be_behind_a_proxy),
        cmocka_unit_test(test_no_refusal_repeats_a_secret),
        cmocka_unit_test(test_a_command_in_the_wrong_place_is_not_repeated),
        cmocka_unit_test(test_variables_are_refused_with_the_right_advice),
        cmocka_unit_test(test_variables_beside_a_file_are_named_as_ignored),
    };

    return cmocka_run_group_tests(tests, directory_enter, directory_leave);
}
