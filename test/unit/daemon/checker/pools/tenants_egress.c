// SPDX-License-Identifier: MIT
/* Which replicas are to connect out from their pool address, and the mistakes in that label. */
#include "tenants_support.h"

#define EGRESS(value) ",'vipgossip.egress':'" value "'"

static void expect_mistake(const struct host *host, uint32_t kind)
{
    assert_int_equal(host->mistakes.count, kind != 0 ? 1 : 0);
    if (kind != 0)
        assert_int_equal(host->mistakes.mistakes[0].kind, kind);
}

static void expect_served(const struct host *host, unsigned vip, bool has_egress)
{
    assert_true(host->of[vip].report.tenants[0].is_ready);
    assert_int_equal(host->of[vip].report.tenants[0].egress == IPC_EGRESS_READY, has_egress);
    assert_int_equal(host->of[vip].mapping.sender_count, has_egress);
}

static void test_no_form_of_the_label_costs_the_address(void **state)
{
    static const struct {
        const char *labels;
        bool has_egress;
        uint32_t mistake;
    } cases[] = {
        {WEB PORT_80, false, 0},
        {WEB PORT_80 EGRESS("yes"), true, 0},
        {WEB PORT_80 EGRESS("True"), true, 0},
        {WEB PORT_80 EGRESS(" \\'1\\' "), true, 0},
        {WEB PORT_80 EGRESS("no"), false, 0},
        {WEB PORT_80 EGRESS(""), false, IPC_MISTAKE_BAD_EGRESS},
        {WEB PORT_80 EGRESS("yes,no"), false, IPC_MISTAKE_BAD_EGRESS},
        {WEB PORT_80 EGRESS("10.0.0.1"), false, IPC_MISTAKE_BAD_EGRESS},
        {WEB PORT_80 ",'vipgosip_egress':'yes'", false, IPC_MISTAKE_MISSPELT},
        {WEB EGRESS("yes"), false, IPC_MISTAKE_EGRESS_ALONE},
        {WEB EGRESS("no"), false, 0},
    };
    struct host *host = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        clear(host);
        (void)add(host, "a", cases[i].labels);
        list(host);
        expect_served(host, V4, cases[i].has_egress);
        expect_mistake(host, cases[i].mistake);
    }
}

static void test_the_label_alone_is_a_mistake(void **state)
{
    struct host *host = *state;

    (void)add(host, "a", "'vipgossip.egress':'yes'");
    list(host);
    expect_mistake(host, IPC_MISTAKE_EGRESS_ALONE);
    assert_string_equal(host->mistakes.mistakes[0].subject, LABEL_ADDRESS);
}

static void test_an_image_cannot_turn_egress_on(void **state)
{
    struct host *host = *state;

    host->replies[CONTAINER_IMAGE] = "{'Config':{'Labels':{'vipgossip.egress':'yes'}}}";
    (void)add(host, "a", WEB PORT_80 EGRESS("yes"));
    list(host);
    expect_served(host, V4, false);
    expect_mistake(host, IPC_MISTAKE_INHERITED);
}

static void test_an_update_adds_the_label_replica_by_replica(void **state)
{
    struct host *host = *state;
    const struct ipc_mapping *mapping = &host->of[V4].mapping;

    (void)add(host, "old", WEB PORT_80);
    (void)add(host, "new", WEB PORT_80 EGRESS("yes"));
    list(host);
    assert_int_equal(mapping->replica_count, 2);
    assert_int_equal(mapping->sender_count, 1);
    assert_int_equal(mapping->senders[0].address.bytes[3], 3);
    assert_int_equal(host->of[V4].report.tenants[0].egress, IPC_EGRESS_WANTED);
}

static void test_a_container_is_a_sender_from_its_start_to_its_exit(void **state)
{
    struct host *host = *state;
    const struct ipc_mapping *mapping = &host->of[V4].mapping;

    (void)add(host, "a", WEB PORT_80 EGRESS("yes"));
    list(host);
    set(add(host, "b", WEB PORT_80 EGRESS("yes")), "'Status':'Up 1 second (health: starting)'");
    (void)add(host, "c", AT_V4 PORT_80 EGRESS("yes")); /* another service */
    list(host);
    assert_int_equal(mapping->replica_count, 1);
    assert_int_equal(mapping->sender_count, 2);
    assert_int_equal(mapping->senders[1].address.bytes[3], 3);
    assert_int_equal(mapping->senders[1].state, IPC_SENDER_RUNNING);
    emit(host, "b", "kill");
    assert_int_equal(mapping->sender_count, 2);
    assert_int_equal(mapping->senders[1].state, IPC_SENDER_REPLACED);
    emit(host, "b", "die");
    assert_int_equal(mapping->sender_count, 1);
}

static void test_an_unhealthy_replica_leaves_its_udp_ports_to_a_healthy_one(void **state)
{
    struct host *host = *state;
    const struct ipc_sender *senders = host->of[V4].mapping.senders;

    (void)add(host, "a", WEB PORT_80 EGRESS("yes"));
    (void)add(host, "b", WEB PORT_80 EGRESS("yes"));
    list(host);
    emit(host, "b", "health_status: unhealthy");
    assert_int_equal(host->of[V4].mapping.sender_count, 2);
    for (unsigned i = 0; i < 2; i++)
        assert_int_equal(senders[i].state == IPC_SENDER_REPLACED, senders[i].address.bytes[3] == 3);
}

static void test_a_container_without_ipv6_needs_only_its_ipv4_address(void **state)
{
    struct host *host = *state;

    (void)add(host, "a", "'vipgossip.address':'10.0.0.1,fd00::1'" PORT_80 EGRESS("yes"));
    list(host);
    expect_served(host, V4, true);
    expect_served(host, V6, false);
    expect_mistake(host, IPC_MISTAKE_PROXIED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_no_form_of_the_label_costs_the_address),
        TEST(test_the_label_alone_is_a_mistake),
        TEST(test_an_image_cannot_turn_egress_on),
        TEST(test_an_update_adds_the_label_replica_by_replica),
        TEST(test_a_container_is_a_sender_from_its_start_to_its_exit),
        TEST(test_an_unhealthy_replica_leaves_its_udp_ports_to_a_healthy_one),
        TEST(test_a_container_without_ipv6_needs_only_its_ipv4_address),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
