// SPDX-License-Identifier: MIT
/* Which replies of a slow keeper count. */
#include "keeper_pair.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include <errno.h>

#define VIP 1

static void send_reply(const struct pair *pair, struct ipc_message request, int error)
{
    const struct ipc_message reply = {.type = request.type == IPC_ADD ? IPC_ADDED : IPC_REMOVED,
                                      .vip = request.vip,
                                      .error = error,
                                      .sequence = request.sequence};

    assert_int_equal(ipc_send(pair->keeper, &reply), 0);
}

/* Replies to the oldest request. Returns true if that makes an event for the core. */
static bool reply_counts(struct pair *pair, int error)
{
    struct event event;

    send_reply(pair, read_message(pair), error);
    keeper_link_read_all(&pair->link);
    return keeper_link_to_event(&pair->link, &pair->last, &event);
}

static void test_the_first_reply_confirms_a_repeated_removal(void **)
{
    struct pair pair;

    open_pair(&pair);
    keeper_link_remove(&pair.link, VIP);
    keeper_link_remove(&pair.link, VIP);
    assert_true(reply_counts(&pair, 0));
    close_pair(&pair);
}

static void test_a_removal_after_an_addition_needs_its_own_reply(void **)
{
    struct pair pair;

    open_pair(&pair);
    keeper_link_remove(&pair.link, VIP);
    keeper_link_add(&pair.link, VIP, (struct mono){300});
    keeper_link_remove(&pair.link, VIP);
    assert_false(reply_counts(&pair, 0));
    assert_false(reply_counts(&pair, 0));
    assert_true(reply_counts(&pair, 0));
    close_pair(&pair);
}

static void test_a_retry_after_a_failure_needs_its_own_reply(void **)
{
    struct pair pair;

    open_pair(&pair);
    keeper_link_remove(&pair.link, VIP);
    keeper_link_remove(&pair.link, VIP);
    assert_true(reply_counts(&pair, -EBUSY));
    keeper_link_remove(&pair.link, VIP);
    assert_false(reply_counts(&pair, -EBUSY));
    assert_true(reply_counts(&pair, 0));
    close_pair(&pair);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_first_reply_confirms_a_repeated_removal),
        cmocka_unit_test(test_a_removal_after_an_addition_needs_its_own_reply),
        cmocka_unit_test(test_a_retry_after_a_failure_needs_its_own_reply),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
