// SPDX-License-Identifier: MIT
/* What a program's output may repeat of its arguments. */
#include "text/arguments.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define COMMAND(...)        ((const char *[]){"/bin/program", __VA_ARGS__, nullptr})
#define SCRIPT(text)        COMMAND("-ec", text)
#define KEEPS(command, all) hides(command, all, all)

static void expect(const char *const *command, enum arguments_scope scope, const char *output,
                   const char *expected)
{
    char *secrets = arguments_list_secrets(command, scope);
    char shown[200];

    assert_non_null(secrets);
    arguments_hide_secrets(secrets, output, shown, sizeof(shown));
    free(secrets);
    assert_string_equal(shown, expected);
}

static void hides(const char *const *command, const char *output, const char *expected)
{
    expect(command, ARGUMENTS_ALL, output, expected);
}

static void test_a_url_shows_only_its_host(void **)
{
    const char *const *wget = COMMAND("http://me:p@ss/w0rd@db:8080/ping/sesame?token=k3x9&n=1");

    hides(wget, "http://me:p@ss/w0rd@db:8080/ping/sesame?token=k3x9&n=1: 404",
          "http://(hidden)@db:8080/(hidden): 404");
    hides(wget, "no job sesame, or bad token k3x9", "no job (hidden), or bad token (hidden)");
    hides(COMMAND("sqlserver://db;password=hunter2"), "bad hunter2", "bad (hidden)");
    hides(COMMAND("--url=http://db?t=%2Fk3x9abc"), "bad /k3x9abc", "bad /(hidden)");
}

static void test_a_password_is_hidden_however_it_is_passed(void **)
{
    const char *const *const commands[] = {
        COMMAND("sesame"),
        COMMAND("-psesame"),
        COMMAND("-a", "sesame"),
        COMMAND("--password=sesame"),
        COMMAND("-password=sesame"),
        COMMAND("PGPASSWORD=sesame", "psql"),
        COMMAND("host=db password=sesame"),
        COMMAND("-u", "me:sesame"),
        COMMAND("-H", "Authorization: Bearer sesame"),
        COMMAND("-d", "{\"token\":\"sesame\"}"),
        COMMAND("-u", "/health?token=sesame"),
        SCRIPT("echo trying; redis-cli -a sesame ping"),
        SCRIPT("PGPASSWORD='sesame' psql >/dev/null"),
        SCRIPT("test \"$(id -u)\" && curl -H 'X-Token: sesame' db"),
        SCRIPT("wget \"http://db/?token=sesame\"|grep ok"),
    };

    for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++)
        hides(commands[i], "sesame is wrong", "(hidden) is wrong");
    hides(COMMAND("-pa:b/c;d"), "a:b/c;d is wrong", "(hidden) is wrong");
    hides(COMMAND("c2VzYW1l=="), "c2VzYW1l== is wrong", "(hidden) is wrong");
    hides(COMMAND("--pin", "123456"), "123456 is wrong", "(hidden) is wrong");
    hides(SCRIPT("login hunter2"), "hunter2 is wrong", "(hidden) is wrong");
    hides(SCRIPT("echo wkqhzmvbxrtplnsd"), "wkqhzmvbxrtplnsd", "(hidden)");
    hides(COMMAND("/ping/wkqhzmvbxrtplnsd"), "/ping/wkqhzmvbxrtplnsd", "/ping/(hidden)");
}

static void test_a_truncated_secret_is_hidden(void **)
{
    hides(COMMAND("-a", "wkqhzmvbxrtplnsd"), "bad key wkqhzmvbxr...", "bad key (hidden)...");
}

static void test_ordinary_results_stay_readable(void **)
{
    KEEPS(COMMAND("/missing"), "/bin/program: cannot access '/missing'");
    KEEPS(COMMAND("-h", "10.5.0.100", "-p", "5432"), "10.5.0.100:5432 - no response");
    KEEPS(COMMAND("-h", "localhost", "--quiet"), "localhost: unknown option --quiet");
    KEEPS(COMMAND("is-active", "nginx"), "active");
    KEEPS(COMMAND("http://web.example/health"), "web.example is unhealthy");
    KEEPS(SCRIPT("pidof nginx >/dev/null || echo 'CRITICAL: nginx is null'"),
          "CRITICAL: nginx is null");
    KEEPS(SCRIPT("python3 /srv/check"), "sh: 1: python3: not found");
    KEEPS(SCRIPT("killall -0 nginx || exit 1"), "nginx(7): Operation not permitted");
    KEEPS(nullptr, "no arguments");
}

static void test_only_the_name_after_a_signal_is_shown(void **)
{
    KEEPS(COMMAND("-0", "haproxy"), "haproxy: no process found");
    KEEPS(COMMAND("killall", "-q", "-15", "apache2"), "apache2: no process found");
    hides(COMMAND("passwd", "-6", "sesame"), "sesame is wrong", "(hidden) is wrong");
    KEEPS(SCRIPT("killall -0 apache2"), "apache2: no process found");
    KEEPS(SCRIPT("killall -0 haproxy"), "haproxy: no process found");
    hides(COMMAND("-0", "haproxy", "-a", "sesame"), "haproxy: sesame", "haproxy: (hidden)");
    hides(COMMAND("-0", "haproxy", "sesame"), "haproxy: sesame", "haproxy: (hidden)");
    hides(COMMAND("-4", "-psesame"), "sesame is wrong", "(hidden) is wrong");
    hides(COMMAND("-4", "me:sesame"), "sesame is wrong", "(hidden) is wrong");
    hides(COMMAND("-4", "http://db/?token=sesame"), "sesame is wrong", "(hidden) is wrong");
    hides(COMMAND("-", "sesame"), "sesame is wrong", "(hidden) is wrong");
}

static void test_a_hook_loses_only_the_secrets_of_urls(void **)
{
    expect(COMMAND("INSTANCE", "VI_WEB", "https://chat/found/k3x9"), ARGUMENTS_URLS,
           "found=here VI_WEB k3x9", "found=here VI_WEB (hidden)");
}

static void test_a_result_that_grows_is_cut(void **)
{
    char shown[12];

    arguments_hide_secrets("k3x9\n", "k3x9 k3x9", shown, sizeof(shown));
    assert_string_equal(shown, "(hidden) ");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_url_shows_only_its_host),
        cmocka_unit_test(test_a_password_is_hidden_however_it_is_passed),
        cmocka_unit_test(test_a_truncated_secret_is_hidden),
        cmocka_unit_test(test_ordinary_results_stay_readable),
        cmocka_unit_test(test_only_the_name_after_a_signal_is_shown),
        cmocka_unit_test(test_a_hook_loses_only_the_secrets_of_urls),
        cmocka_unit_test(test_a_result_that_grows_is_cut),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
