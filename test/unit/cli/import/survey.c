// SPDX-License-Identifier: MIT
/* Which configuration this host's keepalived reads, and the timers in it. */
#include "import/survey.h"
#include "import/daemons.h"

#include "fixture.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#define USUAL "/etc/keepalived/keepalived.conf"
#define LOCAL "/usr/local" USUAL
#define SNAP  "/usr" USUAL
#define PID   812

#define INSTANCE(vip, lines) "vrrp_instance V {\n" lines "\nvirtual_ipaddress {\n" vip "\n}\n}\n"
#define OURS(lines)          INSTANCE("10.0.0.100", lines)

/* Writes a program whose strings include its default file. */
static void lay_program(const struct patient *patient, const char *path, const char *file)
{
    char whole[PATH_MAX];

    lay(patient, path, "\177ELF");
    (void)snprintf(whole, sizeof(whole), "%s%s", patient->root, path);
    FILE *program = fopen(whole, "ae");
    assert_non_null(program);
    assert_true(fprintf(program, "%c%s%cusage", '\0', file, '\0') > 0);
    assert_int_equal(fclose(program), 0);
}

static void assert_found(const struct patient *patient, long pid, const char *wanted)
{
    struct daemon_options options;

    daemons_read_options(patient->root, pid, &options);
    assert_string_equal(options.file, wanted);
}

static struct survey survey_process(const struct patient *patient, long pid)
{
    struct daemon_options options;

    daemons_read_options(patient->root, pid, &options);
    return survey_keepalived(&options, &patient->doctor.conf);
}

static void test_a_package_ignores_the_files_of_other_builds(void **state)
{
    const struct patient *patient = *state;

    assert_found(patient, 0, USUAL);
    lay(patient, USUAL, OURS(""));
    lay(patient, LOCAL, OURS(""));
    lay(patient, SNAP, OURS(""));
    assert_found(patient, 0, USUAL);
    lay_program(patient, "/usr/sbin/keepalived", USUAL);
    lay(patient, "/var/snap/keepalived/current", "");
    assert_found(patient, 0, USUAL);
}

static void test_a_build_from_source_prefers_its_prefix(void **state)
{
    const struct patient *patient = *state;

    lay(patient, USUAL, OURS(""));
    lay_program(patient, "/usr/local/sbin/keepalived", LOCAL);
    assert_found(patient, 0, USUAL);
    lay(patient, LOCAL, OURS(""));
    assert_found(patient, 0, LOCAL);
}

static void test_the_snap_prefers_its_prefix(void **state)
{
    const struct patient *patient = *state;

    lay(patient, USUAL, "");
    lay(patient, SNAP, OURS(""));
    assert_found(patient, 0, SNAP);
    assert_true(survey_process(patient, 0).has_vip);
    lay(patient, USUAL, OURS(""));
    lay(patient, "/var/snap/keepalived/current", "");
    assert_found(patient, 0, SNAP);
}

static void test_a_running_program_counts_before_the_installed_one(void **state)
{
    const struct patient *patient = *state;

    lay(patient, USUAL, OURS(""));
    lay(patient, "/opt/ka" USUAL, OURS(""));
    lay_program(patient, "/usr/sbin/keepalived", USUAL);
    assert_found(patient, PID, USUAL);
    lay_program(patient, "/proc/812/exe", "/opt/ka" USUAL);
    assert_found(patient, PID, "/opt/ka" USUAL);
    lay(patient, "/proc/812/root" USUAL, OURS(""));
    assert_found(patient, PID, USUAL);
}

/* Returns the options of a keepalived with these arguments, which spaces separate. */
static struct daemon_options start_with(const struct patient *patient, const char *arguments)
{
    struct daemon_options ret;
    char path[PATH_MAX];

    lay(patient, "/proc/812/cmdline", "");
    (void)snprintf(path, sizeof(path), "%s/proc/812/cmdline", patient->root);
    FILE *file = fopen(path, "we");
    assert_non_null(file);
    assert_true(fprintf(file, "keepalived%c", '\0') > 0);
    for (size_t i = 0; i <= strlen(arguments); i++)
        assert_int_not_equal(fputc(arguments[i] == ' ' ? '\0' : arguments[i], file), EOF);
    assert_int_equal(fclose(file), 0);
    daemons_read_options(patient->root, PID, &ret);
    return ret;
}

