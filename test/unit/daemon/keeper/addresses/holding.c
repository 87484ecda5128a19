// SPDX-License-Identifier: MIT
/* Addresses in a real kernel. */
#include "arp/announce.h"
#include "inputs/request.h"
#include "keeper_support.h"

#include "common/clock.h"

#include "log/log.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <sched.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include <cmocka.h>

static void test_all_addresses_come_with_our_mark_and_go_again(void **state)
{
    struct fixture *fixture = fixture_of(state);
    struct keeper *keeper = fixture->keeper;
    struct kernel_address last;

    assert_int_equal(holding_add(keeper, 0, later()), 0);
    assert_int_equal(in_kernel(fixture, &last), 3);
    assert_int_equal(last.mark, KERNEL_MARK);
    assert_true(kernel_address_looks_ours(&last));
    assert_in_range(last.valid_s, 1, 2);
    assert_int_equal(keeper->vips[0].phase, VIP_HELD);
    assert_int_equal(addresses_remove_vip(keeper, 0), 0);
    assert_int_equal(in_kernel(fixture, nullptr), 0);
    assert_int_equal(keeper->vips[0].phase, VIP_ABSENT);
}

static void test_the_kernel_is_told_no_more_than_the_deadline_leaves(void **state)
{
    struct fixture *fixture = fixture_of(state);
    struct keeper *keeper = fixture->keeper;
    struct kernel_address last;

    vip_init_absent(&keeper->vips[0], 9, NS_PER_S);
    assert_int_equal(holding_add(keeper, 0, clock_now_ns() + NS_PER_S), -ETIME);
    assert_int_equal(in_kernel(fixture, nullptr), 0);
    assert_int_equal(holding_add(keeper, 0, clock_now_ns() + 4900 * NS_PER_MS), 0);
    assert_int_equal(in_kernel(fixture, &last), 3);
    assert_in_range(last.valid_s, 2, 3);
    /* A renewal with more left is longer; with less than a second there is none. */
    vip_set_deadline(&keeper->vips[0], later());
    vip_note_renewed(&keeper->vips[0], clock_now_ns(), 9);
    keeper->vips[0].renew.active = true;
    while (keeper->vips[0].renew.active)
        holding_renew(keeper, 0);
    (void)in_kernel(fixture, &last);
    assert_in_range(last.valid_s, 8, 9);
    vip_set_deadline(&keeper->vips[0], clock_now_ns() + NS_PER_S);
    keeper->vips[0].renew.active = true;
    holding_renew(keeper, 0);
    assert_false(keeper->vips[0].renew.active);
    assert_true(keeper->vips[0].must_renew);
    assert_int_equal(addresses_remove_vip(keeper, 0), 0);
}

static void test_own_doings_are_no_news_even_when_they_are_read_late(void **state)
{
    struct fixture *fixture = fixture_of(state);
    struct keeper *keeper = fixture->keeper;

    assert_int_equal(holding_add(keeper, 0, later()), 0);
    assert_int_equal(addresses_remove_vip(keeper, 0), 0);
    assert_int_equal(holding_add(keeper, 0, later()), 0);
    keeper->vips[0].renew.active = true;
    holding_renew(keeper, 0);
    updates_read(keeper);
    assert_false(settle_is_pending(keeper));
    expect_silence(fixture);
}

static void test_a_kernel_without_marks_takes_nothing_of_ours_for_foreign(void **state)
{
    struct fixture *fixture = fixture_of(state);
    struct keeper *keeper = fixture->keeper;

    keeper->kernel_has_mark = false;
    keeper->conf.vips[0].kernel_lease_s = 0;
    assert_int_equal(holding_add(keeper, 0, later()), 0);
    updates_read(keeper);
    assert_int_equal(updates_resync(keeper), 0);
    settle_all(keeper);
    expect_silence(fixture);
    assert_int_equal(addresses_remove_vip(keeper, 0), 0);
    assert_int_equal(in_kernel(fixture, nullptr), 0);
}

