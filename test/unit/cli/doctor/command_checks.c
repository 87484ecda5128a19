// SPDX-License-Identifier: MIT
/* The doctor's lines, and its checks of links, addresses and settings. */
#include "checks/conflict.h"
#include "checks/interface.h"
#include "checks/kernel.h"
#include "checks/manager.h"
#include "checks/route.h"
#include "checks/sysctl.h"
#include "facts/files.h"
#include "facts/processes.h"
#include "fixture.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cmocka.h>

static void test_worst_finding_is_the_line_and_equals_stand_beside_each_other(void **)
{
    struct doctor_line line = {};

    doctor_say(&line, DOCTOR_SKIP, "a");
    doctor_say(&line, DOCTOR_OK, "b");
    assert_string_equal(line.detail, "a; b");
    doctor_say(&line, DOCTOR_WARN, "c\n");
    doctor_remedy(&line, "Run 'c'");
    doctor_say(&line, DOCTOR_OK, "d");
    doctor_remedy(&line, "Run 'd'");
    doctor_say(&line, DOCTOR_WARN, "e");
    doctor_remedy(&line, "Run 'e'");
    assert_int_equal(line.result, DOCTOR_WARN);
    assert_string_equal(line.detail, "c?; e");
    assert_string_equal(line.remedy, "Run 'c'; run 'e'");
    assert_int_equal(line.finding_count, 2);
    assert_string_equal(line.detail + line.findings[1].detail.start, "e");
    assert_int_equal(line.findings[0].remedy.end, strlen("Run 'c'"));
    doctor_say(&line, DOCTOR_FAIL, "f");
    doctor_remedy(&line, "Run: g");
    assert_string_equal(line.detail, "f");
    assert_string_equal(line.remedy, "Run: g");
    doctor_say(&line, DOCTOR_FAIL, "h");
    doctor_remedy(&line, "Fallback");
    assert_string_equal(line.remedy, "Run: g; fallback");
}

