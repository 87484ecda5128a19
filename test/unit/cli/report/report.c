// SPDX-License-Identifier: MIT
/* What a report shows, and what it must never show. */
#include "redact.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static char *printed(const char *text, json_t *secrets)
{
    char *ret = nullptr;
    size_t size = 0;
    FILE *out = open_memstream(&ret, &size);

    assert_non_null(out);
    redact_configuration(text, secrets, out);
    assert_int_equal(fclose(out), 0);
    return ret;
}

static void assert_printed(const char *text, const char *expected)
{
    json_t *secrets = json_array();
    char *got = printed(text, secrets);

    assert_string_equal(got, expected);
    free(got);
    json_decref(secrets);
}

static void test_a_configuration_is_shown_without_what_is_secret_in_it(void **)
{
    assert_printed("cluster = \"swarm\" # old: hunter2\n/* hunter2 */port = 7112\n",
                   "cluster = \"swarm\" \nport = 7112\n");
    assert_printed("node \"n1\" { address = {\"10.0.0.1\"}  priority = 200 }",
                   "node \"n1\" { address = {\"10.0.0.1\"}  priority = 200 }");
    assert_printed("header = {\"Authorization: Bearer x\", 'A: b'}  status = 200",
                   "header = {\"" SECRET_HIDDEN "\", '" SECRET_HIDDEN "'}  status = 200");
    assert_printed("exec = {\"/bin/check\", \"--password\", \"x\"}\nfall = 3",
                   "exec = {\"/bin/check\", \"" SECRET_HIDDEN "\", \"" SECRET_HIDDEN
                   "\"}\nfall = 3");
    assert_printed("hook = \"/bin/hook token\"", "hook = \"/bin/hook " SECRET_HIDDEN "\"");
    assert_printed("http = \"https://me:pw@host/a?token=x\"",
                   "http = \"https://" SECRET_HIDDEN "@host/" SECRET_HIDDEN "?" SECRET_HIDDEN "\"");
    assert_printed("http = \"http://host/a?user=me@example.com&token=x\"",
                   "http = \"http://" SECRET_HIDDEN "\"");
    /* The daemon takes a non-breaking blank for one, too. */
    assert_printed("header =\xC2\xA0\"A: b\"", "header =\xC2\xA0\"" SECRET_HIDDEN "\"");
    assert_printed("exec\xC2\xA0= {\"/bin/x\", \"y\"}",
                   "exec\xC2\xA0= {\"/bin/x\", \"" SECRET_HIDDEN "\"}");
    assert_printed("http = http://host:80/a?token=x\n",
                   "http = http://host:80/" SECRET_HIDDEN "?" SECRET_HIDDEN "\n");
    assert_printed("http = \"http://host/\"", "http = \"http://host/\"");
    assert_printed("docker = \"/run/docker.sock\"", "docker = \"/run/docker.sock\"");
    assert_printed("docker = \"unix:///run/docker.sock\"", "docker = \"unix:///run/docker.sock\"");
    assert_printed("password = hunter2\nkey_file = \"/k\"",
                   "password = " SECRET_HIDDEN "\nkey_file = \"/k\"");
}

static void test_what_is_hidden_once_is_hidden_everywhere(void **)
{
    json_t *secrets = json_array();
    char *shown = printed(
        "exec = {\"/bin/check\", \"--user=root\", \"hunter2\", \"10.0.0.1\", \"eth0\"}", secrets);
    char *text = redact_secrets(secrets, "check db: login hunter2 refused by 10.0.0.1 on eth0; key "
                                         "dmlwZ29zc2lwIHRlc3Qga2V5LCBub3QgYSBzZWNyZXQ= x");

    assert_string_equal(text, "check db: login " SECRET_HIDDEN
                              " refused by 10.0.0.1 on eth0; key " SECRET_HIDDEN " x");
    free(text);
    free(shown);
    json_decref(secrets);
}