static void test_an_address_that_follows_a_new_scope_is_not_lost_even_without_marks(void **state)
{
    struct fixture *fixture = fixture_of(state);
    struct keeper *keeper = fixture->keeper;
    struct kernel_address last;

    keeper->kernel_has_mark = false;
    vip_init_absent(&keeper->vips[1], 0, 0);
    assert_int_equal(holding_add(keeper, 1, later()), 0);
    assert_int_equal(in_kernel(fixture, &last), 1);
    assert_int_equal(last.scope, RT_SCOPE_HOST);
    assert_int_equal(system("ip address add 192.0.2.1/32 dev lo"), 0);
    for (int turn = 0; turn < 2; turn++) {
        updates_read(keeper);
        settle_all(keeper);
    }
    assert_int_equal(updates_resync(keeper), 0);
    settle_all(keeper);
    expect_silence(fixture);
    assert_int_equal(in_kernel(fixture, &last), 1);
    assert_int_equal(last.scope, RT_SCOPE_UNIVERSE);
    assert_int_equal(last.address.prefix, 32);
    assert_int_equal(addresses_remove_vip(keeper, 1), 0);
    assert_int_equal(in_kernel(fixture, nullptr), 0);
}

static void test_a_pending_announcement_does_not_cover_an_address_that_a_reload_adds(void **state)
{
    struct fixture *fixture = fixture_of(state);
    struct keeper *keeper = fixture->keeper;
    struct ipc_reload *offer = calloc(1, sizeof(*offer));

    assert_non_null(offer);
    offer->setup.conf = keeper->conf;
    assert_int_equal(inet_pton(AF_INET, "10.9.0.4", offer->setup.conf.addresses[3].bytes), 1);
    keeper->reload.offer = offer;
    keeper->parent.fd = -1;
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        (void)snprintf(offer->setup.interfaces[vip], sizeof(offer->setup.interfaces[vip]), "lo");
        assert_int_equal(holding_add(keeper, vip, later()), 0);
        sweep_start(&keeper->vips[vip].announce);
    }
    reconfigure_finish(keeper, 0);
    assert_int_equal(in_kernel(fixture, nullptr), 4);
    announce_step(keeper, 0);
    announce_step(keeper, 1);
    assert_true(keeper->vips[0].announce.to_gateway);
    assert_false(keeper->vips[1].announce.active);
}

static void test_adding_what_is_there_already_succeeds(void **state)
{
    struct fixture *fixture = fixture_of(state);

    assert_int_equal(holding_add(fixture->keeper, 0, later()), 0);
    assert_int_equal(holding_add(fixture->keeper, 0, later()), 0);
    assert_int_equal(in_kernel(fixture, nullptr), 3);
}

static void test_nothing_is_added_after_the_deadline(void **state)
{
    struct fixture *fixture = fixture_of(state);

    assert_int_equal(holding_add(fixture->keeper, 0, clock_now_ns()), -ETIME);
    assert_int_equal(in_kernel(fixture, nullptr), 0);
}

static void test_a_failure_halfway_leaves_nothing(void **state)
{
    struct fixture *fixture = fixture_of(state);
    struct keeper *keeper = fixture->keeper;

    keeper->conf.addresses[2].bytes[0] = 0xff; /* a group's: the kernel refuses it */
    assert_int_equal(holding_add(keeper, 0, later()), -EADDRNOTAVAIL);
    assert_int_equal(in_kernel(fixture, nullptr), 0);
    assert_int_equal(keeper->vips[0].phase, VIP_ABSENT);
}

static void test_an_address_of_another_program_is_neither_adopted_nor_removed(void **state)
{
    struct fixture *fixture = fixture_of(state);
    struct keeper *keeper = fixture->keeper;

    assert_int_equal(system("ip address add 10.9.0.2/32 dev lo"), 0);
    assert_int_equal(holding_add(keeper, 0, later()), -EEXIST);
    assert_int_equal(in_kernel(fixture, nullptr), 1);
    assert_int_equal(addresses_remove_vip(keeper, 0), 0);
    assert_int_equal(in_kernel(fixture, nullptr), 1);
    assert_int_equal(addresses_remove_leftovers(keeper), 0);
    assert_int_equal(in_kernel(fixture, nullptr), 1);
    assert_int_equal(system("ip address del 10.9.0.2/32 dev lo"), 0);
    updates_read(keeper);
    settle_all(keeper);
    assert_int_equal(holding_add(keeper, 0, later()), 0);
    assert_int_equal(in_kernel(fixture, nullptr), 3);
}

static void test_another_program_that_takes_a_held_address_over_is_a_conflict(void **state)
{
    struct fixture *fixture = fixture_of(state);
    struct keeper *keeper = fixture->keeper;

    assert_int_equal(holding_add(keeper, 0, later()), 0);
    assert_int_equal(system("ip address replace 10.9.0.2/32 dev lo"), 0);
    updates_read(keeper);
    settle_all(keeper);
    assert_int_equal(expect_told(fixture, IPC_LOST, 1), IPC_LOST_CONFLICT);
    assert_int_equal(addresses_remove_vip(keeper, 0), 0);
    assert_int_equal(in_kernel(fixture, nullptr), 1);
}

