// SPDX-License-Identifier: MIT
/*
 * A VIP on its way from one node to another: who takes it back, when, and what is said to be the
 * reason [SPEC R53, R65].
 */
#include "core_support.h"

#include "base/timing.h"
#include "holding/split_brain.h"

#define DETECTION_NS timing_detection(T_NS)

static struct record preferred(uint64_t seq, enum vip_state state)
{
    struct record record = record_of(1, seq, state);
    record.vips[0].priority = 250;
    return record;
}

/* Node 1 claims what this node holds, and gets it. */
static void hand_over(struct core *core, uint64_t seq)
{
    struct record claimant = preferred(seq, VIP_CLAIMING);
    hear(core, 1, &claimant);
    let_election_settle(core);
    assert_int_equal(count(ACTION_ADDRESS_REMOVE), 1);
    kernel_says(core, ADDRESS_REMOVED, 0);
    assert_int_equal(core->arbiters[0].state, VIP_STANDBY);
    assert_int_equal(core->arbiters[0].released_to, 1);
}

static void test_what_the_successor_does_not_take_is_taken_back(void **)
{
    struct core *core = new_core();
    hold(core);
    hand_over(core, 1);
    tick(core, DETECTION_NS - 1);
    assert_int_equal(core->arbiters[0].state, VIP_STANDBY);
    tick(core, 1);
    assert_int_equal(core->arbiters[0].state, VIP_CLAIMING);
    assert_int_equal(core->arbiters[0].reason, REASON_TAKEN_BACK);
    assert_int_equal(count(ACTION_ADDRESS_ADD), 1);
    free(core);
}

/* Ten seconds, twenty, forty: whoever never takes what it claims must not cost an outage each time
 * that the back-off is over. It is a new beginning when it has taken it once [SPEC R3, R65]. */
static void test_the_back_off_of_a_successor_doubles_until_it_takes_the_vip(void **)
{
    struct core *core = new_core();
    hold(core);
    uint64_t seq = 1;
    for (unsigned i = 0; i < 4; i++) {
        hand_over(core, seq++);
        tick(core, DETECTION_NS);
        assert_int_equal(core->arbiters[0].reason, REASON_TAKEN_BACK);
        uint64_t backoff_ns = mono_elapsed(core->arbiters[0].refused_until, core->now);
        assert_int_equal(backoff_ns, (UINT64_C(10) << i) * NS_PER_S);
        kernel_says(core, ADDRESS_ADDED, 0);
        assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
        struct record waiting = preferred(seq++, VIP_STANDBY);
        hear(core, 1, &waiting);
        core->arbiters[0].refused_until = core->now;
    }
    hand_over(core, seq++);
    struct record holder = preferred(seq, VIP_HOLDING);
    hear(core, 1, &holder);
    assert_int_equal(core->arbiters[0].refused_count, 0);
    free(core);
}

/* It was late, and has it now: a claim against it would move the VIP without need [SPEC R65]. */
static void test_a_successor_that_took_it_late_keeps_it(void **)
{
    struct core *core = new_core();
    hold(core);
    hand_over(core, 1);
    tick(core, DETECTION_NS);
    assert_int_equal(core->arbiters[0].reason, REASON_TAKEN_BACK);
    kernel_says(core, ADDRESS_ADDED, 0);
    struct record holder = preferred(2, VIP_HOLDING);
    hear(core, 1, &holder);
    kernel_says(core, ADDRESS_REMOVED, 0);
    tick(core, T_NS);
    assert_int_equal(core->arbiters[0].state, VIP_STANDBY);
    free(core);
}

/* Sockets are drained before a timer: what was due must not be lost by that. */
static void test_the_successor_is_judged_though_a_datagram_comes_first(void **)
{
    struct core *core = new_core();
    hold(core);
    hand_over(core, 1);
    tick(core, DETECTION_NS - 2000);
    struct record claimant = preferred(2, VIP_CLAIMING);
    core->now = mono_add(core->now, 2000);
    hear(core, 1, &claimant);
    assert_int_equal(core->arbiters[0].state, VIP_CLAIMING);
    assert_int_equal(core->arbiters[0].reason, REASON_TAKEN_BACK);
    free(core);
}

