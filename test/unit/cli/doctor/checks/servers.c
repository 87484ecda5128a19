// SPDX-License-Identifier: MIT
/* When doctor names dnsmasq or ntpd. integration/doctor/test_servers.py tries the remedies. */
#include "checks/servers.h"
#include "common/span.h"
#include "conf/pause.h"
#include "fixture.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#define ON_VIP "listen-address=10.0.0.100,127.0.0.1\n"
#define RANGE  "dhcp-range=10.0.0.20,10.0.0.60,1h\n"
#define MASKED "10.0.0.20,10.0.0.60,255.255.255.0"

#define NTP_SOCKET(address) "1: " address ":007B 00000000:0000 07 0:0 0:0 0 0 0 77\n"

static struct conf_address with_prefix(const char *text, uint8_t prefix)
{
    struct conf_address ret;

    assert_true(conf_address_parse(text, &ret));
    ret.prefix = prefix;
    return ret;
}

static struct patient *in_network(void **state)
{
    struct patient *patient = *state;

    patient->addresses[0].address.prefix = 24;
    patient->doctor.conf.vips[0].kernel_lease_s = 2;
    return patient;
}

/* Expects a warning with this remedy, or for "" no warning. */
static void expect_remedy(const struct patient *patient, const char *remedy)
{
    expect(patient, doctor_servers, remedy[0] != '\0' ? DOCTOR_WARN : DOCTOR_OK, "", remedy);
}

static void expect_for_options(const struct patient *patient, const char *text, const char *remedy)
{
    lay(patient, "/etc/dnsmasq.conf", text);
    expect_remedy(patient, remedy);
}

static void test_dnsmasq_needs_a_netmask_if_it_listens_only_on_the_vip(void **state)
{
    const struct patient *patient = in_network(state);

    expect_for_options(patient, ON_VIP RANGE, MASKED);
    expect_for_options(patient, ON_VIP " dhcp-range = set:a, 10.0.0.0, static # fixed",
                       "10.0.0.0,static,255.255.255.0");
    expect_for_options(patient, RANGE, "");
    expect_for_options(patient, ON_VIP "#" RANGE, "");
    expect_for_options(patient, ON_VIP RANGE "interface=eth*", "");
    expect_for_options(patient, ON_VIP RANGE "listen-address=10.0.0.1", "");
    expect_for_options(patient, ON_VIP "dhcp-range=" MASKED, "");
    expect_for_options(patient, ON_VIP "dhcp-range=10.9.0.2,10.9.0.9", "");
    expect_for_options(patient, ON_VIP "dhcp-range=10.0.0.2,10.0.1.9", "");
    expect_for_options(patient, ON_VIP "dhcp-range\ndhcp-range=,\ndhcp-range=10.0.0.2", "");
}

static void test_dnsmasq_needs_a_netmask_if_the_vip_is_alone_in_its_network(void **state)
{
    struct patient *patient = in_network(state);

    /* keepalived has added the VIP with its prefix. */
    patient->doctor.conf.addresses[0] = with_prefix("10.0.0.100", 22);
    patient->addresses[0].address = patient->doctor.conf.addresses[0];
    expect_for_options(patient, RANGE, "10.0.0.60,255.255.252.0");
}

static void test_dnsmasq_needs_an_own_address_in_an_ipv6_prefix(void **state)
{
    struct patient *patient = in_network(state);

    patient->doctor.conf.addresses[0] = with_prefix("fd00::9", 64);
    (void)snprintf(patient->doctor.conf.vips[0].interface, sizeof("eth0"), "eth0");
    expect_for_options(patient, "dhcp-range=fd00::,ra-only", "fd00::/64");
    expect_for_options(patient, "dhcp-range=fd00::10,fd00::20,80,120", "fd00::/80");
    expect_for_options(patient, "dhcp-range=::,constructor:eth*,ra-only", "fd00::/64");
    expect_for_options(patient, "dhcp-range=::,constructor:eth1,ra-only", "");
    expect_for_options(patient, "dhcp-range=fd01::,ra-only", "");
    patient->addresses[0].address = with_prefix("fd00::1", 64);
    expect_for_options(patient, "dhcp-range=fd00::,ra-only", "");
}

static void test_local_service_needs_an_own_address_in_the_network(void **state)
{
    struct patient *patient = in_network(state);

    (void)snprintf(patient->doctor.conf.vips[0].interface, sizeof("eth0"), "eth0");
    patient->doctor.conf.addresses[0] = with_prefix("10.0.0.100", 24);
    expect_for_options(patient, "local-service", "");
    patient->doctor.conf.addresses[0] = with_prefix("10.7.0.100", 32);
    expect_for_options(patient, "local-service", "");
    patient->doctor.conf.addresses[0].prefix = 24;
    expect_for_options(patient, "local-service", "address in 10.7.0.0/24");
    expect_for_options(patient, "local-service=net", "address in 10.7.0.0/24");
    expect_for_options(patient, "local-service=host", "");
    expect_for_options(patient, "local-service\nport=0", "");
    expect_for_options(patient, "local-service\ninterface=eth0", "");
    expect_for_options(patient, "local-service\nexcept-interface=eth1", "");
    expect_for_options(patient, "local-service\nlisten-address=10.7.0.100", "");
    expect_for_options(patient, "#local-service", "");
    lay(patient, "/proc/7/comm", "dnsmasq\n");
    lay(patient, "/proc/7/cmdline", "--local-service");
    expect_remedy(patient, "address in 10.7.0.0/24");
}

