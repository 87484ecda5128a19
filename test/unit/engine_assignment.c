// SPDX-License-Identifier: MIT
/* When a hook that moves addresses is called again. */
#include "engine/assignment.h"

#include "common/span.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define VIP       7U
#define ADDRESSES 9U
#define NEVER_S   100000U

/* Ends a call that way at time 0, and returns the seconds until the next one. */
static unsigned pause_after(struct assignment *assignment, enum ipc_hook_end end, uint32_t wait_s)
{
    unsigned seconds = 0;

    assignment_note(assignment, VIP, &(struct ipc_hook_result){.end = end, .wait_s = wait_s},
                    (struct mono){0});
    while (seconds < NEVER_S &&
           !assignment_take_due(assignment, ADDRESSES, (struct mono){seconds * NS_PER_S}))
        seconds++;
    return seconds;
}

static void test_an_ordinary_hook_is_not_called_again_however_it_ends(void **state)
{
    struct assignment assignment = {0};

    (void)state;
    assert_int_equal(pause_after(&assignment, IPC_HOOK_END_DONE, 0), NEVER_S);
    assert_int_equal(pause_after(&assignment, IPC_HOOK_END_FAILED, 0), NEVER_S);
    assert_false(assignment.failed);
}

static void test_a_failed_move_is_repeated_until_it_succeeds(void **state)
{
    static const unsigned pauses[] = {1, 2, 4, 8, 16, 32, 32, 32};
    struct assignment assignment = {0};

    (void)state;
    for (size_t i = 0; i < sizeof(pauses) / sizeof(pauses[0]); i++)
        assert_int_equal(pause_after(&assignment, IPC_HOOK_END_NOT_MOVED, 0), pauses[i]);
    assert_int_equal(pause_after(&assignment, IPC_HOOK_END_NOT_MOVED, 600), 600);
    assert_int_equal(pause_after(&assignment, IPC_HOOK_END_FAILED, 0), 32);
    assert_true(assignment.failed);
    assert_int_equal(pause_after(&assignment, IPC_HOOK_END_DONE, 0), NEVER_S);
    assert_false(assignment.failed);
}

static void test_a_move_is_confirmed_for_a_minute_and_again_after_a_change(void **state)
{
    static const unsigned pauses[] = {1, 2, 4, 8, 16, 32, NEVER_S};
    struct assignment assignment = {0};

    (void)state;
    for (size_t i = 0; i < sizeof(pauses) / sizeof(pauses[0]); i++)
        assert_int_equal(pause_after(&assignment, IPC_HOOK_END_MOVED, 0), pauses[i]);
    assert_false(assignment.failed);
    assert_true(assignment_take_due(&assignment, ADDRESSES + 1, (struct mono){0}));
    assert_false(assignment_take_due(&assignment, ADDRESSES + 1, (struct mono){0}));
}

static void test_a_call_whose_result_is_lost_is_repeated(void **state)
{
    struct assignment assignment = {0};

    (void)state;
    assert_int_equal(pause_after(&assignment, IPC_HOOK_END_NOT_MOVED, 0), 1);
    assert_false(assignment_take_due(&assignment, ADDRESSES, (struct mono){60 * NS_PER_S}));
    assert_true(assignment_take_due(&assignment, ADDRESSES, (struct mono){61 * NS_PER_S}));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_an_ordinary_hook_is_not_called_again_however_it_ends),
        cmocka_unit_test(test_a_failed_move_is_repeated_until_it_succeeds),
        cmocka_unit_test(test_a_move_is_confirmed_for_a_minute_and_again_after_a_change),
        cmocka_unit_test(test_a_call_whose_result_is_lost_is_repeated),
    };

    return cmocka_run_group_tests_name("engine_assignment", tests, NULL, NULL);
}
