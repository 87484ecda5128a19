// SPDX-License-Identifier: MIT
/*
 * What a node does when its own means fail it: the kernel does not remove, no heartbeat can be
 * sent, a full list of unheard nodes, a relay that is asked to repeat itself. The core is looked at
 * from inside, one event at a time.
 */
#include "base/random.h"
#include "beat.h"
#include "core_support.h"
#include "holding/own.h"

/* A holder that has a live standby, and has failed to send a heartbeat. */
static struct core *mute_holder(void)
{
    struct core *core = new_core();
    hold(core);
    struct record other = record_of(1, 1, VIP_STANDBY);
    hear(core, 1, &other);
    step(core, 1000, (struct event){.type = EVENT_MUTE, .mute.mute = true});
    return core;
}

static void test_who_cannot_be_heard_lets_the_deadline_pass_if_somebody_lives(void **)
{
    struct core *core = mute_holder();
    own_compose(core);
    assert_int_equal(core->draft.vips[0].ready, VIP_READY_NO);
    assert_int_equal(core->arbiters[0].elected, 1); /* in that very step */
    for (unsigned i = 0; i < 3; i++) {
        step(core, T_NS, (struct event){.type = EVENT_TIMER});
        assert_int_equal(count(ACTION_DEADLINE), 0);
    }
    assert_int_equal(core->arbiters[0].state, VIP_RELEASING);
    assert_int_equal(core->arbiters[0].reason, REASON_MUTE);
    free(core);
}

/* Its address may be back. A mere reply would reach the peer and say "not ready", and the holder
 * would then yield to that peer's claim [SPEC R64]. */
static void test_a_mute_holder_replies_with_a_heartbeat(void **)
{
    struct core *core = mute_holder();
    struct record other = record_of(1, 2, VIP_STANDBY);
    say_own(core, 1, &other)->probe.id = 1;
    deliver(core);
    assert_true(sends_to(1) && actions.is_heartbeat);
    assert_int_equal(count(ACTION_DEADLINE), 0);
    step(core, 0, (struct event){.type = EVENT_MUTE, .mute.mute = false});
    assert_int_equal(count(ACTION_DEADLINE), 1);
    other = record_of(1, 3, VIP_CLAIMING);
    hear(core, 1, &other);
    assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
    free(core);
}

/* As with the later VIPs of a group, for which no other node is ready. The news that the interface
 * is down, and so the true reason, may come just after the heartbeat that failed. */
static void test_who_cannot_be_heard_and_has_no_successor_keeps_the_vip_until_it_has_one(void **)
{
    struct core *core = new_core();
    hold(core);
    struct record other = record_of(1, 1, VIP_STANDBY);
    other.vips[0].ready = VIP_READY_NO;
    hear(core, 1, &other);
    step(core, 1000, (struct event){.type = EVENT_MUTE, .mute.mute = true});
    run(core, 5 * T_NS);
    assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
    other = record_of(1, 2, VIP_STANDBY);
    hear(core, 1, &other);
    step(core, 2 * T_NS, (struct event){.type = EVENT_TIMER});
    assert_int_equal(core->arbiters[0].state, VIP_RELEASING);
    assert_int_equal(core->arbiters[0].reason, REASON_MUTE);
    free(core);
}

/* The keeper gets no deadline of a heartbeat that could not be sent: the node must not say that it
 * holds the VIP for longer than the keeper lets it [SPEC R37, R64]. */
static void test_a_heartbeat_that_could_not_be_sent_extends_no_deadline(void **)
{
    struct core *core = new_core();
    hold(core);
    struct record other = record_of(1, 1, VIP_STANDBY);
    hear(core, 1, &other);
    run(core, 3 * T_NS);
    struct mono until = core->arbiters[0].until;
    while (count(ACTION_DEADLINE) == 0 || core->arbiters[0].until.ns == until.ns) {
        tick(core, mono_elapsed(core_deadline(core), core->now));
    }
    step(core, 0, (struct event){.type = EVENT_MUTE, .mute.mute = true});
    assert_int_equal(core->arbiters[0].until.ns, until.ns);
    free(core);
}

