// SPDX-License-Identifier: MIT
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#include <errno.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "base/clock.h"
#include "ipc/alive.h"
#include "keeper_pair.h"

static void assert_nothing_to_read(struct pair *pair)
{
    struct ipc_message message;

    assert_int_equal(ipc_receive_raw(pair->keeper, &message, sizeof(message)), -EAGAIN);
}

/* The keeper does not read: fills the socket until nothing more goes in. Returns how many. */
static unsigned fill(struct pair *pair)
{
    unsigned count = 0;

    while (!pair->link.channel.blocked) {
        keeper_link_announce(&pair->link, 0, ALL_ADDRESSES);
        count++;
        assert_true(count < 100000);
    }
    return count;
}

static void read_announcements(struct pair *pair, unsigned count)
{
    while (count-- > 0) {
        assert_int_equal(read_message(pair).type, IPC_ANNOUNCE);
    }
}

static void test_each_request_is_one_message(void **)
{
    struct pair pair;
    struct ipc_message add;
    struct ipc_message message;

    open_pair(&pair);
    keeper_link_add(&pair.link, 1, (struct mono){500});
    keeper_link_deadline(&pair.link, 1, (struct mono){600}, false);
    keeper_link_announce(&pair.link, 1, ALL_ADDRESSES);
    keeper_link_send(&pair.link, KEEPER_SLOT_PROBE,
                     (struct ipc_message){.type = IPC_PROBE, .vip = 2});
    keeper_link_remove(&pair.link, 1);
    keeper_link_stopped(&pair.link);
    add = read_message(&pair);
    assert_int_equal(add.type, IPC_ADD);
    assert_int_equal(add.vip, 1);
    assert_int_equal(add.deadline_ns, 500);
    message = read_message(&pair);
    assert_int_equal(message.type, IPC_DEADLINE);
    assert_int_equal(message.deadline_ns, 600);
    assert_int_equal(read_message(&pair).type, IPC_ANNOUNCE);
    message = read_message(&pair);
    assert_int_equal(message.type, IPC_PROBE);
    assert_int_equal(message.vip, 2);
    message = read_message(&pair);
    assert_int_equal(message.type, IPC_REMOVE);
    assert_int_not_equal(message.sequence, add.sequence);
    assert_int_equal(read_message(&pair).type, IPC_STOPPED);
    assert_nothing_to_read(&pair);
    assert_true(keeper_link_is_flushed(&pair.link));
    close_pair(&pair);
}

/* Deadlines in whole hours from `start`, so that the time which a test takes is rounded away. */
static struct mono hours(struct mono start, unsigned count)
{
    return mono_add(start, 3600 * NS_PER_S * count);
}

static unsigned timer_hours(const struct pair *pair)
{
    struct itimerspec left;

    assert_int_equal(timerfd_gettime(pair->link.due_fd, &left), 0);
    return (unsigned)((left.it_value.tv_sec + 1800) / 3600);
}

static void expect_deadline(struct pair *pair, uint8_t vip, struct mono until)
{
    const struct ipc_message message = read_message(pair);

    assert_int_equal(message.type, IPC_DEADLINE);
    assert_int_equal(message.vip, vip);
    assert_int_equal(message.deadline_ns, until.ns);
}

static void renew(struct pair *pair, uint8_t vip, struct mono until)
{
    keeper_link_deadline(&pair->link, vip, until, false);
    keeper_link_share_deadlines(&pair->link);
}

/* Holds VIPs 0 and 1, and renews both until hour 3 through the timer. */
static struct mono open_holding(struct pair *pair)
{
    const struct mono start = clock_now();

    open_pair(pair);
    pair->link.due_fd = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC);
    for (uint8_t vip = 0; vip < 2; vip++) {
        keeper_link_add(&pair->link, vip, hours(start, 1));
        assert_int_equal(read_message(pair).type, IPC_ADD);
    }
    keeper_link_deadline(&pair->link, 0, hours(start, 3), false);
    renew(pair, 1, hours(start, 3));
    assert_nothing_to_read(pair);
    assert_int_equal(timer_hours(pair), 3);
    return start;
}

