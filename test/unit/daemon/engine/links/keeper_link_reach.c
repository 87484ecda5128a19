// SPDX-License-Identifier: MIT
/* The keeper's results of a link test, as events for the core. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "links/keeper_link.h"

static bool convert(struct ipc_message message, struct event *ret)
{
    static const struct keeper_link link;

    return keeper_link_to_event(&link, &message, ret);
}

static void test_an_echo_reply_names_its_peer(void **)
{
    struct event event;

    assert_true(convert((struct ipc_message){.type = IPC_ECHOED, .vip = 2, .peer = 77}, &event));
    assert_int_equal(event.type, EVENT_REACH);
    assert_int_equal(event.reach.vip, 2);
    assert_int_equal(event.reach.peer, 77);
}

/* The core would take it for a survey that found nothing. */
static void test_an_echo_reply_without_a_peer_is_dropped(void **)
{
    struct event event;

    assert_false(convert((struct ipc_message){.type = IPC_ECHOED, .peer = ID_NONE}, &event));
}

static void test_a_survey_names_a_host_and_no_peer(void **)
{
    const struct ipc_message message = {.type = IPC_SURVEYED,
                                        .surveyed = IPC_SURVEYED_NAMED,
                                        .reason = REACH_HOST,
                                        .neighbour = 0x0a000001};
    struct event event;

    assert_true(convert(message, &event));
    assert_int_equal(event.type, EVENT_REACH);
    assert_int_equal(event.reach.peer, ID_NONE);
    assert_int_equal(event.reach.level, REACH_HOST);
    assert_int_equal(event.reach.neighbour, 0x0a000001);
    assert_true(event.reach.has_named);
    assert_false(event.reach.has_neighbours);
    assert_true(convert(
        (struct ipc_message){.type = IPC_SURVEYED, .surveyed = IPC_SURVEYED_NEIGHBOURS}, &event));
    assert_true(event.reach.has_neighbours && !event.reach.has_named);
}

static void test_a_mac_comes_with_the_link_that_heartbeats_bypass(void **)
{
    struct event event;

    assert_true(convert((struct ipc_message){.type = IPC_MAC, .bypassed_link = 7}, &event));
    assert_int_equal(event.frame.bypassed_link, 7);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_an_echo_reply_names_its_peer),
        cmocka_unit_test(test_an_echo_reply_without_a_peer_is_dropped),
        cmocka_unit_test(test_a_survey_names_a_host_and_no_peer),
        cmocka_unit_test(test_a_mac_comes_with_the_link_that_heartbeats_bypass),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
