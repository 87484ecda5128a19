// SPDX-License-Identifier: MIT
/* When a hook that moves addresses is called again, and what its results mean. */
#include "hooks/assignment.h"

#include "common/span.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define NEVER_S 100000U
#define HOUR_S  3600U

static const struct assignment_subject web = {.vip = 7, .addresses = 9, .hook = 5};

static const struct ipc_hook_result done = {.end = IPC_HOOK_END_DONE};
static const struct ipc_hook_result crashed = {.end = IPC_HOOK_END_FAILED};
static const struct ipc_hook_result moved = {.end = IPC_HOOK_END_MOVED,
                                             .found = IPC_HOOK_FOUND_HERE};
static const struct ipc_hook_result moved_blindly = {.end = IPC_HOOK_END_MOVED};
static const struct ipc_hook_result refused = {.end = IPC_HOOK_END_NOT_MOVED};
static const struct ipc_hook_result taken_back = {.end = IPC_HOOK_END_MOVED,
                                                  .found = IPC_HOOK_FOUND_ELSEWHERE};
static const struct ipc_hook_result misplaced = {.end = IPC_HOOK_END_NOT_MOVED,
                                                 .found = IPC_HOOK_FOUND_ELSEWHERE};
static const struct ipc_hook_result blind = {.end = IPC_HOOK_END_NOT_MOVED,
                                             .found = IPC_HOOK_FOUND_UNKNOWN};

struct holder {
    struct assignment assignment;
    struct assignment_cluster cluster;
    struct mono now;
};

/* Returns a node whose hook has just been called for `holding`. */
static struct holder new_holder(uint8_t live, uint8_t silent)
{
    struct holder ret = {.cluster = {1, live, silent}, .now = {HOUR_S * NS_PER_S}};

    assignment_begin(&ret.assignment, web, ret.now);
    return ret;
}

static void end_call(struct holder *holder, const struct ipc_hook_result *result)
{
    assignment_note_result(&holder->assignment, result, &holder->cluster, holder->now);
}

/* Lets a second pass, and returns whether the hook is called. */
static bool tick(struct holder *holder)
{
    holder->now = mono_add(holder->now, NS_PER_S);
    assignment_update(&holder->assignment, web, true, holder->now);
    if (!mono_reached(holder->now, assignment_due(&holder->assignment)))
        return false;
    (void)assignment_begin_call(&holder->assignment, holder->now);
    return true;
}

static unsigned next_call_s(struct holder *holder)
{
    unsigned seconds = 1;

    while (seconds < NEVER_S && !tick(holder))
        seconds++;
    return seconds;
}

static unsigned pause_after(struct holder *holder, const struct ipc_hook_result *result)
{
    end_call(holder, result);
    return next_call_s(holder);
}

/* Returns a holder long after its move, with a routine call outstanding. */
static struct holder settled_holder(uint8_t live, uint8_t silent)
{
    struct holder ret = new_holder(live, silent);

    for (unsigned i = 0; i < 20; i++)
        (void)pause_after(&ret, &moved);
    return ret;
}

static void test_an_ordinary_hook_is_not_called_again_whatever_happens(void **)
{
    const struct ipc_hook_result *const results[] = {&done, &crashed, nullptr};

    for (size_t i = 0; i < sizeof(results) / sizeof(results[0]); i++) {
        struct holder holder = new_holder(2, 0);

        if (results[i] != nullptr)
            end_call(&holder, results[i]);
        assignment_recheck(&holder.assignment, true);
        assert_int_equal(next_call_s(&holder), NEVER_S);
        assert_null(assignment_move_error(&holder.assignment));
        assert_int_not_equal(holder.assignment.state, ASSIGNED_PENDING);
    }
}

static void test_a_failed_move_is_repeated_until_it_succeeds(void **)
{
    static const unsigned pauses[] = {1, 2, 4, 8, 16, 32, 32, 32};
    const struct ipc_hook_result throttled = {.end = IPC_HOOK_END_NOT_MOVED, .wait_s = 600};
    struct holder holder = new_holder(2, 0);

    for (size_t i = 0; i < sizeof(pauses) / sizeof(pauses[0]); i++)
        assert_int_equal(pause_after(&holder, &refused), pauses[i]);
    assert_false(assignment_is_unused(&holder.assignment));
    assert_int_equal(pause_after(&holder, &throttled), 600);
    assert_int_equal(pause_after(&holder, &crashed), 32);
    assert_non_null(assignment_move_error(&holder.assignment));
    assert_int_equal(pause_after(&holder, &done), NEVER_S);
    assert_true(assignment_is_unused(&holder.assignment));
    assert_null(assignment_move_error(&holder.assignment));
}

static void test_a_move_is_confirmed_for_ever_and_sooner_after_a_peer_changes(void **)
{
    static const unsigned pauses[] = {1, 2, 4, 8, 16, 32, 32, 32, 32};
    struct holder holder = new_holder(2, 0);

    for (unsigned round = 0; round < 3; round++) {
        for (size_t i = 0; i < sizeof(pauses) / sizeof(pauses[0]); i++)
            assert_int_equal(pause_after(&holder, &moved), pauses[i]);
        end_call(&holder, &moved);
        assignment_recheck(&holder.assignment, round == 0);
        assert_int_equal(next_call_s(&holder), 1);
    }
}

