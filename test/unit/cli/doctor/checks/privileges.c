// SPDX-License-Identifier: MIT
/* The remedy for a daemon that could not lock its memory depends on how it is installed. */
#include "checks/privileges.h"
#include "facts/access.h"
#include "fixture.h"
#include "gather.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#define PROBLEM "cannot lock its memory"

static void test_a_locked_daemon_needs_no_remedy(void **state)
{
    struct patient *patient = *state;

    answer(patient, "{\"memory_locked\":true}");
    expect(patient, doctor_limits, DOCTOR_OK, "vipgossipd and its keys are locked", "");
}

static void test_a_host_is_told_to_change_the_shell_or_the_unit(void **state)
{
    struct patient *patient = *state;

    answer(patient, "{\"memory_locked\":false}");
    lay(patient, "/proc/self/uid_map", "         0          0 4294967295\n");
    lay(patient, "/run/systemd/system/other.service", "");
    doctor_guess_deployment(&patient->doctor);
    expect(patient, doctor_limits, DOCTOR_WARN, PROBLEM, "'ulimit -l 8192'");
    lay(patient, "/lib/systemd/system/vipgossipd.service", "[Service]\n");
    doctor_guess_deployment(&patient->doctor);
    expect(patient, doctor_limits, DOCTOR_WARN, PROBLEM, "LimitMEMLOCK=32M with 'systemctl edit");
}

static void test_systemd_says_where_the_daemons_unit_is(void **state)
{
    struct patient *patient = *state;
    struct passwd user;

    lay(patient, "/etc/passwd", "first:x:901:901::/:/bin/false\nlast:x:902:902::/:/bin/false\n");
    lay(patient, "/opt/vipgossipd.service", "[Service]\n");
    lay(patient, "/opt/b.conf", "[Service]\nUser=first\n");
    lay(patient, "/opt/a.conf", "[Service]\nUser=last\n");
    lay_unit(patient, "vipgossipd.service",
             "FragmentPath=/opt/vipgossipd.service\nDropInPaths=/opt/b.conf /opt/a.conf\n");
    doctor_guess_deployment(&patient->doctor);
    assert_false(patient->doctor.status->lacks_units);
    assert_true(doctor_unit_user(&patient->doctor, &user));
    assert_int_equal(user.pw_uid, 902);
}

static void test_a_container_is_told_no_limit_that_would_keep_it_from_starting(void **state)
{
    struct patient *patient = *state;

    answer(patient, "{\"memory_locked\":false,\"container\":true}");
    expect(patient, doctor_limits, DOCTOR_WARN, PROBLEM, "'--ulimit memlock=8388608'");
    expect(patient, doctor_limits, DOCTOR_WARN, PROBLEM, "'ulimits: {memlock: 8388608}'");
    lay(patient, "/proc/self/uid_map", "         0     100000      65536\n");
    expect(patient, doctor_limits, DOCTOR_WARN, PROBLEM, "lxc.prlimit.memlock");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CHECKED(test_a_locked_daemon_needs_no_remedy),
        CHECKED(test_a_host_is_told_to_change_the_shell_or_the_unit),
        CHECKED(test_systemd_says_where_the_daemons_unit_is),
        CHECKED(test_a_container_is_told_no_limit_that_would_keep_it_from_starting),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
