// SPDX-License-Identifier: MIT
/* The order of messages, and their retries. */
#include "webhook/spool.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static struct spool spool;

/* The messages own memory, so that a sanitizer finds any that the spool does not free. */
static int set_up(void **)
{
    spool_clear(&spool);
    memset(&spool, 0, sizeof spool);
    for (int number = 1; number <= 3; number++) {
        const struct bulletin bulletin = {.wall_ms = number,
                                          .others = calloc(1, sizeof(struct fact))};

        spool_add(&spool, &bulletin, 0);
    }
    return 0;
}

/* Returns the seconds until the next attempt. */
static uint64_t settle(struct reply reply, uint64_t now_s)
{
    spool_settle(&spool, &reply, now_s * NS_PER_S);
    return spool_due_ns(&spool) / NS_PER_S - now_s;
}

static void test_only_2xx_is_delivered_and_the_pause_grows(void **)
{
    static const long codes[] = {0, 302, 308, 404, 429, 502};
    static const unsigned pauses[] = {1, 2, 4, 8, 10, 10};

    for (unsigned i = 0; i < 6; i++)
        assert_int_equal(settle((struct reply){.status = codes[i]}, 1 + i), pauses[i]);
    assert_int_equal(spool.count, 3);
    assert_int_equal(spool.failing_since_ns, NS_PER_S);
    (void)settle((struct reply){.status = 204}, 20);
    assert_int_equal(spool.entries[0].bulletin.wall_ms, 2);
    assert_int_equal(spool.failing_since_ns, 0);
}

static void test_retry_after_holds_for_later_messages_but_not_for_another_url(void **)
{
    assert_int_equal(settle((struct reply){.status = 429, .retry_after_s = UINT64_MAX}, 1), 60);
    assert_int_equal(settle((struct reply){.status = 429, .retry_after_s = 30}, 1), 30);
    spool_add(&spool, &(struct bulletin){}, 2 * NS_PER_S);
    assert_int_equal(spool_due_ns(&spool), 31 * NS_PER_S);
    spool_change_receiver(&spool);
    assert_int_equal(spool_due_ns(&spool), 0);
}

static void test_a_rejected_message_does_not_block_the_next(void **)
{
    (void)settle((struct reply){.status = 400}, 1);
    assert_int_equal(spool.entries[0].bulletin.wall_ms, 2);
}

static void test_all_but_the_newest_message_expire(void **)
{
    assert_int_equal(settle((struct reply){.status = 502}, 900), 300);
    assert_int_equal(spool.dropped, 2);
    assert_int_equal(spool.entries[0].bulletin.wall_ms, 3);
}

static void test_a_full_spool_keeps_the_first_and_the_newest(void **)
{
    for (int number = 4; number <= 100; number++)
        spool_add(&spool, &(struct bulletin){.wall_ms = number}, 0);
    assert_int_equal(spool.dropped, 100 - SPOOL_MAX);
    assert_int_equal(spool.entries[0].bulletin.wall_ms, 1);
    assert_int_equal(spool.entries[SPOOL_MAX - 1].bulletin.wall_ms, 100);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(test_only_2xx_is_delivered_and_the_pause_grows, set_up),
        cmocka_unit_test_setup(test_retry_after_holds_for_later_messages_but_not_for_another_url,
                               set_up),
        cmocka_unit_test_setup(test_a_rejected_message_does_not_block_the_next, set_up),
        cmocka_unit_test_setup(test_all_but_the_newest_message_expire, set_up),
        cmocka_unit_test_setup(test_a_full_spool_keeps_the_first_and_the_newest, set_up),
    };

    return cmocka_run_group_tests_name("webhook_spool", tests, nullptr, nullptr);
}
