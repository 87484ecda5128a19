// SPDX-License-Identifier: MIT
/* The note of a run that has ended because another host has the name of its node. */
#include "run_dir.h"

#include "common/clock.h"

#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <setjmp.h>

#include <cmocka.h>

static char directory[64];
static char control_socket[128];
static char path[160];

static int set_up(void **)
{
    (void)snprintf(directory, sizeof(directory), "/tmp/vg-twin-XXXXXX");
    assert_non_null(mkdtemp(directory));
    (void)snprintf(control_socket, sizeof(control_socket), "%s/control.sock", directory);
    (void)snprintf(path, sizeof(path), "%s.twin", control_socket);
    return 0;
}

static int tear_down(void **)
{
    (void)unlink(path);
    return rmdir(directory);
}

/* The pause before a run, which then ends. */
static uint64_t run_once(bool meets_twin)
{
    struct duplicate_file duplicate;
    const uint64_t pause_ns = duplicate_begin(&duplicate, control_socket);

    assert_true(duplicate.fd >= 0);
    if (meets_twin)
        duplicate_record(&duplicate);
    duplicate_close(&duplicate);
    assert_int_equal(access(path, F_OK) == 0, meets_twin);
    return pause_ns / NS_PER_S;
}

static void test_each_meeting_in_a_row_doubles_the_pause(void **)
{
    assert_int_equal(run_once(true), 0);
    assert_int_equal(run_once(true), 10);
    assert_int_equal(run_once(true), 20);
    assert_int_equal(run_once(true), 40);
    for (unsigned i = 0; i < 150; i++)
        (void)run_once(true);
    assert_int_equal(run_once(true), 300);
}

static void test_a_run_that_ends_otherwise_leaves_no_pause(void **)
{
    (void)run_once(true);
    assert_int_equal(run_once(false), 10); /* somebody has restarted the daemon that waited */
    assert_int_equal(run_once(true), 0);
    assert_int_equal(run_once(true), 10);
}

static void test_a_person_who_comes_after_minutes_does_not_wait(void **)
{
    static const struct duplicate_note note = {.ended_ms = 1000000, .times = 3};

    assert_int_equal(duplicate_pause_ns(&note, 1001000), 40 * NS_PER_S);
    assert_int_equal(duplicate_pause_ns(&note, 1121000), 0);
    assert_int_equal(duplicate_pause_ns(&note, 5000), 0); /* of another boot */
    assert_int_equal(duplicate_pause_ns(nullptr, 5000), 0);
}

static void test_a_damaged_note_is_none(void **)
{
    static const char *const texts[] = {"",
                                        "\n",
                                        "vipgossip-twin 1 1 3",
                                        "vipgossip-twin 2 1 3\n",
                                        "vipgossip-twin 1 x 3\n",
                                        "vipgossip-twin 1 1 3 4\n"};

    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        FILE *file = fopen(path, "w");

        assert_non_null(file);
        assert_true(fputs(texts[i], file) >= 0);
        assert_int_equal(fclose(file), 0);
        assert_int_equal(run_once(false), 0);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_each_meeting_in_a_row_doubles_the_pause, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(test_a_run_that_ends_otherwise_leaves_no_pause, set_up,
                                        tear_down),
        cmocka_unit_test(test_a_person_who_comes_after_minutes_does_not_wait),
        cmocka_unit_test_setup_teardown(test_a_damaged_note_is_none, set_up, tear_down),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
