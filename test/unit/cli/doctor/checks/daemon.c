// SPDX-License-Identifier: MIT
/* The doctor's checks of the daemon, its rights and files, and its peers. */
#include "checks/daemon.h"
#include "checks/cloud.h"
#include "checks/configuration.h"
#include "checks/conflict.h"
#include "checks/health.h"
#include "checks/kernel.h"
#include "checks/peers.h"
#include "checks/privileges.h"
#include "checks/programs.h"
#include "checks/udp.h"
#include "common/array.h"
#include "facts/arp.h"
#include "facts/processes.h"
#include "findings/problems.h"
#include "fixture.h"
#include "gather.h"
#include "shared/unit.h"
#include "skip.h"

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cmocka.h>

static void test_capabilities_are_those_that_can_be_had(void **state)
{
    struct patient *patient = *state;

    expect(patient, doctor_capabilities, DOCTOR_SKIP, "cannot read", "");
    lay(patient, "/proc/self/status", "CapEff:\t0000000000003000\nCapBnd:\t0000000000003000\n");
    expect(patient, doctor_capabilities, DOCTOR_OK, "are available", "");
    lay(patient, "/proc/self/status", "CapEff:\t0000000000002000\nCapBnd:\t0000000000002000\n");
    expect(patient, doctor_capabilities, DOCTOR_FAIL, "lacks CAP_NET_ADMIN",
           "--cap-add NET_ADMIN --cap-add NET_RAW");
    lay(patient, "/proc/self/status", "CapEff:\t0000000000000000\nCapBnd:\t000001ffffffffff\n");
    expect(patient, doctor_capabilities, DOCTOR_WARN, "this user lacks", "as root");
    lay(patient, "/lib/systemd/system/vipgossipd.service",
        "AmbientCapabilities=CAP_NET_ADMIN CAP_NET_RAW\n");
    expect(patient, doctor_capabilities, DOCTOR_OK, "vipgossipd.service grants", "");
    patient->doctor.self = 0;
    patient->doctor.conf.nodes[0].witness = true;
    expect(patient, doctor_capabilities, DOCTOR_OK, "witness", "");
}

static void test_kernels_that_lack_something_are_told_what_that_costs(void **state)
{
    struct patient *patient = *state;

    expect(patient, doctor_kernel, DOCTOR_SKIP, "cannot read", "");
    lay(patient, "/proc/sys/kernel/osrelease", "5.10.0-28-amd64\n");
    expect(patient, doctor_kernel, DOCTOR_WARN, "cannot mark", "kernel_lease");
    lay(patient, "/proc/sys/kernel/osrelease", "6.1.0-13-amd64\n");
    expect(patient, doctor_kernel, DOCTOR_WARN, "seccomp is unavailable", "CONFIG_SECCOMP_FILTER");
    expect(patient, doctor_conntrack, DOCTOR_OK, "not in use", "");
    lay(patient, "/proc/sys/net/netfilter/nf_conntrack_count", "99\n");
    lay(patient, "/proc/sys/net/netfilter/nf_conntrack_max", "100\n");
    expect(patient, doctor_conntrack, DOCTOR_FAIL,
           "(99 of 100); a full table drops new connections", "nf_conntrack_max=200");
}

static void test_unit_that_is_not_enabled_is_a_warning(void **state)
{
    struct patient *patient = *state;

    expect(patient, doctor_service, DOCTOR_SKIP, "systemd is not running", "");
    lay(patient, "/run/systemd/system/x", "");
    expect(patient, doctor_service, DOCTOR_SKIP, "systemd did not reply", "");
    lay_unit(patient, UNIT_DAEMON, "LoadState=not-found");
    expect(patient, doctor_service, DOCTOR_SKIP, "is not installed", "");
    lay_unit(patient, UNIT_DAEMON, "LoadState=masked");
    expect(patient, doctor_service, DOCTOR_WARN, "not enabled", "systemctl unmask vipgossipd && ");
    lay_unit(patient, UNIT_DAEMON, "LoadState=loaded\nUnitFileState=disabled");
    expect(patient, doctor_service, DOCTOR_WARN, "not enabled", "systemctl enable vipgossipd");
    lay_unit(patient, UNIT_DAEMON, "LoadState=loaded\nUnitFileState=enabled");
    expect(patient, doctor_service, DOCTOR_OK, "starts at boot", "");
}

