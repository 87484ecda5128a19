// SPDX-License-Identifier: MIT
/* Hosts outside the cluster that use a VIP [SPEC R81..R85]. */
#include "base/timing.h"
#include "core_support.h"
#include "holding/vip.h"
#include "membership/macs.h"
#include "membership/members.h"

#define STRANGER UINT64_C(0x020000000109)

static struct event frame_of(uint64_t mac)
{
    struct event event = {.type = EVENT_FRAME, .frame = {.vip = 0}};
    for (unsigned i = 0; i < 6; i++) {
        event.frame.mac[i] = (uint8_t)(mac >> (40 - 8 * i));
    }
    return event;
}

static void set_mac(struct core *core, uint64_t mac)
{
    struct event event = frame_of(mac);
    event.type = EVENT_MAC;
    step(core, 1000, event);
}

/* A record that tells of the link, as one of this version does. */
static struct record record_with(uint8_t node, uint64_t seq, uint64_t own, uint64_t seen)
{
    struct record record = record_of(node, seq, VIP_STANDBY);
    record.link = (struct record_link){.vip = VIP_ID, .own_mac = own, .foreign_mac = seen};
    return record;
}

static unsigned conflicts_told(void)
{
    unsigned n = 0;
    for (uint32_t i = 0; i < actions.count; i++) {
        n += actions.items[i].type == ACTION_CHANGE &&
             actions.items[i].change.type == CHANGE_CONFLICT;
    }
    return n;
}

static unsigned run_and_count(struct core *core, uint64_t span_ns, enum action_type type)
{
    struct mono end = mono_add(core->now, span_ns);
    unsigned n = 0;
    while (!mono_before(end, core_deadline(core))) {
        tick(core, mono_elapsed(core_deadline(core), core->now));
        n += count(type);
    }
    core->now = end;
    return n;
}

static struct vip_view view_of(const struct core *core)
{
    struct vip_view view;
    core_view_vip(core, 0, core->now, &view);
    return view;
}

/* A node that holds, has announced itself and knows the MACs of its peers. */
static struct core *holder(void)
{
    struct core *core = new_core();
    hold(core);
    set_mac(core, 2);
    for (uint8_t node = 1; node < NODES; node++) {
        struct record record = record_with(node, 1, 100U + node, MAC_NONE);
        hear(core, node, &record);
    }
    run(core, NS_PER_S);
    return core;
}

static void keep_alive(struct core *core, uint64_t seq)
{
    for (uint8_t node = 1; node < NODES; node++) {
        struct record record = record_with(node, seq, 100U + node, MAC_NONE);
        hear(core, node, &record);
    }
}

static void test_a_stranger_is_named_after_a_moment_and_answered(void **)
{
    struct core *core = holder();
    keep_alive(core, 5);
    step(core, 1000, frame_of(STRANGER));
    assert_int_equal(conflicts_told(), 0);
    assert_false(view_of(core).in_conflict);
    while (conflicts_told() == 0) {
        tick(core, mono_elapsed(core_deadline(core), core->now));
    }
    assert_int_equal(count(ACTION_ANNOUNCE), 1);
    assert_int_equal(core->arbiters[0].vip_announce, 1); /* the series begins again */
    struct vip_view view = view_of(core);
    assert_true(view.in_conflict);
    assert_int_equal(view.conflict_mac[4] << 8 | view.conflict_mac[5], STRANGER & 0xFFFF);
    assert_int_equal(view.conflict_count, 1);
    assert_int_equal(core->counters.conflicts, 1);
    assert_true(sends_to(1) && sends_to(2)); /* at once */
    assert_int_equal(core->record.link.foreign_mac, STRANGER);
    free(core);
}

static void test_the_macs_of_this_node_and_of_its_peers_are_no_strangers(void **)
{
    struct core *core = holder();
    step(core, 1000, frame_of(2));
    step(core, 1000, frame_of(101));
    step(core, 1000, frame_of(102));
    step(core, 1000, frame_of(MAC_NONE));
    step(core, 1000, frame_of(MAC_GROUP | 5));
    keep_alive(core, 5);
    run(core, 300 * NS_PER_MS);
    assert_false(view_of(core).in_conflict);
    free(core);
}