static void test_who_cannot_be_heard_and_is_alone_keeps_its_address(void **)
{
    struct core *core = new_core();
    hold(core);
    step(core, 1000, (struct event){.type = EVENT_MUTE, .mute.mute = true});
    for (unsigned i = 0; i < 10; i++) {
        step(core, T_NS, (struct event){.type = EVENT_TIMER});
        assert_int_equal(count(ACTION_DEADLINE), 1);
    }
    assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
    free(core);
}

/* Its last question to the wire has stayed without an answer while it was not run. */
static void wake_after_probes(uint64_t pause_ns)
{
    struct core *core = new_core();
    core->arbiters[0].ever_held = false;
    tick(core, 1000);
    run(core, 145 * NS_PER_MS); /* the keeper has read the replies */
    assert_int_equal(core->arbiters[0].state, VIP_CLAIMING);
    assert_int_equal(core->arbiters[0].probe_rounds, 3);
    step(core, pause_ns, (struct event){.type = EVENT_MESSAGE, .message = say(2)});
    assert_int_equal(count(ACTION_ADDRESS_ADD), 0);
    struct record holder = record_of(1, 1, VIP_HOLDING);
    hear(core, 1, &holder);
    assert_int_equal(count(ACTION_ADDRESS_ADD), 0);
    tick(core, 1000);
    assert_int_equal(count(ACTION_ADDRESS_ADD), 0);
    assert_int_equal(core->arbiters[0].holder, 1);
    free(core);
}

static void test_what_waits_in_the_sockets_is_read_before_a_vip_is_taken(void **)
{
    wake_after_probes(NS_PER_S);
    wake_after_probes(40 * NS_PER_MS); /* too brief to count as a stall */
}

/* Its address is gone, say: another node may hold, and it would not hear of it. */
static void test_who_cannot_be_heard_asks_the_wire_before_it_claims(void **)
{
    struct core *core = new_core();
    core->peer_heard = true;
    core->arbiters[0].ever_held = true;
    step(core, 1000, (struct event){.type = EVENT_MUTE, .mute.mute = true});
    unsigned probes = 0;
    for (unsigned i = 0; i < 100 && probes == 0; i++) {
        step(core, T_NS, (struct event){.type = EVENT_TIMER});
        probes += count(ACTION_PROBE);
        assert_int_equal(count(ACTION_ADDRESS_ADD), 0);
    }
    assert_int_equal(probes, 1);
    core->arbiters[0].answered = true;
    step(core, T_NS, (struct event){.type = EVENT_TIMER});
    assert_int_equal(core->arbiters[0].state, VIP_FAULT);
    assert_int_equal(core->arbiters[0].reason, REASON_ADDRESS_ANSWERED);
    free(core);
}

/* Its own address is gone, so the holder seems dead. Its next slow beat would show that too late.
 */
static void test_a_standby_learns_that_it_cannot_be_heard_before_it_takes_over(void **)
{
    struct core *core = new_core();
    struct record holder = record_of(1, 1, VIP_HOLDING);
    holder.vips[0].priority = UINT8_MAX;
    holder.next_ms = holder.interval_ms;
    for (unsigned i = 0; i < 4; i++, holder.seq++) {
        hear(core, 1, &holder);
        run(core, T_NS);
    }
    assert_int_equal(core->arbiters[0].state, VIP_STANDBY);
    for (unsigned i = 0; i < 100 && core->members[1].state != MEMBER_DEAD; i++) {
        if (actions.is_heartbeat && core->members[1].state == MEMBER_SUSPECT) {
            step(core, 0, (struct event){.type = EVENT_MUTE, .mute.mute = true});
        }
        tick(core, mono_elapsed(core_deadline(core), core->now));
    }
    assert_int_equal(count(ACTION_ADDRESS_ADD), 0);
    assert_int_equal(count(ACTION_PROBE), 1);
    free(core);
}

