// SPDX-License-Identifier: MIT
/* The typed channel and its libuv adapter, over a socketpair. */
#include "ipc/channel_uv.h"
#include "ipc/checker.h"
#include "ipc/parent.h"

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cmocka.h>

static const struct ipc_stops stops = {.type = IPC_CHECKER_STOPS};

struct pair {
    int ends[2];
    struct ipc_stops inbox;
    unsigned messages;
    int error;
};

static int set_up(void **state)
{
    static struct pair pair;

    pair = (struct pair){.messages = 0};
    *state = &pair;
    return socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair.ends);
}

static int tear_down(void **state)
{
    const struct pair *pair = *state;

    (void)close(pair->ends[1]);
    return close(pair->ends[0]);
}

static void test_a_message_is_valid_only_in_its_direction_and_at_its_length(void **)
{
    for (unsigned bit = 1; bit <= IPC_GATEWAY; bit <<= 1)
        for (size_t length = 0; length <= sizeof(stops) + 1; length++)
            assert_int_equal(ipc_is_valid((enum ipc_direction)bit, &stops, length),
                             bit == IPC_CHECKER_TO_KEEPER && length == sizeof(stops));
}

static void test_a_message_without_a_type_is_not_sent(void **state)
{
    const struct pair *pair = *state;

    assert_int_equal(ipc_send(pair->ends[1], &(struct ipc_stops){.serial = 1}), -EINVAL);
}

static void test_a_message_that_exceeds_the_buffer_is_invalid(void **state)
{
    struct pair *pair = *state;

    assert_int_equal(ipc_send(pair->ends[1], &(struct ipc_held){.type = IPC_CHECKER_HELD}), 0);
    assert_int_equal(
        ipc_receive(pair->ends[0], IPC_KEEPER_TO_CHECKER, &pair->inbox, sizeof(pair->inbox)),
        -EBADMSG);
}

static void test_keys_arrive_whole_or_the_message_is_invalid(void **state)
{
    const struct pair *pair = *state;
    struct ipc_order order = {.type = IPC_PARENT_KEYS};
    char sent[] = "abcdefgh";
    char got[sizeof(sent) - 1] = {};

    for (size_t length = 0; length <= sizeof(sent); length++) {
        assert_int_equal(
            ipc_send_with(pair->ends[1], &order, (struct ipc_attachment){.keys = {sent, length}}),
            0);
        assert_int_equal(ipc_receive_with(pair->ends[0], IPC_AT_STARTUP,
                                          (struct iovec){&order, sizeof(order)},
                                          (struct ipc_attachment){.keys = {got, sizeof(got)}}),
                         length == sizeof(got) ? IPC_PARENT_KEYS : -EBADMSG);
    }
    assert_memory_equal(got, sent, sizeof(got));
}

static bool on_message(void *arg)
{
    ((struct pair *)arg)->messages++;
    return true;
}

static void on_end(void *arg, int error)
{
    ((struct pair *)arg)->error = error;
}

/* A peer that exits with unread messages causes a socket error, on which libuv stops polling. */
static void test_all_messages_and_the_end_are_read_after_a_socket_error(void **state)
{
    struct pair *pair = *state;
    struct channel channel = {.fd = pair->ends[0],
                              .direction = IPC_CHECKER_TO_KEEPER,
                              .batch = 1,
                              .inbox = {&pair->inbox, sizeof(pair->inbox)},
                              .on_message = on_message,
                              .on_end = on_end,
                              .arg = pair};
    uv_loop_t loop;

    assert_int_equal(uv_loop_init(&loop), 0);
    assert_int_equal(channel_open(&channel, &loop), 0);
    assert_int_equal(channel_send(&channel, &stops), 0);
    for (unsigned i = 0; i < 3; i++)
        assert_int_equal(ipc_send(pair->ends[1], &stops), 0);
    (void)close(pair->ends[1]);
    pair->ends[1] = -1;
    (void)uv_run(&loop, UV_RUN_DEFAULT);
    assert_int_equal(pair->messages, 3);
    assert_int_equal(pair->error, -EPIPE);
    channel_close(&channel);
    (void)uv_run(&loop, UV_RUN_DEFAULT);
    assert_int_equal(uv_loop_close(&loop), 0);
}

#define PAIR_TEST(test) cmocka_unit_test_setup_teardown(test, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_message_is_valid_only_in_its_direction_and_at_its_length),
        PAIR_TEST(test_a_message_without_a_type_is_not_sent),
        PAIR_TEST(test_a_message_that_exceeds_the_buffer_is_invalid),
        PAIR_TEST(test_keys_arrive_whole_or_the_message_is_invalid),
        PAIR_TEST(test_all_messages_and_the_end_are_read_after_a_socket_error),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