static void test_key_that_the_unit_cannot_read_fails_though_root_can(void **state)
{
    struct patient *patient = *state;
    struct conf *conf = &patient->doctor.conf;

    (void)snprintf(conf->key_file, sizeof(conf->key_file), "%s/key", patient->root);
    expect(patient, doctor_key, DOCTOR_FAIL, "no such file", "vipgossip keygen");
    lay(patient, "/key", "dmlwZ29zc2lwIHRlc3Qga2V5LCBub3QgYSBzZWNyZXQ=\n");
    assert_int_equal(chmod(conf->key_file, 0604), 0);
    expect(patient, doctor_key, DOCTOR_FAIL, "0604", "Run: chmod 600");
    assert_int_equal(chmod(conf->key_file, 0600), 0);
    expect(patient, doctor_key, DOCTOR_OK, "has one key", "");
    lay(patient, "/lib/systemd/system/vipgossipd.service", "[Service]\nUser=vipgossip\n");
    lay(patient, "/etc/passwd", "root:x:0:0::/:/bin/sh\nvipgossip:x:4711:4711::/:/bin/false\n");
    expect(patient, doctor_key, DOCTOR_FAIL, "is not readable by the user", "chgrp vipgossip");
    patient->doctor.file = conf->key_file;
    expect(patient, doctor_configuration, DOCTOR_FAIL, "is not readable by the user", "chgrp");
    (void)snprintf(conf->state_dir, sizeof(conf->state_dir), "%s/etc", patient->root);
    expect(patient, doctor_state_dir, DOCTOR_WARN, "is not writable by the user", "chown");
    (void)snprintf(conf->state_dir, sizeof(conf->state_dir), "%s/key", patient->root);
    expect(patient, doctor_state_dir, DOCTOR_FAIL, "is not a directory", "Set state_dir");
}

static void test_remedy_for_the_webhook_file_is_not_about_the_key(void **state)
{
    struct patient *patient = *state;
    struct conf *conf = &patient->doctor.conf;

    (void)strcpy(conf->key_text, "dmlwZ29zc2lwIHRlc3Qga2V5LCBub3QgYSBzZWNyZXQ=");
    (void)snprintf(conf->webhook_file, sizeof(conf->webhook_file), "%s/url", patient->root);
    conf->webhook_file_errno = ENOENT;
    expect(patient, doctor_key, DOCTOR_FAIL, "webhook_file", "Write the webhook's URL");
    conf->webhook_file_errno = EISDIR;
    expect(patient, doctor_key, DOCTOR_FAIL, "webhook_file", "Correct that file");
}

static void test_this_host_is_one_node_or_is_told_why_not(void **state)
{
    struct patient *patient = *state;
    struct doctor *doctor = &patient->doctor;

    expect(patient, doctor_node, DOCTOR_OK, "this host is node one", "");
    doctor->self = 1;
    expect(patient, doctor_node, DOCTOR_FAIL, "10.0.0.2 is missing from this host", "node \"two\"");
    doctor->self = -1;
    patient->addresses[0].address = ipv4("10.0.0.9");
    expect(patient, doctor_node, DOCTOR_FAIL,
           "this host (10.0.0.9) matches none of the nodes' addresses (10.0.0.1, 10.0.0.2)",
           "VIPGOSSIP_NODE");
    (void)strcpy(doctor->conf.self_name, "three");
    expect(patient, doctor_node, DOCTOR_FAIL, "\"three\" is not a configured node",
           "VIPGOSSIP_NODE");
}

static void test_port_is_free_or_has_an_owner(void **state)
{
    struct patient *patient = *state;
    char path[256];

    expect(patient, doctor_port, DOCTOR_OK, "is free", "");
    lay(patient, "/proc/net/udp",
        "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  "
        "timeout inode ref pointer drops\n  300: 0100007F:0035 00000000:0000 07 00000000:00000000 "
        "00:00000000 00000000     0        0 4 2 0 0\n  382: 0100000A:1BC8 00000000:0000 07 "
        "00000000:00000000 00:00000000 00000000     0        0 777 2 0000000000000000 0\n");
    expect(patient, doctor_port, DOCTOR_FAIL, "another process", "another port");
    lay(patient, "/proc/55/comm", "nc\n");
    lay(patient, "/proc/55/fd/x", "");
    (void)snprintf(path, sizeof(path), "%s/proc/55/fd/3", patient->root);
    assert_int_equal(symlink("socket:[777]", path), 0);
    expect(patient, doctor_port, DOCTOR_FAIL, "used by nc (pid 55)", "another port");
    lay(patient, "/proc/55/comm", "vipgossip-engin\n");
    expect(patient, doctor_port, DOCTOR_OK, "by vipgossipd", "");
}