static void test_the_timer_has_the_earliest_deadline_and_later_ones_are_sent(void **)
{
    struct pair pair;
    const struct mono start = open_holding(&pair);

    renew(&pair, 1, hours(start, 5));
    expect_deadline(&pair, 1, hours(start, 5));
    assert_int_equal(timer_hours(&pair), 3);
    renew(&pair, 0, hours(start, 4));
    assert_nothing_to_read(&pair);
    assert_int_equal(timer_hours(&pair), 4);
    /* A shorter lease lowers the timer, and must not take time from the others. */
    keeper_link_add(&pair.link, 2, hours(start, 2));
    assert_int_equal(timer_hours(&pair), 2);
    expect_deadline(&pair, 0, hours(start, 4));
    assert_int_equal(read_message(&pair).type, IPC_ADD);
    /* The keeper may have read the later deadline already. */
    renew(&pair, 2, hours(start, 1));
    assert_int_equal(timer_hours(&pair), 1);
    expect_deadline(&pair, 2, hours(start, 1));
    keeper_link_deadline(&pair.link, 2, hours(start, 2), true);
    expect_deadline(&pair, 2, hours(start, 2));
    assert_nothing_to_read(&pair);
    close_pair(&pair);
}

static void test_a_vip_holds_the_timer_back_until_its_removal_is_confirmed(void **)
{
    struct pair pair;
    const struct mono start = open_holding(&pair);
    struct ipc_message reply = {.type = IPC_REMOVED, .vip = 1};

    keeper_link_remove(&pair.link, 1);
    reply.sequence = read_message(&pair).sequence - 1; /* a reply to an older request */
    assert_int_equal(ipc_send(pair.keeper, &reply), 0);
    keeper_link_read_all(&pair.link);
    renew(&pair, 0, hours(start, 4));
    expect_deadline(&pair, 0, hours(start, 4));
    assert_int_equal(timer_hours(&pair), 3);

    reply.sequence++;
    assert_int_equal(ipc_send(pair.keeper, &reply), 0);
    keeper_link_read_all(&pair.link);
    renew(&pair, 0, hours(start, 5));
    assert_int_equal(timer_hours(&pair), 5);
    assert_nothing_to_read(&pair);
    close_pair(&pair);
}

static void test_what_waits_is_sent_when_the_keeper_reads_again(void **)
{
    struct pair pair;
    struct ipc_message message;
    unsigned count;

    open_pair(&pair);
    count = fill(&pair);
    keeper_link_deadline(&pair.link, 1, (struct mono){100}, false);
    keeper_link_deadline(&pair.link, 1, (struct mono){200}, false);
    keeper_link_add(&pair.link, 2, (struct mono){300});
    keeper_link_deadline(&pair.link, 2, (struct mono){400}, false);
    keeper_link_stopped(&pair.link);
    assert_false(keeper_link_is_flushed(&pair.link));
    read_announcements(&pair, count - 1);
    assert_nothing_to_read(&pair);
    (void)uv_run(&pair.loop, UV_RUN_NOWAIT);
    assert_int_equal(read_message(&pair).type, IPC_ANNOUNCE);
    message = read_message(&pair);
    assert_int_equal(message.type, IPC_DEADLINE);
    assert_int_equal(message.deadline_ns, 200);
    message = read_message(&pair);
    assert_int_equal(message.type, IPC_ADD);
    assert_int_equal(message.vip, 2);
    assert_int_equal(message.deadline_ns, 400);
    assert_int_equal(read_message(&pair).type, IPC_STOPPED);
    assert_nothing_to_read(&pair);
    assert_true(keeper_link_is_flushed(&pair.link));
    close_pair(&pair);
}

