// SPDX-License-Identifier: MIT
/* The engine's link to the connections process, whose part the test plays. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include <cmocka.h>

#include <errno.h>
#include <sys/socket.h>
#include <unistd.h>

#include "ipc/checker.h"
#include "links/connections_link.h"

#define VIP        2
#define NOW        ((struct mono){NS_PER_S})
#define RELEASE_BY ((struct mono){2 * NS_PER_S})

struct pair {
    uv_loop_t loop;
    struct connections_link link;
    int process;
    unsigned reports;
    unsigned parcels;
    unsigned invalid;
    struct event last;
};

static void on_report(void *arg, struct event *event)
{
    struct pair *pair = arg;

    pair->reports++;
    pair->last = *event;
}

static void on_parcel(void *arg, const struct ipc_preserve_parcel *parcel)
{
    struct pair *pair = arg;

    assert_int_equal(parcel->bytes[0], 7);
    pair->parcels++;
}

static void on_invalid(void *arg)
{
    struct pair *pair = arg;

    pair->invalid++;
}

static int set_up(void **state)
{
    struct pair *pair = calloc(1, sizeof *pair);
    const struct connections_link_handlers handlers = {on_report, on_parcel, nullptr, on_invalid,
                                                       pair};
    int fds[2];

    assert_non_null(pair);
    assert_int_equal(socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK, 0, fds), 0);
    pair->process = fds[1];
    assert_int_equal(uv_loop_init(&pair->loop), 0);
    *state = pair;
    return connections_link_open(&pair->link, &pair->loop, fds[0], &handlers);
}

static int tear_down(void **state)
{
    struct pair *pair = *state;

    channel_close(&pair->link.channel);
    (void)uv_run(&pair->loop, UV_RUN_DEFAULT);
    assert_int_equal(uv_loop_close(&pair->loop), 0);
    (void)close(pair->link.channel.fd);
    (void)close(pair->process);
    free(pair);
    return 0;
}

static void order(struct pair *pair, struct preserve_order wanted)
{
    wanted.vip = VIP;
    connections_link_order(&pair->link, &wanted, (struct connections_link_vip){77, "eth0"}, NOW);
}

/* A planned move, whose removal then waits. */
static void release(struct pair *pair)
{
    order(pair, (struct preserve_order){.serves = true, .release_by = RELEASE_BY});
    assert_true(connections_link_defers_removal(&pair->link, VIP));
    assert_int_equal(connections_link_due(&pair->link, NOW), 0);
}

/* Reads all that the engine has sent, and returns the last order. */
static struct ipc_preserve_order newest_order(const struct pair *pair)
{
    union ipc_preserve_message message;
    struct ipc_preserve_order ret = {};
    long length;

    while ((length = ipc_receive_raw(pair->process, &message, sizeof message)) > 0) {
        assert_true(ipc_is_valid(IPC_ENGINE_TO_CONNS, &message, (size_t)length));
        ret = message.order;
    }
    return ret;
}

static void say(struct pair *pair, const void *bytes, size_t length)
{
    assert_int_equal(send(pair->process, bytes, length, MSG_NOSIGNAL), length);
    (void)uv_run(&pair->loop, UV_RUN_NOWAIT);
}

static void report(struct pair *pair, struct ipc_preserve_report state)
{
    state.type = IPC_PRESERVE_REPORT;
    state.vip = VIP;
    say(pair, &state, sizeof state);
}

static void test_a_removal_waits_until_the_process_is_prepared(void **state)
{
    struct pair *pair = *state;

    release(pair);
    const uint32_t sequence = newest_order(pair).sequence;
    report(pair, (struct ipc_preserve_report){.sequence = sequence, .is_preparing = 1});
    assert_int_equal(connections_link_due(&pair->link, NOW), 0);
    report(pair, (struct ipc_preserve_report){.sequence = sequence, .serves = 1, .count = 9});
    assert_int_equal(pair->last.preserved.count, 9);
    assert_int_equal(connections_link_due(&pair->link, NOW), 1U << VIP);
    assert_int_equal(connections_link_due(&pair->link, NOW), 0);
}

static void test_a_removal_waits_no_longer_than_its_deadline(void **state)
{
    struct pair *pair = *state;

    release(pair);
    order(pair, (struct preserve_order){.serves = true, .others = 2});
    assert_int_equal(connections_link_deadline(&pair->link).ns, RELEASE_BY.ns);
    assert_int_equal(connections_link_due(&pair->link, RELEASE_BY), 1U << VIP);
    assert_int_equal(connections_link_deadline(&pair->link).ns, MONO_NEVER.ns);
    assert_false(connections_link_defers_removal(&pair->link, VIP));
}

static void test_a_removal_stops_waiting_when_nothing_is_served(void **state)
{
    struct pair *pair = *state;

    release(pair);
    order(pair, (struct preserve_order){.serves = false});
    assert_int_equal(connections_link_due(&pair->link, NOW), 1U << VIP);
}

static void test_an_addition_cancels_a_removal_that_waits(void **state)
{
    struct pair *pair = *state;

    release(pair);
    connections_link_cancel(&pair->link, VIP);
    assert_int_equal(connections_link_due(&pair->link, RELEASE_BY), 0);
}