/* keepalived adds 10.9.0.2/16 next to our 10.9.0.2/32, and the kernel keeps both. */
static void expect_removal_beside_another_prefix(struct fixture *fixture, bool by_dump)
{
    struct keeper *keeper = fixture->keeper;
    struct kernel_address last;

    assert_int_equal(holding_add(keeper, 0, later()), 0);
    assert_int_equal(system("ip address add 10.9.0.2/16 dev lo"), 0);
    updates_read(keeper);
    if (by_dump)
        assert_int_equal(updates_resync(keeper), 0);
    settle_all(keeper);
    assert_int_equal(expect_told(fixture, IPC_LOST, 1), IPC_LOST_CONFLICT);
    assert_false(settle_is_pending(keeper));
    assert_int_equal(addresses_remove_vip(keeper, 0), 0);
    assert_int_equal(in_kernel(fixture, &last), 1);
    assert_int_equal(last.address.prefix, 16);
    assert_int_equal(updates_resync(keeper), 0);
    assert_false(settle_is_pending(keeper));
    assert_int_equal(holding_add(keeper, 0, later()), -EEXIST);
    assert_int_equal(system("ip address del 10.9.0.2/16 dev lo"), 0);
    updates_read(keeper);
    settle_all(keeper);
    assert_null(interfaces_foreign_address(keeper, 0));
    forget_told(fixture);
}

static void test_our_address_is_removed_even_beside_one_with_another_prefix(void **state)
{
    struct fixture *fixture = fixture_of(state);

    for (unsigned i = 0; i < 4; i++) {
        fixture->keeper->kernel_has_mark = i < 2;
        expect_removal_beside_another_prefix(fixture, i % 2 == 1);
    }
}

static void test_a_foreign_removal_is_told_once_and_never_undone_by_a_renewal(void **state)
{
    struct fixture *fixture = fixture_of(state);
    struct keeper *keeper = fixture->keeper;

    assert_int_equal(holding_add(keeper, 0, later()), 0);
    assert_int_equal(meddle(fixture, RTNETLINK_REMOVE, 2), 0);
    sweep_start(&keeper->vips[0].renew);
    while (keeper->vips[0].renew.active)
        holding_renew(keeper, 0);
    assert_int_equal(in_kernel(fixture, nullptr), 2);
    settle_all(keeper);
    assert_int_equal(expect_told(fixture, IPC_LOST, 2), IPC_LOST_FOREIGN);
    expect_silence(fixture);
    /* The engine puts it back. */
    assert_int_equal(holding_add(keeper, 0, later()), 0);
    assert_int_equal(in_kernel(fixture, nullptr), 3);
}

static void test_lost_news_are_made_up_for_by_a_dump(void **state)
{
    struct fixture *fixture = fixture_of(state);
    struct keeper *keeper = fixture->keeper;

    assert_int_equal(holding_add(keeper, 0, later()), 0);
    updates_read(keeper);
    assert_int_equal(meddle(fixture, RTNETLINK_REMOVE, 0), 0);
    monitor_close(&keeper->updates.monitor); /* the message is lost */
    assert_int_equal(monitor_open(&keeper->updates.monitor), 0);
    updates_read(keeper);
    assert_false(settle_is_pending(keeper));
    keeper->updates.resync = true;
    settle_all(keeper);
    assert_int_equal(expect_told(fixture, IPC_LOST, 0), IPC_LOST_FOREIGN);
    assert_false(keeper->updates.resync);
}

static void set_loopback(short flags)
{
    struct ifreq request = {.ifr_name = "lo", .ifr_flags = flags};
    const int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);

    assert_int_equal(ioctl(fd, SIOCSIFFLAGS, &request), 0);
    (void)close(fd);
}