#define CABLE    UINT64_C(0x020000000201)
#define WIRELESS UINT64_C(0x020000000202)

static void add_other(struct core *core, uint64_t mac)
{
    struct event event = frame_of(mac);
    event.type = EVENT_OTHER_MAC;
    step(core, 1000, event);
}

/* Linux answers for the VIP on each interface of its host. */
static void test_another_interface_of_a_node_is_no_stranger(void **)
{
    struct core *core = holder();
    struct record record = record_with(1, 9, 101, MAC_NONE);
    record.link.other_mac = WIRELESS;
    hear(core, 1, &record);
    record = record_with(1, 10, 101, MAC_NONE); /* not in each record */
    hear(core, 1, &record);
    step(core, 1000, frame_of(WIRELESS));
    run(core, 300 * NS_PER_MS);
    assert_false(view_of(core).in_conflict);
    step(core, 1000, frame_of(STRANGER));
    run(core, 300 * NS_PER_MS);
    assert_true(view_of(core).in_conflict);
    free(core);
}

static void test_the_newest_few_interfaces_of_a_node_are_known(void **)
{
    struct core *core = holder();
    for (unsigned i = 0; i <= OTHER_MACS; i++) {
        struct record record = record_with(1, 9 + i, 101, MAC_NONE);
        record.link.other_mac = CABLE + i;
        hear(core, 1, &record);
    }
    assert_false(macs_is_reported(core, 1, CABLE));
    for (unsigned i = 1; i <= OTHER_MACS; i++) {
        assert_true(macs_is_reported(core, 1, CABLE + i));
    }
    free(core);
}

static void test_other_interfaces_are_told_at_once_and_then_in_turn(void **)
{
    struct core *core = holder();
    assert_int_equal(core->record.link.other_mac, MAC_NONE);
    add_other(core, CABLE);
    assert_true(sends_to(1) && sends_to(2));
    assert_int_equal(core->record.link.other_mac, CABLE);
    add_other(core, WIRELESS);
    assert_int_equal(core->record.link.other_mac, WIRELESS);
    const uint64_t turn_ns = timing_idle_interval(T_NS, core->size);
    run(core, T_NS);
    assert_int_equal(core->record.link.other_mac, CABLE);
    run(core, turn_ns + 2 * T_NS);
    assert_int_equal(core->record.link.other_mac, WIRELESS);
    add_other(core, WIRELESS); /* is no news */
    assert_false(sends_to(1));
    free(core);
}

/* A standby names it, and this node itself may hear it. */
static void test_another_interface_of_this_node_is_no_stranger_whoever_names_it(void **)
{
    struct core *core = holder();
    struct record record = record_with(1, 9, 101, WIRELESS);
    hear(core, 1, &record);
    assert_true(view_of(core).in_conflict);
    add_other(core, WIRELESS);
    assert_false(view_of(core).in_conflict);
    record = record_with(1, 10, 101, WIRELESS);
    hear(core, 1, &record);
    step(core, 1000, frame_of(WIRELESS));
    run(core, 300 * NS_PER_MS);
    assert_false(view_of(core).in_conflict);
    free(core);
}

/* The frame was faster than the record that tells the MAC. */
static void test_a_node_whose_record_comes_a_moment_later_is_no_stranger(void **)
{
    struct core *core = holder();
    step(core, 1000, frame_of(STRANGER));
    struct record record = record_with(1, 9, STRANGER, MAC_NONE);
    hear(core, 1, &record);
    run(core, NS_PER_S);
    assert_false(view_of(core).in_conflict);
    free(core);
}

static void hear_untold(struct core *core, uint64_t seq, enum vip_state state)
{
    struct record record = record_of(1, seq, state); /* of a version that tells no MAC */
    record.vips[0].priority = 250;
    hear(core, 1, &record);
}

