// SPDX-License-Identifier: MIT
/* The keeper's part of a link test. The test plays the hosts at the far end of a veth pair. */
#include "keeper_support.h"
#include "skip.h"

#include "common/bytes.h"
#include "common/clock.h"
#include "common/name.h"
#include "host/packet.h"

#include <net/if.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define VIP     0x0a090001U
#define HOST    0x0a090032U
#define GATEWAY 0x0a0900feU

#define AT_ARP_TARGET 38
#define PATIENCE_MS   5000

static const uint8_t far_mac[FRAME_MAC_BYTES] = {2, 0, 0, 0, 0, 9};

struct cable {
    struct fixture *fixture;
    struct keeper *keeper;
    struct interface *near;
    unsigned far;
    int far_fd;
};

static struct cable plug(void **state)
{
    struct fixture *fixture = fixture_of(state);
    struct keeper *keeper = fixture->keeper;

    if (system("ip link add va type veth peer name vb address 02:00:00:00:00:09 &&"
               "ip link set vb up && ip link set va up && ip addr add 10.9.0.200/24 dev va &&"
               "ip route add default via 10.9.0.254 &&"
               "until ip link show vb | grep -q 'state UP'; do sleep 0.05; done") != 0)
        SKIP_BECAUSE("this kernel has no veth");
    interfaces_init(&keeper->interfaces[0], "va");
    assert_int_equal(updates_resync(keeper), 0);
    settle_all(keeper);
    keeper->packet_fd = packet_open();
    keeper->vrrp_watch = (struct vrrp_watch){{-1, -1}};
    keeper->interfaces[0].port.test.result = SENDER_PORT_OPEN;
    listen_open_sockets(keeper);
    listen_report_macs(keeper);
    forget_told(fixture);
    const unsigned far = if_nametoindex("vb");
    return (struct cable){fixture, keeper, &keeper->interfaces[0], far,
                          packet_listen(far, AF_INET, nullptr)};
}

static void unplug(const struct cable *cable)
{
    listen_close_interface(cable->near);
    (void)close(cable->keeper->packet_fd);
    (void)close(cable->far_fd);
}

static void wait_readable(int fd)
{
    assert_int_equal(poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, PATIENCE_MS), 1);
}

static struct frame next_frame(const struct cable *cable)
{
    struct frame frame;

    wait_readable(cable->far_fd);
    const long length = packet_receive(cable->far_fd, cable->far, frame.bytes, sizeof(frame.bytes));
    assert_true(length > 0);
    frame.length = (size_t)length;
    return frame;
}

static void expect_probe(const struct cable *cable, uint32_t address)
{
    const struct frame frame = next_frame(cable);

    assert_int_equal(bytes_get32(frame.bytes + AT_ARP_TARGET), address);
}

static struct ipc_message next_message(const struct cable *cable, enum ipc_type type)
{
    struct ipc_message message = {};

    assert_int_equal(ipc_receive_raw(cable->fixture->engine, &message, sizeof(message)),
                     sizeof(message));
    assert_int_equal(message.type, type);
    return message;
}

/* Delivers an ARP reply. The target 0 makes it the reply to a probe. */
static void receive_arp(const struct cable *cable, uint32_t sender, uint32_t target)
{
    uint8_t address[4];
    struct frame frame;

    bytes_put(address, sizeof(address), sender);
    frame_arp_reply(far_mac, address, &frame);
    bytes_put(frame.bytes + AT_ARP_TARGET, sizeof(address), target);
    assert_true(packet_send(cable->keeper->packet_fd, cable->far, &frame, 1) >= 0);
    wait_readable(cable->near->neighbours.fds[0]);
    neighbours_read(cable->keeper, cable->near);
}

/* Begins a round, and returns the result of the previous one. */
static struct ipc_message survey(const struct cable *cable, uint32_t named)
{
    cable->near->neighbours.survey.sent_ns = 0;
    neighbours_survey(cable->keeper, 0, named);
    return next_message(cable, IPC_SURVEYED);
}

