// SPDX-License-Identifier: MIT
/* Input for test/tally_test.py: a program of cmocka that skips its test. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "skip.h"

static void test_needs_a_moon(void **)
{
    SKIP_BECAUSE("there is no moon");
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_needs_a_moon)};

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