static void test_daemon_that_does_not_answer_is_told_from_one_that_does_not_run(void **state)
{
    struct patient *patient = *state;

    lay(patient, "/lib/systemd/system/vipgossipd.service", "[Service]\n");
    doctor_guess_deployment(&patient->doctor);
    expect(patient, doctor_daemon, DOCTOR_WARN, "is not running", "run 'vipgossipd -c");
    lay_unit(patient, UNIT_DAEMON, "LoadState=loaded\nActiveState=inactive\n");
    doctor_guess_deployment(&patient->doctor);
    expect(patient, doctor_daemon, DOCTOR_WARN, "is not running", "systemctl start vipgossipd");
    lay(patient, "/proc/66/comm", "vipgossipd\n");
    lay(patient, "/proc/66/status", "Name:\tvipgossipd\nState:\tZ (zombie)\n");
    expect(patient, doctor_daemon, DOCTOR_WARN, "is not running", "systemctl start vipgossipd");
    lay(patient, "/proc/66/status", "Name:\tvipgossipd\nState:\tS (sleeping)\n");
    expect(patient, doctor_daemon, DOCTOR_FAIL, "(pid 66), but does not answer", "--socket");
    answer(patient, "{\"version\": \"0.1.0\", \"uptime_ms\": 5000}");
    expect(patient, doctor_daemon, DOCTOR_OK, "running for 5.0 s, status OK", "");
    answer(patient, "{\"nodes\": [], \"vips\": []}");
    expect(patient, doctor_agreement, DOCTOR_WARN, "has changed", "vipgossip reload");
    answer(patient,
           "{\"nodes\": [{\"name\": \"one\", \"self\": true}, {\"name\": \"two\", \"config\": "
           "\"same\"}], \"vips\": [{\"name\": \"web\", \"addresses\": [\"10.0.0.100/32\"]}]}");
    expect(patient, doctor_agreement, DOCTOR_OK, "1 other node has the same", "");
}

/* Words as in /proc/PID/cmdline, which ends in a NUL. */
static void lay_words(const struct patient *patient, const char *words, size_t size)
{
    char path[256];
    FILE *file;

    lay(patient, "/proc/5/cmdline", "");
    (void)snprintf(path, sizeof(path), "%s/proc/5/cmdline", patient->root);
    file = fopen(path, "we");
    assert_non_null(file);
    assert_int_equal(fwrite(words, 1, size, file), size);
    assert_int_equal(fclose(file), 0);
}

static void test_file_of_a_daemon_is_found_in_its_arguments(void **state)
{
    struct patient *patient = *state;
    static const char found[][40] = {"vipgossipd\0-v\0-c\0/etc/a", "vipgossipd\0-c/etc/a\0-v",
                                     "vipgossipd\0--config=/etc/a", "d\0--config\0/etc/a",
                                     "d\0--conf\0/etc/a"};
    static const char none[][40] = {"vipgossipd", "vipgossipd\0-c", "vipgossipd\0-c\0a", "",
                                    "d\0-nc\0/etc/a"};
    char path[16];

    for (size_t i = 0; i < sizeof(found) / sizeof(found[0]); i++) {
        lay_words(patient, found[i], sizeof(found[i]));
        assert_true(doctor_find_file(&patient->doctor, 5, path, sizeof(path)));
        assert_string_equal(path, "/etc/a");
        lay_words(patient, none[i], sizeof(none[i]));
        assert_false(doctor_find_file(&patient->doctor, 5, path, sizeof(path)));
    }
    lay_words(patient, found[0], sizeof(found[0]));
    assert_false(doctor_find_file(&patient->doctor, 5, path, sizeof("/etc"))); /* no room */
    assert_false(doctor_find_file(&patient->doctor, 6, path, sizeof(path)));
    lay(patient, "/proc/6/status", "Name:\tvipgossip-engin\nPPid:\t5\n");
    assert_true(doctor_find_file(&patient->doctor, 6, path, sizeof(path)));
}

#define TWO(rest) "{\"nodes\": [{\"name\": \"two\", " rest "}]}"

/* As the command runs these checks. */
static void peers(const struct doctor *doctor, struct doctor_line *line)
{
    doctor_say_problems(doctor, "peers", line);
    doctor_peers(doctor, line);
}