static void test_preempt_delay_ends_though_a_datagram_comes_first(void **)
{
    struct core_config config = default_config();
    config.vips[0].preempt_delay_ns = 10 * NS_PER_S;
    struct core *core = start_core(&config);
    struct record holder = record_of(1, 1, VIP_HOLDING);
    hear(core, 1, &holder);
    holder.seq++;
    core->phase = PHASE_SERVING;
    for (unsigned i = 0; i < 5; i++) {
        hear(core, 1, &holder);
        holder.seq++;
        run(core, 19 * NS_PER_S / 10);
    }
    assert_int_equal(core->arbiters[0].state, VIP_STANDBY);
    struct mono ready_at = core->delays[0].ready_at;
    assert_true(mono_before(core->now, ready_at));
    core->now = ready_at;
    hear(core, 1, &holder);
    let_election_settle(core);
    assert_int_equal(core->arbiters[0].state, VIP_CLAIMING);
    assert_int_equal(core->arbiters[0].reason, REASON_PREFERRED);
    free(core);
}

static void test_after_the_back_off_a_claim_has_a_reason_of_its_own(void **)
{
    struct core *core = new_core();
    hold(core);
    hand_over(core, 1);
    run(core, DETECTION_NS);
    assert_int_equal(core->arbiters[0].reason, REASON_TAKEN_BACK);
    kernel_says(core, ADDRESS_ADDED, 0);
    struct record other = preferred(2, VIP_STANDBY);
    for (unsigned i = 0; i < 6; i++) {
        hear(core, 1, &other);
        other.seq++;
        assert_int_equal(core->arbiters[0].elected, i < 5 ? 0 : 1); /* ten seconds are over */
        run(core, 2 * NS_PER_S);
        assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
    }
    hand_over(core, other.seq++);
    struct record holder = preferred(other.seq, VIP_HOLDING);
    holder.next_ms = 100;
    hear(core, 1, &holder);
    while (core->arbiters[0].state == VIP_STANDBY) {
        tick(core, mono_elapsed(core_deadline(core), core->now));
    }
    assert_int_equal(core->members[1].state, MEMBER_DEAD);
    assert_int_equal(core->arbiters[0].state, VIP_CLAIMING);
    assert_int_equal(core->arbiters[0].reason, REASON_HOLDER_DEAD);
    free(core);
}

static enum reason reason_of_holder(void)
{
    for (uint32_t i = 0; i < actions.count; i++) {
        if (actions.items[i].type == ACTION_CHANGE &&
            actions.items[i].change.type == CHANGE_HOLDER) {
            return actions.items[i].change.reason;
        }
    }
    return REASON_NONE;
}

/* As a bystander tells it. */
static void test_why_there_is_another_holder_is_said(void **)
{
    enum end {
        LEAVES,
        ENDS,
        HANDS_OVER
    };
    const enum reason reasons[] = {REASON_HOLDER_LEFT, REASON_HOLDER_ENDED, REASON_HANDED_OVER};
    for (unsigned end = LEAVES; end <= HANDS_OVER; end++) {
        struct core *core = new_core();
        step(core, 1000, (struct event){.type = EVENT_LINK, .link = {.vip = 0, .up = false}});
        core->phase = PHASE_SERVING;
        struct record holder = record_of(1, 1, VIP_HOLDING);
        struct record next = record_of(2, 1, VIP_STANDBY);
        hear(core, 1, &holder);
        hear(core, 2, &next);
        holder.seq = end == ENDS ? RECORD_SEQ_WILL : 2;
        holder.flags |= end == HANDS_OVER ? 0 : RECORD_LEAVING;
        holder.vips[0].state = VIP_STANDBY;
        hear(core, 1, &holder);
        next.seq++;
        next.vips[0].state = VIP_HOLDING;
        hear(core, 2, &next);
        assert_int_equal(reason_of_holder(), reasons[end]);
        free(core);
    }
}

/* Its kernel may have added the address, and it was not scheduled since: until it says otherwise,
 * or its keeper's deadline is over, somebody better does not add it, too. */