static void test_a_node_that_has_not_told_its_mac_is_waited_for(void **)
{
    struct core *core = new_core();
    set_mac(core, 2);
    for (uint64_t seq = 1; seq < 12; seq++) {
        hear_untold(core, seq, VIP_STANDBY);
        if (seq == 1) {
            step(core, 1000, frame_of(STRANGER));
        }
        run(core, NS_PER_S);
        assert_true(seq == 10 || view_of(core).in_conflict == (seq > 10));
    }
    free(core);
}

/* As in the middle of an upgrade. */
static void test_a_holder_that_never_tells_its_mac_is_no_stranger(void **)
{
    struct core *core = new_core();
    uint64_t seq = 1;
    set_mac(core, 2);
    step(core, 1000, frame_of(STRANGER)); /* it claimed, and its record came a moment later */
    for (; seq < 30; seq++) {
        hear_untold(core, seq, VIP_HOLDING);
        step(core, 1000, frame_of(STRANGER));
        run(core, NS_PER_S);
        assert_false(view_of(core).in_conflict);
    }
    hear_untold(core, seq++, VIP_STANDBY);
    step(core, 1000, frame_of(STRANGER)); /* what its kernel sent before was slower */
    for (unsigned i = 0; i < 15; i++) {
        hear_untold(core, seq++, VIP_STANDBY);
        run(core, NS_PER_S);
        assert_false(view_of(core).in_conflict);
    }
    step(core, 1000, frame_of(STRANGER)); /* but now it uses what is not its own any more */
    for (unsigned i = 0; i < 15; i++) {
        hear_untold(core, seq++, VIP_STANDBY);
        run(core, NS_PER_S);
    }
    assert_true(view_of(core).in_conflict);
    /* And so it is its own again, as after a partition: not at once, because a node that has only
     * begun to claim is about to tell. */
    for (unsigned i = 0; i < 101; i++) {
        hear_untold(core, seq++, VIP_HOLDING);
        assert_true(view_of(core).in_conflict || i == 100);
        run(core, 100 * NS_PER_MS);
    }
    assert_false(view_of(core).in_conflict);
    free(core);
}

static void test_defence_is_one_series_and_then_one_round_a_second(void **)
{
    struct core *core = holder();
    unsigned announced = 0;
    keep_alive(core, 5);
    step(core, 1000, frame_of(STRANGER));
    announced += run_and_count(core, 300 * NS_PER_MS, ACTION_ANNOUNCE);
    for (unsigned i = 0; i < 100; i++) { /* a hundred frames in each of ten seconds */
        if (i % 10 == 0) {
            keep_alive(core, 6 + i);
        }
        for (unsigned n = 0; n < 10; n++) {
            step(core, 4 * NS_PER_MS, frame_of(STRANGER));
            announced += count(ACTION_ANNOUNCE);
        }
        announced += run_and_count(core, 60 * NS_PER_MS, ACTION_ANNOUNCE);
    }
    assert_in_range(announced, 12, 20); /* a late timer announces too */
    assert_int_equal(view_of(core).conflict_count, 1001);
    assert_int_equal(core->counters.conflicts, 1);
    free(core);
}

#define OTHER UINT64_C(0x020000000208)

/* Two that alternate: the one that was seen first is not forgotten for the other one. */
static void test_two_strangers_that_alternate_are_named_all_the_same(void **)
{
    struct core *core = holder();
    keep_alive(core, 5);
    for (unsigned i = 0; i < 10; i++) {
        step(core, 1000, frame_of(i % 2 == 0 ? STRANGER : OTHER));
        run(core, 50 * NS_PER_MS);
    }
    assert_true(view_of(core).in_conflict);
    assert_int_equal(core->conflicts[0].mac, STRANGER);
    free(core);
}

/* It has no name while the first one has it; the neighbours need the holder's answer all the same
 * [SPEC R84]. */