static void daemon_line(const struct doctor *doctor, struct doctor_line *line)
{
    doctor_say_problems(doctor, "daemon", line);
    doctor_daemon(doctor, line);
}

static void test_problems_are_those_of_the_status_with_their_severity(void **state)
{
    struct patient *patient = *state;

    lay(patient, "/run/systemd/system/x", "");
    answer(patient, TWO("\"state\": \"alive\", \"path\": \"direct\", \"hears_me\": true"));
    expect(patient, peers, DOCTOR_OK, "both ways with two", "");
    expect(patient, doctor_reachable, DOCTOR_OK, "hears 1 peer directly", "");
    answer(patient, TWO("\"state\": \"alive\", \"path\": \"direct\", \"hears_me\": false"));
    expect(patient, peers, DOCTOR_WARN, "two does not hear", "from this node to two, allow it");
    expect(patient, daemon_line, DOCTOR_WARN, "the status is warning", "See the other findings");
    answer(patient, TWO("\"state\": \"unknown\", \"wrong_key_ms\": 3"));
    expect(patient, peers, DOCTOR_WARN, "different cluster key", "scp two:");
    answer(patient, TWO("\"state\": \"left\""));
    expect(patient, peers, DOCTOR_OK, "shut down cleanly", "");
    answer(patient, TWO("\"state\": \"left\", \"crashed\": true"));
    expect(patient, peers, DOCTOR_WARN, "crashed on node two", "journalctl");
    answer(patient, "{\"node\": \"one\", \"swarm_split\": [\"one\", \"two\"], \"vips\": "
                    "[{\"state\": \"fault\", \"verdict\": \"unknown\"}]}");
    expect(patient, daemon_line, DOCTOR_FAIL, "held by nobody; warning: one and two",
           "'journalctl -u vipgossipd' on this host; compare");
}