static void test_a_link_that_goes_down_takes_the_whole_vip_with_it(void **state)
{
    struct fixture *fixture = fixture_of(state);
    struct keeper *keeper = fixture->keeper;

    assert_int_equal(holding_add(keeper, 0, later()), 0);
    set_loopback(0);
    updates_read(keeper);
    settle_all(keeper);
    assert_int_equal(expect_told(fixture, IPC_LINK, 0), IPC_LINK_DOWN);
    assert_int_equal(expect_told(fixture, IPC_LOST, 0), IPC_LOST_LINK);
    assert_int_equal(expect_told(fixture, IPC_LINK, 0), IPC_LINK_DOWN);
    expect_silence(fixture);
    assert_int_equal(in_kernel(fixture, nullptr), 0);
    assert_int_equal(holding_add(keeper, 0, later()), -ENETDOWN);
    set_loopback(IFF_UP);
    updates_read(keeper);
    settle_all(keeper);
    assert_int_equal(expect_told(fixture, IPC_LINK, 0), IPC_LINK_UP);
    assert_int_equal(holding_add(keeper, 0, later()), 0);
}

static void test_leftovers_of_an_earlier_run_go_before_anything_starts(void **state)
{
    struct fixture *fixture = fixture_of(state);

    assert_int_equal(meddle(fixture, RTNETLINK_ADD, 0), 0);
    assert_int_equal(meddle(fixture, RTNETLINK_ADD, 2), 0);
    assert_int_equal(meddle(fixture, RTNETLINK_ADD, 3), 0);
    assert_int_equal(addresses_remove_leftovers(fixture->keeper), 0);
    assert_int_equal(in_kernel(fixture, nullptr), 0);
}

static void test_the_deadline_of_one_vip_leaves_the_other_alone(void **state)
{
    struct fixture *fixture = fixture_of(state);
    struct keeper *keeper = fixture->keeper;

    assert_int_equal(holding_add(keeper, 0, later()), 0);
    assert_int_equal(holding_add(keeper, 1, later()), 0);
    vip_set_deadline(&keeper->vips[0], 1);
    holding_enforce_deadlines(keeper);
    assert_int_equal(expect_told(fixture, IPC_LOST, 0), IPC_LOST_DEADLINE);
    assert_int_equal(in_kernel(fixture, nullptr), 1);
    holding_enforce_deadlines(keeper);
    expect_silence(fixture);
    addresses_remove_all(keeper);
    assert_int_equal(in_kernel(fixture, nullptr), 0);
}

/* The kernel can keep the keeper waiting for its locks, while the engine goes on. */
static void test_a_deadline_that_was_moved_meanwhile_costs_no_address(void **state)
{
    struct fixture *fixture = fixture_of(state);
    struct keeper *keeper = fixture->keeper;
    const struct ipc_message moved = {.type = IPC_DEADLINE, .vip = 0, .deadline_ns = later()};

    assert_int_equal(holding_add(keeper, 0, later()), 0);
    assert_int_equal(holding_add(keeper, 1, later()), 0);
    vip_set_deadline(&keeper->vips[0], 1);
    vip_set_deadline(&keeper->vips[1], 1);
    assert_int_equal(ipc_send(fixture->engine, &moved), 0);
    request_meet_deadlines(keeper);
    assert_int_equal(expect_told(fixture, IPC_LOST, 3), IPC_LOST_DEADLINE);
    expect_silence(fixture);
    assert_int_equal(in_kernel(fixture, nullptr), 3);
    addresses_remove_all(keeper);
}

static void test_the_shared_timer_extends_deadlines_and_never_shortens_one(void **state)
{
    struct keeper *keeper = fixture_of(state)->keeper;
    const uint64_t now_ns = clock_now_ns();
    const time_t due_s = (time_t)(now_ns / NS_PER_S) + 8;
    const uint64_t due_ns = (uint64_t)due_s * NS_PER_S;

    keeper->conf.vips[0].mode = CONF_QUORUM;
    vip_init_absent(&keeper->vips[0], 9, NS_PER_S);
    assert_int_equal(holding_add(keeper, 0, now_ns + 3500 * NS_PER_MS), 0);
    assert_int_equal(holding_add(keeper, 1, due_ns + NS_PER_S), 0);
    keeper->deadline.fd = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC);
    assert_int_equal(timerfd_settime(keeper->deadline.fd, TFD_TIMER_ABSTIME,
                                     &(struct itimerspec){.it_value.tv_sec = due_s}, nullptr),
                     0);
    /* A lifetime that follows the lease is renewed when that is possible, not in a busy loop. */
    keeper->deadline.due_ns = keeper->vips[0].deadline_ns;
    assert_true(holding_next_ns(keeper, 0, now_ns + 1600 * NS_PER_MS) > now_ns + 1600 * NS_PER_MS);

    holding_refresh_deadlines(keeper);
    assert_in_range(keeper->vips[0].deadline_ns, due_ns - 2 * NS_PER_S, due_ns);
    assert_int_equal(keeper->vips[1].deadline_ns, due_ns + NS_PER_S);
    (void)close(keeper->deadline.fd);
    keeper->deadline = (struct deadline){.fd = -1};
    addresses_remove_all(keeper);
}

