// SPDX-License-Identifier: MIT
/* One value at a time: the ends of every range, and what is said beyond them. */
#include "conf_support.h"

#include <stdio.h>
#include <string.h>

#define NAME_63  "abcdefghijklmnopqrstuvwxyz-ABCDEFGHIJKLMNOPQRSTUVWXYZ.0123456:_"
#define NAME_64  NAME_63 "x"
#define BYTES_53 "/23456789/23456789/23456789/23456789/23456789/2345678"
#define ZERO_KEY "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="

struct value {
    const char *key;
    const char *text;
    const char *message; /* nullptr: allowed */
};

/* Reads files made from `format`, which has a place for the key and one for the text. */
static void assert_values(const char *before, const char *after, const struct value *values,
                          size_t count)
{
    for (size_t i = 0; i < count; i++) {
        char text[2048], message[512];
        struct conf conf;
        struct conf_error error;
        int length = snprintf(text, sizeof(text), "%s%s = \"%s\"%s", before, values[i].key,
                              values[i].text, after);
        assert_in_range(length, 1, sizeof(text) - 1);
        file_write(FILE_NAME, text, (size_t)length);
        int result = conf_read_file(FILE_NAME, nullptr, &conf, &error);
        if ((result == 0) != (values[i].message == nullptr))
            fail_msg("%s = \"%s\": %s", values[i].key, values[i].text, error.text);
        if (values[i].message == nullptr)
            continue;
        (void)snprintf(message, sizeof(message), "f.conf:%d: %s: %s", GOOD_LINES + 1, values[i].key,
                       values[i].message);
        assert_string_equal(error.text, message);
    }
}

#define ASSERT_VALUES(before, after, values) \
    assert_values(before, after, values, sizeof(values) / sizeof((values)[0]))

#define NO_NUMBER " is not a whole number without leading zeros; expected "
#define NO_SPAN                                             \
    " is not a duration (a whole number directly followed " \
    "by ms, s, m or h); expected "
#define OUT        " is out of range; expected "
#define NO_BOOLEAN " is not a boolean; expected true, yes, on, false, no or off"
#define NO_MAC     " is not a MAC address; expected an address such as 02:00:5e:10:00:01, or none"
#define NO_UNICAST " is not a unicast MAC address; try one that begins with 02"
#define NO_NAME    " is not a valid name; expected 1 to 63 letters, digits and . _ : -"

static void test_top_keys_at_both_ends(void **)
{
    static const struct value values[] = {
        {"port", "1", nullptr},
        {"port", "65535", nullptr},
        {"port", "0", "0" OUT "1 to 65535"},
        {"port", "65536", "65536" OUT "1 to 65535"},
        {"port", "18446744073709551617", "18446744073709551617" OUT "1 to 65535"},
        {"port", "07112", "\"07112\"" NO_NUMBER "1 to 65535"},
        {"port", "0x1bc8", "\"0x1bc8\"" NO_NUMBER "1 to 65535"},
        {"port", "-1", "\"-1\"" NO_NUMBER "1 to 65535"},
        {"port", "+1", "\"+1\"" NO_NUMBER "1 to 65535"},
        {"port", " 1", "\" 1\"" NO_NUMBER "1 to 65535"},
        {"port", "1.0", "\"1.0\"" NO_NUMBER "1 to 65535"},
        {"port", "", "\"\"" NO_NUMBER "1 to 65535"},
        {"interval", "10ms", nullptr},
        {"interval", "10s", nullptr},
        {"interval", "10000ms", nullptr},
        {"interval", "9ms", "9ms" OUT "10ms to 10s"},
        {"interval", "10001ms", "10001ms" OUT "10ms to 10s"},
        {"interval", "1m", "1m" OUT "10ms to 10s"},
        {"interval", "999999999999999999999s", "999999999999999999999s" OUT "10ms to 10s"},
        {"interval", "100", "\"100\" has no unit; write 100ms (the range is 10ms to 10s)"},
        {"interval", "100 ms", "\"100 ms\"" NO_SPAN "10ms to 10s"},
        {"interval", "0100ms", "\"0100ms\"" NO_SPAN "10ms to 10s"},
        {"interval", "0.1s", "\"0.1s\"" NO_SPAN "10ms to 10s"},
        {"interval", "ms", "\"ms\"" NO_SPAN "10ms to 10s"},
        {"interval", "1sec", nullptr},
        {"interval", "1h", "1h" OUT "10ms to 10s"},
        {"interval", "-1s", "\"-1s\"" NO_SPAN "10ms to 10s"},
        {"fail_open", "true", nullptr},
        {"fail_open", "off", nullptr},
        {"fail_open", "True", nullptr},
        {"fail_open", "1", nullptr},
        {"fail_open", "2", "\"2\"" NO_BOOLEAN},
        {"realtime", "false", nullptr},
        {"realtime", "true", nullptr},
        {"realtime", "maybe", "\"maybe\"" NO_BOOLEAN},
        {"log_level", "error", nullptr},
        {"log_level", "INFO", nullptr},
        {"log_level", "warn", nullptr},
        {"log_level", "trace",
         "\"trace\" is not a log level; expected error, warning, notice, info or debug"},
        {"control_socket", BYTES_53 BYTES_53 "x", nullptr},
        {"control_socket", BYTES_53 BYTES_53 "xy",
         "\"" BYTES_53 "/23456789/2\" is not a valid path; expected 1 to 107 bytes"},
        {"control_socket", "", "\"\" is not a valid path; expected 1 to 107 bytes"},
        {"key_file", "", "\"\" is not a valid path; expected 1 to 255 bytes"},
        {"node_key_file", "", "\"\" is not a valid path; expected 1 to 255 bytes"},
    };
    ASSERT_VALUES(GOOD, "\n", values);
}