static void test_probe_says_no_more_than_it_can(void **state)
{
    struct patient *patient = *state;
    static const struct {
        enum doctor_reach reach;
        enum doctor_result result;
        const char *detail;
        const char *remedy;
    } cases[] = {
        {REACH_UNKNOWN, DOCTOR_SKIP, "cannot send", ""},
        {REACH_SILENT, DOCTOR_SKIP, "inconclusive", ""},
        {REACH_REFUSED, DOCTOR_OK, "refuses port 7112", "start vipgossipd' on two"},
        {REACH_FILTERED, DOCTOR_FAIL, "a firewall on the way",
         "Allow UDP port 7112 inbound on two"},
        {REACH_FORBIDDEN, DOCTOR_FAIL, "this host's firewall", "outbound here"},
        {REACH_NO_ROUTE, DOCTOR_FAIL, "no route to 10.0.0.2", "ip route get 10.0.0.2"},
        {REACH_NO_HOST, DOCTOR_WARN, "10.0.0.2 is unreachable", "ping 10.0.0.2"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        patient->doctor.scan.reach[1][0] = cases[i].reach;
        expect(patient, doctor_reachable, cases[i].result, cases[i].detail, cases[i].remedy);
    }
    answer(patient, TWO("\"state\": \"dead\""));
    patient->doctor.scan.reach[1][0] = REACH_REFUSED;
    expect(patient, doctor_reachable, DOCTOR_WARN, "refuses", "start vipgossipd' on two");
    patient->doctor.scan.reach[1][0] = REACH_SILENT;
    expect(patient, doctor_reachable, DOCTOR_WARN, "its daemon is down", "vipgossip doctor");
    answer(patient, TWO("\"state\": \"left\""));
    patient->doctor.scan.reach[1][0] = REACH_REFUSED;
    expect(patient, doctor_reachable, DOCTOR_OK, "refuses", "start vipgossipd");
}

static void test_who_answers_for_what_nobody_has_is_told_to_stop_that(void **state)
{
    static const uint8_t mac[] = {2, 0, 0, 0, 0, 9};
    struct patient *patient = *state;
    struct doctor *doctor = &patient->doctor;
    struct doctor_scan *scan = &doctor->scan;

    scan->listened = true;
    scan->probed_count = 1;
    patient->routes[0].network.prefix = 25;
    assert_null(doctor_proxy_choose(doctor)); /* nobody is asked without a reason */
    answer(patient, "{\"vips\": [{\"name\": \"web\", \"conflict\": {\"node\": null, \"mac\": "
                    "\"02:00:00:00:00:09\"}}]}");
    assert_ptr_equal(doctor_proxy_choose(doctor), &doctor->conf.addresses[0]);
    assert_in_range(scan->unused.count, 2, PROXY_SAMPLES_MAX);
    for (unsigned i = 0; i < scan->unused.count; i++)
        assert_in_range(scan->unused.addresses[i].bytes[3], 1, 126);
    doctor_proxy_note(scan, &scan->unused.addresses[0], mac); /* it may have that one */
    expect(patient, doctor_duplicate, DOCTOR_OK, "no other host answers", "");
    doctor_proxy_note(scan, &scan->unused.addresses[1], mac);
    expect(patient, doctor_duplicate, DOCTOR_FAIL, "has proxy ARP enabled",
           "net.ipv4.conf.all.proxy_arp=0 net.ipv4.conf.eth0.proxy_arp=0' on the host with MAC "
           "address 02:00:00:00:00:09");
    patient->routes[0].network = doctor->conf.addresses[0];
    patient->routes[0].network.prefix = 28;
    assert_non_null(doctor_proxy_choose(doctor));
    assert_int_equal(scan->unused.count, 0); /* all are near enough to be the same host's */
}

static void test_who_answers_for_a_vip_is_judged_by_who_should(void **state)
{
    struct patient *patient = *state;
    struct doctor_scan *scan = &patient->doctor.scan;

    expect(patient, doctor_duplicate, DOCTOR_SKIP, "CAP_NET_RAW", "sudo vipgossip doctor");
    scan->listened = true;
    expect(patient, doctor_duplicate, DOCTOR_SKIP, "no IPv4 VIP", "");
    scan->probed_count = 1;
    expect(patient, doctor_duplicate, DOCTOR_OK, "no other host answers", "");
    scan->answers[scan->answer_count++] =
        (struct doctor_answer){.mac = {0x00, 0x00, 0x5e, 0x00, 0x01, 0x33}};
    expect(patient, doctor_duplicate, DOCTOR_WARN, "VRRP or CARP router 51", "ip link");
    patient->addresses[1] = (struct kernel_address){.address = ipv4("10.0.0.100"), .ifindex = 2};
    patient->doctor.host.address_count = 2;
    expect(patient, doctor_duplicate, DOCTOR_FAIL, "both this host and 00:00:5e",
           "an unused address");
    patient->doctor.host.address_count = 1;
    scan->answers[scan->answer_count++] = (struct doctor_answer){.mac = {2, 0, 0, 0, 0, 1}};
    expect(patient, doctor_duplicate, DOCTOR_FAIL, "02:00:00:00:00:01", "an unused address");
    answer(patient, "{\"vips\": [{\"name\": \"web\", \"conflict\": {}, \"answered_by\": null}]}");
    expect(patient, doctor_duplicate, DOCTOR_FAIL, "02:00:00:00:00:01", "an unused address");
    answer(patient, "{\"vips\": [{\"name\": \"web\", \"conflict\": null, \"answered_by\": null}]}");
    expect(patient, doctor_duplicate, DOCTOR_OK, "only nodes answer for 10.0.0.100", "");
    scan->vrrp_routers[scan->vrrp_router_count++] =
        (struct vrrp_advert){.from = ipv4("10.0.0.7"), .is_carp = true, .id = 51};
    expect(patient, doctor_vrrp, DOCTOR_FAIL, "its virtual MAC address answers for 10.0.0.100",
           "10.0.0.7");
}

static void test_the_script_in_keepalived_notify_can_move_a_cloud_address(void **state)
{
    struct patient *patient = *state;

    lay(patient, "/sys/class/dmi/id/sys_vendor", "Amazon EC2\n");
    patient->doctor.conf.notify_count = 1;
    expect(patient, doctor_cloud, DOCTOR_WARN, "only an API call", "Set hook");
    patient->doctor.file = nullptr;
    expect(patient, doctor_cloud, DOCTOR_OK, "a notify script is configured", "");
    patient->doctor.conf.notify_count = 0;
    expect(patient, doctor_cloud, DOCTOR_WARN, "only an API call", "Set hook");
}

static void test_cloud_is_known_by_dmi_and_a_hook_is_the_answer_to_its_api(void **state)
{
    struct patient *patient = *state;

    expect(patient, doctor_cloud, DOCTOR_SKIP, "cannot identify", "");
    lay(patient, "/sys/class/dmi/id/sys_vendor", "Dell Inc.\n");
    expect(patient, doctor_cloud, DOCTOR_OK, "no cloud", "");
    lay(patient, "/sys/class/dmi/id/product_name", "OpenStack Nova\n");
    expect(patient, doctor_cloud, DOCTOR_WARN, "runs on OpenStack",
           "--allowed-address ip-address=10.0.0.100");
    answer(patient, "{\"vips\": [{\"verified_by\": [\"two\"]}]}");
    expect(patient, doctor_cloud, DOCTOR_OK, "has reached a VIP", "");
    lay(patient, "/sys/class/dmi/id/product_name", "Google Compute Engine\n");
    expect(patient, doctor_cloud, DOCTOR_WARN, "Google Cloud",
           "update OLD --zone ZONE --aliases \"\"; gcloud compute instances network-interfaces "
           "update NEW --zone ZONE --aliases 10.0.0.100/32'");
    lay(patient, "/sys/class/dmi/id/product_name", "Virtual Machine\n");
    lay(patient, "/sys/class/dmi/id/sys_vendor", "Amazon EC2\n");
    expect(patient, doctor_cloud, DOCTOR_WARN, "runs on AWS", "/vipgossip-cloud\", \"aws\"}");
    patient->doctor.conf.hook.count = 1;
    expect(patient, doctor_cloud, DOCTOR_OK, "a hook is configured", "");
    patient->doctor.conf.hook.count = 0;
    lay(patient, "/sys/class/dmi/id/sys_vendor", "Microsoft Corporation\n");
    expect(patient, doctor_cloud, DOCTOR_OK, "no cloud", ""); /* Hyper-V at home */
    lay(patient, "/sys/class/dmi/id/chassis_asset_tag", "7783-7084-3265-9085-8269-3286-77\n");
    expect(patient, doctor_cloud, DOCTOR_WARN, "Azure",
           "ip-config delete --resource-group GROUP --nic-name OLD --name vip; az network nic "
           "ip-config create --resource-group GROUP --nic-name NEW --name vip --private-ip-address "
           "10.0.0.100'");
    lay(patient, "/sys/class/dmi/id/chassis_asset_tag", "\n");
    lay(patient, "/sys/class/dmi/id/sys_vendor", "Hetzner\n");
    expect(patient, doctor_cloud, DOCTOR_WARN, "Hetzner", "\"hetzner\", \"--token-file\"");
    expect(patient, doctor_clock, DOCTOR_OK, "need not be", "");
}

static void test_programs_and_sockets_of_checks_have_to_be_there(void **state)
{
    struct patient *patient = *state;
    struct conf *conf = &patient->doctor.conf;
    static const char words[] = "/nonexistent/check\0/nonexistent/docker.sock";

    memcpy(conf->words, words, sizeof(words));
    conf->check_count = 1;
    (void)strcpy(conf->checks[0].name, "disk");
    conf->checks[0].kind = CONF_CHECK_EXEC;
    conf->checks[0].target = (struct conf_words){.first = 0, .count = 1};
    expect(patient, doctor_programs, DOCTOR_FAIL, "check disk: /nonexistent/check",
           "Install /nonexistent/check");
    conf->checks[0].kind = CONF_CHECK_DOCKER;
    conf->checks[0].target.first = sizeof("/nonexistent/check");
    expect(patient, doctor_programs, DOCTOR_WARN, "/nonexistent/docker.sock", "Start the service");
}

static void set_check(struct patient *patient, enum conf_check_kind kind, const char *name)
{
    struct conf *conf = &patient->doctor.conf;

    (void)snprintf(conf->words, sizeof(conf->words), "%s/%s", patient->root, name);
    conf->check_count = 1;
    (void)strcpy(conf->checks[0].name, "it");
    conf->checks[0].kind = (uint8_t)kind;
    conf->checks[0].target = (struct conf_words){.first = 0, .count = 1};
}

static void open_socket(const struct patient *patient, gid_t group)
{
    struct sockaddr_un name = {.sun_family = AF_UNIX};
    const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);

    (void)snprintf(name.sun_path, sizeof(name.sun_path), "%s/socket", patient->root);
    (void)unlink(name.sun_path);
    assert_int_equal(bind(fd, (const struct sockaddr *)&name, sizeof(name)), 0);
    (void)close(fd);
    assert_int_equal(chmod(name.sun_path, 0660), 0);
    assert_int_equal(chown(name.sun_path, (uid_t)-1, group), 0);
}