/* A host outside the cluster uses one of them [SPEC R84]. */
static void test_one_address_is_announced_alone_and_two_that_wait_are_all(void **)
{
    struct pair pair;
    unsigned count;

    open_pair(&pair);
    keeper_link_announce(&pair.link, 1, 7);
    assert_int_equal(read_message(&pair).address, 7);
    count = fill(&pair);
    keeper_link_announce(&pair.link, 1, 7);
    keeper_link_announce(&pair.link, 1, 7);
    keeper_link_announce(&pair.link, 2, 7);
    keeper_link_announce(&pair.link, 2, 8);
    read_announcements(&pair, count - 1);
    (void)uv_run(&pair.loop, UV_RUN_NOWAIT);
    assert_int_equal(read_message(&pair).vip, 0); /* the one of fill() */
    assert_int_equal(read_message(&pair).address, 7);
    assert_int_equal(read_message(&pair).address, ALL_ADDRESSES);
    assert_nothing_to_read(&pair);
    close_pair(&pair);
}

static void test_a_removal_that_waits_outlives_what_was_asked_before(void **)
{
    struct pair pair;
    struct ipc_message message;
    unsigned count;

    open_pair(&pair);
    count = fill(&pair);
    keeper_link_add(&pair.link, 1, (struct mono){300});
    keeper_link_announce(&pair.link, 1, ALL_ADDRESSES);
    keeper_link_remove(&pair.link, 1);
    keeper_link_deadline(&pair.link, 1, (struct mono){900}, false);
    read_announcements(&pair, count - 1);
    (void)uv_run(&pair.loop, UV_RUN_NOWAIT);
    assert_int_equal(read_message(&pair).type, IPC_ANNOUNCE); /* the one of fill() */
    message = read_message(&pair);
    assert_int_equal(message.type, IPC_REMOVE);
    assert_int_equal(message.vip, 1);
    assert_nothing_to_read(&pair);
    close_pair(&pair);
}

static void test_the_keepers_news_become_events(void **)
{
    static const struct {
        struct ipc_message message;
        enum address_change change;
        int error;
    } cases[] = {
        {{.type = IPC_ADDED, .vip = 1, .sequence = 1}, ADDRESS_ADDED, 0},
        {{.type = IPC_ADDED, .vip = 1, .sequence = 1, .error = -EPERM}, ADDRESS_ADD_FAILED, EPERM},
        {{.type = IPC_REMOVED, .vip = 1, .sequence = 1}, ADDRESS_REMOVED, 0},
        {{.type = IPC_REMOVED, .vip = 1, .sequence = 1, .error = -ENODEV},
         ADDRESS_REMOVE_FAILED,
         ENODEV},
        {{.type = IPC_LOST, .vip = 1, .reason = IPC_LOST_DEADLINE}, ADDRESS_LOST_DEADLINE, 0},
        {{.type = IPC_LOST, .vip = 1, .reason = IPC_LOST_FOREIGN}, ADDRESS_LOST_FOREIGN, 0},
        {{.type = IPC_LOST, .vip = 1, .reason = IPC_LOST_LINK}, ADDRESS_LOST_LINK, 0},
        {{.type = IPC_LOST, .vip = 1, .reason = IPC_LOST_CONFLICT}, ADDRESS_LOST_CONFLICT, 0},
    };
    struct pair pair;

    open_pair(&pair);
    keeper_link_add(&pair.link, 1, (struct mono){300});
    assert_int_equal(read_message(&pair).sequence, 1);
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct event event;

        assert_true(keeper_link_to_event(&pair.link, &cases[i].message, &event));
        assert_int_equal(event.type, EVENT_ADDRESS);
        assert_int_equal(event.address.vip, 1);
        assert_int_equal(event.address.change, cases[i].change);
        assert_int_equal(event.address.error, cases[i].error);
    }
    close_pair(&pair);
}