static void test_dnsmasq_cannot_listen_on_the_label_of_a_vip(void **state)
{
    struct patient *patient = in_network(state);
    struct kernel_address *labelled = &patient->addresses[0];

    expect_for_options(patient, "interface=eth0:0", "listen-address=10.0.0.100");
    expect_for_options(patient, "interface=eth0:\033[2J", "interface=LABEL");
    expect_for_options(patient, "interface=eth0:0,eth0", "");
    expect_for_options(patient, ON_VIP "interface=eth0:0", "");
    expect_for_options(patient, "interface=eth1:0", "");
    (void)snprintf(labelled->label, sizeof(labelled->label), "eth0:0");
    expect_for_options(patient, "interface=eth0:0", "");
    /* keepalived still holds the VIP. */
    labelled->address = patient->doctor.conf.addresses[0];
    expect_for_options(patient, "interface=eth0:0", "listen-address=10.0.0.100");
}

static void test_included_files_are_read_inside_the_container(void **state)
{
    const struct patient *patient = in_network(state);

    lay(patient, "/proc/7/comm", "pihole-FTL\n");
    lay(patient, "/proc/7/root/etc/pihole/dnsmasq.conf",
        ON_VIP "conf-dir=/more,*.conf\nconf-file=/etc/pihole/dnsmasq.conf\nconf-file=/more");
    lay(patient, "/proc/7/root/more/dhcp.bak", RANGE);
    expect_remedy(patient, "");
    lay(patient, "/proc/7/root/more/dhcp.conf", RANGE);
    expect_remedy(patient, MASKED ", and restart pihole-FTL");
    lay(patient, "/proc/7/cmdline", "--conf-file=/other");
    expect_remedy(patient, "");
}

static void test_ntpd_needs_rarer_renewals_if_it_listens_on_the_network(void **state)
{
    struct patient *patient = in_network(state);
    struct conf_vip *vip = &patient->doctor.conf.vips[0];

    lay(patient, "/proc/net/udp", NTP_SOCKET("00000000") NTP_SOCKET("0100007F"));
    expect_remedy(patient, "");
    lay(patient, "/proc/net/udp", NTP_SOCKET("0100000A") NTP_SOCKET("0100007F"));
    expect_remedy(patient, "kernel_lease = \"6s\"");
    patient->doctor.status->environment = true;
    expect_remedy(patient, "VIPGOSSIP_KERNEL_LEASE=6s");
    vip->has_kernel_lease = true;
    vip->kernel_lease_s = 6;
    expect_remedy(patient, "");
    patient->doctor.conf.interval_ns = 200 * NS_PER_MS;
    patient->doctor.conf.pause_tolerance_ns = 10 * NS_PER_S;
    conf_pause_set_lifetimes(&patient->doctor.conf);
    expect_remedy(patient, "VIPGOSSIP_KERNEL_LEASE=14s");
    vip->kernel_lease_s = 14;
    conf_pause_set_lifetimes(&patient->doctor.conf);
    expect_remedy(patient, "");
    vip->kernel_lease_s = 0;
    expect_remedy(patient, "");
}

static void test_mode_quorum_is_not_advised_a_longer_lifetime(void **state)
{
    struct patient *patient = in_network(state);
    struct doctor_line line = {};

    patient->doctor.conf.vips[0].mode = CONF_QUORUM;
    lay(patient, "/proc/net/udp", NTP_SOCKET("0100000A") NTP_SOCKET("0100007F"));
    doctor_servers(&patient->doctor, &line);
    assert_non_null(strstr(line.remedy, "chrony"));
    assert_null(strstr(line.remedy, "kernel_lease"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CHECKED(test_dnsmasq_needs_a_netmask_if_it_listens_only_on_the_vip),
        CHECKED(test_dnsmasq_needs_a_netmask_if_the_vip_is_alone_in_its_network),
        CHECKED(test_dnsmasq_needs_an_own_address_in_an_ipv6_prefix),
        CHECKED(test_local_service_needs_an_own_address_in_the_network),
        CHECKED(test_dnsmasq_cannot_listen_on_the_label_of_a_vip),
        CHECKED(test_included_files_are_read_inside_the_container),
        CHECKED(test_ntpd_needs_rarer_renewals_if_it_listens_on_the_network),
        CHECKED(test_mode_quorum_is_not_advised_a_longer_lifetime),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