static void test_a_stranger_beside_the_named_one_is_answered(void **)
{
    struct core *core = holder();
    keep_alive(core, 5);
    step(core, 1000, frame_of(STRANGER));
    (void)run_and_count(core, 6 * NS_PER_S, ACTION_ANNOUNCE); /* the whole series */
    assert_true(view_of(core).in_conflict);
    keep_alive(core, 6);
    unsigned announced = 0;
    for (unsigned i = 0; i < 8; i++) {
        step(core, 1000, frame_of(OTHER));
        announced += count(ACTION_ANNOUNCE);
        announced += run_and_count(core, NS_PER_S / 4, ACTION_ANNOUNCE);
    }
    assert_in_range(announced, 2, 3); /* one round a second */
    assert_int_equal(core->conflicts[0].mac, STRANGER);
    /* The first one has been silent for ten seconds: the other one is named in its place. */
    for (unsigned i = 0; i < 8; i++) {
        keep_alive(core, 7 + i);
        step(core, 1000, frame_of(OTHER));
        run(core, NS_PER_S);
    }
    assert_int_equal(core->conflicts[0].mac, OTHER);
    free(core);
}

static struct event frame_for(uint16_t address, uint64_t mac)
{
    struct event event = frame_of(mac);
    event.frame.address = address;
    return event;
}

/* What the next round is of, and when it comes. */
static uint16_t announced(struct core *core)
{
    for (;;) {
        for (uint32_t i = 0; i < actions.count; i++) {
            if (actions.items[i].type == ACTION_ANNOUNCE) {
                uint16_t index = actions.items[i].address.index;
                actions.count = 0;
                return index;
            }
        }
        tick(core, mono_elapsed(core_deadline(core), core->now));
    }
}

static void test_a_round_is_of_the_address_in_dispute(void **)
{
    struct core *core = holder();
    keep_alive(core, 5);
    step(core, 1000, frame_for(3, STRANGER));
    run(core, 6 * NS_PER_S); /* named, and the whole series, of all of them */
    keep_alive(core, 6);
    step(core, 1000, frame_for(3, STRANGER));
    assert_int_equal(count(ACTION_ANNOUNCE), 1);
    assert_int_equal(announced(core), 3);
    struct mono first = core->now;
    step(core, 1000, frame_for(4, STRANGER)); /* not within this second, but not later either */
    assert_int_equal(count(ACTION_ANNOUNCE), 0);
    assert_int_equal(announced(core), 4);
    assert_int_equal(mono_elapsed(core->now, first), NS_PER_S);
    step(core, 1000, frame_for(3, STRANGER));
    step(core, 1000, frame_for(4, STRANGER));
    assert_int_equal(announced(core), ALL_ADDRESSES);
    assert_false(core->conflicts[0].is_disputed);
    free(core);
}

static void test_a_standby_names_the_stranger_and_announces_nothing(void **)
{
    struct core *core = new_core();
    struct record record = record_of(1, 1, VIP_HOLDING);
    record.link = (struct record_link){.vip = VIP_ID, .own_mac = 101};
    record.vips[0].priority = 250;
    hear(core, 1, &record);
    step(core, 1000, frame_of(STRANGER));
    assert_int_equal(run_and_count(core, 300 * NS_PER_MS, ACTION_ANNOUNCE), 0);
    assert_true(view_of(core).in_conflict);
    free(core);
}

static void test_what_another_node_has_seen_is_named_and_answered_and_not_passed_on(void **)
{
    struct core *core = holder();
    struct record record = record_with(1, 5, 101, STRANGER);
    hear(core, 1, &record);
    assert_int_equal(conflicts_told(), 1);
    assert_int_equal(count(ACTION_ANNOUNCE), 1);
    assert_true(view_of(core).in_conflict);
    assert_int_equal(core->draft.link.foreign_mac, MAC_NONE);
    record.seq++;
    hear(core, 1, &record);
    assert_int_equal(conflicts_told(), 0);
    assert_int_equal(count(ACTION_ANNOUNCE), 0);
    free(core);
}

