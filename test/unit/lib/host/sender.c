// SPDX-License-Identifier: MIT
/* The sender of each probe [SPEC R160]. */
#include "host/sender.h"

#include "common/array.h"

#include <arpa/inet.h>
#include <linux/if_addr.h>
#include <linux/rtnetlink.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

enum {
    AT_ARP_OPERATION = 21,
    AT_ARP_SENDER = 28,
    AT_IP_SOURCE = 22,
    AT_IP_DESTINATION = 38
};

static struct conf conf;

static struct conf_address parse(const char *text)
{
    struct conf_address ret = {.family = strchr(text, ':') != nullptr ? AF_INET6 : AF_INET,
                               .prefix = 24};

    assert_int_equal(inet_pton(ret.family, text, ret.bytes), 1);
    return ret;
}

static void expect_address(const uint8_t *bytes, const char *text)
{
    const struct conf_address address = parse(text);

    assert_memory_equal(bytes, address.bytes, conf_family_bytes(address.family));
}

static struct sender usual_sender(enum sender_port port)
{
    static const char *const own[] = {"169.254.1.1", "10.0.0.2", "10.0.1.2", "fd00::2", "fe80::2"};
    struct sender ret = {.mac = {2, [5] = 2}, .port = port};

    for (size_t i = 0; i < sizeof(own) / sizeof(own[0]); i++)
        sender_add(&ret, &conf, &(struct kernel_address){.address = parse(own[i])});
    return ret;
}

static void test_the_sender_follows_from_the_port_and_the_purpose(void **)
{
    static const struct {
        enum sender_port port;
        enum sender_purpose purpose;
        const char *target;
        const char *sender;
    } rows[] = {
        {SENDER_PORT_UNTESTED, SENDER_FOR_VIP, "10.0.1.9", "0.0.0.0"},
        {SENDER_PORT_OPEN, SENDER_FOR_VIP, "10.0.1.9", "0.0.0.0"},
        {SENDER_PORT_FILTERED, SENDER_FOR_VIP, "10.0.1.9", "10.0.1.2"},
        {SENDER_PORT_FILTERED, SENDER_FOR_VIP, "10.7.0.9", "10.0.0.2"},
        {SENDER_PORT_FILTERED, SENDER_ANONYMOUS, "10.0.0.9", "0.0.0.0"},
        {SENDER_PORT_OPEN, SENDER_FOR_HOST, "10.0.1.1", "10.0.1.2"},
        {SENDER_PORT_OPEN, SENDER_FOR_HOST, "10.7.0.1", "0.0.0.0"},
        {SENDER_PORT_FILTERED, SENDER_FOR_HOST, "10.7.0.1", "10.0.0.2"},
        {SENDER_PORT_OPEN, SENDER_FOR_HOST, "fd00::1", "fe80::2"},
        {SENDER_PORT_UNTESTED, SENDER_PAST_FILTER, "10.7.0.1", "10.0.0.2"},
    };

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        const struct sender sender = usual_sender(rows[i].port);
        const struct conf_address target = parse(rows[i].target);
        const struct sender_probe probe = {rows[i].purpose, &target, nullptr};
        struct frame frame;

        assert_int_equal(sender_build(&sender, probe, &frame), 1);
        expect_address(frame.bytes + (frame_is_arp(&frame) ? AT_ARP_SENDER : AT_IP_SOURCE),
                       rows[i].sender);
    }
}

static void test_an_ipv6_host_is_not_probed_without_a_usable_address(void **)
{
    const struct kernel_address unusable[] = {
        {.address = parse("fe80::2"), .flags = IFA_F_TENTATIVE},
        {.address = parse("fe80::3"), .flags = IFA_F_DADFAILED},
        {.address = parse("fd00::4"), .flags = IFA_F_SECONDARY},
        {.address = parse("fd00::5"), .mark = KERNEL_MARK},
        {.address = parse("fd00::6"), .scope = RT_SCOPE_HOST},
        {.address = parse("fd00::100")},
    };
    const struct conf_address router = parse("fe80::1");
    const struct sender_probe probe = {SENDER_FOR_HOST, &router, nullptr};
    struct sender sender = {};
    struct frame frame;

    conf.addresses[conf.address_count++] = parse("fd00::100");
    for (size_t i = 0; i < sizeof(unusable) / sizeof(unusable[0]); i++)
        sender_add(&sender, &conf, &unusable[i]);
    assert_int_equal(sender_build(&sender, probe, &frame), 0);
    sender_add(&sender, &conf, &(struct kernel_address){.address = parse("fd00::2")});
    assert_int_equal(sender_build(&sender, probe, &frame), 1);
    expect_address(frame.bytes + AT_IP_SOURCE, "fd00::2");
}

