// SPDX-License-Identifier: MIT
/* The epoll set of loop_wait_exactly() must follow the sources from one iteration to the next. */
#include "ipc/loop.h"

#include "common/clock.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <cmocka.h>

#define SHORT_NS (20 * NS_PER_MS)
#define LONG_NS  (30 * NS_PER_S)

/* Returns the events of `fd`, or -1 if the wait has lasted until its deadline. */
static int wait_for(struct loop_waiter *waiter, int fd, short events, uint64_t timeout_ns)
{
    struct loop loop;

    loop_begin(&loop, clock_now_ns());
    loop_watch(&loop, fd, events);
    loop_wake_at(&loop, loop.now_ns + timeout_ns);
    assert_int_equal(loop_wait_exactly(&loop, waiter), 0);
    return clock_now_ns() >= loop.wake_ns ? -1 : loop_events(&loop, fd);
}

static void close_all(const struct loop_waiter *waiter, int fd)
{
    (void)close(waiter->epoll_fd);
    (void)close(waiter->timer_fd);
    (void)close(fd);
}

static void test_a_source_wakes_the_loop_only_while_it_is_watched_for_that_event(void **)
{
    struct loop_waiter waiter;
    const int fd = eventfd(0, 0);

    assert_int_equal(loop_waiter_open(&waiter), 0);
    assert_int_equal(wait_for(&waiter, fd, POLLOUT, LONG_NS), POLLOUT);
    assert_int_equal(wait_for(&waiter, fd, POLLIN, SHORT_NS), -1);
    assert_int_equal(eventfd_write(fd, 1), 0);
    assert_int_equal(wait_for(&waiter, fd, POLLIN, LONG_NS), POLLIN);
    assert_int_equal(wait_for(&waiter, -1, POLLIN, SHORT_NS), -1);
    assert_int_equal(wait_for(&waiter, fd, POLLIN, LONG_NS), POLLIN);
    close_all(&waiter, fd);
}

static void test_a_new_source_with_the_number_of_a_closed_one_wakes_the_loop(void **)
{
    struct loop_waiter waiter;
    const int fd = eventfd(0, 0);

    assert_int_equal(loop_waiter_open(&waiter), 0);
    assert_int_equal(wait_for(&waiter, fd, POLLIN, SHORT_NS), -1);
    (void)close(fd);
    assert_int_equal(eventfd(1, 0), fd);
    assert_int_equal(wait_for(&waiter, fd, POLLIN, LONG_NS), POLLIN);
    close_all(&waiter, fd);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_source_wakes_the_loop_only_while_it_is_watched_for_that_event),
        cmocka_unit_test(test_a_new_source_with_the_number_of_a_closed_one_wakes_the_loop),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