static void test_a_stranger_that_ignores_probes_is_gone_after_a_minute(void **)
{
    struct core *core = holder();
    keep_alive(core, 5);
    step(core, 1000, frame_of(STRANGER));
    run(core, NS_PER_S);
    assert_true(view_of(core).in_conflict);
    assert_int_equal(run_and_count(core, 9 * NS_PER_S, ACTION_VERIFY), 8);
    assert_false(view_of(core).in_conflict);
    step(core, 1000, frame_of(STRANGER));
    assert_int_equal(run_and_count(core, 50 * NS_PER_S, ACTION_VERIFY), 8);
    assert_true(view_of(core).in_conflict); /* it came back, so its silence proves nothing */
    run(core, 11 * NS_PER_S);
    assert_false(view_of(core).in_conflict);
    assert_int_equal(core->draft.link.foreign_mac, MAC_NONE);
    free(core);
}

static void test_a_stranger_that_stops_replying_to_probes_is_gone_in_seconds(void **)
{
    struct core *core = holder();
    step(core, 1000, frame_of(STRANGER));
    for (uint64_t seq = 5; seq < 10; seq++) {
        while (count(ACTION_VERIFY) == 0) {
            tick(core, mono_elapsed(core_deadline(core), core->now));
        }
        keep_alive(core, seq);
        step(core, 1000, frame_of(STRANGER));
    }
    assert_int_equal(run_and_count(core, NODES * NS_PER_S / 4 - 1, ACTION_VERIFY), 0);
    assert_int_equal(run_and_count(core, 2900 * NS_PER_MS, ACTION_VERIFY), 3);
    assert_true(view_of(core).in_conflict);
    assert_int_not_equal(run_and_count(core, 200 * NS_PER_MS, ACTION_ANNOUNCE), 0);
    assert_false(view_of(core).in_conflict);
    struct record record = record_with(1, 20, 101, STRANGER); /* what that node saw before */
    hear(core, 1, &record);
    assert_false(view_of(core).in_conflict);
    assert_int_equal(run_and_count(core, 5 * NS_PER_S, ACTION_VERIFY), 0);
    step(core, 1000, frame_of(STRANGER));
    run(core, NS_PER_S);
    assert_true(view_of(core).in_conflict);
    free(core);
}

/* What the last step told of a host that uses the address. */
static struct change told(void)
{
    struct change found = {.reason = REASON_NONE};
    for (uint32_t i = 0; i < actions.count; i++) {
        if (actions.items[i].type == ACTION_CHANGE &&
            actions.items[i].change.type == CHANGE_CONFLICT) {
            found = actions.items[i].change;
        }
    }
    return found;
}

/* A kernel that was left alone with the address goes on answering; or a firewall keeps a holder
 * from being heard. */
static void test_a_dead_node_that_still_answers_is_told_by_its_name(void **)
{
    struct core *core = holder();
    run(core, 6 * NS_PER_S);
    assert_int_equal(core->members[1].state, MEMBER_DEAD);
    step(core, 1000, frame_of(101));
    run(core, NS_PER_S / 2);
    assert_false(view_of(core).in_conflict); /* not yet: its lifetimes may still end */
    run(core, 11 * NS_PER_S);
    step(core, 1000, frame_of(101));
    assert_int_equal(view_of(core).conflict_node, NODE_NONE);
    while (told().reason == REASON_NONE) {
        tick(core, mono_elapsed(core_deadline(core), core->now));
    }
    assert_int_equal(told().reason, REASON_UNHEARD_NODE);
    assert_true(view_of(core).in_conflict);
    assert_int_equal(view_of(core).conflict_node, 1); /* it has told that MAC */
    struct record record = record_with(1, 50, 101, MAC_NONE);
    record.incarnation = 777;
    hear(core, 1, &record);
    assert_int_equal(told().reason, REASON_UNHEARD_GONE);
    assert_int_equal(told().node, 1);
    assert_false(view_of(core).in_conflict);
    free(core);
}