static void test_secrets_of_the_environment_are_known(void **)
{
    json_t *secrets = json_array();
    char *text;

    assert_int_equal(setenv("VIPGOSSIP_KEY", "swordfish", 1), 0);
    assert_int_equal(setenv("VIPGOSSIP_KEY_FILE", "/run/secrets/key", 1), 0);
    redact_add_environment(secrets);
    text = redact_secrets(secrets, "swordfish in /run/secrets/key");
    assert_string_equal(text, SECRET_HIDDEN " in /run/secrets/key");
    free(text);
    json_decref(secrets);
}

/* A broken file is what a report is often about. */
static void test_any_bytes_are_printed_without_harm(void **)
{
    static const char *const texts[] = {"\"",   "'\\",     "a = \"b\nc = {",   "} } = , {", "/* x",
                                        "// x", "exec = ", "http = \"://@?\"", "= = \"x\""};

    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        json_t *secrets = json_array();
        free(printed(texts[i], secrets));
        json_decref(secrets);
    }
}

static void test_no_password_and_no_typo_shows_a_secret(void **)
{
    static const char *const texts[] = {
        "http = \"http://me:XX'XX@host/\"",
        "http = \"http://me:XX/XX@host/\"",
        "http = \"http://me:XX#XX@host/\"",
        "http = \"http://me:XX?XX@XX@host/\"",
        "http = 'http://me:XX'XX@host/'",
        "http = http://me:XX,XX@host/",
        "http = \"https://host/ping/XX\"",
        "http = \"https://[fd00::1]:80/XX/fail#top\"",
        "http = \"https://host/XX@XX/XX\"",
        "http = \"https://host/XX/@XX\"",
        "http = \"HTTPS://host/XX\"",
        "http = host/XX",
        "tcp = \"me:XX@host:3306\"",
        "hooks = {\"/bin/true\", \"https://host/push/XX\"}",
        "hook = \"https://host/push/XX\"",
        "hook {\"/bin/true\", \"XX\"}",
        "header += {\"Authorization: Bearer XX\"}",
        "auth_pass XX",
        "exec = [\"/bin/true\",\n\"XX\"]",
        "exec = \"MYSQL_PWD=XX mysqladmin ping\"",
        "exec = \"/bin/login\tXX\"",
        "exec = /usr/bin/mysqladmin -pXX ping port=XX",
        "exec = /bin/login check XX",
        "exec = {\"/bin/sh\", \"-c\", \"true\nmysql -pXX\"}",
        "address = {\"10.0.0.1\",\nheader = {\"XX\"}",
        "interval = \"1s header XX",
        "port =\ntoken=XX",
    };

    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        json_t *secrets = json_array();
        char *got = printed(texts[i], secrets);

        if (strstr(got, "XX") != nullptr)
            fail_msg("%s", got);
        free(got);
        json_decref(secrets);
    }
    assert_printed("/*\n*/hooks = x y\nport = 1", "\nhooks = (hidden) (hidden)\nport = 1");
}

static void test_an_error_keeps_its_place_and_quotes_nothing(void **)
{
    char *text = redact_errors("fail /etc/vg:3: exec: unexpected -pXX: several\n"
                               "\"error\": \"old.conf:4: exec: \\\"XX\\\" is no\",\n"
                               "vg:5: XX: unknown key, did you mean hook?\n"
                               "10.0.0.1:80: refused",
                               "/etc/vg");

    assert_string_equal(text, "fail /etc/vg:3: (hidden)\n"
                              "\"error\": \"old.conf:4: (hidden)\",\n"
                              "vg:5: (hidden): unknown key, did you mean hook?\n"
                              "10.0.0.1:80: refused");
    free(text);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_configuration_is_shown_without_what_is_secret_in_it),
        cmocka_unit_test(test_what_is_hidden_once_is_hidden_everywhere),
        cmocka_unit_test(test_secrets_of_the_environment_are_known),
        cmocka_unit_test(test_any_bytes_are_printed_without_harm),
        cmocka_unit_test(test_no_password_and_no_typo_shows_a_secret),
        cmocka_unit_test(test_an_error_keeps_its_place_and_quotes_nothing),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
