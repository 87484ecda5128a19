// SPDX-License-Identifier: MIT
/* The note that this node has held a VIP since the boot. */
#include "run_dir.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "common/fd.h"

static char directory[64];
static char path[160];

static int set_up(void **)
{
    (void)snprintf(directory, sizeof(directory), "/tmp/vg-held-XXXXXX");
    assert_non_null(mkdtemp(directory));
    (void)snprintf(path, sizeof(path), "%s/held", directory);
    return 0;
}

static int tear_down(void **)
{
    (void)unlink(path);
    return rmdir(directory);
}

/* Returns what a run learns of the earlier ones. */
static bool run_once(bool holds)
{
    struct held_file held;
    const bool ret = held_begin(&held, path);

    for (unsigned i = 0; holds && i < 2; i++)
        held_record(&held);
    fd_close(&held.fd);
    return ret;
}

static void test_all_runs_after_the_first_holder_know_of_it(void **)
{
    assert_false(run_once(false));
    assert_false(run_once(true));
    assert_true(run_once(false));
    assert_true(run_once(true));
    assert_true(run_once(false));
}

static void test_a_note_from_an_earlier_boot_is_replaced(void **)
{
    FILE *file = fopen(path, "w");

    assert_non_null(file);
    assert_true(fputs("vipgossip-held 1 00000000-0000-4000-8000-000000000000\n", file) >= 0);
    assert_int_equal(fclose(file), 0);
    assert_false(run_once(true));
    assert_true(run_once(false));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_all_runs_after_the_first_holder_know_of_it, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(test_a_note_from_an_earlier_boot_is_replaced, set_up,
                                        tear_down),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