static void test_a_mac_that_changes_is_told_at_once_and_announced(void **)
{
    struct core *core = holder();
    set_mac(core, 7);
    assert_int_equal(count(ACTION_ANNOUNCE), 1);
    assert_true(sends_to(1) && sends_to(2));
    assert_int_equal(core->record.link.own_mac, 7);
    set_mac(core, 7);
    assert_int_equal(count(ACTION_ANNOUNCE), 0);
    free(core);
}

static void test_a_mac_that_is_none_is_not_told_and_one_of_many_hosts_is_not_taken(void **)
{
    struct core *core = holder();
    set_mac(core, 7);
    set_mac(core, UINT64_C(0x010000000007));
    assert_int_equal(own_mac(core, 0), 7);
    set_mac(core, MAC_NONE); /* the interface is gone */
    assert_int_equal(own_mac(core, 0), MAC_NONE);
    assert_false(sends_to(1));
    set_mac(core, 8);
    assert_int_equal(count(ACTION_ANNOUNCE), 1);
    assert_false(sends_to(1)); /* what was not told before waits for its turn */
    free(core);
}

static void test_a_node_without_a_vip_tells_of_no_link(void **)
{
    struct core_config config = default_config();
    config.vip_count = 0;
    struct core *core = serve_core(&config);
    run(core, 3 * timing_idle_interval(T_NS, NODES));
    assert_true(core->record.seq > 1);
    assert_int_equal(core->record.link.vip, ID_NONE);
    free(core);
}

static void test_only_what_is_about_a_host_has_its_mac(void **)
{
    unsigned with_mac = 0;
    for (unsigned reason = 0; reason < REASON_COUNT; reason++) {
        with_mac += reason_has_mac((enum reason)reason) ? 1 : 0;
    }
    assert_int_equal(with_mac, 6);
    assert_true(reason_has_mac(REASON_ADDRESS_ANSWERED) && reason_has_mac(REASON_FOREIGN_GONE));
}

static void test_vips_take_turns_in_the_records(void **)
{
    struct core_config config = default_config();
    config.vip_count = 3;
    for (uint8_t vip = 0; vip < 3; vip++) {
        config.vips[vip] = config.vips[0];
        config.vips[vip].id = VIP_ID + vip;
        config.vips[vip].candidates = 0;
    }
    struct core *core = serve_core(&config);
    for (uint8_t vip = 0; vip < 3; vip++) {
        struct event event = {.type = EVENT_MAC, .frame = {.vip = vip, .mac = {2, [5] = vip}}};
        step(core, 1000, event);
    }
    uint64_t told = 0;
    for (unsigned beat = 0; beat < 3; beat++) {
        run(core, timing_idle_interval(T_NS, NODES));
        told |= BIT(core->record.link.vip - VIP_ID);
        assert_int_equal(core->record.link.own_mac & 0xFF, core->record.link.vip - VIP_ID);
    }
    assert_int_equal(told, 7);
    free(core);
}

static void test_a_reload_keeps_what_is_known(void **)
{
    struct core *core = holder();
    keep_alive(core, 5);
    add_other(core, CABLE);
    struct record record = record_with(1, 6, 101, MAC_NONE);
    record.link.other_mac = WIRELESS;
    hear(core, 1, &record);
    step(core, 1000, frame_of(STRANGER));
    run(core, NS_PER_S);
    struct core_config config = core->config;
    config.vip_count = 2;
    config.vips[1] = config.vips[0];
    config.vips[1].id = VIP_ID + 1;
    core_reconfigure(core, &config, &(struct core_reload){.vips = BIT(1)});
    assert_int_equal(core->conflicts[0].mac, STRANGER);
    assert_int_equal(core->conflicts[1].mac, MAC_NONE);
    assert_int_equal(core->links[1].macs[0], 101);
    assert_int_equal(core->links[1].vips, 1);
    assert_true(macs_is_reported(core, 0, CABLE));
    assert_true(macs_is_reported(core, 1, WIRELESS));
    free(core);
}

/* keepalived may still run on the host of a standby: the host answers for the VIP, and every node
 * has to know. */