static void test_frames_links_and_the_stop_become_events(void **)
{
    const struct ipc_message frame = {.type = IPC_FRAME,
                                      .vip = 2,
                                      .address = 4,
                                      .reason = IPC_FRAME_HOST,
                                      .mac = {2, 0, 0, 0, 0, 9}};
    const struct ipc_message mac = {.type = IPC_MAC, .vip = 1, .mac = {2, 0, 0, 0, 0, 7}};
    const struct ipc_message other = {.type = IPC_OTHER_MAC, .mac = {2, 0, 0, 0, 0, 8}};
    const struct ipc_message down = {.type = IPC_LINK, .vip = 2, .reason = IPC_LINK_DOWN};
    const struct ipc_message up = {.type = IPC_LINK, .vip = 2, .reason = IPC_LINK_UP};
    const struct ipc_message stop = {.type = IPC_STOP};
    struct pair pair;
    struct event event;

    open_pair(&pair);
    assert_true(keeper_link_to_event(&pair.link, &frame, &event));
    assert_int_equal(event.type, EVENT_FRAME);
    assert_int_equal(event.frame.vip, 2);
    assert_memory_equal(event.frame.mac, frame.mac, 6);
    assert_true(keeper_link_to_event(&pair.link, &mac, &event));
    assert_int_equal(event.type, EVENT_MAC);
    assert_int_equal(event.frame.vip, 1);
    assert_memory_equal(event.frame.mac, mac.mac, 6);
    assert_true(keeper_link_to_event(&pair.link, &other, &event));
    assert_int_equal(event.type, EVENT_OTHER_MAC);
    assert_memory_equal(event.frame.mac, other.mac, 6);
    assert_true(keeper_link_to_event(&pair.link, &down, &event));
    assert_int_equal(event.type, EVENT_LINK);
    assert_int_equal(event.link.vip, 2);
    assert_false(event.link.up);
    assert_true(keeper_link_to_event(&pair.link, &up, &event));
    assert_true(event.link.up);
    assert_true(keeper_link_to_event(&pair.link, &stop, &event));
    assert_int_equal(event.type, EVENT_STOP);
    close_pair(&pair);
}

static void test_the_answer_to_an_older_request_is_no_event(void **)
{
    struct ipc_message answer = {.type = IPC_ADDED, .vip = 1};
    struct pair pair;
    struct event event;

    open_pair(&pair);
    keeper_link_add(&pair.link, 1, (struct mono){300});
    answer.sequence = read_message(&pair).sequence;
    keeper_link_remove(&pair.link, 1);
    assert_false(keeper_link_to_event(&pair.link, &answer, &event));
    answer.type = IPC_REMOVED;
    answer.sequence = read_message(&pair).sequence;
    assert_true(keeper_link_to_event(&pair.link, &answer, &event));
    close_pair(&pair);
}

/* VIP 0 goes and another one has its slot; 1 and 2 stay. */
static void switch_pair(struct pair *pair)
{
    static const struct conf after = {.node_count = 2, .vip_count = VIPS, .address_count = 4};
    const struct conf_change change = {.vips = 1};

    keeper_link_switch(&pair->link, &after, &change);
}

static void test_what_waits_of_a_vip_that_goes_is_forgotten_and_the_rest_comes_after_the_switch(
    void **)
{
    struct ipc_message answer = {.type = IPC_ADDED, .vip = 1};
    struct ipc_message message;
    struct event event;
    struct pair pair;

    open_pair(&pair);
    keeper_link_add(&pair.link, 1, (struct mono){500});
    answer.sequence = read_message(&pair).sequence;
    pair.link.channel.blocked = true; /* the keeper does not read for a moment */
    keeper_link_announce(&pair.link, 0, ALL_ADDRESSES);
    keeper_link_deadline(&pair.link, 1, (struct mono){900}, false);
    keeper_link_announce(&pair.link, 2, ALL_ADDRESSES);
    switch_pair(&pair);
    assert_int_equal(ipc_receive_raw(pair.keeper, &message, sizeof(message)), -EAGAIN);
    pair.link.channel.blocked = false;
    keeper_link_send(&pair.link, KEEPER_SLOT_PROBE,
                     (struct ipc_message){.type = IPC_PROBE, .vip = 0});
    message = read_message(&pair);
    assert_int_equal(message.type, IPC_SWITCH);
    assert_int_equal(message.error, 0);
    message = read_message(&pair);
    assert_int_equal(message.type, IPC_PROBE); /* the announcement was for the one that went */
    assert_int_equal(message.vip, 0);
    message = read_message(&pair);
    assert_int_equal(message.type, IPC_DEADLINE);
    assert_int_equal(message.vip, 1);
    assert_int_equal(message.deadline_ns, 900);
    message = read_message(&pair);
    assert_int_equal(message.type, IPC_ANNOUNCE);
    assert_int_equal(message.vip, 2);
    /* The answer of before, to a request of before, is the newest one's still. */
    assert_true(keeper_link_to_event(&pair.link, &answer, &event));
    assert_int_equal(event.address.vip, 1);
    close_pair(&pair);
}