static void test_a_remedy_gets_a_capital_unless_it_begins_with_our_name(void **)
{
    static const char *const cases[][2] = {
        {"run 'vipgossip reload'", "Run 'vipgossip reload'"},
        {"vipgossip already serves the VIP", "vipgossip already serves the VIP"},
        {"vipgossipd starts by itself", "vipgossipd starts by itself"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct doctor_line line = {};

        doctor_say(&line, DOCTOR_WARN, "a");
        doctor_advise(&line, "%s", cases[i][0]);
        assert_string_equal(line.remedy, cases[i][1]);
    }
}

static void test_names_that_are_no_utf8_and_endless_details_stay_within_the_line(void **)
{
    struct doctor_line line = {};

    doctor_say(&line, DOCTOR_FAIL, "\xff\x1b[2J");
    assert_string_equal(line.detail, "??[2J");
    for (int i = 0; i < 500; i++)
        doctor_say(&line, DOCTOR_FAIL, "%d is wrong", i);
    assert_int_equal(strlen(line.detail), sizeof(line.detail) - 1);
    assert_string_equal(line.detail + sizeof(line.detail) - 4, "...");
}

static void test_words_are_found_whole_in_the_files_of_a_directory(void **state)
{
    struct patient *patient = *state;
    char found[DOCTOR_PATH_MAX];
    char value[32];

    lay(patient, "/etc/x/a", "10.0.0.1001 110.0.0.100 10.0.0.100.1");
    assert_false(doctor_mentions(&patient->doctor, "/etc/x", "10.0.0.100", found));
    lay(patient, "/etc/x/b", "  address 10.0.0.100/24\n");
    assert_true(doctor_mentions(&patient->doctor, "/etc/x", "10.0.0.100", found));
    assert_string_equal(found, "/etc/x/b");
    assert_false(doctor_mentions(&patient->doctor, "/etc/nowhere", "10.0.0.100", found));
    assert_true(doctor_find_value("[Service]\nUserX=a\nUser=b\r\n", "User", value, sizeof(value)));
    assert_false(doctor_find_value("UserX=a\n", "User", value, sizeof(value)));
    assert_string_equal(value, "b");
}

static void test_interface_that_cannot_carry_a_vip_is_named(void **state)
{
    struct patient *patient = *state;

    expect(patient, doctor_interface, DOCTOR_OK, "eth0 is up", "");
    patient->links[1].master = 3;
    patient->links[2] = (struct kernel_link){.ifindex = 3, .name = "br0", .kind = "bridge"};
    patient->doctor.host.link_count = 3;
    expect(patient, doctor_interface, DOCTOR_FAIL, "eth0 is a port of br0", "dev br0");
    (void)strcpy(patient->doctor.conf.vips[0].interface, "eth0");
    expect(patient, doctor_interface, DOCTOR_FAIL, "eth0 is a port of br0",
           "dev br0', and make that permanent in the network configuration; also set interface = "
           "\"br0\"");
    patient->doctor.conf.vips[0].interface[0] = '\0';
    (void)strcpy(patient->links[2].kind, "vrf");
    expect(patient, doctor_interface, DOCTOR_OK, "eth0 is up", "");
    patient->links[1].carrier = false;
    expect(patient, doctor_interface, DOCTOR_FAIL, "no carrier", "cable");
    patient->links[1].up = false;
    expect(patient, doctor_interface, DOCTOR_FAIL, "eth0 is down", "ip link set eth0 up");
    (void)strcpy(patient->doctor.conf.vips[0].interface, "lo");
    patient->links[0].carrier = true;
    expect(patient, doctor_interface, DOCTOR_OK, "lo is up", "");
    expect(patient, doctor_route, DOCTOR_OK, "a routed VIP", "");
    (void)strcpy(patient->links[0].name, "tun0");
    (void)strcpy(patient->doctor.conf.vips[0].interface, "tun0");
    expect(patient, doctor_interface, DOCTOR_WARN, "tun0 is not Ethernet", "another interface");
    (void)strcpy(patient->doctor.conf.vips[0].interface, "eth7");
    expect(patient, doctor_interface, DOCTOR_FAIL, "no interface eth7", "ip link");
    expect(patient, doctor_route, DOCTOR_WARN, "its network is on eth0", "ip route get 10.0.0.100");
    patient->doctor.conf.addresses[0] = ipv4("10.0.0.255");
    expect(patient, doctor_route, DOCTOR_FAIL, "broadcast address of 10.0.0.0/24",
           "a host address");
    patient->doctor.conf.addresses[0] = ipv4("10.0.0.100");
    patient->doctor.conf.vips[0].interface[0] = '\0';
    patient->doctor.host.route_count = 0;
    expect(patient, doctor_interface, DOCTOR_FAIL, "contains 10.0.0.100", "interface = ");
    expect(patient, doctor_route, DOCTOR_SKIP, "no VIP's interface is known", "");
    patient->doctor.conf.vips[0].candidates = 2;
    expect(patient, doctor_interface, DOCTOR_SKIP, "", "");
}

static void test_routes_that_a_holder_would_lack_are_a_warning(void **state)
{
    struct patient *patient = *state;
    struct conf *conf = &patient->doctor.conf;

    conf->vips[0].route_count = 1;
    conf->routes[0] = (struct conf_route){.network = ipv4("10.9.0.1"), .interface = "eth7"};
    expect(patient, doctor_route, DOCTOR_WARN, "eth7 does not exist", "Bring eth7 up");
    (void)strcpy(conf->routes[0].interface, "eth0");
    expect(patient, doctor_route, DOCTOR_OK, "a connected network", "");
    snapshot_append(&patient->doctor.status->lost_default_routes, "IPv4");
    expect(patient, doctor_route, DOCTOR_WARN, "lost its default route", "static routes");
}

static void test_address_is_ours_by_its_mark_and_else_somebody_is_named(void **state)
{
    struct patient *patient = *state;
    struct kernel_address *vip = &patient->addresses[1];

    lay(patient, "/proc/sys/kernel/osrelease", "6.1.0-13-amd64\n");
    expect(patient, doctor_address, DOCTOR_OK, "no VIP is on", "");
    patient->addresses[0].address.prefix = 24;
    *vip = (struct kernel_address){
        .address = ipv4("10.0.0.100"), .ifindex = 2, .mark = KERNEL_MARK, .valid_s = 2};
    patient->doctor.host.address_count = 2;
    expect(patient, doctor_address, DOCTOR_OK, "expires in 2 s", "");
    vip->valid_s = UINT32_MAX;
    expect(patient, doctor_address, DOCTOR_WARN, "left on eth0", "ip addr del 10.0.0.100/32");
    vip->mark = 0;
    expect(patient, doctor_address, DOCTOR_FAIL, "unknown program", "start vipgossipd here first");
    vip->mark = KERNEL_MARK;
    answer(patient, "{}");
    expect(patient, doctor_address, DOCTOR_OK, "held by vipgossipd", "");
    vip->mark = 0;
    expect(patient, doctor_address, DOCTOR_FAIL, "unknown program",
           "ip addr del 10.0.0.100/32 dev eth0");
    vip->address.prefix = 24;
    expect(patient, doctor_address, DOCTOR_FAIL, "unknown program", "ip addr del 10.0.0.100/24");
    vip->is_route_source = true;
    expect(patient, doctor_address, DOCTOR_FAIL, "this host's own address", "an unused address");
    vip->is_route_source = false;
    patient->addresses[0] = *vip; /* the primary address, with a second one behind it */
    vip->address = ipv4("10.0.0.1");
    expect(patient, doctor_address, DOCTOR_FAIL, "this host's own address", "an unused address");
    *vip = patient->addresses[0];
    patient->addresses[0].address = ipv4("10.0.0.1");
    patient->addresses[0].address.prefix = 24;
    lay(patient, "/etc/network/interfaces", "iface eth0:1\n  address 10.0.0.100/24\n");
    expect(patient, doctor_address, DOCTOR_FAIL, "/etc/network/interfaces",
           "otherwise remove it from");
    lay(patient, "/proc/812/comm", "keepalived\n");
    lay(patient, "/proc/813/comm", "keepalived\n");
    expect(patient, doctor_address, DOCTOR_FAIL, "keepalived (pid 812)",
           "on all other hosts first, or one of them takes over; then stop and disable keepalived");
}

static void test_keepalived_is_a_rival_by_its_configuration(void **state)
{
    struct patient *patient = *state;

    expect(patient, doctor_other_daemons, DOCTOR_OK, "no keepalived", "");
    lay(patient, "/etc/keepalived/keepalived.conf", "virtual_ipaddress {\n 10.0.0.100/32\n}\n");
    expect(patient, doctor_other_daemons, DOCTOR_WARN, "is not running",
           "stop and disable keepalived");
    lay(patient, "/proc/812/comm", "keepalived\n");
    expect(patient, doctor_other_daemons, DOCTOR_FAIL, "(pid 812)", "stop and disable keepalived");
    lay(patient, "/etc/keepalived/keepalived.conf", "virtual_ipaddress {\n 10.0.0.55\n}\n");
    expect(patient, doctor_other_daemons, DOCTOR_OK, "does not appear", "");
}

#define SERVER   "virtual_server 10.0.0.100 80 {\n real_server 10.0.0.7 80 {\n }\n}\n"
#define INSTANCE "vrrp_instance a {\n virtual_ipaddress {\n  10.0.0.100/24 dev eth0\n }\n}\n"

static void start_keepalived_with(const struct patient *patient, const char *option)
{
    char path[sizeof(patient->root) + 32];

    (void)snprintf(path, sizeof(path), "%s/proc/812/cmdline", patient->root);
    FILE *file = fopen(path, "we");
    assert_non_null(file);
    assert_true(fprintf(file, "keepalived%c%s%c", '\0', option, '\0') > 0);
    assert_int_equal(fclose(file), 0);
}

static void test_a_keepalived_that_only_balances_is_accepted(void **state)
{
    static const char file[] = "/etc/keepalived/keepalived.conf";
    struct patient *patient = *state;

    lay(patient, "/proc/812/comm", "keepalived\n");
    lay(patient, "/etc/keepalived/keepalived.conf.old", INSTANCE SERVER);
    lay(patient, "/proc/net/ip_vs", "heading\nTCP  0A000064:0050 rr\n");
    lay(patient, file, SERVER "# vrrp_instance a {\n");
    expect(patient, doctor_other_daemons, DOCTOR_OK, "does not appear", "");
    expect(patient, doctor_ip_vs, DOCTOR_OK, "keepalived balances", "");
    lay(patient, file, SERVER "vrrp_instance b {\n virtual_ipaddress {\n  10.0.0.55\n }\n}\n");
    expect(patient, doctor_other_daemons, DOCTOR_OK, "does not appear", "");
    lay(patient, file, SERVER INSTANCE);
    expect(patient, doctor_other_daemons, DOCTOR_FAIL, "(pid 812)", "keepalived");
    lay(patient, file, SERVER "include /etc/keepalived/*.old\n");
    expect(patient, doctor_other_daemons, DOCTOR_FAIL, "(pid 812)", "keepalived");
    lay(patient, file, SERVER "include missing.conf\n");
    expect(patient, doctor_other_daemons, DOCTOR_FAIL, "(pid 812)", "keepalived");
    lay(patient, file, SERVER "vrrp_instance a {\n virtual_ipaddress {\n@lb1 10.0.0.100\n }\n}\n");
    start_keepalived_with(patient, "-ilb1");
    expect(patient, doctor_other_daemons, DOCTOR_FAIL, "(pid 812)", "keepalived");
    lay(patient, file, SERVER);
    start_keepalived_with(patient, "--use-file=/etc/keepalived/keepalived.conf.old");
    expect(patient, doctor_other_daemons, DOCTOR_FAIL, "(pid 812)", "keepalived");
}

/* In the moment of its end the kernel has its name, and no network of it any more: it may have been
 * one of a container. */
static void test_a_process_that_is_ending_is_no_rival(void **state)
{
    struct patient *patient = *state;
    char path[sizeof(patient->root) + 32];
    long pid = 0;

    lay(patient, "/proc/812/comm", "keepalived\n");
    lay(patient, "/proc/self/ns/user", "");
    assert_string_equal(doctor_find_other_daemon(&patient->doctor, &pid), "keepalived");
    (void)snprintf(path, sizeof(path), "%s/proc/self/ns/net", patient->root);
    assert_int_equal(symlink("net:[1]", path), 0);
    assert_null(doctor_find_other_daemon(&patient->doctor, &pid));
}

static void test_who_manages_the_interface_is_read_from_its_state(void **state)
{
    static const char *const yes[] = {"yes", "true", "on", "1", "Y", " TRUE "};
    struct patient *patient = *state;

    expect(patient, doctor_manager, DOCTOR_OK, "no network manager", "");
    lay(patient, "/run/systemd/netif/links/2",
        "ADMIN_STATE=configured\nNETWORK_FILE=/etc/systemd/network/"
        "10-lan.network\nNETWORK_FILE_DROPINS=\"/etc/systemd/network/10-lan.network.d/a.conf\"\n");
    expect(patient, doctor_manager, DOCTOR_WARN, "systemd-networkd manages eth0",
           "/etc/systemd/network/10-lan.network.d/vipgossip.conf");
    for (size_t i = 0; i < sizeof(yes) / sizeof(yes[0]); i++) {
        char text[64];

        (void)snprintf(text, sizeof(text), "[Network]\nKeepConfiguration=%s\n", yes[i]);
        lay(patient, "/etc/systemd/network/10-lan.network.d/a.conf", text);
        expect(patient, doctor_manager, DOCTOR_OK, "keeps foreign addresses", "");
    }
    lay(patient, "/etc/systemd/network/10-lan.network", "[Network]\nKeepConfiguration=yes\n");
    lay(patient, "/etc/systemd/network/10-lan.network.d/a.conf", "[Network]\nKeepConfiguration=\n");
    expect(patient, doctor_manager, DOCTOR_OK, "keeps foreign addresses", "");
    lay(patient, "/etc/systemd/network/10-lan.network.d/a.conf",
        "[Network]\nKeepConfiguration=static\n"); /* which counts */
    expect(patient, doctor_manager, DOCTOR_WARN, "removes the VIPs", "KeepConfiguration=yes");
    lay(patient, "/run/systemd/netif/links/2", "ADMIN_STATE=unmanaged\n");
    lay(patient, "/run/network/ifstate", "lo=lo\neth0=eth0\n");
    lay(patient, "/proc/9/comm", "dhcpcd\n");
    expect(patient, doctor_manager, DOCTOR_OK, "ifupdown manages eth0", "");
    expect(patient, doctor_manager, DOCTOR_OK, "dhcpcd", "");
    lay(patient, "/run/NetworkManager/devices/2", "[device]\nconnection-uuid=1-2\n");
    expect(patient, doctor_manager, DOCTOR_WARN, "NetworkManager manages eth0", "vipgossip drain");
}

static void lay_ipv4(const struct patient *patient, const char *name, const char *all,
                     const char *own)
{
    char path[128];

    (void)snprintf(path, sizeof(path), "/proc/sys/net/ipv4/conf/all/%s", name);
    lay(patient, path, all);
    (void)snprintf(path, sizeof(path), "/proc/sys/net/ipv4/conf/eth0/%s", name);
    lay(patient, path, own);
}

static void test_arp_settings_are_judged_by_prefix_and_scope_of_a_vip(void **state)
{
    struct patient *patient = *state;

    expect(patient, doctor_arp_ignore, DOCTOR_SKIP, "cannot read", "");
    lay_ipv4(patient, "arp_ignore", "0\n", "0\n");
    expect(patient, doctor_arp_ignore, DOCTOR_OK, "0 on eth0", "");
    lay_ipv4(patient, "arp_ignore", "2\n", "1\n"); /* the larger counts */
    expect(patient, doctor_arp_ignore, DOCTOR_OK, "2 on eth0", "");
    patient->doctor.host.route_count = 0;
    (void)strcpy(patient->doctor.conf.vips[0].interface, "eth0");
    expect(patient, doctor_arp_ignore, DOCTOR_FAIL, "is 2", "net.ipv4.conf.eth0.arp_ignore=1");
    lay_ipv4(patient, "arp_ignore", "3\n", "0\n");
    expect(patient, doctor_arp_ignore, DOCTOR_OK, "3 on eth0", "");
    patient->doctor.host.address_count = 0; /* the VIP gets scope host */
    expect(patient, doctor_arp_ignore, DOCTOR_FAIL, "is 3", "net.ipv4.conf.all.arp_ignore=0");
    lay_ipv4(patient, "arp_ignore", "0\n", "1\n");
    lay_ipv4(patient, "drop_gratuitous_arp", "0\n", "1\n");
    expect(patient, doctor_arp_ignore, DOCTOR_WARN, "former holder", "drop_gratuitous_arp=0");
    lay_ipv4(patient, "arp_announce", "0\n", "2\n");
    expect(patient, doctor_arp_announce, DOCTOR_OK, "2 on eth0", "");
}

static void test_a_second_interface_in_the_network_of_a_vip_is_said_to_answer_for_it(void **state)
{
    struct patient *patient = *state;
    struct host *host = &patient->doctor.host;

    lay_ipv4(patient, "arp_ignore", "0\n", "0\n");
    patient->links[2] = (struct kernel_link){
        .ifindex = 3, .name = "eth1.7", .up = true, .carrier = true, .ethernet = true};
    host->link_count = 3;
    patient->routes[1] = patient->routes[0];
    patient->routes[1].ifindex = 3;
    patient->routes[1].metric = 100;
    host->route_count = 2;
    lay(patient, "/proc/sys/net/ipv4/conf/eth1.7/arp_ignore", "0\n");
    expect(patient, doctor_arp_ignore, DOCTOR_OK, "eth1.7 also answers for VIP web", "");
    expect(patient, doctor_arp_ignore, DOCTOR_OK,
           "net.ipv4.conf.eth1/7.arp_ignore=1 net.ipv4.conf.eth1/7.arp_announce=2", "");
    lay(patient, "/proc/sys/net/ipv4/conf/eth1.7/arp_ignore", "1\n");
    expect(patient, doctor_arp_ignore, DOCTOR_OK, "0 on eth0", "");
    lay(patient, "/proc/sys/net/ipv4/conf/eth1.7/arp_ignore", "0\n");
    patient->routes[1].network = ipv4("10.1.0.0");
    patient->routes[1].network.prefix = 24;
    expect(patient, doctor_arp_ignore, DOCTOR_OK, "0 on eth0", "");
}

static void test_strict_filter_hurts_where_answers_leave_elsewhere(void **state)
{
    struct patient *patient = *state;

    lay_ipv4(patient, "rp_filter", "1\n", "0\n");
    patient->doctor.host.default_ifindex_ipv4 = 2;
    expect(patient, doctor_rp_filter, DOCTOR_OK, "1 on eth0", "");
    patient->doctor.host.default_ifindex_ipv4 = 1;
    expect(patient, doctor_rp_filter, DOCTOR_WARN, "route uses lo", "eth0.rp_filter=2");
    lay_ipv4(patient, "rp_filter", "2\n", "1\n");
    expect(patient, doctor_rp_filter, DOCTOR_OK, "2 on eth0", "");
}

static void test_other_settings_matter_only_where_they_do(void **state)
{
    struct patient *patient = *state;
    struct conf *conf = &patient->doctor.conf;

    expect(patient, doctor_nonlocal_bind, DOCTOR_SKIP, "cannot read", "");
    lay(patient, "/proc/sys/net/ipv4/ip_nonlocal_bind", "0\n");
    expect(patient, doctor_nonlocal_bind, DOCTOR_OK, "services on 0.0.0.0", "");
    lay(patient, "/proc/sys/net/ipv4/ip_nonlocal_bind", "1\n");
    expect(patient, doctor_nonlocal_bind, DOCTOR_OK, "1: ", "");
    lay_ipv4(patient, "promote_secondaries", "0\n", "0\n");
    conf->addresses[0].prefix = 24;
    expect(patient, doctor_promote_secondaries, DOCTOR_OK, "does not matter", "");
    expect(patient, doctor_ipv6, DOCTOR_OK, "no VIP is an IPv6 address", "");
    conf->addresses[0] = (struct conf_address){.family = AF_INET6, .prefix = 128};
    (void)strcpy(conf->vips[0].interface, "eth0.10");
    expect(patient, doctor_arp_ignore, DOCTOR_OK, "no VIP is an IPv4 address", "");
    lay(patient, "/proc/sys/net/ipv6/conf/eth0.10/disable_ipv6", "1\n");
    expect(patient, doctor_ipv6, DOCTOR_FAIL, "IPv6 is disabled", "conf.eth0/10.disable_ipv6=0");
}

static void test_ip_vs_is_explained_and_a_service_on_a_vip_is_named(void **state)
{
    struct patient *patient = *state;

    expect(patient, doctor_ip_vs, DOCTOR_OK, "not loaded; vipgossip does not need it", "");
    lay(patient, "/proc/net/ip_vs",
        "IP Virtual Server version 1.2.1 (size=4096)\nProt LocalAddress:Port Scheduler Flags\n  -> "
        "RemoteAddress:Port Forward Weight ActiveConn InActConn\nTCP  0A000037:0050 rr \n");
    expect(patient, doctor_ip_vs, DOCTOR_OK, "loaded", "");
    lay(patient, "/proc/net/ip_vs", "IP\nProt\n  ->\nTCP  0A000064:0050 rr \n");
    expect(patient, doctor_ip_vs, DOCTOR_WARN, "VIP web has an IPVS service", "ipvsadm -D");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_worst_finding_is_the_line_and_equals_stand_beside_each_other),
        cmocka_unit_test(test_a_remedy_gets_a_capital_unless_it_begins_with_our_name),
        cmocka_unit_test(test_names_that_are_no_utf8_and_endless_details_stay_within_the_line),
        CHECKED(test_words_are_found_whole_in_the_files_of_a_directory),
        CHECKED(test_interface_that_cannot_carry_a_vip_is_named),
        CHECKED(test_routes_that_a_holder_would_lack_are_a_warning),
        CHECKED(test_address_is_ours_by_its_mark_and_else_somebody_is_named),
        CHECKED(test_keepalived_is_a_rival_by_its_configuration),
        CHECKED(test_a_keepalived_that_only_balances_is_accepted),
        CHECKED(test_a_process_that_is_ending_is_no_rival),
        CHECKED(test_who_manages_the_interface_is_read_from_its_state),
        CHECKED(test_arp_settings_are_judged_by_prefix_and_scope_of_a_vip),
        CHECKED(test_a_second_interface_in_the_network_of_a_vip_is_said_to_answer_for_it),
        CHECKED(test_strict_filter_hurts_where_answers_leave_elsewhere),
        CHECKED(test_other_settings_matter_only_where_they_do),
        CHECKED(test_ip_vs_is_explained_and_a_service_on_a_vip_is_named),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
