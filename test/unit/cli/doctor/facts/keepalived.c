// SPDX-License-Identifier: MIT
/* Doctor recognises keepalived under its other names. */
#include "checks/conflict.h"
#include "checks/daemon.h"
#include "facts/processes.h"
#include "facts/systemd.h"
#include "fixture.h"

#include "import/daemons.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <unistd.h>

#include <cmocka.h>

#define STOPPED "LoadState=loaded\nActiveState=inactive\nUnitFileState=disabled\n"
#define ENABLED "LoadState=loaded\nActiveState=inactive\nUnitFileState=enabled\n"
#define RUNNING "LoadState=loaded\nActiveState=active\nUnitFileState=disabled\n"

static void test_the_program_of_the_snap_counts_and_an_exporter_does_not(void **state)
{
    static const char *const others[] = {"keepalived-expo\n", "keepalived-\n", "keepalived5\n",
                                         "keepalived-5x\n", "keepalive\n"};
    const struct patient *patient = *state;

    for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
        lay(patient, "/proc/812/comm", others[i]);
        assert_int_equal(doctor_find_process(&patient->doctor, "keepalived"), 0);
    }
    lay(patient, "/proc/812/comm", "keepalived-519\n");
    expect(patient, doctor_other_daemons, DOCTOR_OK, "keepalived is running (pid 812)", "");
}

static void lay_process(const struct patient *patient, const char *name, const char *program)
{
    char path[sizeof(patient->root) + 32];

    lay(patient, "/proc/812/comm", name);
    (void)snprintf(path, sizeof(path), "%s/proc/812/exe", patient->root);
    assert_int_equal(symlink(program, path), 0);
}

static void test_a_renamed_process_is_found_by_its_program(void **state)
{
    const struct patient *patient = *state;

    lay_process(patient, "vrrp-main\n", "/usr/sbin/keepalived (deleted)");
    assert_int_equal(doctor_find_process(&patient->doctor, "keepalived"), 812);
}

/* A `process` check compares only the name, and doctor must agree with it. */
static void test_other_programs_are_found_by_their_exact_name(void **state)
{
    const struct patient *patient = *state;

    lay_process(patient, "mariadbd-10\n", "/usr/sbin/mariadbd");
    assert_int_equal(doctor_find_process(&patient->doctor, "mariadbd"), 0);
}

static void test_the_unit_that_is_in_use_is_chosen(void **state)
{
    static const struct {
        const char *package, *snap, *chosen;
    } cases[] = {
        {STOPPED, STOPPED, UNIT_KEEPALIVED},      {STOPPED, RUNNING, UNIT_KEEPALIVED_SNAP},
        {STOPPED, ENABLED, UNIT_KEEPALIVED_SNAP}, {ENABLED, RUNNING, UNIT_KEEPALIVED},
        {RUNNING, STOPPED, UNIT_KEEPALIVED},
    };
    const struct patient *patient = *state;

    lay_unit(patient, UNIT_KEEPALIVED_SNAP, STOPPED);
    assert_string_equal(doctor_keepalived_unit(&patient->doctor), UNIT_KEEPALIVED_SNAP);
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        lay_unit(patient, UNIT_KEEPALIVED, cases[i].package);
        lay_unit(patient, UNIT_KEEPALIVED_SNAP, cases[i].snap);
        assert_string_equal(doctor_keepalived_unit(&patient->doctor), cases[i].chosen);
    }
}

static void test_a_snap_that_starts_at_boot_is_not_called_disabled(void **state)
{
    const struct patient *patient = *state;

    lay(patient, "/etc/keepalived/keepalived.conf", "virtual_ipaddress {\n 10.0.0.100\n}\n");
    lay_unit(patient, UNIT_KEEPALIVED_SNAP, ENABLED);
    expect(patient, doctor_other_daemons, DOCTOR_WARN, "is not running",
           "'systemctl disable --now snap.keepalived.daemon'");
}

