// SPDX-License-Identifier: MIT
/* Which checks `vipgossipd -t` reports for connecting to their own VIP. */
#include "conf_support.h"

#include <stdio.h>
#include <string.h>

static void find_warning(void *arg, const char *text)
{
    if (strstr(text, "check \"c\" connects to the VIP") != nullptr)
        *(bool *)arg = true;
}

static bool warns_of(const char *check)
{
    static struct conf conf;
    char text[1024];
    bool is_found = false;

    (void)snprintf(text, sizeof(text),
                   GOOD "vip six { address = 'fd00::3' group = g }\n"
                        "vip mate { address = '192.168.4.4' group = g }\n"
                        "check c { %s }\n",
                   check);
    read_good(text, &conf);
    conf_notes(&conf, find_warning, &is_found);
    return is_found;
}

static void test_a_check_of_its_own_vip_gets_a_warning(void **)
{
    assert_true(warns_of("tcp = '192.168.4.3:80'"));
    assert_true(warns_of("tcp = '[fd00:0::3]:80'"));
    assert_true(warns_of("tcp = '[fd00::3]:80' vip = mate"));
    assert_true(warns_of("tcp = '[fd00::3]:80' holder_only = yes")); /* VIP v may be elsewhere */
    assert_true(warns_of("http = 'http://192.168.4.3'"));
    assert_true(warns_of("http = 'https://user:word@[fd00::3]:8443/a@b'"));
    assert_true(warns_of("dns = 'pi.hole' server = '192.168.4.3'"));
    assert_true(warns_of("exec = {'/usr/bin/curl', '-f', 'http://192.168.4.3/'}"));
    assert_true(warns_of("exec = {'/usr/bin/dig', '@fd00::3', 'pi.hole'}"));
}

static void test_other_uses_of_a_vip_get_none(void **)
{
    assert_false(warns_of("tcp = '192.168.4.30:80'"));
    assert_false(warns_of("tcp = '192.168.4.3:80' vip = six"));
    assert_false(warns_of("http = 'http://127.0.0.1/192.168.4.3'"));
    assert_false(warns_of("http = 'http://192.168.4.3/' unix_socket = '/run/web.sock'"));
    assert_false(warns_of("tcp = '[fd00::3]:80' vip = {six, mate} holder_only = yes"));
    assert_false(warns_of("dns = 'pi.hole'"));
    assert_false(warns_of("exec = {'/usr/local/bin/check', '192.168.4.3'}"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_check_of_its_own_vip_gets_a_warning),
        cmocka_unit_test(test_other_uses_of_a_vip_get_none),
    };

    return cmocka_run_group_tests(tests, directory_enter, directory_leave);
}
