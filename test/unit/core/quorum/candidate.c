// SPDX-License-Identifier: MIT
/*
 * Mode quorum: whom a claimant asks for a vote, when it asks again, and which answers are out of
 * date [SPEC R95..R98].
 */
#include "core_quorum.h"
#include "quorum/quorum.h"

static bool is_asked(uint8_t node)
{
    return sends_to(node) && actions.out[node].probe.id != 0;
}

/* It has promised its vote to that node, for so long. */
static void refuse_for(struct core *core, uint8_t voter, uint8_t holder, uint32_t rest_ms)
{
    struct message_in *message = say(voter);
    message->grant = (struct grant){
        .incarnation = 1, .seq = core->record.seq, .voters = core->voters.hash, .vote_count = 1};
    message->grant.votes[0] = (struct vote){
        .vip = VIP_ID, .answer = VOTE_PROMISED, .holder = 1000U + holder, .rest_ms = rest_ms};
    deliver(core);
}

static void test_only_who_has_not_answered_is_asked_again(void **)
{
    struct core *core = claiming_core(5);
    vote_at(core, 1, core->record.seq, VOTE_GRANTED);
    refuse_for(core, 2, 9, 300);
    tick(core, T_NS / 8);
    assert_false(is_asked(1));
    assert_false(is_asked(2)); /* it has said when it is free */
    assert_true(is_asked(3) && is_asked(4));
    free(core);
}

/* 20 ms away: nobody can have answered before 40. */
static void test_voters_far_away_are_given_the_time_to_answer(void **)
{
    struct core *core = quorum_core(3);
    core->members[1].srtt_ns = core->members[2].srtt_ns = 40 * NS_PER_MS;
    meet(core);
    assert_int_equal(core->arbiters[0].state, VIP_CLAIMING);
    tick(core, mono_elapsed(core->beat.next, core->now));
    unsigned rounds = core->leases[0].rounds;
    run(core, 79 * NS_PER_MS);
    assert_int_equal(core->leases[0].rounds, rounds);
    run(core, 2 * NS_PER_MS);
    assert_int_equal(core->leases[0].rounds, rounds + 1);
    free(core);
}

/* A question makes the holder sign a new record; its heartbeat has been answered all the same. */
static void test_a_heartbeat_that_a_majority_has_answered_is_not_sent_again(void **)
{
    struct core *core = holding_core(3);
    tick(core, mono_elapsed(core->beat.next, core->now));
    uint64_t seq = core->record.seq;
    vote_at(core, 1, seq, VOTE_GRANTED);
    step(core, T_NS / 8, (struct event){.type = EVENT_FRAME});
    say(2)->probe.id = 7;
    deliver(core);
    assert_true(core->record.seq > seq);
    while (mono_before(core_deadline(core), core->beat.next)) {
        tick(core, mono_elapsed(core_deadline(core), core->now));
        assert_false(is_asked(1) || is_asked(2));
    }
    free(core);
}

static void test_who_hears_of_a_release_asks_those_who_had_refused(void **)
{
    struct core *core = quorum_core(5);
    struct record holder = quorum_record(4, 2, VIP_HOLDING);
    meet(core);
    hear(core, 4, &holder);
    tick(core, 1000);
    assert_int_equal(core->arbiters[0].state, VIP_CLAIMING);
    for (uint8_t voter = 1; voter < 4; voter++) {
        refuse_for(core, voter, 4, 300);
    }
    holder = quorum_record(4, 3, VIP_STANDBY);
    hear(core, 4, &holder);
    assert_true(is_asked(1) && is_asked(2) && is_asked(3));
    free(core);
}

/* Datagrams overtake each other: what a voter said before it granted is over. */
static void test_a_refusal_that_a_grant_overtook_is_out_of_date(void **)
{
    struct core *core = claiming_core(5);
    uint64_t before = core->record.seq;
    tick(core, T_NS / 8);
    assert_true(core->record.seq > before);
    vote_at(core, 1, core->record.seq, VOTE_GRANTED);
    struct message_in *message = say(1);
    message->grant = (struct grant){
        .incarnation = 1, .seq = before, .voters = core->voters.hash, .vote_count = 1};
    message->grant.votes[0] =
        (struct vote){.vip = VIP_ID, .answer = VOTE_PROMISED, .holder = 1009, .rest_ms = 300};
    deliver(core);
    assert_int_equal(core->leases[0].refused[1].ns, 0);
    free(core);
}