#define UNIT_OF_USER "[Service]\nUser=vipgossip\n"

/* Root could run and use all of it. */
static void test_programs_and_sockets_are_looked_at_with_the_eyes_of_the_daemon(void **state)
{
    static const char unit[] = "/lib/systemd/system/vipgossipd.service";
    struct patient *patient = *state;

    lay(patient, unit, UNIT_OF_USER);
    lay(patient, "/etc/passwd", "vipgossip:x:4711:4711::/:/bin/false\n");
    lay(patient, "/program", "#!/bin/sh\n");
    set_check(patient, CONF_CHECK_EXEC, "program");
    assert_int_equal(chmod(patient->doctor.conf.words, 0700), 0);
    expect(patient, doctor_programs, DOCTOR_FAIL, "not accessible to user vipgossip",
           "install -m 750 -g 4711");
    assert_int_equal(chmod(patient->root, 0755), 0);
    expect(patient, doctor_programs, DOCTOR_FAIL, "permission denied for user",
           "install -m 750 -g 4711");
    assert_int_equal(chmod(patient->doctor.conf.words, 0755), 0);
    expect(patient, doctor_programs, DOCTOR_OK, "1 check", "");
    lay(patient, unit, UNIT_OF_USER "PrivateTmp=yes\n");
    expect(patient, doctor_programs, DOCTOR_FAIL, "PrivateTmp= of vipgossipd.service hides it",
           "install -m 755");
    lay(patient, unit, UNIT_OF_USER);
    if (geteuid() != 0)
        SKIP_BECAUSE("only root can give a socket to a group");
    set_check(patient, CONF_CHECK_DOCKER, "socket");
    open_socket(patient, 0);
    expect(patient, doctor_programs, DOCTOR_FAIL, "permission denied on ", "chgrp vipgossip");
    open_socket(patient, 4712);
    expect(patient, doctor_programs, DOCTOR_OK, "1 check", "");
    answer(patient, "{\"checks\": [{\"name\": \"it\", \"ok\": false, \"detail\": \"permission "
                    "denied on /run/docker.sock: run 'vipgossip doctor'\"}]}");
    expect(patient, doctor_checks, DOCTOR_FAIL, "permission denied on ",
           "systemctl restart vipgossipd");
}

