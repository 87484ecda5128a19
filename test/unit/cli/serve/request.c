// SPDX-License-Identifier: MIT
#include "serve/request.h"
#include "serve/listen.h"

#include <arpa/inet.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

static const struct request_names names = {.count = 2, .names = {"swarm-1", "swarm-1.example.net"}};

static void test_a_host_is_named_by_an_address_or_by_its_own_names(void **)
{
    static const char *const ours[] = {
        "127.0.0.1",    "127.0.0.1:9712", "192.168.4.1:80",      "[::1]",
        "[::1]:9712",   "localhost",      "LocalHost:9712",      "swarm-1",
        "swarm-1:9712", "SWARM-1",        "swarm-1.example.net", "swarm-1.example.net:9712",
    };
    static const char *const foreign[] = {
        "",
        "evil.example",
        "evil.example:9712",
        "swarm-1.evil.example",
        "swarm-2",
        "localhost.evil.example",
        "127.0.0.1.evil.example",
        "127.0.0.1:x",
        "[::1",
        "[::1]x",
        "[]",
        "[swarm-1]",
        "127.0.0.1 ",
        "127.1",
        ":9712",
        "localhost:9712:1",
    };

    for (size_t i = 0; i < sizeof(ours) / sizeof(ours[0]); i++)
        if (!request_host_is_allowed(ours[i], &names))
            fail_msg("'%s' is this host", ours[i]);
    for (size_t i = 0; i < sizeof(foreign) / sizeof(foreign[0]); i++)
        if (request_host_is_allowed(foreign[i], &names))
            fail_msg("'%s' is another host", foreign[i]);
    assert_true(request_host_is_allowed(nullptr, &names));
}

static void test_this_host_knows_its_own_name(void **)
{
    struct request_names own = {.count = 0};
    char host[256] = "";

    request_names_find(&own);
    assert_int_equal(gethostname(host, sizeof(host) - 1), 0);
    assert_true(own.count > 0);
    assert_true(request_host_is_allowed(host, &own));
    assert_false(request_host_is_allowed("vip.example.org", &own));
    own.count = 0;
    assert_true(request_names_allow(&own, ",vip.example.org,,other"));
    assert_true(request_host_is_allowed("VIP.example.org:9712", &own));
    assert_true(request_host_is_allowed("other", &own));
    assert_false(request_names_allow(&own, "*.example.org"));
    assert_false(request_names_allow(&own, "vip:9712"));
}

static void test_only_pages_from_here_may_ask(void **)
{
    assert_true(request_is_same_origin(nullptr, "localhost:9712"));
    assert_true(request_is_same_origin("http://localhost:9712", "localhost:9712"));
    assert_true(request_is_same_origin("https://Localhost:9712", "localhost:9712"));
    assert_false(request_is_same_origin("http://localhost:80", "localhost:9712"));
    assert_false(request_is_same_origin("http://evil.example", "localhost:9712"));
    assert_false(request_is_same_origin("null", "localhost:9712"));
    assert_false(request_is_same_origin("http://localhost:9712", nullptr));
}

static void test_a_collector_gets_the_format_that_it_prefers(void **)
{
    static const struct {
        const char *accept;
        enum metrics_format format;
    } cases[] = {
        {nullptr, METRICS_PROMETHEUS},
        {"", METRICS_PROMETHEUS},
        {"*/*", METRICS_PROMETHEUS},
        {"text/html,application/xhtml+xml,*/*;q=0.8", METRICS_PROMETHEUS},
        {"application/openmetrics-text", METRICS_OPENMETRICS},
        {"application/openmetrics-text;version=1.0.0,application/openmetrics-text;version=0.0.1;"
         "q=0.75,text/plain;version=0.0.4;q=0.5,*/*;q=0.1",
         METRICS_OPENMETRICS},
        {"text/plain;version=0.0.4;q=0.6, application/openmetrics-text;version=1.0.0;q=0.5",
         METRICS_PROMETHEUS},
        {"text/plain, application/openmetrics-text;q=0", METRICS_PROMETHEUS},
        {",,, ;q=,application/openmetrics-text;q=", METRICS_PROMETHEUS},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        if (request_format(cases[i].accept) != cases[i].format)
            fail_msg("'%s' gets another format", cases[i].accept);
}

static void assert_listens(const char *text, int family, const char *address, uint16_t port)
{
    union endpoint endpoint;
    char host[INET6_ADDRSTRLEN];

    if (!listen_parse(text, &endpoint))
        fail_msg("'%s' is refused", text);
    assert_int_equal(endpoint.any.sa_family, family);
    if (family == AF_INET) {
        assert_non_null(inet_ntop(family, &endpoint.v4.sin_addr, host, sizeof(host)));
        assert_int_equal(ntohs(endpoint.v4.sin_port), port);
    } else {
        assert_non_null(inet_ntop(family, &endpoint.v6.sin6_addr, host, sizeof(host)));
        assert_int_equal(ntohs(endpoint.v6.sin6_port), port);
    }
    assert_string_equal(host, address);
}

static void test_where_to_listen_is_an_address_and_perhaps_a_port(void **)
{
    static const char *const mistakes[] = {
        "",
        "9712",
        "web:9712",
        "127.0.0.1:",
        "127.0.0.1:65536",
        "127.0.0.1:-1",
        "[::1",
        "[::1]9712",
        "127.0.0.1:9 ",
        "127.0.0.1:1x",
        "[127.0.0.1]x",
        "::1]:9",
        "1.2.3",
        "http://127.0.0.1:9712/",
    };
    union endpoint endpoint;

    assert_listens("127.0.0.1:9712", AF_INET, "127.0.0.1", 9712);
    assert_listens("0.0.0.0:0", AF_INET, "0.0.0.0", 0);
    assert_listens("localhost:80", AF_INET, "127.0.0.1", 80);
    assert_listens("192.168.4.1", AF_INET, "192.168.4.1", LISTEN_PORT_DEFAULT);
    assert_listens("[::1]:80", AF_INET6, "::1", 80);
    assert_listens("[::]", AF_INET6, "::", LISTEN_PORT_DEFAULT);
    assert_listens("fd00::1", AF_INET6, "fd00::1", LISTEN_PORT_DEFAULT);
    for (size_t i = 0; i < sizeof(mistakes) / sizeof(mistakes[0]); i++)
        if (listen_parse(mistakes[i], &endpoint))
            fail_msg("'%s' is taken", mistakes[i]);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_host_is_named_by_an_address_or_by_its_own_names),
        cmocka_unit_test(test_this_host_knows_its_own_name),
        cmocka_unit_test(test_only_pages_from_here_may_ask),
        cmocka_unit_test(test_a_collector_gets_the_format_that_it_prefers),
        cmocka_unit_test(test_where_to_listen_is_an_address_and_perhaps_a_port),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