static void test_many_addresses_slow_the_lookups_but_not_the_retries_of_a_move(void **)
{
    static const unsigned pauses[] = {1, 2, 4, 8, 16, 32, 32};
    struct holder holder = settled_holder(2, 0);

    holder.cluster.address_count = 60;
    assert_int_equal(pause_after(&holder, &moved), 300);
    for (size_t i = 0; i < sizeof(pauses) / sizeof(pauses[0]); i++)
        assert_int_equal(pause_after(&holder, &misplaced), pauses[i]);
    assert_int_equal(pause_after(&holder, &taken_back), 300);
    assert_int_equal(pause_after(&holder, &blind), 30);
}

static void test_a_hook_that_does_not_say_what_it_found_gets_six_more_calls(void **)
{
    static const unsigned pauses[] = {1, 2, 4, 8, 16, 32, NEVER_S};
    struct holder holder = new_holder(1, 1);

    holder.cluster.address_count = 60;
    for (unsigned round = 0; round < 2; round++) {
        for (size_t i = 0; i < sizeof(pauses) / sizeof(pauses[0]); i++)
            assert_int_equal(pause_after(&holder, &moved_blindly), pauses[i]);
        assignment_recheck(&holder.assignment, true);
        assert_int_equal(next_call_s(&holder), NEVER_S);
        assignment_reassert(&holder.assignment, holder.now);
    }
    for (size_t i = 0; i < 6; i++)
        (void)pause_after(&holder, &moved_blindly);
    holder.now = mono_add(holder.now, 10 * NS_PER_S);
    assert_int_equal(pause_after(&holder, &refused), 1);
    assert_non_null(assignment_move_error(&holder.assignment));
}

static void test_a_hook_need_say_only_once_what_it_found(void **)
{
    struct holder holder = new_holder(2, 0);

    (void)pause_after(&holder, &moved_blindly);
    (void)pause_after(&holder, &moved);
    for (unsigned i = 0; i < 20; i++)
        assert_in_range(pause_after(&holder, &moved_blindly), 4, 32);
}

static void test_a_reload_of_the_addresses_or_the_hook_is_followed(void **)
{
    struct assignment_subject subject = web;
    struct holder holder = settled_holder(2, 0);

    end_call(&holder, &moved);
    subject.addresses++;
    assignment_update(&holder.assignment, subject, true, holder.now);
    assert_true(mono_reached(holder.now, assignment_due(&holder.assignment)));
    subject.hook++;
    assignment_update(&holder.assignment, subject, true, holder.now);
    assert_int_equal(assignment_due(&holder.assignment).ns, MONO_NEVER.ns);
    subject.hook++;
    subject.is_cloud = true;
    assignment_update(&holder.assignment, subject, true, holder.now);
    assert_true(mono_reached(holder.now, assignment_due(&holder.assignment)));
}

static void test_a_call_whose_result_is_lost_is_repeated(void **)
{
    struct holder holder = settled_holder(2, 0);

    assert_int_equal(next_call_s(&holder), 60);
}

static void test_a_failed_lookup_is_no_failed_move(void **)
{
    const struct ipc_hook_result *const results[] = {&blind, &refused, &crashed};

    for (size_t i = 0; i < sizeof(results) / sizeof(results[0]); i++) {
        struct holder holder = settled_holder(2, 0);

        for (unsigned failures = 1; failures < 8; failures++) {
            (void)pause_after(&holder, results[i]);
            assert_null(assignment_move_error(&holder.assignment));
            assert_int_equal(assignment_lookup_error(&holder.assignment) != nullptr, failures >= 5);
        }
        end_call(&holder, &misplaced);
        assert_non_null(assignment_move_error(&holder.assignment));
    }
}

static void test_a_failure_counts_while_the_move_is_in_doubt(void **)
{
    struct holder holder = new_holder(2, 0);

    (void)pause_after(&holder, &moved);
    (void)pause_after(&holder, &blind);
    assert_null(assignment_move_error(&holder.assignment));
    end_call(&holder, &refused);
    assert_non_null(assignment_move_error(&holder.assignment));

    holder = settled_holder(2, 0);
    assignment_reassert(&holder.assignment, holder.now);
    end_call(&holder, &blind);
    assert_non_null(assignment_move_error(&holder.assignment));
}