static void test_failed_checks_are_those_that_the_daemon_names(void **state)
{
    struct patient *patient = *state;

    answer(patient, "{\"checks\": [{\"name\": \"a\", \"ok\": true, \"detail\": "
                    "\"fine\"},{\"name\": \"b\", \"ok\": null, \"detail\": null}]}");
    expect(patient, doctor_checks, DOCTOR_OK, "1 of 2 passing", "");
    set_check(patient, CONF_CHECK_PROCESS, "");
    (void)strcpy(patient->doctor.conf.words, "worker");
    lay(patient, "/proc/77/comm", "worker\n");
    answer(patient, "{\"checks\": [{\"name\": \"it\", \"ok\": false, \"detail\": \"no process is "
                    "called worker\"}]}");
    expect(patient, doctor_checks, DOCTOR_FAIL, "for vipgossipd, although the process is running",
           "ProtectProc=");
    patient->doctor.status->lacks_units = true;
    expect(patient, doctor_checks, DOCTOR_FAIL, "although the process is running", "hidepid");
}

/* Makes the check run `program -0 argument`, and fail with that message. */
static void fail_check(struct patient *patient, const char *program, const char *argument,
                       const char *message)
{
    struct conf *conf = &patient->doctor.conf;
    char reply[256];

    set_check(patient, CONF_CHECK_EXEC, "");
    (void)snprintf(conf->words, sizeof(conf->words), "%s%c-0%c%s", program, 0, 0, argument);
    conf->checks[0].target.count = 3;
    (void)snprintf(reply, sizeof(reply),
                   "{\"checks\": [{\"name\": \"it\", \"ok\": false, "
                   "\"detail\": \"exit code 1: %s\"}]}",
                   message);
    answer(patient, reply);
}

