// SPDX-License-Identifier: MIT
/* The doctor's check of connections that are kept across a planned move. */
#include "checks/connections.h"
#include "fixture.h"

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <string.h>
#include <sys/socket.h>

#include <cmocka.h>

static int set_up(void **state)
{
    const int result = patient_set_up(state);
    struct patient *patient = *state;

    patient->doctor.conf.vips[0].keep_connections_ns = 1;
    return result;
}

static void test_connections_are_kept_where_nothing_is_in_the_way(void **state)
{
    struct patient *patient = *state;

    expect(patient, doctor_connections, DOCTOR_OK, "a move that keeps them probes the path first",
           "");
    patient->doctor.conf.vips[0].keep_connections_ns = 0;
    patient->doctor.preserve_rules_error = ENOENT;
    expect(patient, doctor_connections, DOCTOR_OK, "keep_connections is 0s", "");
}

static void test_a_kernel_that_refuses_the_rules_is_told_from_a_user_who_may_not_ask(void **state)
{
    struct patient *patient = *state;

    patient->doctor.preserve_rules_error = ENOENT;
    expect(patient, doctor_connections, DOCTOR_WARN, "rejects the rules", "NFT_FWD_NETDEV");
    patient->doctor.preserve_rules_error = EPERM;
    expect(patient, doctor_connections, DOCTOR_SKIP, "only root", "");
    lay(patient, "/proc/self/status", "CapEff:\t000001ffffffffff\n");
    expect(patient, doctor_connections, DOCTOR_WARN, "rejects the rules", "unprivileged container");
}

static void test_a_vip_on_lo_keeps_none(void **state)
{
    struct patient *patient = *state;

    (void)strcpy(patient->doctor.conf.vips[0].interface, "lo");
    expect(patient, doctor_connections, DOCTOR_OK, "the VIP is on lo", "");
}

static void test_ipvs_on_a_vip_is_a_warning(void **state)
{
    struct patient *patient = *state;

    lay(patient, "/proc/net/ip_vs", "IP\nProt\n  ->\nTCP  0A000065:0050 rr \n");
    expect(patient, doctor_connections, DOCTOR_OK, "can keep", "");
    lay(patient, "/proc/net/ip_vs", "IP\nProt\n  ->\nTCP  0A000064:0050 rr \n");
    expect(patient, doctor_connections, DOCTOR_WARN, "IPVS on this host balances VIP web", "0s");
    patient->doctor.conf.addresses[0] =
        (struct conf_address){.family = AF_INET6, .prefix = 128, .bytes = {0xfd, [15] = 0x64}};
    lay(patient, "/proc/net/ip_vs",
        "IP\nProt\n  ->\nTCP  [fd00:0000:0000:0000:0000:0000:0000:0064]:0050 rr \n");
    expect(patient, doctor_connections, DOCTOR_WARN, "IPVS", "0s");
}

#define WITH_OBSTACLE(name)                                                                   \
    "{\"vips\": [{\"name\": \"web\", \"kept_connections\": {\"obstacles\": {\"two\": \"" name \
    "\"}}}]}"

static void test_each_obstacle_but_an_old_release_is_a_warning(void **state)
{
    struct patient *patient = *state;

    answer(patient, WITH_OBSTACLE("no_reply"));
    expect(patient, doctor_connections, DOCTOR_WARN, "with two: that node did not reply", "load");
    answer(patient, WITH_OBSTACLE("refused"));
    expect(patient, doctor_connections, DOCTOR_WARN, "that host cannot", "vipgossip doctor");
    answer(patient, WITH_OBSTACLE("filtered"));
    expect(patient, doctor_connections, DOCTOR_WARN, "foreign source address", "port security");
    answer(patient, WITH_OBSTACLE("unreachable"));
    expect(patient, doctor_connections, DOCTOR_WARN, "did not reply to probes", "link");
    answer(patient, WITH_OBSTACLE("old_release"));
    expect(patient, doctor_connections, DOCTOR_OK, "can keep", "");
}

static void test_what_the_daemon_could_not_do_is_said(void **state)
{
    struct patient *patient = *state;

    answer(patient, "{\"vips\": [{\"name\": \"web\", \"kept_connections\": {\"error\": null}}]}");
    expect(patient, doctor_connections, DOCTOR_OK, "can keep", "");
    answer(patient,
           "{\"vips\": [{\"name\": \"web\", \"kept_connections\": {\"error\": \"Broken pipe\"}}]}");
    expect(patient, doctor_connections, DOCTOR_WARN, "of VIP web: Broken pipe",
           "restart vipgossipd");
}

static void test_without_keep_connections_a_host_need_not_keep_them(void **state)
{
    struct patient *patient = *state;

    patient->doctor.conf.vips[0].keep_connections_unset = true;
    patient->doctor.preserve_rules_error = EPERM;
    lay(patient, "/proc/self/status", "CapEff:\t000001ffffffffff\n");
    lay(patient, "/proc/net/ip_vs", "IP\nProt\n  ->\nTCP  0A000064:0050 rr \n");
    answer(patient, "{\"vips\": [{\"kept_connections\": {\"configured\": false, \"error\": \"No\", "
                    "\"obstacles\": {\"two\": \"refused\"}}}]}");
    expect(patient, doctor_connections, DOCTOR_OK, "a planned move resets connections",
           "privileged container");
}

#define KEEPING(name) cmocka_unit_test_setup_teardown(name, set_up, patient_tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        KEEPING(test_connections_are_kept_where_nothing_is_in_the_way),
        KEEPING(test_a_kernel_that_refuses_the_rules_is_told_from_a_user_who_may_not_ask),
        KEEPING(test_without_keep_connections_a_host_need_not_keep_them),
        KEEPING(test_a_vip_on_lo_keeps_none),
        KEEPING(test_ipvs_on_a_vip_is_a_warning),
        KEEPING(test_each_obstacle_but_an_old_release_is_a_warning),
        KEEPING(test_what_the_daemon_could_not_do_is_said),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