static void test_a_full_socket_loses_no_probe_and_the_sync_follows_them(void **)
{
    struct event event;
    struct pair pair;

    open_pair(&pair);
    pair.link.channel.blocked = true;
    keeper_link_send(&pair.link, KEEPER_SLOT_LINK_PROBE,
                     (struct ipc_message){.type = IPC_LINK_PROBE, .vip = 2});
    keeper_link_sync(&pair.link);
    pair.link.channel.blocked = false;
    keeper_link_remove(&pair.link, 2);
    assert_int_equal(read_message(&pair).type, IPC_REMOVE);
    assert_int_equal(read_message(&pair).type, IPC_LINK_PROBE);
    assert_int_equal(read_message(&pair).type, IPC_SYNC);
    assert_nothing_to_read(&pair);
    assert_true(
        keeper_link_to_event(&pair.link, &(struct ipc_message){.type = IPC_SYNCED}, &event));
    assert_int_equal(event.type, EVENT_SYNCED);
    close_pair(&pair);
}

/* The keeper ends an engine that names what is not there. */
static void test_what_waits_names_no_node_and_no_vip_that_went(void **)
{
    static const struct conf after = {.node_count = 2, .vip_count = VIPS, .address_count = 4};
    const struct conf_change change = {.nodes = 1U << 2, .vips = 1U << 0};
    struct pair pair;

    open_pair(&pair);
    pair.link.channel.blocked = true; /* the keeper does not read for a moment */
    keeper_link_send(&pair.link, KEEPER_SLOT_PROBE,
                     (struct ipc_message){.type = IPC_PROBE, .vip = 0});
    keeper_link_send(&pair.link, KEEPER_SLOT_PROBE,
                     (struct ipc_message){.type = IPC_PROBE, .vip = 1});
    keeper_link_send_wills(&pair.link, 1U << 2);
    keeper_link_switch(&pair.link, &after, &change);
    pair.link.channel.blocked = false;
    keeper_link_awake(&pair.link);
    assert_int_equal(read_message(&pair).type, IPC_SWITCH);
    assert_int_equal(read_message(&pair).type, IPC_AWAKE);
    assert_int_equal(read_message(&pair).vip, 1);
    assert_nothing_to_read(&pair);
    close_pair(&pair);
}

static void test_until_the_keeper_has_switched_too_it_speaks_of_the_vip_that_went(void **)
{
    const struct ipc_message former[] = {
        {.type = IPC_LINK, .vip = 0, .reason = IPC_LINK_DOWN}, /* gone */
        {.type = IPC_LINK, .vip = 1, .reason = IPC_LINK_DOWN},
        {.type = IPC_LOST, .vip = 2, .address = 4, .reason = IPC_LOST_FOREIGN},
    };
    const struct ipc_message switched = {.type = IPC_SWITCHED};
    const struct ipc_message later = {.type = IPC_LINK, .vip = 0, .reason = IPC_LINK_UP};
    struct pair pair;

    open_pair(&pair);
    switch_pair(&pair);
    for (size_t i = 0; i < sizeof former / sizeof former[0]; i++) {
        assert_int_equal(ipc_send(pair.keeper, &former[i]), 0);
        keeper_link_read_all(&pair.link);
        assert_int_equal(pair.messages, i);
        assert_int_equal(pair.last.vip, i == 0 ? 0 : former[i].vip);
    }
    assert_int_equal(ipc_send(pair.keeper, &switched), 0);
    assert_int_equal(ipc_send(pair.keeper, &later), 0);
    keeper_link_read_all(&pair.link);
    assert_int_equal(pair.last.type, IPC_LINK);
    assert_int_equal(pair.last.reason, IPC_LINK_UP);
    assert_int_equal(pair.losses, 0);
    close_pair(&pair);
}

