// SPDX-License-Identifier: MIT
/* The sender of each probe [SPEC R160]. */
#include "host/sender.h"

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
    struct conf_address ret = {.family = strchr(text, ':') != NULL ? AF_INET6 : AF_INET,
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

static void test_the_sender_follows_from_the_port_and_the_purpose(void **state)
{
    (void)state;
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
        {SENDER_PORT_FILTERED, SENDER_FOR_VIP, "fd00::9", "::"},
        {SENDER_PORT_FILTERED, SENDER_ANONYMOUS, "10.0.0.9", "0.0.0.0"},
        {SENDER_PORT_OPEN, SENDER_FOR_HOST, "10.0.1.1", "10.0.1.2"},
        {SENDER_PORT_OPEN, SENDER_FOR_HOST, "10.7.0.1", "0.0.0.0"},
        {SENDER_PORT_FILTERED, SENDER_FOR_HOST, "10.7.0.1", "10.0.0.2"},
        {SENDER_PORT_OPEN, SENDER_FOR_HOST, "fd00::1", "fe80::2"},
        {SENDER_PORT_OPEN, SENDER_FOR_HOLDER, "10.0.0.9", "10.0.0.2"},
        {SENDER_PORT_UNTESTED, SENDER_PAST_FILTER, "10.7.0.1", "10.0.0.2"},
    };

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        const struct sender sender = usual_sender(rows[i].port);
        const struct conf_address target = parse(rows[i].target);
        const struct sender_probe probe = {rows[i].purpose, &target, NULL};
        struct frame frame;

        assert_int_equal(sender_build(&sender, probe, &frame), 1);
        expect_address(frame.bytes + (frame_is_arp(&frame) ? AT_ARP_SENDER : AT_IP_SOURCE),
                       rows[i].sender);
    }
}

static void test_an_ipv6_host_is_not_probed_without_a_usable_address(void **state)
{
    (void)state;
    const struct kernel_address unusable[] = {
        {.address = parse("fe80::2"), .flags = IFA_F_TENTATIVE},
        {.address = parse("fe80::3"), .flags = IFA_F_DADFAILED},
        {.address = parse("fd00::4"), .flags = IFA_F_SECONDARY},
        {.address = parse("fd00::5"), .mark = KERNEL_MARK},
        {.address = parse("fd00::6"), .scope = RT_SCOPE_HOST},
        {.address = parse("fd00::100")},
    };
    const struct conf_address router = parse("fe80::1");
    const struct sender_probe probe = {SENDER_FOR_HOST, &router, NULL};
    struct sender sender = {0};
    struct frame frame;

    conf.addresses[conf.address_count++] = parse("fd00::100");
    for (size_t i = 0; i < sizeof(unusable) / sizeof(unusable[0]); i++)
        sender_add(&sender, &conf, &unusable[i]);
    assert_int_equal(sender_build(&sender, probe, &frame), 0);
    sender_add(&sender, &conf, &(struct kernel_address){.address = parse("fd00::2")});
    assert_int_equal(sender_build(&sender, probe, &frame), 1);
    expect_address(frame.bytes + AT_IP_SOURCE, "fd00::2");
}

static void test_only_a_solicitation_for_the_holder_goes_to_all_nodes(void **state)
{
    (void)state;
    const struct sender sender = usual_sender(SENDER_PORT_OPEN);
    const struct conf_address target = parse("fd00::9");
    struct frame frame;

    (void)sender_build(&sender, (struct sender_probe){SENDER_FOR_HOST, &target, NULL}, &frame);
    expect_address(frame.bytes + AT_IP_DESTINATION, "ff02::1:ff00:9");
    (void)sender_build(&sender, (struct sender_probe){SENDER_FOR_HOST, &target, sender.mac},
                       &frame);
    expect_address(frame.bytes + AT_IP_DESTINATION, "fd00::9");
    (void)sender_build(&sender, (struct sender_probe){SENDER_FOR_HOLDER, &target, NULL}, &frame);
    expect_address(frame.bytes + AT_IP_DESTINATION, "ff02::1");
}

static void test_an_ordinary_link_frame_has_a_target_and_is_never_a_reply(void **state)
{
    (void)state;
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
        cmocka_unit_test(test_only_a_solicitation_for_the_holder_goes_to_all_nodes),
        cmocka_unit_test(test_an_ordinary_link_frame_has_a_target_and_is_never_a_reply),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
