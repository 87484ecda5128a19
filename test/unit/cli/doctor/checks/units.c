// SPDX-License-Identifier: MIT
/* The doctor's check of systemd units follow a VIP. */
#include "checks/units.h"
#include "facts/files.h"
#include "fixture.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#define LOADED "LoadState=loaded\n"
#define RULES  "/etc/polkit-1/rules.d/50-vipgossip.rules"

/* The VIP has these units; vipgossipd runs as a user, and polkit is there. */
static struct patient *follow(void **state, const char *words, size_t size, uint8_t count)
{
    struct patient *patient = *state;

    memcpy(patient->doctor.conf.words, words, size);
    patient->doctor.conf.vips[0].services = (struct conf_words){.first = 0, .count = count};
    lay(patient, "/etc/passwd", "root:x:0:0::/:/bin/sh\nvipgossip:x:990:990::/:/bin/sh\n");
    lay(patient, "/usr/lib/systemd/system/vipgossipd.service", "[Service]\nUser=vipgossip\n");
    lay(patient, "/usr/lib/polkit-1/polkitd", "");
    lay_unit(patient, "a.service", LOADED);
    return patient;
}

#define FOLLOW(words, count) follow(state, words, sizeof(words), count)

#define STANDBY   "\"state\": \"standby\", \"holder\": \"two\", \"service\": {}"
#define HOLDING   "\"state\": \"holding\", \"holder\": \"one\", \"service\": {}"
#define WEB(keys) "{\"node\": \"one\", \"vips\": [{\"name\": \"web\", " keys "}]}"

static void test_without_units_there_is_nothing_to_ask_of_systemd(void **state)
{
    expect(*state, doctor_units, DOCTOR_OK, "0 units follow a VIP", "");
}

static void test_units_need_a_systemd_on_this_host(void **state)
{
    const struct patient *patient = FOLLOW("a.service", 1);
    char from[128];
    char to[128];

    (void)snprintf(from, sizeof(from), "%s/run/systemd", patient->root);
    (void)snprintf(to, sizeof(to), "%s/run/other", patient->root);
    assert_int_equal(rename(from, to), 0);
    expect(patient, doctor_units, DOCTOR_FAIL, "needs systemd", "on a host with systemd");
}

static void test_a_unit_is_installed_not_masked_and_left_to_the_vip(void **state)
{
    const struct patient *patient = FOLLOW("b@1.service", 1);

    lay(patient, RULES, "b@1.service");
    expect(patient, doctor_units, DOCTOR_FAIL, "b@1.service is not installed", "correct 'service'");
    lay_unit(patient, "b@1.service", LOADED "UnitFileState=disabled");
    expect(patient, doctor_units, DOCTOR_OK, "1 unit follows a VIP", "");
    lay_unit(patient, "b@1.service", LOADED "UnitFileState=enabled");
    expect(patient, doctor_units, DOCTOR_WARN, "is enabled", "systemctl disable b@1.service");
    lay_unit(patient, "b@1.service", "LoadState=masked");
    expect(patient, doctor_units, DOCTOR_FAIL, "b@1.service is masked", "systemctl unmask");
}

static void test_polkit_has_to_know_a_rule_unless_the_daemon_has_started_them(void **state)
{
    struct patient *patient = FOLLOW("a.service\0b.service", 2);

    lay_unit(patient, "b.service", LOADED);
    expect(patient, doctor_units, DOCTOR_FAIL, "lets vipgossipd start and stop \"a.service\", \"b",
           "[\"a.service\", \"b.service\"].indexOf(action.lookup(\"unit\"))");
    lay(patient, RULES, "[\"a.service\"]");
    expect(patient, doctor_units, DOCTOR_FAIL, "stop \"b.service\"", "[\"b.service\"].indexOf");
    answer(patient, "{\"vips\": [{\"name\": \"web\", \"service\": {\"state\": \"started\"}}]}");
    expect(patient, doctor_units, DOCTOR_OK, "2 units follow a VIP", "");
    answer(patient, "{\"vips\": [{\"name\": \"web\", \"service\": {\"state\": \"failed\"}}]}");
    lay(patient, RULES, "[\"a.service\", \"b.service\"]");
    expect(patient, doctor_units, DOCTOR_OK, "2 units follow a VIP", "");
}

static void test_polkit_is_asked_about_the_unit_behind_an_alias(void **state)
{
    const struct patient *patient = FOLLOW("alias.service", 1);

    lay_unit(patient, "alias.service", LOADED "Id=a.service");
    lay(patient, RULES, "[\"alias.service\"]");
    expect(patient, doctor_units, DOCTOR_FAIL, "\"a.service\"", "[\"a.service\"].indexOf");
}

static void test_without_polkit_only_root_can_start_units(void **state)
{
    const struct patient *patient = FOLLOW("a.service", 1);
    char path[128];

    (void)snprintf(path, sizeof(path), "%s/usr/lib/polkit-1/polkitd", patient->root);
    assert_int_equal(unlink(path), 0);
    expect(patient, doctor_units, DOCTOR_FAIL, "polkit is not installed", "apt install polkitd");
    lay(patient, "/usr/lib/systemd/system/vipgossipd.service", "[Service]\nUser=root\n");
    expect(patient, doctor_units, DOCTOR_OK, "1 unit", "");
}