/* Such checks are common with keepalived, which runs them as root. */
static void test_a_check_that_signals_is_told_what_to_write_instead(void **state)
{
    static const char *const cases[][4] = {
        {"/usr/bin/killall", "nginx", "nginx(45): Operation not permitted", "\"nginx\""},
        {"/usr/bin/pkill", "nginx", "pkill: killing pid 45 failed: Operation not permitted",
         "\"nginx\""},
        {"/srv/check", "x", "haproxy(44): Operation not permitted", "\"haproxy\""},
        {"/srv/check", "x", "/srv/check: 2: kill: Operation not permitted", "\"NAME\""},
        {"/srv/check", "x", "killall: can't kill pid 44: Operation not permitted", "\"NAME\""},
        {"/bin/kill", "44", "/bin/kill: (44): Operation not permitted", "\"NAME\""},
    };

    lay(*state, "/proc/44/comm", "haproxy\n");
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        fail_check(*state, cases[i][0], cases[i][1], cases[i][2]);
        expect(*state, doctor_checks, DOCTOR_FAIL, "cannot signal", cases[i][3]);
    }
}

static void test_a_check_that_sends_no_signal_is_not_told_to_check_a_process(void **state)
{
    static const char *const cases[][3] = {
        {"/bin/ping", "127.0.0.1", "/bin/ping: setuid: Operation not permitted"},
        {"/usr/sbin/nft", "list", "Error: Operation not permitted"},
        {"/srv/check", "haproxy", "socket(2): Operation not permitted"},
        {"/usr/bin/killall", "nginx", "nginx: no process found"},
    };

    lay(*state, "/proc/44/comm", "haproxy\n");
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        fail_check(*state, cases[i][0], cases[i][1], cases[i][2]);
        expect(*state, doctor_checks, DOCTOR_OK, "0 of 1 passing", "");
    }
}

static void test_a_node_with_two_addresses_is_told_to_add_one(void **state)
{
    struct patient *patient = *state;
    struct conf_node *node = &patient->doctor.conf.nodes[0];

    node->addresses[node->address_count++] = ipv4("10.1.0.1");
    patient->addresses[0].address = ipv4("10.0.0.100"); /* only the VIP is left */
    expect(patient, doctor_node, DOCTOR_FAIL, "is missing from this host",
           "'ip address add 10.0.0.1/24 dev eth0'");
}

static void test_a_problem_that_status_refers_to_doctor_leads_to_a_log(void **state)
{
    answer(*state,
           "{\"node\": \"one\", \"vips\": [{\"name\": \"web\", \"holder\": \"two\", "
           "\"service\": {\"state\": \"failed\", \"detail\": \"Job for a.service failed\"}}]}");
    lay(*state, "/run/systemd/system/x", "");
    expect(*state, daemon_line, DOCTOR_WARN, "failed to start", "'journalctl -u a.service'");
    answer(*state, "{\"node\": \"one\", \"vips\": [{\"name\": \"web\", \"holder\": \"two\", "
                   "\"state\": \"fault\"}]}");
    expect(*state, daemon_line, DOCTOR_WARN, "is in fault", "'journalctl -u vipgossipd'");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CHECKED(test_capabilities_are_those_that_can_be_had),
        CHECKED(test_kernels_that_lack_something_are_told_what_that_costs),
        CHECKED(test_unit_that_is_not_enabled_is_a_warning),
        CHECKED(test_key_that_the_unit_cannot_read_fails_though_root_can),
        CHECKED(test_remedy_for_the_webhook_file_is_not_about_the_key),
        CHECKED(test_this_host_is_one_node_or_is_told_why_not),
        CHECKED(test_port_is_free_or_has_an_owner),
        CHECKED(test_daemon_that_does_not_answer_is_told_from_one_that_does_not_run),
        CHECKED(test_file_of_a_daemon_is_found_in_its_arguments),
        CHECKED(test_problems_are_those_of_the_status_with_their_severity),
        CHECKED(test_probe_says_no_more_than_it_can),
        CHECKED(test_who_answers_for_what_nobody_has_is_told_to_stop_that),
        CHECKED(test_who_answers_for_a_vip_is_judged_by_who_should),
        CHECKED(test_the_script_in_keepalived_notify_can_move_a_cloud_address),
        CHECKED(test_cloud_is_known_by_dmi_and_a_hook_is_the_answer_to_its_api),
        CHECKED(test_programs_and_sockets_of_checks_have_to_be_there),
        CHECKED(test_programs_and_sockets_are_looked_at_with_the_eyes_of_the_daemon),
        CHECKED(test_failed_checks_are_those_that_the_daemon_names),
        CHECKED(test_a_check_that_signals_is_told_what_to_write_instead),
        CHECKED(test_a_check_that_sends_no_signal_is_not_told_to_check_a_process),
        CHECKED(test_a_node_with_two_addresses_is_told_to_add_one),
        CHECKED(test_a_problem_that_status_refers_to_doctor_leads_to_a_log),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
