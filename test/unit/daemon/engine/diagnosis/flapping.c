// SPDX-License-Identifier: MIT
#include "diagnosis/flapping.h"
#include "common/span.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

static struct mono at(uint64_t seconds)
{
    return (struct mono){seconds * NS_PER_S};
}

/* Fails for a second, at each multiple of `gap_s`. */
static struct flapping fail_every(uint64_t gap_s, unsigned times)
{
    struct flapping ret = {};

    for (unsigned i = 1; i <= times; i++) {
        flapping_observe(&ret, true, at(i * gap_s));
        flapping_observe(&ret, false, at(i * gap_s + 1));
    }
    return ret;
}

static void test_flapping_begins_and_ends_as_the_manual_says(void **)
{
    static const struct {
        uint64_t gap_s;
        unsigned times;
        uint64_t calm_s; /* 0: not flapping */
    } cases[] = {{5, 2, 0},   {5, 3, 20},    {5, 50, 20},   {299, 3, 20}, {299, 5, 80},
                 {300, 5, 0}, {300, 6, 600}, {900, 6, 900}, {901, 50, 0}};

    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        const struct flapping flapping = fail_every(cases[i].gap_s, cases[i].times);

        assert_int_equal(mono_elapsed(flapping.until, at(cases[i].gap_s * cases[i].times + 1)),
                         cases[i].calm_s * NS_PER_S);
    }
}

static void test_nodes_that_fail_in_turn_are_one_incident(void **)
{
    struct flapping flapping = {};

    for (unsigned node = 0; node < 5; node++) {
        flapping_add(&flapping, (struct failures){.holders = 1U << node}, at(node));
        flapping_add(&flapping, (struct failures){.standbys = 1U << node}, at(node));
    }
    flapping_observe(&flapping, true, at(9));
    assert_int_equal(flapping.count, 1);
    assert_false(flapping_lasts(&flapping, at(9)));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_flapping_begins_and_ends_as_the_manual_says),
        cmocka_unit_test(test_nodes_that_fail_in_turn_are_one_incident),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