static void test_a_report_on_an_older_order_is_ignored(void **state)
{
    struct pair *pair = *state;

    report(pair, (struct ipc_preserve_report){.sequence = 0});
    order(pair, (struct preserve_order){.holds = true});
    const uint32_t older = newest_order(pair).sequence;
    release(pair);
    report(pair, (struct ipc_preserve_report){.sequence = older});
    assert_int_equal(pair->reports, 0);
    assert_int_equal(connections_link_due(&pair->link, NOW), 0);
}

static void test_a_lost_process_delays_nothing_and_fails_every_order(void **state)
{
    struct pair *pair = *state;

    release(pair);
    assert_int_equal(shutdown(pair->process, SHUT_RDWR), 0);
    (void)uv_run(&pair->loop, UV_RUN_NOWAIT);
    assert_int_equal(connections_link_due(&pair->link, NOW), 1U << VIP);
    assert_int_equal(pair->last.preserved.error, ESRCH);
    order(pair, (struct preserve_order){.serves = true, .is_last = true, .release_by = RELEASE_BY});
    assert_false(connections_link_defers_removal(&pair->link, VIP));
    assert_int_equal(connections_link_due(&pair->link, NOW), 0);
    assert_int_equal(pair->reports, 2);
    assert_false(connections_link_is_busy(&pair->link, NOW));
}

static void test_a_process_that_sends_nonsense_is_lost(void **state)
{
    struct pair *pair = *state;

    release(pair);
    report(pair, (struct ipc_preserve_report){.serves = 2});
    assert_int_equal(pair->invalid, 1);
    assert_int_equal(connections_link_due(&pair->link, NOW), 1U << VIP);
    assert_int_equal(pair->last.preserved.error, ESRCH);
}

static void test_a_stop_waits_for_the_handover_but_not_for_ever(void **state)
{
    struct pair *pair = *state;

    order(pair, (struct preserve_order){.serves = true, .is_last = true});
    const uint32_t sequence = newest_order(pair).sequence;
    report(pair, (struct ipc_preserve_report){.sequence = sequence, .is_busy = 1});
    assert_true(connections_link_is_busy(&pair->link, NOW));
    assert_false(connections_link_is_busy(&pair->link, mono_add(NOW, 10 * NS_PER_S)));
    report(pair, (struct ipc_preserve_report){.sequence = sequence});
    assert_false(connections_link_is_busy(&pair->link, NOW));
}

static void test_a_slow_process_gets_the_newest_order(void **state)
{
    struct pair *pair = *state;

    while (pair->link.unsent == 0) {
        order(pair, (struct preserve_order){.move = 1});
    }
    order(pair, (struct preserve_order){.move = 2});
    assert_int_equal(newest_order(pair).move, 1);
    (void)uv_run(&pair->loop, UV_RUN_NOWAIT);
    assert_int_equal(newest_order(pair).move, 2);
}

static void test_an_order_is_repeated_for_another_interface(void **state)
{
    struct pair *pair = *state;

    connections_link_set_interface(&pair->link, VIP, "eth1");
    assert_int_equal(newest_order(pair).type, 0);
    order(pair, (struct preserve_order){.holds = true});
    assert_string_equal(newest_order(pair).interface, "eth0");
    connections_link_set_interface(&pair->link, VIP, "eth0");
    assert_int_equal(newest_order(pair).type, 0);
    connections_link_set_interface(&pair->link, VIP, "eth1");
    assert_string_equal(newest_order(pair).interface, "eth1");
}

static void test_parcels_travel_both_ways(void **state)
{
    const struct ipc_preserve_parcel parcel = {
        .type = IPC_PRESERVE_PARCEL, .length = 1, .bytes = {7}};
    struct pair *pair = *state;
    struct ipc_preserve_parcel got;

    connections_link_parcel(&pair->link, &parcel);
    const long length = ipc_receive_raw(pair->process, &got, sizeof got);
    assert_int_equal(length, ipc_length(&parcel));
    say(pair, &got, (size_t)length);
    assert_int_equal(pair->parcels, 1);
}

#define LINK_TEST(test) cmocka_unit_test_setup_teardown(test, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        LINK_TEST(test_a_removal_waits_until_the_process_is_prepared),
        LINK_TEST(test_a_removal_waits_no_longer_than_its_deadline),
        LINK_TEST(test_a_removal_stops_waiting_when_nothing_is_served),
        LINK_TEST(test_an_addition_cancels_a_removal_that_waits),
        LINK_TEST(test_a_report_on_an_older_order_is_ignored),
        LINK_TEST(test_a_lost_process_delays_nothing_and_fails_every_order),
        LINK_TEST(test_a_process_that_sends_nonsense_is_lost),
        LINK_TEST(test_a_stop_waits_for_the_handover_but_not_for_ever),
        LINK_TEST(test_a_slow_process_gets_the_newest_order),
        LINK_TEST(test_an_order_is_repeated_for_another_interface),
        LINK_TEST(test_parcels_travel_both_ways),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