static void test_the_last_file_option_counts_in_any_spelling(void **state)
{
    static const char *const lines[] = {"-f /a -nf/b -i lb1",
                                        "--use=/b --config-i lb1",
                                        "--use-f /b --config-id=lb1",
                                        "-Df/b -Dilb1",
                                        "-Df /b  -ni lb1",
                                        "--pid /p --new -f /b -i lb1",
                                        "stray --use-file /b -ilb1",
                                        "-Dfb -i other -i lb1"};

    for (size_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++) {
        const struct daemon_options options = start_with(*state, lines[i]);

        assert_string_equal(options.file, "/b");
        assert_string_equal(options.id, "lb1");
    }
}

static void test_the_value_of_another_option_is_no_option(void **state)
{
    const struct daemon_options options =
        start_with(*state, "-p/run/fVC.pid -g/var/logfile -Slocal0 -sfVC --vrrp_pid=/V -A -C");

    assert_string_equal(options.file, USUAL);
    assert_true(options.runs_vrrp);
    assert_false(options.keeps_addresses);
}

static void test_flags_count_in_any_spelling(void **state)
{
    assert_true(start_with(*state, "-DV").keeps_addresses);
    assert_true(start_with(*state, "--dont-release-v").keeps_addresses);
    assert_false(start_with(*state, "--dont-release-ipvs --dont-fork -I").keeps_addresses);
    assert_false(start_with(*state, "-nC").runs_vrrp);
    assert_true(start_with(*state, "--check --vrrp").runs_vrrp);
}

static void test_the_includes_of_a_container_are_its_own(void **state)
{
    const struct patient *patient = *state;

    lay(patient, "/etc/keepalived/host/a.conf", OURS(""));
    lay(patient, "/proc/812/root" USUAL,
        "include /etc/keepalived/host/*.conf\ninclude ${_PWD}/own/*.conf\n");
    assert_false(survey_process(patient, PID).has_vip);
    lay(patient, "/proc/812/root/etc/keepalived/own/a.conf", OURS(""));
    assert_true(survey_process(patient, PID).has_vip);
}

static void test_the_name_of_the_program_counts_if_its_link_is_hidden(void **state)
{
    const struct patient *patient = *state;

    lay(patient, USUAL, OURS(""));
    lay(patient, LOCAL, OURS(""));
    lay(patient, "/opt/conf/keepalived.conf", OURS(""));
    lay_program(patient, "/usr/local/sbin/keepalived", LOCAL);
    lay_program(patient, "/usr/sbin/keepalived", USUAL);
    lay(patient, "/proc/812/cmdline", "/usr/sbin/keepalived");
    assert_found(patient, PID, USUAL);
    lay_program(patient, "/usr/sbin/keepalived", "/opt/conf/keepalived.conf");
    assert_found(patient, PID, "/opt/conf/keepalived.conf");
}

static struct survey survey_of(const struct patient *patient, const char *text)
{
    lay(patient, USUAL, text);
    return survey_process(patient, 0);
}

static void test_the_timers_are_the_longest_of_the_instances_with_our_vips(void **state)
{
    const struct survey survey =
        survey_of(*state, OURS("advert_int 2") OURS("down_timer_adverts 10")
                              INSTANCE("10.0.0.101", "advert_int 60"));

    assert_int_equal(survey.advert_ms, 2000);
    assert_int_equal(survey.master_down_ms, 11000);
    assert_int_equal(survey_of(*state, INSTANCE("10.0.0.101", "")).master_down_ms, 0);
}

static void test_the_two_delays_are_kept_apart(void **state)
{
    const struct survey survey = survey_of(
        *state, "global_defs {\nvrrp_startup_delay 5.5\nvrrp_delay_after_boot 30\n}\n" OURS(""));

    assert_int_equal(survey.startup_delay_ms, 5500);
    assert_int_equal(survey.delay_after_boot_ms, 30000);
    assert_int_equal(survey.master_down_ms, 4000);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CHECKED(test_a_package_ignores_the_files_of_other_builds),
        CHECKED(test_a_build_from_source_prefers_its_prefix),
        CHECKED(test_the_snap_prefers_its_prefix),
        CHECKED(test_a_running_program_counts_before_the_installed_one),
        CHECKED(test_the_last_file_option_counts_in_any_spelling),
        CHECKED(test_the_value_of_another_option_is_no_option),
        CHECKED(test_flags_count_in_any_spelling),
        CHECKED(test_the_includes_of_a_container_are_its_own),
        CHECKED(test_the_name_of_the_program_counts_if_its_link_is_hidden),
        CHECKED(test_the_timers_are_the_longest_of_the_instances_with_our_vips),
        CHECKED(test_the_two_delays_are_kept_apart),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