static void test_only_a_solicitation_for_a_vip_goes_to_all_nodes(void **)
{
    const struct sender sender = usual_sender(SENDER_PORT_OPEN);
    const struct conf_address target = parse("fd00::9");
    struct frame frame;

    (void)sender_build(&sender, (struct sender_probe){SENDER_FOR_HOST, &target, nullptr}, &frame);
    expect_address(frame.bytes + AT_IP_DESTINATION, "ff02::1:ff00:9");
    (void)sender_build(&sender, (struct sender_probe){SENDER_FOR_HOST, &target, sender.mac},
                       &frame);
    expect_address(frame.bytes + AT_IP_DESTINATION, "fd00::9");
    const struct sender_frames built = sender_build_for_vip(
        &sender, &(struct sender_vip_probe){.occasion = SENDER_VERIFICATION, .target = &target});

    expect_address(built.frames[0].bytes + AT_IP_DESTINATION, "ff02::1");
}

/* `second` is nullptr if there is only one frame. */
static void expect_senders(struct sender_frames built, const char *first, const char *second)
{
    const unsigned at = frame_is_arp(&built.frames[0]) ? AT_ARP_SENDER : AT_IP_SOURCE;

    assert_int_equal(built.count, second != nullptr ? 2 : 1);
    expect_address(built.frames[0].bytes + at, first);
    if (second != nullptr)
        expect_address(built.frames[1].bytes + at, second);
}

#define V4      "10.0.1.9"
#define V6      "fd00::9"
#define NONE    "0.0.0.0"
#define NEAR    "10.0.1.2"
#define DERIVED "fe80::ff:fe00:2"

static const struct {
    enum sender_port port;
    const char *target;
    struct sender_vip_probe probe;
    const char *senders[2];
} vip_rows[] = {
    {SENDER_PORT_UNTESTED, V4, {.occasion = SENDER_DUPLICATE_TEST}, {NONE, NEAR}},
    {SENDER_PORT_UNTESTED, V4, {SENDER_DUPLICATE_TEST, .attempt = 1}, {NONE, NEAR}},
    {SENDER_PORT_UNTESTED, V4, {SENDER_DUPLICATE_TEST, .attempt = 2}, {NONE}},
    {SENDER_PORT_UNTESTED, V4, {SENDER_DUPLICATE_TEST, .is_held = true}, {NONE}},
    {SENDER_PORT_UNTESTED, "10.7.0.9", {.occasion = SENDER_DUPLICATE_TEST}, {NONE, "10.0.0.2"}},
    {SENDER_PORT_UNTESTED, V4, {.occasion = SENDER_VERIFICATION}, {NONE, NEAR}},
    {SENDER_PORT_UNTESTED, V4, {SENDER_VERIFICATION, .has_virtual_mac = true}, {NEAR}},
    {SENDER_PORT_UNTESTED, V4, {.occasion = SENDER_SILENT_HOLDER}, {NONE, NEAR}},
    {SENDER_PORT_UNTESTED, V4, {.occasion = SENDER_SAMPLE}, {NONE}},
    {SENDER_PORT_UNTESTED, V4, {SENDER_SAMPLE, .follows_ordinary_reply = true}, {NEAR}},
    {SENDER_PORT_OPEN, V4, {.occasion = SENDER_DUPLICATE_TEST}, {NONE}},
    {SENDER_PORT_OPEN, V4, {SENDER_VERIFICATION, .attempt = 1}, {NONE}},
    {SENDER_PORT_OPEN, V4, {SENDER_VERIFICATION, .has_virtual_mac = true}, {NONE}},
    {SENDER_PORT_OPEN, V4, {SENDER_VERIFICATION, .attempt = 1, .has_virtual_mac = true}, {NEAR}},
    {SENDER_PORT_OPEN, V4, {.occasion = SENDER_SILENT_HOLDER}, {NONE}},
    {SENDER_PORT_OPEN, V4, {SENDER_SILENT_HOLDER, .has_virtual_mac = true}, {NEAR}},
    {SENDER_PORT_FILTERED, V4, {SENDER_DUPLICATE_TEST, .attempt = 2}, {NEAR}},
    {SENDER_PORT_FILTERED, V4, {.occasion = SENDER_SILENT_HOLDER}, {NEAR}},
    {SENDER_PORT_OPEN, V6, {.occasion = SENDER_DUPLICATE_TEST}, {"fe80::2"}},
    {SENDER_PORT_OPEN, V6, {SENDER_VERIFICATION, .attempt = 1}, {DERIVED}},
    {SENDER_PORT_OPEN, V6, {.occasion = SENDER_SILENT_HOLDER}, {"fe80::2", DERIVED}},
    {SENDER_PORT_OPEN, V6, {.occasion = SENDER_CONFIRMATION}, {"fe80::2", DERIVED}},
    {SENDER_PORT_OPEN, V6, {SENDER_VERIFICATION, .is_held = true}, {"::"}},
    {SENDER_PORT_OPEN, V6, {SENDER_SAMPLE, .is_held = true}, {"fe80::2", DERIVED}},
};

