// SPDX-License-Identifier: MIT
/* The routes of a VIP in a real kernel: they come and go with it, and nobody else's do. */
#include "keeper_support.h"

#include "log/log.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

static void add_route(struct conf *conf, const char *network, uint8_t prefix, uint32_t metric)
{
    struct conf_route *route = &conf->routes[conf->route_count++];

    *route = (struct conf_route){
        .network = {.family = strchr(network, ':') ? AF_INET6 : AF_INET, .prefix = prefix},
        .metric = metric};
    assert_int_equal(inet_pton(route->network.family, network, route->network.bytes), 1);
    conf->vips[0].route_count = conf->route_count;
}

/* VIP "one" with a route of each family, not held. */
static struct fixture *with_routes(void **state)
{
    struct fixture *fixture = fixture_of(state);

    add_route(&fixture->keeper->conf, "203.0.113.0", 24, 0);
    add_route(&fixture->keeper->conf, "2001:db8:9::", 48, 7);
    return fixture;
}

/* Is there such a line among the routes? */
static bool is_there(const char *words)
{
    char command[160];

    (void)snprintf(command, sizeof(command),
                   "{ ip route; ip -6 route; } | grep -q '^%s.* proto 118 '", words);
    return system(command) == 0;
}

/* What the engine is told next of that route. */
static int32_t expect_error(const struct fixture *fixture, unsigned route)
{
    struct ipc_message message = {};

    while (message.type != IPC_ROUTE)
        assert_int_equal(ipc_receive_raw(fixture->engine, &message, sizeof(message)),
                         sizeof(message));
    assert_int_equal(message.address, route);
    return message.error;
}

static void test_the_routes_of_a_vip_come_and_go_with_it(void **state)
{
    struct fixture *fixture = with_routes(state);

    assert_int_equal(holding_add(fixture->keeper, 0, later()), 0);
    assert_true(is_there("203.0.113.0/24") && is_there("2001:db8:9::/48"));
    assert_int_equal(addresses_remove_vip(fixture->keeper, 0), 0);
    assert_false(is_there("203.0.113.0/24") || is_there("2001:db8:9::/48"));
}

static void test_a_route_of_another_program_is_neither_replaced_nor_removed(void **state)
{
    struct fixture *fixture = with_routes(state);

    assert_int_equal(system("ip route add 203.0.113.0/24 dev lo proto static"), 0);
    assert_int_equal(holding_add(fixture->keeper, 0, later()), 0);
    assert_false(is_there("203.0.113.0/24"));
    assert_true(is_there("2001:db8:9::/48"));
    assert_int_equal(addresses_remove_vip(fixture->keeper, 0), 0);
    assert_int_equal(addresses_remove_leftovers(fixture->keeper), 0);
    assert_int_equal(system("ip route show proto static | grep -q 203.0.113.0/24"), 0);
}

static void test_what_an_earlier_run_left_goes_and_what_it_did_not_add_stays(void **state)
{
    struct fixture *fixture = with_routes(state);

    assert_int_equal(system("ip route add 203.0.113.0/24 dev lo proto 118"), 0);
    assert_int_equal(system("ip -6 route add 2001:db8:9::/48 dev lo metric 7 proto 118"), 0);
    assert_int_equal(system("ip route add 192.0.2.0/24 dev lo proto 118"),
                     0); /* another daemon's */
    assert_int_equal(addresses_remove_leftovers(fixture->keeper), 0);
    assert_false(is_there("203.0.113.0/24") || is_there("2001:db8:9::/48"));
    assert_true(is_there("192.0.2.0/24"));
}

static void test_a_route_that_went_is_put_back_in_time(void **state)
{
    struct fixture *fixture = with_routes(state);

    assert_int_equal(routes_next_ns(fixture->keeper), UINT64_MAX);
    assert_int_equal(holding_add(fixture->keeper, 0, later()), 0);
    assert_int_equal(system("ip route del 203.0.113.0/24"), 0);
    assert_true(routes_next_ns(fixture->keeper) < later());
    fixture->keeper->routes.due_ns = 0;
    routes_step(fixture->keeper);
    assert_true(is_there("203.0.113.0/24"));
    assert_int_equal(addresses_remove_vip(fixture->keeper, 0), 0);
}

static void test_a_vip_that_is_not_here_misses_no_route(void **state)
{
    struct fixture *fixture = with_routes(state);

    assert_int_equal(system("ip route add 203.0.113.0/24 dev lo proto static"), 0);
    assert_int_equal(holding_add(fixture->keeper, 0, later()), 0);
    assert_int_equal(expect_error(fixture, 0), -EEXIST);
    assert_int_equal(addresses_remove_vip(fixture->keeper, 0), 0);
    assert_int_equal(expect_error(fixture, 0), 0);
}

static void test_the_engine_hears_which_route_is_missing_and_when_that_is_over(void **state)
{
    struct fixture *fixture = with_routes(state);

    assert_int_equal(system("ip -6 route add 2001:db8:9::/48 dev lo metric 7 proto static"), 0);
    forget_told(fixture);
    assert_int_equal(holding_add(fixture->keeper, 0, later()), 0);
    assert_int_equal(expect_error(fixture, 1), -EEXIST);
    routes_after_reload(fixture->keeper);
    assert_int_equal(expect_error(fixture, 1), -EEXIST);
    assert_int_equal(system("ip -6 route del 2001:db8:9::/48 proto static"), 0);
    fixture->keeper->routes.due_ns = 0;
    routes_step(fixture->keeper);
    assert_int_equal(expect_error(fixture, 1), 0);
    assert_int_equal(addresses_remove_vip(fixture->keeper, 0), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_NAMESPACE(test_the_routes_of_a_vip_come_and_go_with_it),
        IN_NAMESPACE(test_a_route_of_another_program_is_neither_replaced_nor_removed),
        IN_NAMESPACE(test_what_an_earlier_run_left_goes_and_what_it_did_not_add_stays),
        IN_NAMESPACE(test_a_route_that_went_is_put_back_in_time),
        IN_NAMESPACE(test_a_vip_that_is_not_here_misses_no_route),
        IN_NAMESPACE(test_the_engine_hears_which_route_is_missing_and_when_that_is_over),
    };

    log_open("test", LOG_LEVEL_ERROR);
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