/* The kernel would make it again, for as long as it is told. */
static void test_an_address_that_has_ended_is_not_brought_back_by_a_late_renewal(void **state)
{
    struct fixture *fixture = fixture_of(state);
    struct keeper *keeper = fixture->keeper;
    struct rtnetlink_item item = {.verb = RTNETLINK_RENEW,
                                  .address = &keeper->conf.addresses[0],
                                  .prefix = 32,
                                  .ifindex = keeper->interfaces[0].ifindex,
                                  .valid_s = 2};

    assert_int_equal(rtnetlink_change_addresses(&keeper->netlink, &item, 1, clock_now_ns()),
                     -ETIME);
    assert_int_equal(item.error, -ETIME);
    assert_int_equal(in_kernel(fixture, nullptr), 0);
    assert_int_equal(rtnetlink_change_addresses(&keeper->netlink, &item, 1, later()), 0);
    assert_int_equal(in_kernel(fixture, nullptr), 1);
}

/* The engine frees its votes by that word. */
static void test_no_address_is_said_to_be_lost_while_the_kernel_keeps_it(void **state)
{
    struct fixture *fixture = fixture_of(state);
    struct keeper *keeper = fixture->keeper;

    assert_int_equal(holding_add(keeper, 0, later()), 0);
    keeper->conf.addresses[2].family = AF_APPLETALK; /* no kernel removes that */
    vip_set_deadline(&keeper->vips[0], 1);
    keeper->engine.silent_end_ns = CLOCK_NEVER_NS;
    for (unsigned i = 0; i < 3; i++) {
        holding_enforce_deadlines(keeper);
        /* Whether or not the kernel is slow, the engine was late. */
        assert_int_not_equal(keeper->engine.silent_end_ns, CLOCK_NEVER_NS);
        assert_int_equal(keeper->vips[0].phase, VIP_LEAVING);
        expect_silence(fixture);
        keeper->vips[0].deadline_ns = 1; /* when it is tried again */
    }
    keeper->conf.addresses[2].family = AF_INET6;
    assert_int_equal(in_kernel(fixture, nullptr), 1);
    holding_enforce_deadlines(keeper);
    assert_int_equal(in_kernel(fixture, nullptr), 0);
    assert_int_equal(expect_told(fixture, IPC_LOST, 0), IPC_LOST_DEADLINE);
    holding_enforce_deadlines(keeper);
    expect_silence(fixture);
}

static void test_an_interface_that_is_not_there_is_no_place_for_a_vip(void **state)
{
    struct fixture *fixture = fixture_of(state);
    struct keeper *keeper = fixture->keeper;

    memcpy(keeper->conf.vips[0].interface, "gone0", 6);
    memcpy(keeper->interfaces[0].name, "gone0", 6);
    assert_int_equal(updates_resync(keeper), 0);
    assert_int_equal(keeper->interfaces[0].ifindex, 0);
    assert_int_equal(holding_add(keeper, 0, later()), -ENODEV);
    assert_int_equal(addresses_remove_vip(keeper, 0), 0);
}

static void set_forwarding(const char *value)
{
    const int fd = open("/proc/sys/net/ipv6/conf/lo/forwarding", O_WRONLY | O_CLOEXEC);

    assert_int_equal(write(fd, value, 1), 1);
    (void)close(fd);
}

static void test_the_kernel_says_whether_an_interface_forwards(void **state)
{
    struct fixture *fixture = fixture_of(state);

    for (int value = 1; value >= 0; value--) {
        set_forwarding(value == 1 ? "1" : "0");
        assert_int_equal(rtnetlink_forwards_ipv6(&fixture->other, if_nametoindex("lo")), value);
    }
}