static void test_node_keys_at_both_ends(void **)
{
    static const struct value values[] = {
        {"priority", "1", nullptr},
        {"priority", "255", nullptr},
        {"priority", "0", "0" OUT "1 to 255"},
        {"priority", "256", "256" OUT "1 to 255"},
        {"priority", "010", "\"010\"" NO_NUMBER "1 to 255"},
        {"priority", "high", "\"high\"" NO_NUMBER "1 to 255"},
        {"witness", "yes", nullptr},
        {"witness", "y", nullptr},
        {"witness", "ye", "\"ye\"" NO_BOOLEAN},
        {"public_key", ZERO_KEY, nullptr},
        {"public_key", "AAAA",
         "\"AAAA\" is not a public key; expected 44 base64 characters, as printed by 'vipgossip "
         "pubkey'"},
    };
    ASSERT_VALUES(GOOD "node \"c\" { address = 192.168.4.9 ", " }\n", values);
}

static void test_addresses_of_nodes(void **)
{
    static const struct value values[] = {
        {"address", "10.0.0.1", nullptr},
        {"address", "127.0.0.1", nullptr},
        {"address", "::1", nullptr},
        {"address", "2001:db8::1", nullptr},
        {"address", "10.0.0.1/24",
         "\"10.0.0.1/24\" has a prefix length; expected only the host's address, such as "
         "\"192.168.4.1\""},
        {"address", "fe80::1",
         "fe80::1 is link-local and ambiguous without an interface; use another unicast address"},
        {"address", "0.0.0.0", "0.0.0.0 is an unspecified address; expected a unicast address"},
        {"address", "::", ":: is the unspecified address; expected a unicast address"},
        {"address", "224.0.0.18", "224.0.0.18 is a multicast address; expected a unicast address"},
        {"address", "ff02::1", "ff02::1 is a multicast address; expected a unicast address"},
        {"address", "255.255.255.255",
         "255.255.255.255 is the broadcast address; expected a unicast address"},
        {"address", "::ffff:10.0.0.1",
         "::ffff:10.0.0.1 is an IPv4-mapped IPv6 address; expected a unicast address"},
    };
    ASSERT_VALUES(GOOD "node \"c\" { ", " }\n", values);
}

static void test_what_is_no_address_is_refused(void **)
{
#define NO_ADDRESS \
    " is not an IP address; expected IPv4 such as 192.168.4.3 or IPv6 such as 2001:db8::3"
    static const struct value values[] = {
        {"address", "", "\"\"" NO_ADDRESS},
        {"address", "10.0.0", "\"10.0.0\"" NO_ADDRESS},
        {"address", "10.0.0.256", "\"10.0.0.256\"" NO_ADDRESS},
        {"address", "010.0.0.1", "\"010.0.0.1\"" NO_ADDRESS},
        {"address", "10.0.0.1 ", "\"10.0.0.1 \"" NO_ADDRESS},
        {"address", "swarm-1", "\"swarm-1\"" NO_ADDRESS},
        {"address", "2001:db8::1::2", "\"2001:db8::1::2\"" NO_ADDRESS},
        {"address", "fe80::1%eth0", "\"fe80::1%eth0\"" NO_ADDRESS},
        {"address", "10.0.0.1:7112", "\"10.0.0.1:7112\"" NO_ADDRESS},
        {"address", "1111:2222:3333:4444:5555:6666:7777:8888:9999:aaaa",
         "\"1111:2222:3333:4444:5555:6666:7777:8888:9999:aaaa\"" NO_ADDRESS},
#define TOO_MUCH                                                                                \
    " is not a single address; write a list as {\"A\", \"B\"}, and set the interface of a VIP " \
    "with the interface key"
        {"address", "10.0.0.1 dev eth0", "\"10.0.0.1 dev eth0\"" TOO_MUCH},
        {"address", "10.0.0.1,10.0.0.2", "\"10.0.0.1,10.0.0.2\"" TOO_MUCH},
    };
    ASSERT_VALUES(GOOD "node \"c\" { ", " }\n", values);
    ASSERT_VALUES(GOOD "vip \"w\" { ", " }\n", values);
}