static void test_another_claimant_is_waited_for_until_its_deadline(void **)
{
    for (unsigned answers = 0; answers < 2; answers++) {
        struct core *core = new_core();
        struct record other = record_of(1, 1, VIP_CLAIMING);
        other.vips[0].priority = 1;
        hear(core, 1, &other);
        assert_int_equal(core->arbiters[0].state, VIP_CLAIMING);
        assert_int_equal(count(ACTION_ADDRESS_ADD), 0);
        assert_true(sends_to(1));
        run(core, timing_detection(T_NS) - NS_PER_MS);
        assert_false(core->arbiters[0].adding);
        if (answers == 1) {
            other.seq++;
            other.vips[0].state = VIP_STANDBY;
            hear(core, 1, &other);
            assert_int_equal(count(ACTION_ADDRESS_ADD), 1);
        }
        run(core, 2 * NS_PER_MS);
        assert_true(core->arbiters[0].adding);
        free(core);
    }
}

/* A record with the flag leaving of a node that said that it holds: it has released it. */
static void test_the_place_of_a_holder_that_leaves_is_taken_at_once(void **)
{
    struct core *core = new_core();
    struct record holder = preferred(1, VIP_HOLDING);
    hear(core, 1, &holder);
    holder.seq = 2;
    holder.flags |= RECORD_LEAVING;
    holder.vip_count = 0;
    hear(core, 1, &holder);
    assert_int_equal(core->arbiters[0].state, VIP_CLAIMING);
    assert_int_equal(core->arbiters[0].reason, REASON_HOLDER_LEFT);
    assert_int_equal(count(ACTION_ADDRESS_ADD), 1);
    free(core);
}

/* fail_open is off, and nobody else is there. */
static void test_who_is_unfit_gives_it_up_though_nobody_can_take_it(void **)
{
    struct core_config config = default_config();
    config.fail_open = false;
    config.check_count = 1;
    config.first_result_ns = NS_PER_S;
    config.checks[0] = (struct core_check){.rise = 1, .fall = 1, .is_general = true};
    struct core *core = serve_core(&config);
    step(core, 1000, (struct event){.type = EVENT_CHECK, .check.passed = true});
    kernel_says(core, ADDRESS_ADDED, 0);
    assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
    step(core, 1000, (struct event){.type = EVENT_CHECK, .check.passed = false});
    let_election_settle(core);
    assert_int_equal(count(ACTION_ADDRESS_REMOVE), 1);
    assert_int_equal(core->arbiters[0].state, VIP_RELEASING);
    assert_int_equal(core->arbiters[0].reason, REASON_UNHEALTHY);
    free(core);
}

/* Not one that began with this node's own, which waited for somebody else. */
static void assert_waits_a_detection(struct core *core)
{
    assert_false(core->arbiters[0].adding);
    run(core, DETECTION_NS - NS_PER_MS);
    assert_int_equal(core->arbiters[0].state, VIP_CLAIMING);
    assert_false(core->arbiters[0].adding);
    run(core, 2 * NS_PER_MS);
    assert_true(core->arbiters[0].adding);
    free(core);
}

static void test_the_wait_for_another_claimant_begins_when_the_holder_is_gone(void **)
{
    struct core *core = new_core();
    struct record holder = record_of(1, 1, VIP_HOLDING);
    struct record other = record_of(2, 1, VIP_CLAIMING);
    other.vips[0].priority = 1;
    hear(core, 1, &holder);
    let_election_settle(core);
    assert_int_equal(core->arbiters[0].state, VIP_CLAIMING);
    hear(core, 2, &other);
    for (unsigned i = 0; i < 4; i++) {
        run(core, T_NS - NS_PER_MS);
        holder.seq++;
        hear(core, 1, &holder);
        other.seq++;
        hear(core, 2, &other);
    }
    holder.seq++;
    holder.vips[0].state = VIP_STANDBY;
    hear(core, 1, &holder);
    assert_waits_a_detection(core);
}

static void test_the_wait_for_another_claimant_begins_when_it_is_heard_of(void **)
{
    struct core *core = new_core();
    struct record first = record_of(1, 1, VIP_CLAIMING);
    struct record second = record_of(2, 1, VIP_CLAIMING);
    first.vips[0].priority = second.vips[0].priority = 1;
    hear(core, 1, &first);
    assert_int_equal(core->arbiters[0].state, VIP_CLAIMING);
    run(core, DETECTION_NS / 2);
    hear(core, 2, &second);
    first.seq++;
    first.vips[0].state = VIP_STANDBY;
    hear(core, 1, &first);
    assert_waits_a_detection(core);
}