/* With rank 0 the other holder would lose the VIP to a node of lower priority. */
static void test_a_link_probe_keeps_its_rank_during_a_reload(void **)
{
    const struct ipc_message probed = {.type = IPC_LINK_PROBED, .vip = 1, .rank = 200, .mac = {2}};
    struct pair pair;

    open_pair(&pair);
    switch_pair(&pair);
    assert_int_equal(ipc_send(pair.keeper, &probed), 0);
    keeper_link_read_all(&pair.link);
    assert_int_equal(pair.last.type, IPC_LINK_PROBED);
    assert_int_equal(pair.last.rank, 200);
    close_pair(&pair);
}

static void test_an_index_that_neither_configuration_has_ends_the_link(void **)
{
    const struct ipc_message bad = {
        .type = IPC_LOST, .vip = 1, .address = ADDRESSES, .reason = IPC_LOST_FOREIGN};
    struct pair pair;

    open_pair(&pair);
    switch_pair(&pair);
    assert_int_equal(ipc_send(pair.keeper, &bad), 0);
    keeper_link_read_all(&pair.link);
    assert_int_equal(pair.messages, 0);
    assert_int_equal(pair.losses, 1);
    close_pair(&pair);
}

static void test_a_configuration_that_is_refused_changes_no_index(void **)
{
    const struct ipc_message lost = {
        .type = IPC_LOST, .vip = 2, .address = 4, .reason = IPC_LOST_FOREIGN};
    struct ipc_message message;
    struct pair pair;

    open_pair(&pair);
    keeper_link_refuse(&pair.link, -EINVAL);
    message = read_message(&pair);
    assert_int_equal(message.type, IPC_SWITCH);
    assert_int_equal(message.error, -EINVAL);
    assert_int_equal(ipc_send(pair.keeper, &lost), 0);
    keeper_link_read_all(&pair.link);
    assert_int_equal(pair.last.vip, 2);
    assert_int_equal(pair.last.address, 4);
    close_pair(&pair);
}

static void test_messages_are_read_until_there_is_none(void **)
{
    const struct ipc_message up = {.type = IPC_LINK, .vip = 2, .reason = IPC_LINK_UP};
    struct pair pair;

    open_pair(&pair);
    for (int i = 0; i < 20; i++) {
        assert_int_equal(ipc_send(pair.keeper, &up), 0);
    }
    keeper_link_read_all(&pair.link);
    assert_int_equal(pair.messages, 20);
    assert_int_equal(pair.last.type, IPC_LINK);
    assert_int_equal(pair.losses, 0);
    close_pair(&pair);
}

static void test_a_keeper_that_ends_is_noticed_once(void **)
{
    struct pair pair;

    open_pair(&pair);
    (void)close(pair.keeper);
    pair.keeper = -1;
    (void)uv_run(&pair.loop, UV_RUN_NOWAIT);
    assert_int_equal(pair.losses, 1);
    keeper_link_remove(&pair.link, 0);
    keeper_link_read_all(&pair.link);
    (void)uv_run(&pair.loop, UV_RUN_NOWAIT);
    assert_int_equal(pair.losses, 1);
    close_pair(&pair);
}

static void test_a_keeper_that_says_nothing_counts_as_ended(void **)
{
    struct pair pair;

    open_pair(&pair);
    pair.link.alive_fd = ipc_alive_open();
    assert_true(pair.link.alive_fd >= 0);
    ipc_alive_reset(pair.link.alive_fd, 1000);
    for (int i = 0; i < 19; i++) {
        keeper_link_check_alive(&pair.link, 2);
    }
    ipc_alive_reset(pair.link.alive_fd, 0);
    assert_int_equal(poll(&(struct pollfd){.fd = pair.link.alive_fd, .events = POLLIN}, 1, 10000),
                     1);
    assert_int_equal(pair.losses, 0);
    keeper_link_check_alive(&pair.link, 2);
    assert_int_equal(pair.losses, 0);
    keeper_link_check_alive(&pair.link, 2);
    assert_int_equal(pair.losses, 1);
    assert_true(pair.link.ended && pair.link.is_stalled);
    keeper_link_check_alive(&pair.link, 2);
    assert_int_equal(pair.losses, 1);
    (void)close(pair.link.alive_fd);
    close_pair(&pair);
}