static void test_lookups_stay_within_the_rate_limit_while_a_peer_flaps(void **)
{
    static const uint32_t counts[] = {1, 2, 6, 32, 200};

    for (size_t i = 0; i < sizeof(counts) / sizeof(counts[0]); i++) {
        for (unsigned flaps = 0; flaps < 2; flaps++) {
            struct holder holder = new_holder(2, 0);
            unsigned calls = 0;

            holder.cluster.address_count = counts[i];
            end_call(&holder, &moved);
            for (unsigned second = 0; second < 2 * HOUR_S; second++) {
                if (flaps == 1)
                    assignment_recheck(&holder.assignment, true);
                if (!tick(&holder))
                    continue;
                end_call(&holder, &moved);
                calls += second >= HOUR_S ? 1 : 0;
            }
            assert_in_range(calls * counts[i], 100, flaps == 1 ? 1800 : 900);
        }
    }
}

/* `second` has just taken the address from `first`, and the partition lasts an hour. */
static void fight(struct holder *first, struct holder *second, const struct holder *winner)
{
    struct holder *const holders[] = {first, second};
    const struct holder *owner = second;
    unsigned moves[2] = {};
    unsigned won_s = 0;

    end_call(first, &moved);
    assignment_recheck(&first->assignment, true);
    end_call(second, &moved);
    for (unsigned time_s = 0; time_s < HOUR_S; time_s++) {
        for (size_t i = 0; i < 2; i++) {
            if (!tick(holders[i]))
                continue;
            end_call(holders[i], owner == holders[i] ? &moved : &taken_back);
            moves[time_s >= 60] += owner != holders[i] ? 1 : 0;
            owner = holders[i];
        }
        won_s += owner == winner ? 1 : 0;
    }
    assert_in_range(moves[0], 1, 3);
    assert_in_range(moves[1], 2 * HOUR_S / 300, 2 * HOUR_S / 225);
    assert_in_range(won_s, HOUR_S * 85 / 100, HOUR_S);
}

static void test_in_a_partition_the_larger_side_wins_or_else_the_former_holder(void **)
{
    static const struct {
        uint8_t first, second; /* nodes on each side */
        bool first_wins;
    } cases[] = {{1, 1, true}, {2, 2, true}, {2, 1, true}, {1, 2, false}};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct holder first = settled_holder(cases[i].first, cases[i].second);
        struct holder second = new_holder(cases[i].second, cases[i].first);

        fight(&first, &second, cases[i].first_wins ? &first : &second);
    }
}

static void test_even_a_winner_backs_off_from_another_program(void **)
{
    static const unsigned pauses[] = {32, 32, 32, 64, 128, 256, 256};
    struct holder holder = settled_holder(2, 0);

    for (size_t i = 0; i < sizeof(pauses) / sizeof(pauses[0]); i++)
        assert_int_equal(pause_after(&holder, &taken_back), pauses[i]);
    assert_int_equal(pause_after(&holder, &moved), 32);
}

static void test_a_former_holder_knows_that_the_vip_needs_an_assignment(void **)
{
    const struct assignment never_held = {};
    const struct assignment in_cloud = {.subject.is_cloud = true};
    struct vip_view view = {.state = VIP_STANDBY, .holder = 1};
    struct holder holder = settled_holder(2, 0);

    assignment_update(&holder.assignment, web, false, holder.now);
    end_call(&holder, &done); /* the hook has noticed the release */
    assert_string_equal(assignment_status(&holder.assignment, &view), "unknown");
    assert_null(assignment_status(&in_cloud, &view));
    view.verified = 1;
    assert_string_equal(assignment_status(&holder.assignment, &view), "done");
    view.assigned = ASSIGNED_PENDING;
    assert_string_equal(assignment_status(&holder.assignment, &view), "pending");
    assert_string_equal(assignment_status(&in_cloud, &view), "pending");
    assert_null(assignment_status(&never_held, &view));
    view.assigned = ASSIGNED_NO;
    assert_string_equal(assignment_status(&never_held, &view), "failed");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_an_ordinary_hook_is_not_called_again_whatever_happens),
        cmocka_unit_test(test_a_failed_move_is_repeated_until_it_succeeds),
        cmocka_unit_test(test_a_move_is_confirmed_for_ever_and_sooner_after_a_peer_changes),
        cmocka_unit_test(test_many_addresses_slow_the_lookups_but_not_the_retries_of_a_move),
        cmocka_unit_test(test_a_hook_that_does_not_say_what_it_found_gets_six_more_calls),
        cmocka_unit_test(test_a_hook_need_say_only_once_what_it_found),
        cmocka_unit_test(test_a_reload_of_the_addresses_or_the_hook_is_followed),
        cmocka_unit_test(test_a_call_whose_result_is_lost_is_repeated),
        cmocka_unit_test(test_a_failed_lookup_is_no_failed_move),
        cmocka_unit_test(test_a_failure_counts_while_the_move_is_in_doubt),
        cmocka_unit_test(test_lookups_stay_within_the_rate_limit_while_a_peer_flaps),
        cmocka_unit_test(test_in_a_partition_the_larger_side_wins_or_else_the_former_holder),
        cmocka_unit_test(test_even_a_winner_backs_off_from_another_program),
        cmocka_unit_test(test_a_former_holder_knows_that_the_vip_needs_an_assignment),
    };

    return cmocka_run_group_tests_name("engine_assignment", tests, nullptr, nullptr);
}