/* The keeper of the other one goes by its own interval, which is twice that of this node: only then
 * is gone what its kernel may have added since [SPEC R3, R64]. */
static void test_another_claimant_is_waited_for_by_its_own_interval(void **)
{
    struct core *core = new_core();
    struct record other = record_of(1, 1, VIP_CLAIMING);
    other.vips[0].priority = 1;
    other.interval_ms *= 2;
    hear(core, 1, &other);
    run(core, timing_detection(2 * T_NS) - NS_PER_MS);
    assert_int_equal(core->arbiters[0].state, VIP_CLAIMING);
    assert_false(core->arbiters[0].adding);
    run(core, 2 * NS_PER_MS);
    assert_true(core->arbiters[0].adding);
    free(core);
}

static void test_a_successor_is_given_its_own_detection_time(void **)
{
    struct core *core = new_core();
    struct record claimant = preferred(1, VIP_CLAIMING);
    claimant.interval_ms *= 2;
    hold(core);
    hear(core, 1, &claimant);
    let_election_settle(core);
    kernel_says(core, ADDRESS_REMOVED, 0);
    run(core, timing_detection(2 * T_NS) - NS_PER_MS);
    assert_int_equal(core->arbiters[0].state, VIP_STANDBY);
    run(core, 2 * NS_PER_MS);
    assert_int_equal(core->arbiters[0].reason, REASON_TAKEN_BACK);
    assert_true(core->arbiters[0].adding);
    free(core);
}

/* Its kernel may refuse for a while. */
static void test_who_is_releasing_it_has_it_still(void **)
{
    struct core *core = new_core();
    struct record holder = record_of(1, 1, VIP_RELEASING);
    hear(core, 1, &holder);
    run(core, 2 * DETECTION_NS);
    assert_int_equal(core->arbiters[0].state, VIP_CLAIMING);
    assert_false(core->arbiters[0].adding);
    holder = record_of(1, 2, VIP_STANDBY);
    hear(core, 1, &holder);
    assert_int_equal(count(ACTION_ADDRESS_ADD), 1);
    free(core);
}

/* The others count from the last heartbeat, which may be almost T older than the deadline. */
static void test_a_heartbeat_goes_with_the_addition(void **)
{
    struct core *core = new_core();
    struct record other = record_of(1, 1, VIP_HOLDING);
    hear(core, 1, &other);
    run(core, T_NS / 2);
    other = record_of(1, 2, VIP_STANDBY);
    hear(core, 1, &other);
    assert_int_equal(count(ACTION_ADDRESS_ADD), 1);
    assert_true(actions.is_heartbeat);
    free(core);
}

static void test_a_holder_without_the_role_releases_even_to_a_deaf_claimant(void **)
{
    struct core_config config = default_config();
    struct record third = record_of(2, 1, VIP_STANDBY);
    struct record deaf = record_of(1, 1, VIP_CLAIMING);

    config.check_count = 1;
    config.checks[0] = (struct core_check){.rise = 1, .fall = 1, .is_general = true};
    config.first_result_ns = NS_PER_S;
    config.roles = 1;
    struct core *core = serve_core(&config);
    core->health[0].state = CHECK_OK;
    hold(core);
    third.vips[0].ready = VIP_READY_NO;
    hear(core, 2, &third);
    deaf.unheard_count = 2;
    deaf.unheard[0].node = 1000;
    deaf.unheard[1].node = 1002;
    hear(core, 1, &deaf);
    core->members[1].hears_me = false;
    assert_true(split_brain_is_deaf(core, 1));
    assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
    step(core, 1000, (struct event){.type = EVENT_CHECK, .check = {.passed = false}});
    assert_int_equal(core->arbiters[0].elected, 1);
    assert_int_equal(count(ACTION_ADDRESS_REMOVE), 1);
    free(core);
}