static void test_a_node_tells_that_another_program_of_its_host_has_the_vip(void **)
{
    struct core *core = holder();
    struct record record = record_with(1, 9, 101, 101);
    hear(core, 1, &record);
    assert_int_equal(core_view_occupied(core, 0), BIT(1));
    assert_false(view_of(core).in_conflict);
    assert_int_equal(count(ACTION_ANNOUNCE), 1);
    record = record_with(1, 10, 101, MAC_NONE);
    hear(core, 1, &record);
    assert_int_equal(core_view_occupied(core, 0), 0);

    struct event here = {.type = EVENT_FRAME, .frame = {.vip = 0, .here = FRAME_HERE}};
    step(core, 1000, here);
    run(core, NS_PER_S);
    assert_int_equal(core_view_occupied(core, 0), BIT(0));
    assert_int_equal(core_record(core)->link.foreign_mac, core_record(core)->link.own_mac);
    here.frame.here = FRAME_HERE_GONE;
    step(core, 1000, here);
    run(core, NS_PER_S);
    assert_int_equal(core_record(core)->link.foreign_mac, MAC_NONE);
    free(core);
}

static void test_a_node_that_is_admitted_forgets_whom_it_saw_while_refused(void **)
{
    struct core *core = new_core();
    step(core, 1000, (struct event){.type = EVENT_DISCOVERY, .discovery.barred = true});
    for (unsigned i = 0; i < 3; i++) {
        step(core, 1000, frame_of(STRANGER));
        run(core, NS_PER_S);
    }
    assert_true(view_of(core).in_conflict);
    step(core, 1000, (struct event){.type = EVENT_DISCOVERY});
    assert_false(view_of(core).in_conflict);
    free(core);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_node_tells_that_another_program_of_its_host_has_the_vip),
        cmocka_unit_test(test_a_stranger_is_named_after_a_moment_and_answered),
        cmocka_unit_test(test_the_macs_of_this_node_and_of_its_peers_are_no_strangers),
        cmocka_unit_test(test_another_interface_of_a_node_is_no_stranger),
        cmocka_unit_test(test_the_newest_few_interfaces_of_a_node_are_known),
        cmocka_unit_test(test_other_interfaces_are_told_at_once_and_then_in_turn),
        cmocka_unit_test(test_another_interface_of_this_node_is_no_stranger_whoever_names_it),
        cmocka_unit_test(test_a_node_whose_record_comes_a_moment_later_is_no_stranger),
        cmocka_unit_test(test_a_node_that_has_not_told_its_mac_is_waited_for),
        cmocka_unit_test(test_a_holder_that_never_tells_its_mac_is_no_stranger),
        cmocka_unit_test(test_defence_is_one_series_and_then_one_round_a_second),
        cmocka_unit_test(test_two_strangers_that_alternate_are_named_all_the_same),
        cmocka_unit_test(test_a_stranger_beside_the_named_one_is_answered),
        cmocka_unit_test(test_a_round_is_of_the_address_in_dispute),
        cmocka_unit_test(test_a_standby_names_the_stranger_and_announces_nothing),
        cmocka_unit_test(test_what_another_node_has_seen_is_named_and_answered_and_not_passed_on),
        cmocka_unit_test(test_a_stranger_that_ignores_probes_is_gone_after_a_minute),
        cmocka_unit_test(test_a_stranger_that_stops_replying_to_probes_is_gone_in_seconds),
        cmocka_unit_test(test_a_dead_node_that_still_answers_is_told_by_its_name),
        cmocka_unit_test(test_a_mac_that_changes_is_told_at_once_and_announced),
        cmocka_unit_test(test_a_mac_that_is_none_is_not_told_and_one_of_many_hosts_is_not_taken),
        cmocka_unit_test(test_a_node_without_a_vip_tells_of_no_link),
        cmocka_unit_test(test_only_what_is_about_a_host_has_its_mac),
        cmocka_unit_test(test_vips_take_turns_in_the_records),
        cmocka_unit_test(test_a_reload_keeps_what_is_known),
        cmocka_unit_test(test_a_node_that_is_admitted_forgets_whom_it_saw_while_refused),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
