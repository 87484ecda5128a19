// SPDX-License-Identifier: MIT
/* The count of ARP packets [SPEC R162]. */
#include "switch_port/pace.h"

#include "common/clock.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

static void test_a_packet_counts_for_a_whole_second_and_little_longer(void **)
{
    for (uint64_t at_ns = 0; at_ns < 3 * NS_PER_S; at_ns += 7 * NS_PER_MS) {
        struct pace pace = {};

        pace_add(&pace, at_ns, 3);
        pace_add(&pace, at_ns + 500 * NS_PER_MS, 2);
        assert_int_equal(pace_recent(&pace, at_ns + NS_PER_S), 5);
        assert_int_equal(pace_recent(&pace, at_ns + 1050 * NS_PER_MS), 2);
        assert_int_equal(pace_recent(&pace, at_ns + NS_PER_M), 0);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_packet_counts_for_a_whole_second_and_little_longer),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
