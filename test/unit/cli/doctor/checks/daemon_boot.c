// SPDX-License-Identifier: MIT
/* Doctor says what vipgossipd waits for during a boot. */
#include "checks/daemon.h"
#include "fixture.h"
#include "shared/unit.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#define QUEUED   "ActiveState=inactive\nJob=7\n"
#define STARTING "ActiveState=activating\nJob=8\n"
#define STARTED  "ActiveState=active\n"

static void test_a_migrated_host_names_the_wait_and_its_cause(void **state)
{
    const struct patient *patient = *state;

    lay_unit(patient, UNIT_DAEMON, QUEUED "After=basic.target " UNIT_BOOT_ORDER "\n");
    lay_unit(patient, "basic.target", STARTED);
    lay_unit(patient, UNIT_BOOT_ORDER, QUEUED "After=a.service network-online.target b.service\n");
    lay_unit(patient, "network-online.target", QUEUED "After=basic.target wait.service\n");
    lay_unit(patient, "wait.service", STARTING "After=b.service\n");
    lay_unit(patient, "b.service", QUEUED);
    expect(patient, doctor_daemon, DOCTOR_WARN,
           "waits for network-online.target, b.service, as keepalived did",
           "'systemctl status wait.service'");
}

static bool offers_way_out(const struct patient *patient)
{
    struct doctor_line line = {};

    doctor_daemon(&patient->doctor, &line);
    assert_non_null(strstr(line.detail, "it waits for"));
    return strstr(line.remedy, "'systemctl stop " UNIT_BOOT_ORDER "'") != nullptr;
}

static void test_the_way_out_is_offered_only_if_no_host_answers_for_a_vip(void **state)
{
    struct patient *patient = *state;

    lay_unit(patient, UNIT_DAEMON, QUEUED "After=" UNIT_BOOT_ORDER "\n");
    lay_unit(patient, UNIT_BOOT_ORDER, QUEUED "After=a.service\n");
    lay_unit(patient, "a.service", STARTING);
    assert_true(offers_way_out(patient));
    patient->doctor.scan.answer_count = 1;
    assert_false(offers_way_out(patient));
}

static void test_the_way_out_is_not_offered_if_another_wait_would_remain(void **state)
{
    const struct patient *patient = *state;

    lay_unit(patient, UNIT_DAEMON, QUEUED "After=network.target " UNIT_BOOT_ORDER "\n");
    lay_unit(patient, UNIT_BOOT_ORDER, QUEUED "After=network.target\n");
    lay_unit(patient, "network.target", QUEUED);
    assert_false(offers_way_out(patient));
}

static void test_a_host_that_never_ran_keepalived_names_its_wait_too(void **state)
{
    const struct patient *patient = *state;
    struct doctor_line line = {};

    lay_unit(patient, UNIT_DAEMON, QUEUED "After=network.target\n");
    lay_unit(patient, "network.target", QUEUED);
    doctor_daemon(&patient->doctor, &line);
    assert_string_equal(line.detail, "vipgossipd has not started yet: it waits for network.target");
}

static void test_a_daemon_that_is_not_queued_waits_for_nothing(void **state)
{
    const struct patient *patient = *state;

    lay_unit(patient, "network.target", QUEUED);
    lay_unit(patient, UNIT_DAEMON, "ActiveState=inactive\nJob=\nAfter=network.target\n");
    expect(patient, doctor_daemon, DOCTOR_WARN, "is not running", "After fixing");
}

static void test_a_cycle_of_waiting_units_ends_the_search(void **state)
{
    const struct patient *patient = *state;

    lay_unit(patient, UNIT_DAEMON, QUEUED "After=a.service\n");
    lay_unit(patient, "a.service", QUEUED "After=a.service\n");
    expect(patient, doctor_daemon, DOCTOR_WARN, "waits for a.service", "status a.service");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CHECKED(test_a_migrated_host_names_the_wait_and_its_cause),
        CHECKED(test_the_way_out_is_offered_only_if_no_host_answers_for_a_vip),
        CHECKED(test_the_way_out_is_not_offered_if_another_wait_would_remain),
        CHECKED(test_a_host_that_never_ran_keepalived_names_its_wait_too),
        CHECKED(test_a_daemon_that_is_not_queued_waits_for_nothing),
        CHECKED(test_a_cycle_of_waiting_units_ends_the_search),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
