// SPDX-License-Identifier: MIT
/* The routes that follow a VIP, as people write them. */
#include "conf_support.h"

#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

static const char frame[] = "cluster = \"swarm\"\nnode \"a\" { address = \"192.168.4.1\" }\n"
                            "vip \"v\" { address = {\"192.168.4.3\", \"2001:db8::3\"} %s route = "
                            "{%s} }\n";

static const char *file_of(const char *more, const char *routes)
{
    static char text[1024];

    assert_in_range(snprintf(text, sizeof(text), frame, more, routes), 1, sizeof(text) - 1);
    return text;
}

static void test_a_route_is_written_as_ip_route_and_keepalived_write_it(void **)
{
    static const struct {
        const char *written;
        const char *shown;
        const char *source;
        uint32_t metric;
        bool onlink;
    } routes[] = {
        {"default via 192.168.4.254", "0.0.0.0/0 via 192.168.4.254", nullptr, 0, false},
        {"10.20.0.0/16 via 192.168.4.9 dev eth1 metric 50 src 192.168.4.3",
         "10.20.0.0/16 via 192.168.4.9 dev eth1", "192.168.4.3/32", 50, false},
        {"src 192.168.4.3 to 10.20.0.0/16 \t via 192.168.4.9", "10.20.0.0/16 via 192.168.4.9",
         "192.168.4.3/32", 0, false},
        {"default via 198.51.100.1 dev eth1 onlink", "0.0.0.0/0 via 198.51.100.1 dev eth1", nullptr,
         0, true},
        {"10.1.2.3", "10.1.2.3/32", nullptr, 0, false},
        {"default", "0.0.0.0/0", nullptr, 0, false},
        {"default via fe80::1", "::/0 via fe80::1", nullptr, 0, false},
        {"2001:db8:9::/48 via 2001:db8::9 src 2001:db8::3", "2001:db8:9::/48 via 2001:db8::9",
         "2001:db8::3/128", 0, false},
    };

    for (size_t i = 0; i < sizeof(routes) / sizeof(routes[0]); i++) {
        char quoted[128];
        char text[CONF_ROUTE_TEXT];
        struct conf conf;

        (void)snprintf(quoted, sizeof(quoted), "\"%s\"", routes[i].written);
        read_good(file_of("", quoted), &conf);
        assert_int_equal(conf.vips[0].route_count, 1);
        assert_string_equal(conf_route_text(&conf.routes[0], text), routes[i].shown);
        assert_int_equal(conf.routes[0].metric, routes[i].metric);
        assert_int_equal(conf.routes[0].onlink, routes[i].onlink);
        assert_int_equal(conf.routes[0].source.family != 0, routes[i].source != nullptr);
        if (routes[i].source != nullptr)
            assert_address(&conf.routes[0].source, routes[i].source);
    }
}

static void test_the_routes_of_a_source_lead_out_from_it(void **)
{
    struct conf conf;

    read_good(file_of("source = yes", "\"default\", \"2001:db8:9::/48 via fe80::9\""), &conf);
    assert_true(conf.vips[0].source);
    assert_address(&conf.routes[0].source, "192.168.4.3/32");
    assert_address(&conf.routes[1].source, "2001:db8::3/128");
}

static void test_a_route_that_cannot_be_is_refused_with_the_reason(void **)
{
    static const struct {
        const char *routes;
        const char *message;
    } refused[] = {
        {"\"\"", "\"\" has no destination network; "},
        {"\"via 192.168.4.9\"", "has no destination network; "},
        {"\"10.20.0.0/16 gw 192.168.4.9\"", "unknown route keyword \"gw\"; "},
        {"\"10.20.0.0/16 via\"", "missing value after \"via\"; "},
        {"\"10.20.0.0/16 via a.example\"", "\"a.example\" is not a host address, "},
        {"\"10.20.0.0/33\"", "33 is out of range; expected 0 to 32"},
        {"\"10.20.0.0/\"", "\"\" is not a whole number "},
        {"\"10.20.3.0/16\"", "10.20.3.0/16 has host bits set; the network is 10.20.0.0/16"},
        {"\"default metric 50 metric 50\"", "\"metric\" appears twice in the route"},
        {"\"default metric -1\"", "\"-1\" is not a whole number "},
        {"\"default dev a/b\"", "\"a/b\" is not an interface name; "},
        {"\"default table 100\"", "table is not supported; "},
        {"\"default src 192.168.4.1\"", "src 192.168.4.1 is not an address of vip \"v\"; "},
        {"\"10.20.0.0/16 via fe80::1\"", "the route mixes IPv4 and IPv6; write one route for each"},
        {"\"default onlink\"", "onlink requires a gateway; add via GATEWAY"},
        {"\"default\", \"0.0.0.0/0 via 192.168.4.9\"",
         "there are two routes to 0.0.0.0/0 with the same metric; "},
    };

    for (size_t i = 0; i < sizeof(refused) / sizeof(refused[0]); i++) {
        struct conf_error error;

        read_bad(file_of("", refused[i].routes), &error);
        if (strncmp(error.text, "f.conf:3: route: ", 17) != 0 ||
            strstr(error.text, refused[i].message) == nullptr)
            fail_msg("%s: %s", refused[i].routes, error.text);
    }
}

static void test_no_more_routes_than_there_is_room_for(void **)
{
    char routes[CONF_ROUTES_MAX * 16 + 32] = "";
    static char text[sizeof(routes) + 512];
    struct conf_error error;
    struct conf conf;

    for (int i = 0; i <= CONF_ROUTES_MAX; i++) {
        const size_t length = strlen(routes);

        (void)snprintf(text, sizeof(text), frame, "", routes);
        if (i == CONF_ROUTES_MAX)
            read_good(text, &conf);
        (void)snprintf(routes + length, sizeof(routes) - length, "%s10.20.%d.0/24",
                       i == 0 ? "" : ",", i);
    }
    assert_int_equal(conf.route_count, CONF_ROUTES_MAX);
    (void)snprintf(text, sizeof(text), frame, "", routes);
    read_bad(text, &error);
    assert_non_null(strstr(error.text, "the limit is 64 for all VIPs together"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_route_is_written_as_ip_route_and_keepalived_write_it),
        cmocka_unit_test(test_the_routes_of_a_source_lead_out_from_it),
        cmocka_unit_test(test_a_route_that_cannot_be_is_refused_with_the_reason),
        cmocka_unit_test(test_no_more_routes_than_there_is_room_for),
    };

    return cmocka_run_group_tests(tests, directory_enter, directory_leave);
}