static void test_a_removal_that_fails_is_repeated_in_fault_too(void **)
{
    struct core *core = new_core();
    hold(core);
    struct event conflict = {.type = EVENT_ADDRESS,
                             .address = {.vip = 0, .change = ADDRESS_LOST_CONFLICT}};
    struct event failed = {.type = EVENT_ADDRESS,
                           .address = {.vip = 0, .change = ADDRESS_REMOVE_FAILED, .error = 5}};
    step(core, 1000, conflict);
    assert_int_equal(core->arbiters[0].state, VIP_FAULT);
    step(core, 1000, failed);
    struct record other = record_of(1, 1, VIP_HOLDING);
    hear(core, 1, &other);
    unsigned removals = 0;
    for (unsigned i = 0; i < 150; i++) {
        step(core, T_NS, (struct event){.type = EVENT_TIMER});
        assert_int_equal(count(ACTION_DEADLINE), 0);
        assert_int_equal(core->arbiters[0].state, VIP_FAULT);
        if (count(ACTION_ADDRESS_REMOVE) > 0) {
            removals++;
            step(core, 1000, failed);
        }
    }
    assert_true(removals > 100);
    free(core);
}

static void test_a_full_list_of_unheard_nodes_that_does_not_name_me_says_nothing(void **)
{
    struct core *core = new_core();
    struct record other = record_of(1, 1, VIP_STANDBY);
    other.unheard_count = 1;
    other.unheard[0].node = 1000;
    hear(core, 1, &other);
    assert_false(core->members[1].hears_me);
    other.seq++;
    other.unheard_count = UNHEARD_MAX;
    for (uint8_t i = 0; i < UNHEARD_MAX; i++) {
        other.unheard[i].node = 1002U + i;
    }
    hear(core, 1, &other);
    assert_false(core->members[1].hears_me);
    other.seq++;
    other.unheard_count--;
    hear(core, 1, &other);
    assert_true(core->members[1].hears_me);
    other.seq++;
    other.unheard_count++;
    hear(core, 1, &other);
    assert_true(core->members[1].hears_me);
    free(core);
}

static void test_live_nodes_that_are_not_heard_are_always_named(void **)
{
    struct core *core = new_core();
    struct record other = record_of(NODES - 1, 1, VIP_STANDBY);
    other.next_ms = 60000;
    hear(core, NODES - 1, &other);
    core->members[NODES - 1].direct = (struct mono){};
    core->members[NODES - 1].heard = core->now;
    core->members[NODES - 1].record.next_ms = 100;
    for (uint8_t turn = 0; turn < NODES; turn++) {
        core->beat.missing_first[false] = turn;
        core->beat.missing_first[true] = turn;
        beat_compose(core);
        assert_int_equal(core->draft.unheard_count, UNHEARD_MAX);
        assert_int_equal(core->draft.unheard[0].node, 1000 + NODES - 1);
    }
    free(core);
}

static void test_an_echo_is_passed_on_once_and_only_if_the_ask_was(void **)
{
    struct core *core = new_core();
    struct record challenger = record_of(1, 1, VIP_STANDBY);
    struct record target = record_of(2, 1, VIP_STANDBY);
    hear(core, 1, &challenger);
    hear(core, 2, &target);
    struct message_in *message = calloc(1, sizeof *message);
    assert_non_null(message);
    message->peer = 2;
    message->incarnation = 502;
    message->response_count = 1;
    message->responses[0] = (struct response){
        .node = 1002, .incarnation = 502, .seq = 1, .challenger = 1001, .challenge = 42};
    struct event echo = {.type = EVENT_MESSAGE, .message = message};
    step(core, 1000, echo);
    assert_false((actions.send & BIT(1)) != 0);

    struct message_in *ask = calloc(1, sizeof *ask);
    assert_non_null(ask);
    ask->peer = 1;
    ask->incarnation = 501;
    ask->challenge_count = 1;
    ask->challenges[0] = (struct challenge){.target = 1002, .challenger = 1001, .challenge = 42};
    step(core, T_NS / 2, (struct event){.type = EVENT_MESSAGE, .message = ask});
    assert_int_equal(actions.out[2].challenge_count, 1);
    step(core, 1000, echo);
    assert_true((actions.send & BIT(1)) != 0);
    assert_int_equal(actions.out[1].response_count, 1);
    step(core, 1000, echo);
    assert_false((actions.send & BIT(1)) != 0);
    free(ask);
    free(message);
    free(core);
}

