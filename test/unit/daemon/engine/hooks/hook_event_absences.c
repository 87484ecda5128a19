// SPDX-License-Identifier: MIT
/* When a node counts as lost, and as back. */
#include "hooks/hook_event.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>

#include <cmocka.h>

static const struct conf with_b = {.node_count = 1, .nodes = {{.name = "b"}}};
static const struct conf without_b;

static struct mono at(unsigned seconds)
{
    return (struct mono){seconds * NS_PER_S};
}

static void test_a_restart_is_not_reported(void **)
{
    struct absences absences = {};

    assert_false(absences_note(&absences, "b", MEMBER_LEFT, at(1)));
    assert_null(absences_next_lost(&absences, &with_b, at(10)));
    assert_false(absences_note(&absences, "b", MEMBER_ALIVE, at(10)));
    assert_false(absences_note(&absences, "b", MEMBER_DEAD, at(11)));
    assert_null(absences_next_lost(&absences, &with_b, at(20)));
}

static void test_a_loss_and_a_return_are_reported_once(void **)
{
    struct absences absences = {};

    assert_false(absences_note(&absences, "b", MEMBER_DEAD, at(1)));
    assert_false(absences_note(&absences, "b", MEMBER_DEAD, at(9)));
    assert_string_equal(absences_next_lost(&absences, &with_b, at(11))->name, "b");
    assert_false(absences_note(&absences, "b", MEMBER_DEAD, at(12)));
    assert_null(absences_next_lost(&absences, &with_b, at(99)));
    assert_true(absences_note(&absences, "b", MEMBER_ALIVE, at(100)));
    assert_false(absences_note(&absences, "b", MEMBER_ALIVE, at(101)));
}

static void test_a_node_that_becomes_responsible_late_reports_only_the_return(void **)
{
    struct absences absences = {};

    assert_false(absences_note(&absences, "b", MEMBER_DEAD, at(1)));
    assert_non_null(absences_next_lost(&absences, &with_b, at(25)));
    assert_true(absences_note(&absences, "b", MEMBER_ALIVE, at(30)));
    assert_false(absences_note(&absences, "b", MEMBER_DEAD, at(40)));
    assert_null(absences_next_lost(&absences, &with_b, at(66)));
    assert_true(absences_note(&absences, "b", MEMBER_ALIVE, at(70)));
}

static void test_a_forgotten_node_is_lost_only_if_it_died(void **)
{
    struct absences absences = {};

    assert_false(absences_note(&absences, "b", MEMBER_LEFT, at(1)));
    assert_null(absences_next_lost(&absences, &without_b, at(11)));
    assert_false(absences_note(&absences, "b", MEMBER_DEAD, at(20)));
    absences_note_renamed(&absences, "b");
    assert_null(absences_next_lost(&absences, &without_b, at(30)));
    assert_false(absences_note(&absences, "b", MEMBER_DEAD, at(40)));
    assert_non_null(absences_next_lost(&absences, &without_b, at(50)));
}

static void test_the_oldest_absence_makes_room(void **)
{
    struct absences absences = {};
    char name[16];

    for (unsigned i = 0; i <= NODES_MAX; i++) {
        (void)snprintf(name, sizeof name, "n%u", i);
        assert_false(absences_note(&absences, name, MEMBER_DEAD, at(1 + 10 * i)));
        assert_string_equal(absences_next_lost(&absences, &without_b, at(11 + 10 * i))->name, name);
    }
    assert_false(absences_note(&absences, "n0", MEMBER_ALIVE, at(999)));
    assert_true(absences_note(&absences, "n1", MEMBER_ALIVE, at(999)));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_restart_is_not_reported),
        cmocka_unit_test(test_a_loss_and_a_return_are_reported_once),
        cmocka_unit_test(test_a_node_that_becomes_responsible_late_reports_only_the_return),
        cmocka_unit_test(test_a_forgotten_node_is_lost_only_if_it_died),
        cmocka_unit_test(test_the_oldest_absence_makes_room),
    };
    return cmocka_run_group_tests_name("engine_absences", tests, nullptr, nullptr);
}
