// SPDX-License-Identifier: MIT
#include "text/secret.h"
#include "text/utf8.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>
#include <sodium.h>

#define KEY          "q3Xr+0bT9/LkWm2ZyVn8cJd5HsGf7AeUoPi1RtYxB4M="
#define HEX          "3f9a1c7e5b2d8046af31c9e7b5d20864fa13c97e5b2d0846af319ce7b5d2086c"
#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static void expect(void (*change)(char *), const char *before, const char *after)
{
    char text[256];

    (void)snprintf(text, sizeof(text), "%s", before);
    change(text);
    assert_string_equal(text, after);
}

static void test_valid_text_stays_and_nothing_can_control_a_terminal(void **)
{
    static const char *const cases[][2] = {
        {"", ""},
        {"Datentr\u00e4ger \u78c1\u76d8 \U0001f4be", "Datentr\u00e4ger \u78c1\u76d8 \U0001f4be"},
        {"a\nb\tc\x7f\x1b[2J", "a?b?c??[2J"},
        {"\xc2\x9b[2J \x9b[2J", "??[2J ?[2J"},
        {"a\xe2\x80\xa8z", "a???z"},         /* LINE SEPARATOR */
        {"tr\xe4ger", "tr?ger"},             /* Latin-1 */
        {"\xc0\x9b \xe0\x80\x9b", "?? ???"}, /* ESC, overlong */
        {"\xed\xa0\x80 \xf4\x90\x80\x80", "??? ????"},
        {"cut \xc3", "cut "},
        {"cut \xf0\x9f\x92", "cut "},
    };

    for (size_t i = 0; i < COUNT(cases); i++)
        expect(utf8_clean, cases[i][0], cases[i][1]);
}

static void test_keys_and_tokens_are_hidden(void **)
{
    static const char *const cases[][2] = {
        {"\"" KEY "," KEY "\" is wrong", "\"(hidden),(hidden)\" is wrong"},
        {"VIPGOSSIP_KEY=" KEY, "VIPGOSSIP_KEY=(hidden)"},
        {"/run/secrets/" KEY ": missing", "/run/secrets/(hidden): missing"},
        {"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=", "(hidden)"},
        {"http://a:3001/api/push/" HEX, "http://a:(hidden)"},
        {"arn:aws:iam::1:user/a " HEX, "arn:aws:iam::1:user/a (hidden)"},
        {"Bearer dop_v1_" HEX, "Bearer (hidden)"},
        {"http://a/b?token=" HEX "&c", "http://a/b?token=(hidden)&c"},
    };

    for (size_t i = 0; i < COUNT(cases); i++)
        expect(secret_hide, cases[i][0], cases[i][1]);
}

static void test_paths_and_names_are_no_secrets(void **)
{
    static const char *const cases[] = {
        ("/var/lib/docker/volumes/" HEX "/_data/cluster.key"),
        "123e4567-e89b-12d3-a456-426614174000",
        "k8s-worker-01a-eu1b-prod2x-rack12-unit3",
        "ip-10-0-1-23.eu-central-1.compute.internal",
        "KEEPALIVED_VIRTUAL_IPADDRESS_EXCLUDED_1=10.0.0.1",
        "monitoring_victoriametricsalertmanager2",
        "CannotGetJdbcConnectionException",
        "InsufficientFreeAddressesInSubnet",
        "http://10.0.0.1:6443/api/v1/namespaces/default/pods/web-7d9f8b6c5d-x2k4p",
        "User: arn:aws:sts::123456789012:assumed-role/vip/i-0a1b2c3d4e5f6a7b8 is not authorized",
        "arn:aws:ec2:eu-west-1:123456789012:network-interface/eni-0a1b2c3d4e5f6a7b8",
    };

    for (size_t i = 0; i < COUNT(cases); i++)
        expect(secret_hide, cases[i], cases[i]);
}

static void test_random_keys_are_recognized_without_their_padding_and_in_hex(void **)
{
    static const unsigned char seed[randombytes_SEEDBYTES] = {};
    static unsigned char keys[2000][32];
    char text[65];

    randombytes_buf_deterministic(keys, sizeof(keys), seed);
    for (size_t i = 0; i < COUNT(keys); i++) {
        expect(secret_hide,
               sodium_bin2base64(text, sizeof(text), keys[i], 32, sodium_base64_VARIANT_ORIGINAL),
               SECRET_HIDDEN);
        text[43] = '\0';
        expect(secret_hide, text, SECRET_HIDDEN);
        expect(secret_hide, sodium_bin2hex(text, sizeof(text), keys[i], 32), SECRET_HIDDEN);
    }
}

static void test_the_beginning_of_a_truncated_secret_is_hidden(void **)
{
    char text[] = "\"a,q3Xr+0bT9/Lk\" is wrong";

    secret_hide_quoted(text, "a," KEY);
    assert_string_equal(text, "\"a,(hidden)\" is wrong");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_valid_text_stays_and_nothing_can_control_a_terminal),
        cmocka_unit_test(test_keys_and_tokens_are_hidden),
        cmocka_unit_test(test_paths_and_names_are_no_secrets),
        cmocka_unit_test(test_random_keys_are_recognized_without_their_padding_and_in_hex),
        cmocka_unit_test(test_the_beginning_of_a_truncated_secret_is_hidden),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