static void test_a_dead_node_rises_with_an_answer_not_with_a_datagram_held_back(void **)
{
    struct core *core = new_core();
    struct record other = record_of(1, 1, VIP_HOLDING);
    hear(core, 1, &other);
    core->members[1].state = MEMBER_DEAD;
    core->members[1].died = core->now;
    other.seq++;
    hear(core, 1, &other);
    assert_int_equal(core->members[1].state, MEMBER_DEAD);
    assert_true((actions.send & BIT(1)) != 0);
    struct message_in *answer = calloc(1, sizeof *answer);
    assert_non_null(answer);
    answer->peer = 1;
    answer->incarnation = 501;
    answer->reply = actions.out[1].probe.id;
    assert_true(answer->reply != 0);
    step(core, 1000, (struct event){.type = EVENT_MESSAGE, .message = answer});
    assert_int_equal(core->members[1].state, MEMBER_ALIVE);
    free(answer);
    free(core);
}

static void test_putting_back_is_not_told_a_thousand_times(void **)
{
    struct core *core = new_core();
    hold(core);
    unsigned adds = 0;
    unsigned announcements = 0;
    for (unsigned i = 0; i < 1000; i++) {
        step(core, NS_PER_MS / 2,
             (struct event){.type = EVENT_ADDRESS,
                            .address = {.vip = 0, .change = ADDRESS_LOST_FOREIGN}});
        adds += count(ACTION_ADDRESS_ADD);
        announcements += count(ACTION_ANNOUNCE);
        step(core, NS_PER_MS / 2,
             (struct event){.type = EVENT_ADDRESS, .address = {.vip = 0, .change = ADDRESS_ADDED}});
        if (mono_reached(core->now, core_deadline(core))) {
            step(core, 0, (struct event){.type = EVENT_TIMER});
        }
    }
    assert_int_equal(adds, 1000);
    assert_int_equal(announcements, 1);
    assert_int_equal(core->arbiters[0].foreign_removals, 1000);
    free(core);
}

/* The vector of the paper's appendix has 15 bytes; this one is of the reference code, 8 bytes. */
static void test_the_generator_is_siphash(void **)
{
    const uint64_t key[2] = {UINT64_C(0x0706050403020100), UINT64_C(0x0f0e0d0c0b0a0908)};
    assert_true(random_siphash(key, UINT64_C(0x0706050403020100)) == UINT64_C(0x93f5f5799a932462));
}

static enum reason reason_of(enum change_type type)
{
    for (uint32_t i = 0; i < actions.count; i++) {
        if (actions.items[i].type == ACTION_CHANGE && actions.items[i].change.type == type) {
            return actions.items[i].change.reason;
        }
    }
    return REASON_NONE;
}

static void test_a_last_will_moves_the_vip_in_that_very_step(void **)
{
    struct core *core = new_core();
    struct record record = record_of(1, 5, VIP_HOLDING);
    struct record will;

    record.vips[0].priority = 255;
    hear(core, 1, &record);
    assert_int_equal(count(ACTION_ADDRESS_ADD), 0);
    core_will(core, &will);
    assert_true(will.incarnation == core->config.incarnation);
    assert_int_equal(will.vip_count, 0);
    will.node = record.node;
    will.incarnation = record.incarnation;
    hear(core, 1, &will);
    assert_int_equal(core->members[1].state, MEMBER_LEFT);
    assert_int_equal(reason_of(CHANGE_MEMBER), REASON_ENDED);
    assert_int_equal(reason_of(CHANGE_VIP), REASON_HOLDER_ENDED);
    assert_int_equal(count(ACTION_ADDRESS_ADD), 1);
    assert_int_equal(core->counters.suspicions, 0);
    /* Nothing of that incarnation counts any more. */
    record.seq = 6;
    assert_true(core_incarnation_is_dead(core, 1, record.incarnation));
    hear(core, 1, &record);
    assert_int_equal(core->members[1].state, MEMBER_LEFT);
    free(core);
}