/* A node of an open cluster counts as ready while it waits for its peers [SPEC J10, R65]. */
static void test_a_successor_that_was_slow_to_claim_waits_for_no_back_off(void **)
{
    struct core *core = new_core();
    hold(core);
    struct record successor = preferred(1, VIP_STANDBY);
    hear(core, 1, &successor);
    struct arbiter *arbiter = &core->arbiters[0];
    arbiter->link_down = true;
    tick(core, 1000);
    kernel_says(core, ADDRESS_REMOVED, 0);
    arbiter->link_down = false;
    tick(core, DETECTION_NS);
    assert_int_equal(arbiter->reason, REASON_TAKEN_BACK);
    kernel_says(core, ADDRESS_ADDED, 0);
    hand_over(core, 2);
    free(core);
}

static void test_a_successor_that_has_restarted_waits_for_no_back_off(void **)
{
    struct core *core = new_core();
    hold(core);
    hand_over(core, 1);
    struct record successor = preferred(2, VIP_CLAIMING);
    successor.incarnation++;
    hear(core, 1, &successor);
    tick(core, DETECTION_NS);
    assert_int_equal(core->arbiters[0].reason, REASON_TAKEN_BACK);
    kernel_says(core, ADDRESS_ADDED, 0);
    successor.seq++;
    hear(core, 1, &successor);
    let_election_settle(core);
    assert_int_equal(count(ACTION_ADDRESS_REMOVE), 1);
    free(core);
}

static void test_a_back_off_ends_once_for_each_drain_of_the_holder(void **)
{
    struct core *core = new_core();
    hold(core);
    hand_over(core, 1);
    for (uint64_t attempt = 0; attempt < 2; attempt++) {
        tick(core, DETECTION_NS);
        assert_int_equal(core->arbiters[0].reason, REASON_TAKEN_BACK);
        kernel_says(core, ADDRESS_ADDED, 0);
        const struct record successor = preferred(2 + attempt, VIP_CLAIMING);
        hear(core, 1, &successor);
        let_election_settle(core);
        assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
        step(core, 0, (struct event){.type = EVENT_DRAIN, .drain = {.all = true}});
        let_election_settle(core);
        assert_int_equal(core->arbiters[0].state, attempt == 0 ? VIP_RELEASING : VIP_HOLDING);
        if (attempt == 0) {
            kernel_says(core, ADDRESS_REMOVED, 0);
        }
    }
    step(core, 0, (struct event){.type = EVENT_DRAIN});
    step(core, 0, (struct event){.type = EVENT_DRAIN, .drain = {.all = true}});
    let_election_settle(core);
    assert_int_equal(core->arbiters[0].state, VIP_RELEASING);
    free(core);
}

static void test_a_back_off_ends_when_the_successor_is_heard_to_have_restarted(void **)
{
    struct core *core = new_core();
    hold(core);
    hand_over(core, 1);
    tick(core, DETECTION_NS);
    kernel_says(core, ADDRESS_ADDED, 0);
    struct record successor = preferred(2, VIP_CLAIMING);
    successor.incarnation++;
    hear(core, 1, &successor);
    let_election_settle(core);
    assert_int_equal(count(ACTION_ADDRESS_REMOVE), 1);
    free(core);
}

static struct core *holder_with_a_check(bool is_drained)
{
    struct core_config config = default_config();
    config.check_count = 1;
    config.first_result_ns = NS_PER_S;
    config.checks[0] = (struct core_check){.rise = 1, .fall = 1, .is_general = true};
    struct core *core = serve_core(&config);
    core->health[0].state = CHECK_OK;
    hold(core);
    step(core, 0, (struct event){.type = EVENT_DRAIN, .drain = {.all = is_drained}});
    return core;
}

static void expect_two_attempts(struct core *core)
{
    step(core, 1000, (struct event){.type = EVENT_CHECK, .check.passed = false});
    for (uint64_t attempt = 1; attempt <= 2; attempt++) {
        hand_over(core, attempt);
        tick(core, DETECTION_NS);
        assert_int_equal(core->arbiters[0].reason, REASON_TAKEN_BACK);
        kernel_says(core, ADDRESS_ADDED, 0);
    }
    assert_in_range(mono_elapsed(core->arbiters[0].refused_until, core->now), 1, 10 * NS_PER_S);
    const struct record successor = preferred(3, VIP_CLAIMING);
    hear(core, 1, &successor);
    let_election_settle(core);
    assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
    free(core);
}

