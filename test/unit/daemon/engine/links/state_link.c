// SPDX-License-Identifier: MIT
/* Orders to drain, with this test as the state process. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cmocka.h>

#include "links/state_link.h"
#include "log/log.h"

static const struct conf conf = {.vip_count = 2, .vips = {{.name = "web"}, {.name = "db"}}};

struct pair {
    uv_loop_t loop;
    struct state_link link;
    int fds[2];
};

static int set_up(void **state)
{
    static struct pair pair;

    log_open("test", LOG_LEVEL_ERROR);
    assert_int_equal(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, pair.fds), 0);
    assert_int_equal(uv_loop_init(&pair.loop), 0);
    pair.link = (struct state_link){.events_fd = -1, .drained_fd = pair.fds[0], .path = "state"};
    *state = &pair;
    return state_link_open(&pair.link, &pair.loop);
}

static int tear_down(void **state)
{
    struct pair *pair = *state;

    state_link_close(&pair->link);
    (void)uv_run(&pair->loop, UV_RUN_DEFAULT);
    (void)close(pair->fds[0]);
    (void)close(pair->fds[1]);
    return uv_loop_close(&pair->loop);
}

/* Returns the sequence of the only order that waits. */
static uint64_t expect_order(const struct pair *pair, const char *text)
{
    struct ipc_drained order;

    assert_int_equal(ipc_receive_raw(pair->fds[1], &order, sizeof order), sizeof order);
    assert_string_equal(order.text, text);
    assert_int_equal(ipc_receive_raw(pair->fds[1], &(char){}, 1), -EAGAIN);
    return order.sequence;
}

static void answer(struct pair *pair, uint64_t sequence, int error)
{
    const struct ipc_saved stored = {.type = IPC_STATE_SAVED,
                                     .request = IPC_STATE_DRAINED,
                                     .sequence = sequence,
                                     .error = error};

    assert_int_equal(ipc_send(pair->fds[1], &stored), 0);
    (void)uv_run(&pair->loop, UV_RUN_NOWAIT);
}

static void test_orders_that_a_newer_one_replaces_are_skipped(void **state)
{
    struct pair *pair = *state;
    uint64_t first;

    state_link_store_drained(&pair->link, &conf, false, 1);
    state_link_store_drained(&pair->link, &conf, false, 3);
    state_link_store_drained(&pair->link, &conf, true, 2);
    first = expect_order(pair, "web\n");
    answer(pair, first, 0);
    answer(pair, first, 0); /* of a process that has replaced a killed one */
    assert_true(pair->link.is_pending);
    answer(pair, expect_order(pair, "*\ndb\n"), -ENOSPC);
    assert_false(pair->link.is_pending);
    assert_int_equal(pair->link.error, ENOSPC);
}

static void test_a_disk_that_hangs_is_an_error_until_it_answers(void **state)
{
    struct pair *pair = *state;

    state_link_store_drained(&pair->link, &conf, true, 0);
    while (pair->link.is_pending)
        (void)uv_run(&pair->loop, UV_RUN_ONCE);
    assert_int_equal(pair->link.error, ETIMEDOUT);
    answer(pair, expect_order(pair, "*\n"), 0);
    assert_int_equal(pair->link.error, 0);
}

static void test_an_error_that_is_no_errno_is_not_passed_on(void **state)
{
    struct pair *pair = *state;

    state_link_store_drained(&pair->link, &conf, false, 0);
    answer(pair, expect_order(pair, ""), INT32_MIN);
    assert_int_equal(pair->link.error, EIO);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_orders_that_a_newer_one_replaces_are_skipped, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(test_a_disk_that_hangs_is_an_error_until_it_answers, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(test_an_error_that_is_no_errno_is_not_passed_on, set_up,
                                        tear_down),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
