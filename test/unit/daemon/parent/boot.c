// SPDX-License-Identifier: MIT
/* Which starts count as a boot. */
#include "boot.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

static char directory[64];
static char note[96];
static char temporary[96];

#define START(id, now, ...) \
    boot_begin(directory, &(struct boot_signs){.boot_id = (id), .now_ns = (now), __VA_ARGS__})
#define NEW_RUN_DIR  .has_new_run_dir = true
#define OLD_RUN_DIR  .has_new_run_dir = false
#define IN_CONTAINER NEW_RUN_DIR, .is_in_container = true

static int set_up(void **)
{
    (void)snprintf(directory, sizeof(directory), "/tmp/vg-boot-XXXXXX");
    assert_non_null(mkdtemp(directory));
    (void)snprintf(note, sizeof(note), "%s/boot", directory);
    (void)snprintf(temporary, sizeof(temporary), "%s/boot.new", directory);
    return 0;
}

static int tear_down(void **)
{
    (void)remove(note);
    (void)remove(temporary);
    return rmdir(directory);
}

static void write_note(const char *text)
{
    FILE *file = fopen(note, "w");

    assert_non_null(file);
    assert_true(fputs(text, file) >= 0);
    assert_int_equal(fclose(file), 0);
}

static void test_an_installation_and_its_restarts_are_no_boot(void **)
{
    assert_int_equal(START("a", 10, NEW_RUN_DIR), 0);
    assert_int_equal(START("a", 20, OLD_RUN_DIR), 0);
}

static void test_a_restart_keeps_the_time_of_the_boot(void **)
{
    write_note("vipgossip-boot 1 0 a\n");
    assert_int_equal(START("b", 10, OLD_RUN_DIR), 10);
    assert_int_equal(START("b", 20, OLD_RUN_DIR), 10);
    assert_int_equal(START("c", 5, NEW_RUN_DIR), 5);
}

static void test_a_new_run_dir_shows_a_boot_except_in_an_application_container(void **)
{
    assert_int_equal(START("a", 10, NEW_RUN_DIR), 0);
    assert_int_equal(START("a", 20, IN_CONTAINER), 0);
    assert_int_equal(START("a", 30, NEW_RUN_DIR), 30);
    assert_int_equal(START("b", 40, IN_CONTAINER), 40);
    assert_int_equal(START("b", 50, IN_CONTAINER), 40);
}

static void test_a_hidden_boot_id_is_the_same_at_each_start(void **)
{
    assert_int_equal(START("", 10, NEW_RUN_DIR), 0);
    assert_int_equal(START("", 20, OLD_RUN_DIR), 0);
    assert_int_equal(START("", 30, NEW_RUN_DIR), 30);
}

static void test_a_time_in_the_future_does_not_prolong_the_wait(void **)
{
    write_note("vipgossip-boot 1 999999999999999999999999 a\n");
    assert_int_equal(START("a", 10, OLD_RUN_DIR), 10);
}

static void test_the_run_dir_decides_if_the_note_is_damaged(void **)
{
    static const char *const damaged[] = {"", "\n", "vipgossip-boot 1 5 a", "vipgossip-boot 1 x\n",
                                          "vipgossip-boot 2 5 a\n"};

    for (size_t i = 0; i < sizeof(damaged) / sizeof(damaged[0]); i++) {
        write_note(damaged[i]);
        assert_int_equal(START("a", 10, OLD_RUN_DIR), 0);
        write_note(damaged[i]);
        assert_int_equal(START("a", 10, NEW_RUN_DIR), 10);
        assert_int_equal(START("a", 20, OLD_RUN_DIR), 10);
    }
}

static void test_a_note_that_cannot_be_replaced_does_not_make_a_restart_wait(void **)
{
    write_note("vipgossip-boot 1 0 a\n");
    assert_int_equal(mkdir(temporary, 0700), 0);
    assert_int_equal(START("b", 10, NEW_RUN_DIR), 10);
    assert_int_equal(START("b", 20, OLD_RUN_DIR), 0);
    assert_int_equal(START("b", 30, IN_CONTAINER), 0);
}

static void test_a_pipe_or_a_missing_directory_does_not_block(void **)
{
    const struct boot_signs signs = {.boot_id = "a", .now_ns = 10, NEW_RUN_DIR};

    assert_int_equal(boot_begin(temporary, &signs), 0);
    assert_int_equal(mkfifo(note, 0600), 0);
    assert_int_equal(START("a", 10, OLD_RUN_DIR), 0);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_an_installation_and_its_restarts_are_no_boot),
        TEST(test_a_restart_keeps_the_time_of_the_boot),
        TEST(test_a_new_run_dir_shows_a_boot_except_in_an_application_container),
        TEST(test_a_hidden_boot_id_is_the_same_at_each_start),
        TEST(test_a_time_in_the_future_does_not_prolong_the_wait),
        TEST(test_the_run_dir_decides_if_the_note_is_damaged),
        TEST(test_a_note_that_cannot_be_replaced_does_not_make_a_restart_wait),
        TEST(test_a_pipe_or_a_missing_directory_does_not_block),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