static void test_an_ipv6_address_becomes_local_soon_after_it_is_added(void **state)
{
    struct keeper *keeper = fixture_of(state)->keeper;
    const struct conf_address *address = &keeper->conf.addresses[2];
    const uint64_t end_ns = clock_now_ns() + 10 * NS_PER_S;

    assert_int_equal(address->family, AF_INET6);
    assert_false(rtnetlink_is_local(&keeper->netlink, address, KERNEL_LOOPBACK));
    assert_int_equal(holding_add(keeper, 0, later()), 0);
    while (!rtnetlink_is_local(&keeper->netlink, address, KERNEL_LOOPBACK)) {
        assert_true(clock_now_ns() < end_ns);
        (void)usleep(1000);
    }
    assert_int_equal(addresses_remove_vip(keeper, 0), 0);
    assert_false(rtnetlink_is_local(&keeper->netlink, address, KERNEL_LOOPBACK));
}

static void test_messages_wait_for_an_engine_that_does_not_read_and_keep_their_order(void **state)
{
    struct fixture *fixture = fixture_of(state);
    struct keeper *keeper = fixture->keeper;
    struct ipc_message message = {.type = IPC_REMOVED};
    uint64_t received = 0;
    uint64_t sent;

    forget_told(fixture);
    while (message.sequence < 100000 && !keeper->engine.has_ended) {
        message.sequence++;
        engine_link_send(&keeper->engine, &message);
    }
    sent = message.sequence - 1;
    assert_true(keeper->engine.has_ended && !keeper->engine.is_gone);
    assert_int_equal(keeper->engine.unsent, ENGINE_BACKLOG_MAX);
    while (ipc_receive(fixture->engine, IPC_KEEPER_TO_ENGINE, &message, sizeof(message)) > 0) {
        assert_int_equal(message.sequence, ++received);
        engine_link_flush(&keeper->engine);
    }
    assert_int_equal(received, sent);
    assert_int_equal(keeper->engine.unsent, 0);
    assert_false(keeper->engine.is_gone);
    assert_int_equal(shutdown(fixture->engine, SHUT_RDWR), 0);
    engine_link_send(&keeper->engine, &message);
    assert_true(keeper->engine.is_gone);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_NAMESPACE(test_all_addresses_come_with_our_mark_and_go_again),
        IN_NAMESPACE(test_the_kernel_is_told_no_more_than_the_deadline_leaves),
        IN_NAMESPACE(test_own_doings_are_no_news_even_when_they_are_read_late),
        IN_NAMESPACE(test_a_kernel_without_marks_takes_nothing_of_ours_for_foreign),
        IN_NAMESPACE(test_an_address_that_follows_a_new_scope_is_not_lost_even_without_marks),
        IN_NAMESPACE(test_a_pending_announcement_does_not_cover_an_address_that_a_reload_adds),
        IN_NAMESPACE(test_adding_what_is_there_already_succeeds),
        IN_NAMESPACE(test_nothing_is_added_after_the_deadline),
        IN_NAMESPACE(test_a_failure_halfway_leaves_nothing),
        IN_NAMESPACE(test_an_address_of_another_program_is_neither_adopted_nor_removed),
        IN_NAMESPACE(test_another_program_that_takes_a_held_address_over_is_a_conflict),
        IN_NAMESPACE(test_our_address_is_removed_even_beside_one_with_another_prefix),
        IN_NAMESPACE(test_a_foreign_removal_is_told_once_and_never_undone_by_a_renewal),
        IN_NAMESPACE(test_lost_news_are_made_up_for_by_a_dump),
        IN_NAMESPACE(test_a_link_that_goes_down_takes_the_whole_vip_with_it),
        IN_NAMESPACE(test_leftovers_of_an_earlier_run_go_before_anything_starts),
        IN_NAMESPACE(test_the_deadline_of_one_vip_leaves_the_other_alone),
        IN_NAMESPACE(test_a_deadline_that_was_moved_meanwhile_costs_no_address),
        IN_NAMESPACE(test_the_shared_timer_extends_deadlines_and_never_shortens_one),
        IN_NAMESPACE(test_an_address_that_has_ended_is_not_brought_back_by_a_late_renewal),
        IN_NAMESPACE(test_no_address_is_said_to_be_lost_while_the_kernel_keeps_it),
        IN_NAMESPACE(test_an_interface_that_is_not_there_is_no_place_for_a_vip),
        IN_NAMESPACE(test_the_kernel_says_whether_an_interface_forwards),
        IN_NAMESPACE(test_an_ipv6_address_becomes_local_soon_after_it_is_added),
        IN_NAMESPACE(test_messages_wait_for_an_engine_that_does_not_read_and_keep_their_order),
    };

    log_open("test", LOG_LEVEL_ERROR);
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
