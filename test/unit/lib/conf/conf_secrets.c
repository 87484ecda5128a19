// SPDX-License-Identifier: MIT
/* No error quotes a password, whatever typo stands next to it. */
#include "conf_support.h"

#include "common/array.h"

#include <stdio.h>
#include <string.h>

#define SECRET "hunterpass"

static void assert_hidden(const char *source, const struct conf_error *error)
{
    if (strstr(error->text, "unterp") != nullptr)
        fail_msg("%s\nsays: %s", source, error->text);
}

static void assert_says(const char *text, const char *part)
{
    struct conf_error error;

    read_bad(text, &error);
    assert_hidden(text, &error);
    if (strstr(error.text, part) == nullptr)
        fail_msg("%s\nsays: %s\nwanted: %s", text, error.text, part);
}

static void assert_hidden_if_refused(const char *text)
{
    static struct conf conf;
    struct conf_error error;

    file_write(FILE_NAME, text, strlen(text));
    if (conf_read_file(FILE_NAME, nullptr, &conf, &error) < 0)
        assert_hidden(text, &error);
}

/* Deletes each punctuation mark of the line in turn, replaces it, and inserts another before it. */
static void try_every_typo(const char *line)
{
    static const char *const marks[] = {"", ",", "\"", "'", "{", "}", "=", "\n"};
    char text[512];

    for (int at = 0; line[at] != '\0'; at++) {
        if (strchr(",\"'{}=", line[at]) == nullptr)
            continue;
        for (size_t i = 0; i < 2 * ARRAY_SIZE(marks); i++) {
            (void)snprintf(text, sizeof(text), GOOD "%.*s%s%s\n", at, line, marks[i / 2],
                           line + at + i % 2);
            assert_hidden_if_refused(text);
        }
    }
}

static void test_no_single_typo_shows_a_password(void **)
{
    static const char *const lines[] = {
        "check db { user = \"a\" exec = {\"/bin/mysql\", \"-p" SECRET "\"} interval = \"1s\" }",
        "check db {\n exec = {/bin/redis-cli,\n -a,\n " SECRET ",\n ping}\n}",
        "check db { exec = {\"/bin/env\", 'PGPASSWORD=" SECRET "', \"psql\"} }",
        "check db { exec = {\"/bin/sh\", \"-c\", \"redis-cli -a '" SECRET "' ping\"} }",
        "check web { http = \"http://me:" SECRET "@a/?token=" SECRET "\" }",
        "check web { http = \"http://a/\" header = {\"A: b\", \"Authorization: " SECRET "==\"} }",
        "check web { http = \"http://a/\" rise = \"1\" contains = \"" SECRET "\" fall = \"1\" }",
        "hook = {\"/bin/notify\", \"" SECRET "\"}",
        "webhook = \"https://ntfy.sh/" SECRET "\"",
        "webhook_proxy = \"http://me:" SECRET "@proxy:3128\"",
        "vip w { address = 10.0.0.9 notify master { exec = {\"/bin/a\", \"" SECRET "\"} } }",
    };

    for (size_t i = 0; i < ARRAY_SIZE(lines); i++)
        try_every_typo(lines[i]);
}

static void test_the_error_still_locates_the_typo(void **)
{
    assert_says("check db { exec = {\"/bin/mysql\" \"-p" SECRET "\"} }",
                "f.conf:1: exec: expected a comma or } after value 1");
    assert_says("hook = \"/bin/mysql\"\n \"-p" SECRET "\"",
                "f.conf:2: expected a key, but found a string; put multiple values in braces");
    assert_says("hook = /bin/mysql\n -p" SECRET, "f.conf:2: unknown key; valid keys: cluster");
    assert_says("check a { header = Basic " SECRET "== }", "f.conf:1: unknown key in section");
    assert_says("check a { header = " SECRET "== }", "header: unexpected =; quote a value");
}

static void test_a_misspelt_key_after_a_secret_is_named(void **)
{
    assert_says("check a { exec = /bin/true  intreval = 1s }", "intreval: unknown key");
    assert_says("check a { exec = /bin/true }\nchekc b { }", "chekc: unknown key; did you mean");
    assert_says("check a { exec = /bin/true\n intreval 1s }", "did you mean interval?");
}

static void test_a_refused_value_is_quoted_without_its_password(void **)
{
    assert_says("hook = {\"-p" SECRET "\", \"/bin/mysql\"}", "the first value is an option");
    assert_says("hook = {\"mysql,-p" SECRET "\"}", "\"mysql\" is not an absolute path");
    assert_says(GOOD "check a { tcp = \"me:" SECRET "@db:3306\" }", "takes no user or password");
    assert_says(GOOD "check a { docker = \"me:" SECRET "@db:2375\" }", "takes no user or password");
    assert_says(GOOD "check a { process = \"bin/db -p" SECRET "\" }", "\"bin/db\" is not a");
}

static void test_a_mistyped_variable_shows_no_password(void **)
{
    static const struct {
        const char *variable;
        const char *part;
    } cases[] = {
        {"VIPGOSSIP_PRIORITY=100 KEEPALIVED_PASSWORD=" SECRET,
         "VIPGOSSIP_PRIORITY: the value contains KEEPALIVED_PASSWORD; set each variable"},
        {"VIPGOSSIP_PRIORITIES=a=1 KEEPALIVED_PASSWORD=" SECRET, "contains KEEPALIVED_PASSWORD"},
        {"VIPGOSSIP_PAUSE_TOLERANCE=3s,VIPGOSSIP_KEY=" SECRET, "contains VIPGOSSIP_KEY"},
        {"VIPGOSSIP_WEBHOOK: ntfy.sh/" SECRET "?auth=1", "did you mean VIPGOSSIP_WEBHOOK?"},
        {"VIPGOSSIP_CHECK_TCP=me:" SECRET "@db:3306", "takes no user or password"},
    };
    static struct conf conf;
    struct conf_error error;

    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        environment_set((const char *[]){"VIPGOSSIP_VIRTUAL_IPS=192.168.4.3",
                                         "VIPGOSSIP_KEY_FILE=/key", cases[i].variable, nullptr});
        assert_int_equal(conf_read_environment(nullptr, &conf, &error), -1);
        assert_hidden(cases[i].variable, &error);
        if (strstr(error.text, cases[i].part) == nullptr)
            fail_msg("%s\nsays: %s", cases[i].variable, error.text);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_no_single_typo_shows_a_password),
        cmocka_unit_test(test_the_error_still_locates_the_typo),
        cmocka_unit_test(test_a_misspelt_key_after_a_secret_is_named),
        cmocka_unit_test(test_a_refused_value_is_quoted_without_its_password),
        cmocka_unit_test(test_a_mistyped_variable_shows_no_password),
    };

    return cmocka_run_group_tests(tests, directory_enter, directory_leave);
}