/* Its time stands where that of another record stood, which it forgot. */
static void test_a_grant_for_a_record_whose_time_is_forgotten_is_worth_nothing(void **)
{
    struct core *core = holding_core(3);
    uint64_t seq = core->record.seq;
    while (core->record.seq < seq + SENT_MAX) {
        tick(core, mono_elapsed(core_deadline(core), core->now));
        vote_at(core, 1, core->record.seq, VOTE_GRANTED);
    }
    assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
    vote_at(core, 2, seq, VOTE_GRANTED);
    assert_int_equal(lease_granted(&core->leases[0], 2).ns, 0);
    vote_at(core, 2, core->record.seq, VOTE_GRANTED);
    assert_int_not_equal(lease_granted(&core->leases[0], 2).ns, 0);
    free(core);
}

static void test_nothing_that_was_granted_before_counts_for_a_new_claim(void **)
{
    struct lease lease;
    memset(&lease, 0, sizeof lease);
    lease.granted[1] = lease.former_granted[2] = (struct mono){5}; /* in whichever set */
    lease_begin(&lease, 7);
    assert_int_equal(lease_granted(&lease, 1).ns, 0);
    assert_int_equal(lease_granted(&lease, 2).ns, 0);
}

/* The file has a shorter lease from now on. The deadlines that it gives were longer until then. */
static void test_a_holder_holds_on_with_a_shorter_lease(void **)
{
    struct core_config config = quorum_config(3);
    config.vips[0].lease_ns = 25 * LEASE_NS;
    struct core *core = serve_core(&config);
    meet(core);
    tick(core, 1000);
    vote_at(core, 1, core->record.seq, VOTE_GRANTED);
    kernel_says(core, ADDRESS_ADDED, 0);
    assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
    config.vips[0].lease_ns = LEASE_NS;
    core_reconfigure(core, &config, &(struct core_reload){});
    for (struct mono end = mono_add(core->now, 30 * LEASE_NS); mono_before(core->now, end);) {
        tick(core, mono_elapsed(core_deadline(core), core->now));
        vote_at(core, 1, core->record.seq, VOTE_GRANTED);
        assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
    }
    free(core);
}

/* It refused, and then the vote was free: it votes unasked, and is asked on. */
static void test_who_has_granted_after_all_is_asked_again(void **)
{
    struct core *core = claiming_core(5);
    refuse_for(core, 1, 9, 10000);
    vote_at(core, 1, core->record.seq, VOTE_GRANTED);
    tick(core, mono_elapsed(core->beat.next, core->now)); /* its answer to this one is lost */
    tick(core, T_NS / 8);
    assert_true(is_asked(1));
    free(core);
}

/* Nobody is asked again before the wire is silent, and the daemon sleeps until then [SPEC R66]. */
static void test_a_claimant_that_asks_the_wire_sleeps_meanwhile(void **)
{
    struct core *core = quorum_core(3);
    core->arbiters[0].ever_held = false;
    meet(core);
    unsigned timers = 0;
    for (; core->arbiters[0].probe_rounds < 3; timers++) {
        assert_true(timers < 10);
        tick(core, mono_elapsed(core_deadline(core), core->now));
    }
    free(core);
}

/* --- who sees a majority --- */

static bool sees_majority(struct core *core)
{
    tick(core, 1000);
    return (core_record(core)->flags & RECORD_SEES_MAJORITY) != 0;
}

/* Both say that they do not hear this node: it cannot ask them for a vote. */
static void say_unheard(struct core *core, uint64_t seq)
{
    for (uint8_t node = 1; node < 3; node++) {
        struct record record = quorum_record(node, seq, VIP_STANDBY);
        record.unheard_count = 1;
        record.unheard[0].node = 1000;
        hear(core, node, &record);
    }
}