static void test_the_configuration_of_the_snap_is_found_beside_its_empty_file(void **state)
{
    const struct patient *patient = *state;

    lay(patient, "/etc/keepalived/keepalived.conf", "");
    lay(patient, "/usr/etc/keepalived/keepalived.conf", "virtual_ipaddress {\n 10.0.0.100\n}\n");
    lay_unit(patient, UNIT_KEEPALIVED_SNAP, RUNNING);
    lay(patient, "/proc/812/comm", "keepalived-519\n");
    expect(patient, doctor_other_daemons, DOCTOR_FAIL,
           "/usr/etc/keepalived/keepalived.conf contains the VIP", "migrate prepare");
}

static void add_foreign_address(struct patient *patient)
{
    patient->addresses[1] =
        (struct kernel_address){.address = ipv4("10.0.0.100"), .ifindex = 2, .valid_s = UINT32_MAX};
    patient->doctor.host.address_count = 2;
}

static void test_only_a_unit_that_exists_is_disabled(void **state)
{
    struct patient *patient = *state;

    add_foreign_address(patient);
    lay(patient, "/proc/812/comm", "vip-manager\n");
    expect(patient, doctor_address, DOCTOR_FAIL, "(pid 812)", "stop and disable vip-manager here");
    lay_unit(patient, "vip-manager", RUNNING);
    expect(patient, doctor_address, DOCTOR_FAIL, "(pid 812)",
           "run 'systemctl disable --now vip-manager' here");
    lay(patient, "/proc/812/comm", "ucarp\n");
    expect(patient, doctor_address, DOCTOR_FAIL, "(pid 812)", "stop and disable ucarp here");
    lay(patient, "/proc/812/comm", "pacemakerd\n");
    expect(patient, doctor_address, DOCTOR_FAIL, "(pid 812)", "stop and disable pacemakerd here");
    expect(patient, doctor_address, DOCTOR_FAIL, "(pid 812)",
           "has other work, only remove the VIP");
}

static void test_a_rollback_enables_only_a_unit_that_exists(void **state)
{
    const struct patient *patient = *state;

    lay(patient, "/etc/keepalived/keepalived.conf", "virtual_ipaddress {\n 10.0.0.100\n}\n");
    lay_unit(patient, "docker", RUNNING);
    expect(patient, doctor_daemon, DOCTOR_WARN, "is not running",
           "rollback, start keepalived once");
    lay_unit(patient, UNIT_KEEPALIVED, STOPPED);
    expect(patient, doctor_daemon, DOCTOR_WARN, "is not running",
           "rollback, run 'systemctl enable --now keepalived' once");
}

static void test_a_container_finds_keepalived_by_its_socket(void **state)
{
    struct patient *patient = *state;

    add_foreign_address(patient);
    answer(patient, "{\"container\": true}");
    lay(patient, "/proc/net/raw", "");
    expect(patient, doctor_address, DOCTOR_FAIL, "added by hand", "ip addr del");
    expect(patient, doctor_other_daemons, DOCTOR_OK, "no keepalived", "");
    lay(patient, "/proc/net/raw", " 112: 00000000:0070 00000000:0000 07\n");
    expect(patient, doctor_address, DOCTOR_FAIL, "by keepalived (outside this container)",
           "then stop and disable keepalived here");
    expect(patient, doctor_other_daemons, DOCTOR_OK, "is running outside this container", "");
    lay(patient, "/etc/keepalived/keepalived.conf", "virtual_ipaddress {\n 10.0.0.100\n}\n");
    expect(patient, doctor_other_daemons, DOCTOR_FAIL, "is running (outside this container)",
           "stop the last keepalived");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CHECKED(test_the_program_of_the_snap_counts_and_an_exporter_does_not),
        CHECKED(test_a_renamed_process_is_found_by_its_program),
        CHECKED(test_other_programs_are_found_by_their_exact_name),
        CHECKED(test_the_unit_that_is_in_use_is_chosen),
        CHECKED(test_a_snap_that_starts_at_boot_is_not_called_disabled),
        CHECKED(test_the_configuration_of_the_snap_is_found_beside_its_empty_file),
        CHECKED(test_only_a_unit_that_exists_is_disabled),
        CHECKED(test_a_rollback_enables_only_a_unit_that_exists),
        CHECKED(test_a_container_finds_keepalived_by_its_socket),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