static void test_a_standby_answers_an_echo_request_with_its_id(void **state)
{
    const struct cable cable = plug(state);
    struct frame_link link;

    memcpy(cable.keeper->conf.nodes[0].name, "n1", sizeof("n1"));
    link_frames_echo(cable.keeper, 1);
    struct frame frame = next_frame(&cable);
    assert_true(frame_parse_link(frame.bytes, frame.length, &link));
    assert_int_equal(link.kind, FRAME_LINK_ECHO_REQUEST);
    assert_int_equal(link.vip, name_id(cable.keeper->conf.cluster));
    assert_int_equal(bytes_get32(link.target), 0); /* so no kernel replies */

    memcpy(link.mac, far_mac, sizeof(far_mac));
    link_frames_handle(cable.keeper, cable.near, &link);
    expect_silence(cable.fixture);
    frame = next_frame(&cable);
    assert_memory_equal(frame.bytes, far_mac, sizeof(far_mac));
    assert_true(frame_parse_link(frame.bytes, frame.length, &link));

    link_frames_handle(cable.keeper, cable.near, &link);
    const struct ipc_message message = next_message(&cable, IPC_ECHOED);
    assert_int_equal(message.vip, 0); /* the first on the link */
    assert_int_equal(message.peer, name_id("n1"));

    link.vip = name_id("another cluster");
    link_frames_handle(cable.keeper, cable.near, &link);
    expect_silence(cable.fixture);
    unplug(&cable);
}

static void test_a_survey_reports_the_best_reply_of_one_round(void **state)
{
    const struct cable cable = plug(state);

    (void)survey(&cable, HOST);
    expect_probe(&cable, GATEWAY);
    expect_probe(&cable, HOST);
    receive_arp(&cable, HOST, 0);
    struct ipc_message result = survey(&cable, 0);
    assert_int_equal(result.reason, REACH_HOST);
    assert_int_equal(result.neighbour, HOST);
    assert_int_equal(result.surveyed, IPC_SURVEYED_NAMED | IPC_SURVEYED_NEIGHBOURS);

    receive_arp(&cable, GATEWAY, 0);
    receive_arp(&cable, HOST, 0);
    result = survey(&cable, 0);
    assert_int_equal(result.reason, REACH_GATEWAY);
    assert_int_equal(result.neighbour, GATEWAY);
    assert_int_equal(result.surveyed, IPC_SURVEYED_NEIGHBOURS);
    assert_int_equal(survey(&cable, 0).reason, REACH_NOTHING);
    unplug(&cable);
}

/* A port that only receives still sees announcements. */
static void test_announcements_and_replies_for_a_vip_are_no_evidence(void **state)
{
    const struct cable cable = plug(state);

    (void)survey(&cable, 0);
    receive_arp(&cable, GATEWAY, GATEWAY);
    receive_arp(&cable, VIP, 0);
    receive_arp(&cable, 0, 0);
    assert_int_equal(survey(&cable, 0).reason, REACH_NOTHING);
    unplug(&cable);
}

static void test_other_hosts_are_left_alone_while_the_gateway_replies(void **state)
{
    const struct cable cable = plug(state);

    for (int round = 0; round < 3; round++) {
        (void)survey(&cable, 0);
        expect_probe(&cable, GATEWAY);
        receive_arp(&cable, GATEWAY, 0);
        receive_arp(&cable, HOST, HOST);
    }
    unplug(&cable);
}

static void test_surveys_that_were_queued_during_a_stall_count_once(void **state)
{
    const struct cable cable = plug(state);
    const uint64_t began_ns = clock_now_ns();

    (void)survey(&cable, 0);
    neighbours_survey(cable.keeper, 0, 0);
    if (clock_now_ns() - began_ns < 100 * NS_PER_MS) /* unless the machine paused */
        expect_silence(cable.fixture);
    unplug(&cable);
}

static void test_a_link_is_bypassed_only_by_heartbeats_on_another_interface(void **state)
{
    const struct cable cable = plug(state);
    struct conf *conf = &cable.keeper->conf;

    conf->nodes[0].address_count = 2;
    conf->own_links[0] = conf->own_links[1] = cable.near->ifindex;
    listen_report_macs(cable.keeper);
    expect_silence(cable.fixture);
    conf->own_links[1] = cable.far;
    listen_report_macs(cable.keeper);
    assert_int_equal(next_message(&cable, IPC_MAC).bypassed_link, cable.near->ifindex);
    forget_told(cable.fixture);
    conf->nodes[0].address_count = 1;
    listen_report_macs(cable.keeper);
    assert_int_equal(next_message(&cable, IPC_MAC).bypassed_link, 0);
    unplug(&cable);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_NAMESPACE(test_a_standby_answers_an_echo_request_with_its_id),
        IN_NAMESPACE(test_a_survey_reports_the_best_reply_of_one_round),
        IN_NAMESPACE(test_announcements_and_replies_for_a_vip_are_no_evidence),
        IN_NAMESPACE(test_other_hosts_are_left_alone_while_the_gateway_replies),
        IN_NAMESPACE(test_surveys_that_were_queued_during_a_stall_count_once),
        IN_NAMESPACE(test_a_link_is_bypassed_only_by_heartbeats_on_another_interface),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