static void test_an_unhealthy_holder_tries_twice_before_it_backs_off(void **)
{
    expect_two_attempts(holder_with_a_check(false));
    expect_two_attempts(holder_with_a_check(true));
}

static void test_a_back_off_ends_when_the_service_of_a_drained_holder_fails(void **)
{
    struct core *core = holder_with_a_check(true);
    hand_over(core, 1);
    tick(core, DETECTION_NS);
    kernel_says(core, ADDRESS_ADDED, 0);
    step(core, 1000, (struct event){.type = EVENT_CHECK, .check.passed = false});
    hand_over(core, 2);
    free(core);
}

static void test_a_back_off_ends_when_a_third_node_has_finished_its_release(void **)
{
    struct core *core = new_core();
    hold(core);
    hand_over(core, 1);
    tick(core, DETECTION_NS);
    kernel_says(core, ADDRESS_ADDED, 0);
    struct record third = record_of(2, 1, VIP_RELEASING);
    third.vips[0].ready = VIP_READY_NO;
    hear(core, 2, &third);
    let_election_settle(core);
    assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
    third.seq++;
    third.vips[0].state = VIP_STANDBY;
    hear(core, 2, &third);
    hand_over(core, 2);
    free(core);
}

static void test_a_successor_is_not_blamed_for_its_wait_for_another_claim(void **)
{
    struct core *core = new_core();
    hold(core);
    hand_over(core, 1);
    const struct record third = record_of(2, 1, VIP_CLAIMING);
    hear(core, 2, &third);
    tick(core, DETECTION_NS + T_NS);
    assert_int_equal(core->arbiters[0].refused, NODE_NONE);
    tick(core, T_NS);
    assert_int_equal(core->arbiters[0].refused, 1);
    free(core);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_who_is_releasing_it_has_it_still),
        cmocka_unit_test(test_the_place_of_a_holder_that_leaves_is_taken_at_once),
        cmocka_unit_test(test_who_is_unfit_gives_it_up_though_nobody_can_take_it),
        cmocka_unit_test(test_another_claimant_is_waited_for_until_its_deadline),
        cmocka_unit_test(test_another_claimant_is_waited_for_by_its_own_interval),
        cmocka_unit_test(test_a_successor_is_given_its_own_detection_time),
        cmocka_unit_test(test_the_wait_for_another_claimant_begins_when_the_holder_is_gone),
        cmocka_unit_test(test_the_wait_for_another_claimant_begins_when_it_is_heard_of),
        cmocka_unit_test(test_what_the_successor_does_not_take_is_taken_back),
        cmocka_unit_test(test_the_back_off_of_a_successor_doubles_until_it_takes_the_vip),
        cmocka_unit_test(test_a_successor_that_took_it_late_keeps_it),
        cmocka_unit_test(test_the_successor_is_judged_though_a_datagram_comes_first),
        cmocka_unit_test(test_preempt_delay_ends_though_a_datagram_comes_first),
        cmocka_unit_test(test_after_the_back_off_a_claim_has_a_reason_of_its_own),
        cmocka_unit_test(test_why_there_is_another_holder_is_said),
        cmocka_unit_test(test_a_heartbeat_goes_with_the_addition),
        cmocka_unit_test(test_a_holder_without_the_role_releases_even_to_a_deaf_claimant),
        cmocka_unit_test(test_a_successor_that_was_slow_to_claim_waits_for_no_back_off),
        cmocka_unit_test(test_a_successor_that_has_restarted_waits_for_no_back_off),
        cmocka_unit_test(test_a_back_off_ends_once_for_each_drain_of_the_holder),
        cmocka_unit_test(test_a_back_off_ends_when_the_successor_is_heard_to_have_restarted),
        cmocka_unit_test(test_an_unhealthy_holder_tries_twice_before_it_backs_off),
        cmocka_unit_test(test_a_back_off_ends_when_the_service_of_a_drained_holder_fails),
        cmocka_unit_test(test_a_back_off_ends_when_a_third_node_has_finished_its_release),
        cmocka_unit_test(test_a_successor_is_not_blamed_for_its_wait_for_another_claim),
    };
    return cmocka_run_group_tests_name("core_handover", tests, nullptr, nullptr);
}