static void test_who_is_not_heard_by_a_majority_does_not_claim(void **)
{
    struct core *core = quorum_core(3);
    say_unheard(core, 1);
    assert_false(sees_majority(core));
    assert_int_equal(core->arbiters[0].state, VIP_STANDBY);
    struct record record = quorum_record(1, 2, VIP_STANDBY);
    hear(core, 1, &record);
    assert_true(sees_majority(core));
    free(core);
}

/* A relay passes on records, and no votes. */
static void test_who_hears_the_majority_through_others_does_not_claim(void **)
{
    struct core *core = quorum_core(5);
    meet(core);
    for (uint8_t node = 2; node < 5; node++) {
        core->members[node].direct = (struct mono){1};
    }
    assert_false(sees_majority(core));
    core->members[2].direct = core->now;
    assert_true(sees_majority(core));
    free(core);
}

/* A path has healed: their last records are from before. Their votes come, so they hear it. */
static void test_a_holder_sees_the_majority_that_votes_for_it(void **)
{
    struct core *core = holding_core(3);
    say_unheard(core, 2);
    assert_true(sees_majority(core));
    assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
    free(core);
}

/* Node 1 has released the VIP to this node, and wants it back [SPEC R65]. */
static void test_a_claimant_gives_up_after_a_lease_of_split_votes(void **)
{
    struct core *core = claiming_core(3);
    const struct mono began = core->now;
    for (uint64_t seq = 2; core->arbiters[0].state == VIP_CLAIMING && seq < 100; seq++) {
        for (uint8_t node = 1; node < 3; node++) {
            const struct record record =
                quorum_record(node, seq, node == 1 ? VIP_CLAIMING : VIP_STANDBY);
            hear(core, node, &record);
            refuse_for(core, node, 1, LEASE_NS / NS_PER_MS);
        }
        run(core, T_NS / 2);
    }
    assert_int_equal(core->arbiters[0].reason, REASON_NO_MAJORITY);
    assert_in_range(mono_elapsed(core->now, began), LEASE_NS, LEASE_NS + T_NS);
    free(core);
}

/* The voters may have restarted, and then abstain for the claimant too [SPEC R105]. */
static void test_a_holder_without_fresh_votes_does_not_release_to_a_preferred_node(void **)
{
    struct core *core = holding_core(3);
    tick(core, mono_elapsed(core->beat.next, core->now));
    struct record claimant = quorum_record(1, 2, VIP_CLAIMING);
    claimant.vips[0].priority = UINT8_MAX;
    hear(core, 1, &claimant);
    run(core, T_NS / 4);
    assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
    vote_at(core, 2, core->record.seq, VOTE_GRANTED);
    run(core, NS_PER_MS);
    assert_int_equal(core->arbiters[0].state, VIP_RELEASING);
    free(core);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_only_who_has_not_answered_is_asked_again),
        cmocka_unit_test(test_voters_far_away_are_given_the_time_to_answer),
        cmocka_unit_test(test_a_heartbeat_that_a_majority_has_answered_is_not_sent_again),
        cmocka_unit_test(test_who_hears_of_a_release_asks_those_who_had_refused),
        cmocka_unit_test(test_a_refusal_that_a_grant_overtook_is_out_of_date),
        cmocka_unit_test(test_a_grant_for_a_record_whose_time_is_forgotten_is_worth_nothing),
        cmocka_unit_test(test_nothing_that_was_granted_before_counts_for_a_new_claim),
        cmocka_unit_test(test_a_holder_holds_on_with_a_shorter_lease),
        cmocka_unit_test(test_who_has_granted_after_all_is_asked_again),
        cmocka_unit_test(test_a_claimant_that_asks_the_wire_sleeps_meanwhile),
        cmocka_unit_test(test_who_is_not_heard_by_a_majority_does_not_claim),
        cmocka_unit_test(test_who_hears_the_majority_through_others_does_not_claim),
        cmocka_unit_test(test_a_holder_sees_the_majority_that_votes_for_it),
        cmocka_unit_test(test_a_claimant_gives_up_after_a_lease_of_split_votes),
        cmocka_unit_test(test_a_holder_without_fresh_votes_does_not_release_to_a_preferred_node),
    };
    return cmocka_run_group_tests_name("core_asking", tests, nullptr, nullptr);
}