static void test_addresses_of_vips(void **)
{
#define EDGE " is the network or broadcast address of its subnet; use a host address"
    static const struct value values[] = {
        {"address", "10.0.0.1/1", nullptr},
        {"address", "10.0.0.1/32", nullptr},
        {"address", "10.0.0.0/31", nullptr},
        {"address", "10.0.0.255/31", nullptr},
        {"address", "10.0.0.0", nullptr},
        {"address", "2001:db8::/64", nullptr},
        {"address", "2001:db8::1/128", nullptr},
        {"address", "10.0.0.1/0",
         "\"10.0.0.1/0\" has an invalid prefix length; expected /1 to /32"},
        {"address", "10.0.0.1/33",
         "\"10.0.0.1/33\" has an invalid prefix length; expected /1 to /32"},
        {"address", "10.0.0.1/024",
         "\"10.0.0.1/024\" has an invalid prefix length; expected /1 to /32"},
        {"address", "10.0.0.1/", "\"10.0.0.1/\" has an invalid prefix length; expected /1 to /32"},
        {"address", "10.0.0.1/24/",
         "\"10.0.0.1/24/\" has an invalid prefix length; expected /1 to /32"},
        {"address", "fd00::1/129",
         "\"fd00::1/129\" has an invalid prefix length; expected /1 to /128"},
        {"address", "10.0.0.0/24", "10.0.0.0/24" EDGE},
        {"address", "10.0.0.255/24", "10.0.0.255/24" EDGE},
        {"address", "10.0.0.3/30", "10.0.0.3/30" EDGE},
        {"address", "127.0.0.9", "127.0.0.9 is a loopback address; use another unicast address"},
        {"address", "::1", "::1 is a loopback address; use another unicast address"},
        {"address", "0.0.0.0", "0.0.0.0 is an unspecified address; expected a unicast address"},
        {"address", "::", ":: is the unspecified address; expected a unicast address"},
        {"address", "239.255.255.255",
         "239.255.255.255 is a multicast address; expected a unicast address"},
        {"address", "ff02::12", "ff02::12 is a multicast address; expected a unicast address"},
        {"address", "255.255.255.255",
         "255.255.255.255 is the broadcast address; expected a unicast address"},
        {"address", "::ffff:10.0.0.1",
         "::ffff:10.0.0.1 is an IPv4-mapped IPv6 address; expected a unicast address"},
    };
    ASSERT_VALUES(GOOD "vip \"w\" { ", " }\n", values);
}