static void test_nonsense_from_the_keeper_ends_the_link(void **)
{
    static const struct ipc_message cases[] = {
        {.type = IPC_ADD, .vip = 0},
        {.type = IPC_ADDED, .vip = VIPS},
        {.type = IPC_FRAME, .vip = 0, .address = ADDRESSES, .reason = IPC_FRAME_HOST},
        {.type = (enum ipc_type)77},
    };

    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct pair pair;

        open_pair(&pair);
        assert_int_equal(send(pair.keeper, &cases[i], sizeof cases[i], 0), sizeof cases[i]);
        keeper_link_read_all(&pair.link);
        assert_int_equal(pair.messages, 0);
        assert_int_equal(pair.losses, 1);
        close_pair(&pair);
    }
}

static void test_last_wills_go_before_everything_else_and_none_is_lost(void **)
{
    struct pair pair;
    unsigned count;
    union ipc_from_engine request;

    open_pair(&pair);
    count = fill(&pair) - 1; /* the last one waits */
    keeper_link_send_wills(&pair.link, 6);
    keeper_link_add(&pair.link, 1, (struct mono){5});
    assert_int_equal(pair.wills, 0);
    for (unsigned i = 0; i < count; i++) {
        (void)read_message(&pair);
    }
    (void)uv_run(&pair.loop, UV_RUN_NOWAIT);
    for (uint16_t node = 1; node <= 2; node++) {
        assert_int_equal(ipc_receive_raw(pair.keeper, &request, sizeof(request)),
                         sizeof request.will);
        assert_true(ipc_valid_will(&request, sizeof request.will, 3, 0));
        assert_int_equal(request.will.node, node);
        assert_int_equal(request.will.bytes[0], node);
    }
    assert_int_equal(pair.wills, 2);
    close_pair(&pair);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_last_wills_go_before_everything_else_and_none_is_lost),
        cmocka_unit_test(test_each_request_is_one_message),
        cmocka_unit_test(test_the_timer_has_the_earliest_deadline_and_later_ones_are_sent),
        cmocka_unit_test(test_a_vip_holds_the_timer_back_until_its_removal_is_confirmed),
        cmocka_unit_test(test_what_waits_is_sent_when_the_keeper_reads_again),
        cmocka_unit_test(test_one_address_is_announced_alone_and_two_that_wait_are_all),
        cmocka_unit_test(test_a_removal_that_waits_outlives_what_was_asked_before),
        cmocka_unit_test(test_the_keepers_news_become_events),
        cmocka_unit_test(test_frames_links_and_the_stop_become_events),
        cmocka_unit_test(test_the_answer_to_an_older_request_is_no_event),
        cmocka_unit_test(
            test_what_waits_of_a_vip_that_goes_is_forgotten_and_the_rest_comes_after_the_switch),
        cmocka_unit_test(test_a_full_socket_loses_no_probe_and_the_sync_follows_them),
        cmocka_unit_test(test_what_waits_names_no_node_and_no_vip_that_went),
        cmocka_unit_test(test_until_the_keeper_has_switched_too_it_speaks_of_the_vip_that_went),
        cmocka_unit_test(test_a_link_probe_keeps_its_rank_during_a_reload),
        cmocka_unit_test(test_an_index_that_neither_configuration_has_ends_the_link),
        cmocka_unit_test(test_a_configuration_that_is_refused_changes_no_index),
        cmocka_unit_test(test_messages_are_read_until_there_is_none),
        cmocka_unit_test(test_a_keeper_that_ends_is_noticed_once),
        cmocka_unit_test(test_a_keeper_that_says_nothing_counts_as_ended),
        cmocka_unit_test(test_nonsense_from_the_keeper_ends_the_link),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