static void test_a_last_will_of_another_incarnation_changes_nothing(void **)
{
    struct core *core = new_core();
    struct record record = record_of(1, 5, VIP_HOLDING);
    struct message_in *message = calloc(1, sizeof *message);
    struct record will;

    assert_non_null(message);
    record.vips[0].priority = 255;
    hear(core, 1, &record);
    core_will(core, &will);
    will.node = record.node;
    will.incarnation = record.incarnation + 1;
    message->peer = 1;
    message->incarnation = will.incarnation;
    message->record_count = 1;
    message->records[0].record = will;
    step(core, 1000, (struct event){.type = EVENT_MESSAGE, .message = message});
    assert_int_equal(core->members[1].state, MEMBER_ALIVE);
    assert_int_equal(count(ACTION_ADDRESS_ADD), 0);
    free(message);
    free(core);
}

static void test_the_fault_ends_when_the_host_that_answered_is_heard_as_the_holder(void **)
{
    struct core *core = new_core();
    core->arbiters[0].ever_held = false;
    while (core->arbiters[0].probe_rounds == 0) {
        tick(core, mono_elapsed(core_deadline(core), core->now));
    }
    core->arbiters[0].answered = true;
    tick(core, 1000);
    assert_int_equal(core->arbiters[0].state, VIP_FAULT);
    struct record holder = record_of(1, 1, VIP_HOLDING);
    holder.vips[0].unhealthy = 1;
    hear(core, 1, &holder);
    let_election_settle(core);
    assert_int_equal(core->arbiters[0].state, VIP_CLAIMING);
    free(core);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_last_will_moves_the_vip_in_that_very_step),
        cmocka_unit_test(test_a_last_will_of_another_incarnation_changes_nothing),
        cmocka_unit_test(test_who_cannot_be_heard_lets_the_deadline_pass_if_somebody_lives),
        cmocka_unit_test(test_a_mute_holder_replies_with_a_heartbeat),
        cmocka_unit_test(
            test_who_cannot_be_heard_and_has_no_successor_keeps_the_vip_until_it_has_one),
        cmocka_unit_test(test_a_heartbeat_that_could_not_be_sent_extends_no_deadline),
        cmocka_unit_test(test_who_cannot_be_heard_and_is_alone_keeps_its_address),
        cmocka_unit_test(test_what_waits_in_the_sockets_is_read_before_a_vip_is_taken),
        cmocka_unit_test(test_who_cannot_be_heard_asks_the_wire_before_it_claims),
        cmocka_unit_test(test_a_standby_learns_that_it_cannot_be_heard_before_it_takes_over),
        cmocka_unit_test(test_a_removal_that_fails_is_repeated_in_fault_too),
        cmocka_unit_test(test_a_full_list_of_unheard_nodes_that_does_not_name_me_says_nothing),
        cmocka_unit_test(test_live_nodes_that_are_not_heard_are_always_named),
        cmocka_unit_test(test_an_echo_is_passed_on_once_and_only_if_the_ask_was),
        cmocka_unit_test(test_a_dead_node_rises_with_an_answer_not_with_a_datagram_held_back),
        cmocka_unit_test(test_putting_back_is_not_told_a_thousand_times),
        cmocka_unit_test(test_the_generator_is_siphash),
        cmocka_unit_test(test_the_fault_ends_when_the_host_that_answered_is_heard_as_the_holder),
    };
    return cmocka_run_group_tests_name("core_faults", tests, nullptr, nullptr);
}