static void test_vip_keys_at_both_ends(void **)
{
#define NO_INTERFACE " is not an interface name; expected 1 to 15 bytes without spaces, / or :"
    static const struct value values[] = {
        {"interface", "e", nullptr},
        {"interface", "enp0s31f6.12345", nullptr},
        {"interface", "enp0s31f6.123456",
         "\"enp0s31f6.123456\"" NO_INTERFACE
         " (instead of a longer altname, use the name that 'ip link' shows first)"},
        {"interface", "", "\"\"" NO_INTERFACE},
        {"interface", "eth0:1", "\"eth0:1\"" NO_INTERFACE},
        {"interface", "a/b", "\"a/b\"" NO_INTERFACE},
        {"interface", "a b", "\"a b\"" NO_INTERFACE},
        {"interface", "..", "\"..\"" NO_INTERFACE},
        {"mode", "available", nullptr},
        {"mode", "quorum", nullptr},
        {"mode", "Quorum", nullptr},
        {"mode", "master", "\"master\" is not a mode; expected \"available\" or \"quorum\""},
        {"lease", "30ms", nullptr},
        {"lease", "10s", nullptr},
        {"lease", "29ms", "29ms" OUT "30ms to 10s"},
        {"lease", "11s", "11s" OUT "30ms to 10s"},
        {"preempt", "on", nullptr},
        {"preempt", "nopreempt", "\"nopreempt\"" NO_BOOLEAN},
        {"preempt_delay", "0s", nullptr},
        {"preempt_delay", "60m", nullptr},
        {"preempt_delay", "1h", nullptr},
        {"preempt_delay", "61m", "61m" OUT "0ms to 60m"},
        {"preempt_delay", "00s", "\"00s\"" NO_SPAN "0ms to 60m"},
        {"kernel_lease", "off", nullptr},
        {"kernel_lease", "1s", nullptr},
        {"kernel_lease", "2000ms", nullptr},
        {"kernel_lease", "60m", nullptr},
        {"kernel_lease", "0s", "0s" OUT "1s to 60m"},
        {"kernel_lease", "61m", "61m" OUT "1s to 60m"},
        {"kernel_lease", "1500ms", "1500ms is not valid; expected whole seconds or \"off\""},
        {"announce_refresh", "1s", nullptr},
        {"announce_refresh", "60m", nullptr},
        {"service_stop_timeout", "0s", nullptr},
        {"service_stop_timeout", "61m", "61m" OUT "0ms to 60m"},
        {"keep_connections", "0s", nullptr},
        {"keep_connections", "24h", nullptr},
        {"keep_connections", "1441m", "1441m" OUT "0ms to 1440m"},
        {"allow_two_servers", "yes", nullptr},
        {"source", "yes", nullptr},
        {"mac", "00:00:5E:00:01:33", nullptr},
        {"mac", "none", nullptr},
        {"mac", "02:00:5e:10:00", "\"02:00:5e:10:00\"" NO_MAC},
        {"mac", "2:0:5e:10:0:1", "\"2:0:5e:10:0:1\"" NO_MAC},
        {"mac", "02:00:5e:10:00:012", "\"02:00:5e:10:00:012\"" NO_MAC},
        {"mac", "02:00:5e:10:00:0g", "\"02:00:5e:10:00:0g\"" NO_MAC},
        {"mac", "02-00-5e-10-00-01", "\"02-00-5e-10-00-01\"" NO_MAC},
        {"mac", "01:00:5e:00:00:01", "01:00:5e:00:00:01" NO_UNICAST},
        {"mac", "00:00:00:00:00:00", "00:00:00:00:00:00" NO_UNICAST},
        {"group", "a b",
         "\"a b\" is not a valid name; expected 1 to 63 letters, digits and . _ : -"},
        {"announce_refresh", "999ms", "999ms" OUT "1s to 60m"},
        {"announce_refresh", "3601s", "3601s" OUT "1s to 60m"},
    };
    ASSERT_VALUES(GOOD "vip \"w\" { address = 192.168.4.9 ", " }\n", values);
}

static void test_priority_on_a_vip_at_both_ends(void **)
{
    static const struct value values[] = {
        {"priority", "1", nullptr},
        {"priority", "255", nullptr},
        {"priority", "0", "0" OUT "1 to 255"},
        {"priority", "256", "256" OUT "1 to 255"},
    };
    ASSERT_VALUES(GOOD "vip \"w\" { address = 192.168.4.9 node \"b\" { ", " } }\n", values);
}

static void test_names_at_both_ends(void **)
{
    static const struct {
        const char *name;
        bool is_good;
    } names[] = {
        {"x", true},    {NAME_63, true}, {NAME_64, false},           {"a b", false},
        {"a/b", false}, {"a\"b", false}, {"n\xc3\xb6rdlich", false}, {"2001:db8::1", true},
    };
    static const char *const formats[] = {
        GOOD "node '%s' { address = 192.168.4.9 }\n",
        GOOD "vip '%s' { address = 192.168.4.9 }\n",
        "cluster = '%s' node a { address = 192.168.4.1 } vip v { address = 192.168.4.2 }",
    };
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        for (size_t j = 0; j < sizeof(formats) / sizeof(formats[0]); j++) {
            char text[1024];
            static struct conf conf;
            struct conf_error error;
            const char *place = strstr(formats[j], "%s");
            (void)snprintf(text, sizeof(text), "%.*s%s%s", (int)(place - formats[j]), formats[j],
                           names[i].name, place + 2);
            if (names[i].is_good) {
                read_good(text, &conf);
            } else {
                read_bad(text, &error);
                assert_non_null(strstr(error.text, NO_NAME));
            }
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_top_keys_at_both_ends),
        cmocka_unit_test(test_node_keys_at_both_ends),
        cmocka_unit_test(test_addresses_of_nodes),
        cmocka_unit_test(test_what_is_no_address_is_refused),
        cmocka_unit_test(test_addresses_of_vips),
        cmocka_unit_test(test_vip_keys_at_both_ends),
        cmocka_unit_test(test_priority_on_a_vip_at_both_ends),
        cmocka_unit_test(test_names_at_both_ends),
    };
    return cmocka_run_group_tests(tests, directory_enter, directory_leave);
}