static void test_a_generated_unit_is_installed(void **state)
{
    const struct patient *patient = FOLLOW("mnt.mount", 1);

    lay(patient, RULES, "mnt.mount");
    lay_unit(patient, "mnt.mount", LOADED "UnitFileState=generated");
    expect(patient, doctor_units, DOCTOR_OK, "1 unit", "");
}

static void test_a_systemd_that_does_not_reply_is_no_fault_of_the_unit(void **state)
{
    struct patient *patient = FOLLOW("a.service", 1);

    lay(patient, "/usr/bin/systemctl", "#!/bin/sh\nexit 1\n");
    patient->doctor.lacks_root = true;
    expect(patient, doctor_units, DOCTOR_SKIP, "did not reply to a query about a.service", "sudo");
    assert_int_equal(unlink(doctor_locate(&patient->doctor, "/usr/lib/polkit-1/polkitd").text), 0);
    expect(patient, doctor_units, DOCTOR_FAIL, "polkit is not installed", "apt install polkitd");
}

static void test_polkit_0_105_fails_even_with_a_rule(void **state)
{
    const struct patient *patient = FOLLOW("a.service", 1);
    char path[128];

    (void)snprintf(path, sizeof(path), "%s/usr/lib/polkit-1/polkitd", patient->root);
    assert_int_equal(unlink(path), 0);
    lay(patient, "/usr/libexec/polkitd", "");
    lay(patient, "/etc/polkit-1/localauthority.conf.d/50-localauthority.conf", "");
    lay(patient, RULES, "a.service");
    expect(patient, doctor_units, DOCTOR_FAIL, "polkit 0.105", "notify sections");
}

static void test_a_unit_that_runs_on_a_standby_is_named(void **state)
{
    struct patient *patient = FOLLOW("a.service", 1);

    lay(patient, RULES, "a.service");
    answer(patient, WEB(STANDBY));
    lay_unit(patient, "a.service", LOADED "ActiveState=active\nJob=");
    expect(patient, doctor_units, DOCTOR_WARN,
           "a.service is running on this standby, although two holds VIP web",
           "'systemctl stop a.service'");
    lay_unit(patient, "a.service", LOADED "ActiveState=active\nJob=7");
    expect(patient, doctor_units, DOCTOR_OK, "1 unit", "");
    lay_unit(patient, "a.service", LOADED "ActiveState=inactive\nJob=");
    expect(patient, doctor_units, DOCTOR_OK, "1 unit", "");
}

static void test_no_stop_is_advised_for_a_unit_that_may_serve_clients(void **state)
{
    static const char *const answers[] = {
        "{}",
        WEB(HOLDING),
        WEB(STANDBY ", \"taken_on\": [\"one\"]"),
        WEB(STANDBY ", \"kept_connections\": {\"here\": 1}"),
        WEB("\"state\": \"standby\", \"service\": {}"),
        WEB("\"state\": \"standby\", \"holder\": \"two\""), /* `service` awaits a reload */
    };
    struct patient *patient = FOLLOW("a.service", 1);

    lay(patient, RULES, "a.service");
    lay_unit(patient, "a.service", LOADED "ActiveState=active");
    for (size_t i = 0; i < sizeof(answers) / sizeof(answers[0]); i++) {
        answer(patient, answers[i]);
        expect(patient, doctor_units, DOCTOR_OK, "1 unit", "");
    }
}

static void test_a_shared_unit_may_run_on_the_holder_of_either_vip(void **state)
{
    struct patient *patient = FOLLOW("a.service", 1);
    struct conf *conf = &patient->doctor.conf;

    conf->vips[conf->vip_count++] = (struct conf_vip){.name = "mail", .services = {.count = 1}};
    lay(patient, RULES, "a.service");
    lay_unit(patient, "a.service", LOADED "ActiveState=active");
    answer(patient, WEB(STANDBY "}, {\"name\": \"mail\", " HOLDING));
    expect(patient, doctor_units, DOCTOR_OK, "2 units", "");
    answer(patient, WEB(STANDBY "}, {\"name\": \"mail\", " STANDBY));
    expect(patient, doctor_units, DOCTOR_WARN, "is running", "systemctl stop");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CHECKED(test_without_units_there_is_nothing_to_ask_of_systemd),
        CHECKED(test_units_need_a_systemd_on_this_host),
        CHECKED(test_a_unit_is_installed_not_masked_and_left_to_the_vip),
        CHECKED(test_polkit_has_to_know_a_rule_unless_the_daemon_has_started_them),
        CHECKED(test_polkit_is_asked_about_the_unit_behind_an_alias),
        CHECKED(test_a_generated_unit_is_installed),
        CHECKED(test_a_systemd_that_does_not_reply_is_no_fault_of_the_unit),
        CHECKED(test_polkit_0_105_fails_even_with_a_rule),
        CHECKED(test_without_polkit_only_root_can_start_units),
        CHECKED(test_a_unit_that_runs_on_a_standby_is_named),
        CHECKED(test_no_stop_is_advised_for_a_unit_that_may_serve_clients),
        CHECKED(test_a_shared_unit_may_run_on_the_holder_of_either_vip),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