static void test_the_forms_for_a_vip_follow_from_the_port_and_the_occasion(void **)
{
    for (size_t i = 0; i < ARRAY_SIZE(vip_rows); i++) {
        const struct sender sender = usual_sender(vip_rows[i].port);
        const struct conf_address target = parse(vip_rows[i].target);
        struct sender_vip_probe probe = vip_rows[i].probe;

        probe.target = &target;
        expect_senders(sender_build_for_vip(&sender, &probe), vip_rows[i].senders[0],
                       vip_rows[i].senders[1]);
    }
}

static void test_a_vip_is_solicited_from_the_derived_address_if_there_is_no_other(void **)
{
    const struct conf_address target = parse(V6);
    const struct sender_vip_probe probe = {.occasion = SENDER_SILENT_HOLDER, .target = &target};
    struct sender sender = {.mac = {2, [5] = 2}};

    expect_senders(sender_build_for_vip(&sender, &probe), DERIVED, nullptr);
    sender.ipv6 = parse(DERIVED);
    expect_senders(sender_build_for_vip(&sender, &probe), DERIVED, nullptr);
}

static void test_a_gateway_outside_the_own_networks_is_asked_in_both_forms(void **)
{
    const struct conf_address gateways[] = {parse("10.0.1.1"), parse("10.7.0.1"), parse("fe80::1")};
    struct sender sender = usual_sender(SENDER_PORT_UNTESTED);

    expect_senders(sender_build_for_gateway(&sender, &gateways[0], nullptr), NEAR, nullptr);
    expect_senders(sender_build_for_gateway(&sender, &gateways[1], nullptr), NONE, "10.0.0.2");
    sender.ipv6.family = 0;
    assert_int_equal(sender_build_for_gateway(&sender, &gateways[2], nullptr).count, 0);
}

static void test_an_ordinary_link_frame_has_a_target_and_is_never_a_reply(void **)
{
    const struct sender sender = usual_sender(SENDER_PORT_FILTERED);
    struct frame_link link = {.kind = FRAME_LINK_ECHO_REQUEST};
    struct frame frame;

    sender_build_link(&sender, SENDER_FOR_VIP, link, &frame);
    assert_true(frame_parse_link(frame.bytes, frame.length, &link));
    expect_address(link.sender, "10.0.0.2");
    expect_address(link.target, "10.0.0.2");
    frame.bytes[AT_ARP_OPERATION] = 2;
    assert_false(frame_parse_link(frame.bytes, frame.length, &link));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_sender_follows_from_the_port_and_the_purpose),
        cmocka_unit_test(test_an_ipv6_host_is_not_probed_without_a_usable_address),
        cmocka_unit_test(test_only_a_solicitation_for_a_vip_goes_to_all_nodes),
        cmocka_unit_test(test_the_forms_for_a_vip_follow_from_the_port_and_the_occasion),
        cmocka_unit_test(test_a_vip_is_solicited_from_the_derived_address_if_there_is_no_other),
        cmocka_unit_test(test_a_gateway_outside_the_own_networks_is_asked_in_both_forms),
        cmocka_unit_test(test_an_ordinary_link_frame_has_a_target_and_is_never_a_reply),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
