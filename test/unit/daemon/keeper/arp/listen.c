// SPDX-License-Identifier: MIT
/* The limit on reports of a host that uses a VIP's address. */
#include "arp/listen.h"
#include "arp/probe.h"
#include "keeper_support.h"

#include "common/clock.h"
#include "host/packet.h"

#include <net/if.h>
#include <stdlib.h>
#include <unistd.h>

/* The fixture's VIP with a single address. */
#define VIP 1U

#define REPORT_EVERY_NS (30 * NS_PER_MS)

static const uint8_t other_host[FRAME_MAC_BYTES] = {2, 0, 0, 0, 0, 9};

/* The keeper listens on va, and the other host sends on vb. */
static struct fixture *on_cable(void **state)
{
    struct fixture *fixture = fixture_of(state);
    struct keeper *keeper = fixture->keeper;

    assert_int_equal(system("ip link add va up type veth peer name vb && ip link set vb up"), 0);
    interfaces_init(&keeper->interfaces[0], "va");
    updates_read(keeper);
    settle_all(keeper);
    keeper->vrrp_watch = (struct vrrp_watch){.fds = {-1, -1}};
    keeper->packet_fd = packet_open();
    keeper->interfaces[0].up = true; /* the kernel may report the carrier later */
    listen_open_sockets(keeper);
    assert_true(keeper->interfaces[0].listen_fds[0] >= 0);
    forget_told(fixture);
    return fixture;
}

static void leave_cable(struct fixture *fixture)
{
    listen_close(fixture->keeper);
    (void)close(fixture->keeper->packet_fd);
}

/* The other host announces the VIP. Returns how often the keeper has reported that. */
static unsigned announce(const struct fixture *fixture)
{
    struct keeper *keeper = fixture->keeper;
    const struct conf_address *address =
        &keeper->conf.addresses[keeper->conf.vips[VIP].address_first];
    struct ipc_message message;
    struct frame frame;
    struct loop loop;
    unsigned reports = 0;

    frame_arp_request(other_host, address->bytes, &frame);
    assert_int_equal(packet_send(keeper->packet_fd, if_nametoindex("vb"), &frame, 1), 0);
    loop_begin(&loop, clock_now_ns());
    loop_wake_at(&loop, later());
    loop_watch(&loop, keeper->interfaces[0].listen_fds[0], POLLIN);
    assert_int_equal(loop_wait(&loop), 0);
    listen_read(keeper, &loop);
    while (ipc_receive_raw(fixture->engine, &message, sizeof(message)) > 0)
        reports += message.type == IPC_FRAME;
    return reports;
}

static void test_one_probe_does_not_end_the_limit_for_later_frames(void **state)
{
    struct fixture *fixture = on_cable(state);
    const uint64_t began_ns = clock_now_ns();
    unsigned reports = 0;

    probe_link(fixture->keeper, VIP, 0, other_host);
    for (int i = 0; i < 50; i++)
        reports += announce(fixture);
    assert_true(reports >= 1);
    assert_true(reports <= 1 + (clock_now_ns() - began_ns) / REPORT_EVERY_NS);
    leave_cable(fixture);
}

static void test_a_frame_after_a_probe_is_reported_despite_a_recent_report(void **state)
{
    struct fixture *fixture = on_cable(state);
    struct keeper *keeper = fixture->keeper;

    assert_int_equal(announce(fixture), 1);
    probe_start(keeper, VIP);
    probe_step(keeper, VIP);
    assert_int_equal(announce(fixture), 1);
    probe_link(keeper, VIP, 0, other_host);
    assert_int_equal(announce(fixture), 1);
    probe_start_one(keeper, VIP, 0);
    probe_step(keeper, VIP);
    assert_int_equal(announce(fixture), 1);
    leave_cable(fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_NAMESPACE(test_one_probe_does_not_end_the_limit_for_later_frames),
        IN_NAMESPACE(test_a_frame_after_a_probe_is_reported_despite_a_recent_report),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
