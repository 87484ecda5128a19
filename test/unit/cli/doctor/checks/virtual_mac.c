// SPDX-License-Identifier: MIT
/* The doctor's check of virtual MAC addresses. */
#include "checks/virtual_mac.h"
#include "checks/conflict.h"
#include "fixture.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

static struct patient *with_mac(void **state)
{
    struct patient *patient = *state;

    patient->doctor.conf.vips[0].has_mac = true;
    patient->doctor.conf.vips[0].mac[0] = 2;
    patient->links[1].ethernet = patient->links[0].ethernet = true;
    return patient;
}

static void test_a_hypervisor_is_a_warning_until_a_standby_has_reached_the_vip(void **state)
{
    struct patient *patient = *state;

    lay(patient, "/sys/class/dmi/id/sys_vendor", "VMware, Inc.\n");
    expect(patient, doctor_mac, DOCTOR_OK, "no VIP has", "");
    expect(with_mac(state), doctor_mac, DOCTOR_WARN, "02:00:00:00:00:00", "forged transmits");
    answer(patient, "{\"vips\": [{\"name\": \"web\", \"verified_by\": [\"two\"]}]}");
    expect(patient, doctor_mac, DOCTOR_OK, "hypervisor", "");
}

static void test_a_kernel_without_the_egress_hook_is_a_warning(void **state)
{
    struct patient *patient = with_mac(state);

    lay(patient, "/proc/sys/kernel/osrelease", "5.15.0-91-generic\n");
    expect(patient, doctor_mac, DOCTOR_WARN, "needs Linux 5.16", "Upgrade the kernel");
    lay(patient, "/proc/sys/kernel/osrelease", "5.16.0\n");
    expect(patient, doctor_mac, DOCTOR_OK, "hypervisor", "");
}

static void test_a_macvlan_cannot_receive_another_mac_address(void **state)
{
    struct patient *patient = with_mac(state);

    for (size_t i = 0; i < patient->doctor.host.link_count; i++)
        memcpy(patient->links[i].kind, "macvlan", sizeof("macvlan"));
    expect(patient, doctor_mac, DOCTOR_FAIL, "is a macvlan", "parent interface");
}

static void test_a_holder_that_replies_with_its_own_mac_address_is_a_warning(void **state)
{
    struct patient *patient = with_mac(state);

    patient->doctor.scan.listened = true;
    patient->doctor.scan.answer_count = 1;
    patient->doctor.scan.answers[0].mac[0] = 2;
    expect(patient, doctor_mac, DOCTOR_OK, "hypervisor", "");
    expect(patient, doctor_duplicate, DOCTOR_OK, "from its virtual MAC address", "");
    patient->doctor.scan.answers[0].mac[5] = 7;
    expect(patient, doctor_mac, DOCTOR_WARN, "from 02:00:00:00:00:07", "cannot use mac");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CHECKED(test_a_hypervisor_is_a_warning_until_a_standby_has_reached_the_vip),
        CHECKED(test_a_kernel_without_the_egress_hook_is_a_warning),
        CHECKED(test_a_holder_that_replies_with_its_own_mac_address_is_a_warning),
        CHECKED(test_a_macvlan_cannot_receive_another_mac_address),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
