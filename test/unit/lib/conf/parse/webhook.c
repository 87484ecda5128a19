// SPDX-License-Identifier: MIT
/* Where the webhook's URL comes from, and that no refusal shows it. */
#include "conf/conf.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#define URL "https://ntfy.example/k3x9"

static struct conf conf;
static struct conf_error error;

static void write_temporary(char *path, const char *text)
{
    const int fd = mkstemp(path);

    assert_true(dprintf(fd, "%s", text) >= 0);
    assert_int_equal(close(fd), 0);
}

static bool accepts(const char *line)
{
    char path[] = "/tmp/vipgossip-conf-XXXXXX";
    char text[1024];

    (void)snprintf(text, sizeof text, "cluster = c\nvip web { address = 10.0.0.9 }\n%s\n", line);
    write_temporary(path, text);
    const int result = conf_read_file(path, nullptr, &conf, &error);

    (void)unlink(path);
    return result == 0;
}

static bool accepts_file(const char *content)
{
    char path[] = "/tmp/vipgossip-url-XXXXXX";
    char line[128];

    write_temporary(path, content);
    (void)snprintf(line, sizeof line, "webhook_file = \"%s\"", path);
    const bool result = accepts(line);

    (void)unlink(path);
    return result;
}

static void test_unusual_urls_are_accepted(void **)
{
    assert_true(accepts("webhook = 'HTTP://me:p%40w@[fe80::1%25eth0]:8080?a=b#c'"));
    assert_true(accepts("webhook = 'https://bücher.example/relay?to=https://a.example/b'"));
}

static void test_a_mistake_is_refused_without_the_url(void **)
{
    static const char *const lines[] = {
        "webhook = 'https://'",
        "webhook = 'https:///k3x9'",
        "webhook = 'ntfy.example/k3x9'",
        "webhook = 'ftp://a/k3x9'",
        "webhook = 'http://a:99999/k3x9'",
        "webhook = 'http://[::1/k3x9'",
        "webhook = '" URL "," URL "'",
        "webhook = '" URL " # alerts'",
        "webhook = 'https://a/' k3x9",
        "webhook = " URL "?token=k3x9",
        "webhook = ntfy.example/k3x9?token=k3x9",
        "webhook '" URL "'",
        "webhook:" URL,
        "'" URL "'",
        "webhook = '" URL "'  webhook_file = /a",
        "webhook_file = '" URL "'",
        "webhook_proxy = 'me:k3x9@a:3128'",
        "webhook_proxy = 'socks5://me:k3x9@a'",
        "webhook_proxy = 'http://me:12/k3x9@a'",
        "webhook_proxy = http://me:a k3x9@a",
        "webhook_proxy = me:k3x9=@a",
        "webhook_proxy 'http://me:k3x9@a'",
        "hook = '" URL "'",
        "hook = /bin/true '" URL "'",
        "hook = {/bin/true '" URL "'}",
        "hook = {/bin/true 'https://me:k3x9@a'}",
        "hook = {/bin/true "
        "'https://me:k3x9-and-so-long-a-password-that-the-message-cuts-it-off@a'}",
    };

    for (size_t i = 0; i < sizeof lines / sizeof lines[0]; i++)
        if (accepts(lines[i]) || strstr(error.text, "k3x9") != nullptr)
            fail_msg("%s: %s", lines[i], error.text);
}

static void test_a_file_holds_exactly_one_url(void **)
{
    assert_true(accepts_file("\xef\xbb\xbf" URL "\r\n"));
    assert_string_equal(conf_word(&conf, &conf.webhook, 0), URL);
    assert_false(accepts_file(""));
    assert_false(accepts_file(URL "\n" URL "\n"));
    assert_null(strstr(error.text, "k3x9"));
    assert_true(accepts("webhook_file = /no/such/file"));
    assert_int_not_equal(conf.webhook_file_errno, 0);
}

static void test_a_file_may_have_what_a_key_file_may_have(void **)
{
    static const char *const contents[] = {
        "# the team's channel\n" URL "\n",
        "\"" URL "\"\r\n",
        "'" URL "',# it's new",
        "\n\t" URL " # new\n#https://old.example/\n",
    };
    char cut_off[8300];

    for (size_t i = 0; i < sizeof contents / sizeof contents[0]; i++) {
        assert_true(accepts_file(contents[i]));
        assert_string_equal(conf_word(&conf, &conf.webhook, 0), URL);
    }
    assert_true(accepts_file(URL "?a=\"b\",'c'#d"));
    assert_string_equal(conf_word(&conf, &conf.webhook, 0), URL "?a=\"b\",'c'#d");
    assert_false(accepts_file("# " URL));
    assert_non_null(strstr(error.text, "contains no URL"));
    (void)snprintf(cut_off, sizeof cut_off, "%8194s", URL);
    assert_false(accepts_file(cut_off));
}

static void test_only_the_shipped_script_with_a_url_becomes_the_webhook(void **)
{
    assert_true(accepts("hook = {'" HOOKS "/webhook', '" URL "'}"));
    assert_int_equal(conf.hook.count, 0);
    assert_string_equal(conf_word(&conf, &conf.webhook, 0), URL);
    assert_true(accepts("hook = {'" HOOKS "/webhook', '--all', '" URL "'}"));
    assert_int_equal(conf.webhook.count, 0);
    assert_true(accepts("hook = {'" HOOKS "/move-address', '" URL "'}"));
    assert_int_equal(conf.webhook.count, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_unusual_urls_are_accepted),
        cmocka_unit_test(test_a_mistake_is_refused_without_the_url),
        cmocka_unit_test(test_a_file_holds_exactly_one_url),
        cmocka_unit_test(test_a_file_may_have_what_a_key_file_may_have),
        cmocka_unit_test(test_only_the_shipped_script_with_a_url_becomes_the_webhook),
    };

    return cmocka_run_group_tests_name("conf_webhook", tests, nullptr, nullptr);
}
