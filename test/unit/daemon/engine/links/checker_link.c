// SPDX-License-Identifier: MIT
/* A timer that was never armed reads as expired, so these tests need not wait. */
#include "links/checker_link.h"

#include "ipc/alive.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

struct bench {
    struct checker_link link;
    struct mono now;
};

static int set_up(void **state)
{
    struct bench *bench = calloc(1, sizeof *bench);

    *state = bench;
    if (bench == nullptr)
        return -1;
    bench->link.alive_fd = ipc_alive_open();
    return bench->link.alive_fd < 0 ? -1 : 0;
}

static int tear_down(void **state)
{
    struct bench *bench = *state;

    (void)close(bench->link.alive_fd);
    free(bench);
    return 0;
}

/* Looks at the timer once a second, and returns whether the checker then counts as stalled. */
static bool is_stalled_after(struct bench *bench, unsigned looks, unsigned pause_s)
{
    for (unsigned i = 0; i < looks; i++) {
        bench->now = mono_add(bench->now, NS_PER_S);
        checker_link_watch(&bench->link, bench->now, pause_s);
    }
    return bench->link.is_stalled;
}

static void test_a_checker_has_stalled_once_the_parent_should_have_replaced_it(void **state)
{
    struct bench *bench = *state;

    assert_false(is_stalled_after(bench, IPC_ALIVE_FROZEN_CHECKS + 1, 0));
    assert_true(is_stalled_after(bench, 1, 0));
    ipc_alive_reset(bench->link.alive_fd, 2 * IPC_ALIVE_S);
    assert_false(is_stalled_after(bench, 1, 0));
    assert_false(is_stalled_after(bench, 100, 0));
}

static void test_a_new_checker_that_never_runs_does_not_end_the_stall(void **state)
{
    struct bench *bench = *state;

    assert_true(is_stalled_after(bench, IPC_ALIVE_FROZEN_CHECKS + 2, 0));
    ipc_alive_reset(bench->link.alive_fd, IPC_ALIVE_IDLE_S); /* the parent's fork */
    assert_true(is_stalled_after(bench, 1, 0));
    ipc_alive_reset(bench->link.alive_fd, 2 * IPC_ALIVE_S); /* what is left of that time */
    assert_true(is_stalled_after(bench, IPC_ALIVE_IDLE_S, 0));
    assert_false(is_stalled_after(bench, 1, 0)); /* by now the checker must have reset it */
}

static void test_a_tolerated_pause_is_added(void **state)
{
    assert_false(is_stalled_after(*state, IPC_ALIVE_FROZEN_CHECKS + 1 + 5, 5));
    assert_true(is_stalled_after(*state, 1, 5));
}

static void test_a_suspended_machine_is_no_stall_of_the_checker(void **state)
{
    struct bench *bench = *state;

    assert_false(is_stalled_after(bench, 1, 0));
    bench->now = mono_add(bench->now, 3600 * NS_PER_S);
    assert_false(is_stalled_after(bench, 2, 0));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(
            test_a_checker_has_stalled_once_the_parent_should_have_replaced_it, set_up, tear_down),
        cmocka_unit_test_setup_teardown(test_a_new_checker_that_never_runs_does_not_end_the_stall,
                                        set_up, tear_down),
        cmocka_unit_test_setup_teardown(test_a_tolerated_pause_is_added, set_up, tear_down),
        cmocka_unit_test_setup_teardown(test_a_suspended_machine_is_no_stall_of_the_checker, set_up,
                                        tear_down),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
