// SPDX-License-Identifier: MIT
/*
 * Mode quorum: how long a voter is bound, by whichever clock, whatever the node does to which it
 * has promised its vote [SPEC R90..R94, R99].
 */
#include "core_quorum.h"

/* NTP slews CLOCK_BOOTTIME ahead of the other clock. */
static void pass(struct core *core, uint64_t boot_ns, uint64_t raw_ns)
{
    struct event event = {.type = EVENT_FRAME,
                          .now = mono_add(core->now, boot_ns),
                          .raw = mono_add(core->raw, raw_ns)};
    core_step(core, &event, &actions);
}

static void test_a_renewal_with_a_shorter_lease_shortens_no_promise(void **)
{
    struct core *core = voting_core();
    meet(core);
    struct record holder = quorum_record(1, 2, VIP_HOLDING);
    struct record next = quorum_record(2, 2, VIP_CLAIMING);
    assert_answer(asked(core, &holder), VOTE_GRANTED);
    holder.seq = 3; /* the answer may be lost: what it counts on is the longer one */
    holder.vips[0].lease_ms = 100;
    assert_answer(asked(core, &holder), VOTE_GRANTED);
    const struct vote *vote = asked(core, &next);
    assert_answer(vote, VOTE_PROMISED);
    assert_in_range(vote->rest_ms, 399, 400);
    free(core);
}

static void test_a_promise_ends_by_the_slower_clock(void **)
{
    struct core *core = voting_core();
    meet(core);
    struct record holder = quorum_record(2, 2, VIP_HOLDING);
    struct record next = quorum_record(1, 2, VIP_CLAIMING);
    assert_answer(asked(core, &holder), VOTE_GRANTED);
    pass(core, LEASE_NS, LEASE_NS / 10 * 9);
    assert_answer(asked(core, &next), VOTE_PROMISED);
    /* It is made by that clock, too, which is behind by now. */
    pass(core, LEASE_NS / 10, LEASE_NS / 10);
    next.seq = 3;
    assert_answer(asked(core, &next), VOTE_GRANTED);
    holder.seq = 3;
    assert_in_range(asked(core, &holder)->rest_ms, 399, 400);
    free(core);
}

static void test_an_abstention_ends_by_the_slower_clock(void **)
{
    struct core_config config = quorum_config(5);
    config.vips[0].candidates = ~UINT64_C(1);
    config.abstain_ns = NS_PER_S;
    struct core *core = serve_core(&config);
    meet(core);
    pass(core, NS_PER_S, NS_PER_S / 10 * 9);
    struct record record = quorum_record(1, 2, VIP_CLAIMING);
    assert_answer(asked(core, &record), VOTE_ABSTAINED);
    pass(core, NS_PER_S / 10, NS_PER_S / 10);
    record.seq = 3;
    assert_answer(asked(core, &record), VOTE_GRANTED);
    free(core);
}

/* What it promised before it restarted binds it as a claimant, too. */
static void test_who_abstains_does_not_vote_for_itself(void **)
{
    struct core_config config = quorum_config(3);
    config.abstain_ns = T_NS;
    struct core *core = serve_core(&config);
    meet(core);
    tick(core, 1000);
    assert_int_equal(core->arbiters[0].state, VIP_CLAIMING);
    vote_at(core, 1, core->record.seq, VOTE_GRANTED);
    assert_int_equal(count(ACTION_ADDRESS_ADD), 0);
    tick(core, T_NS);
    vote_at(core, 1, core->record.seq, VOTE_GRANTED);
    assert_true(core->arbiters[0].adding);
    free(core);
}

/* Its kernel may refuse the removal for as long as it likes. */
static void test_who_is_releasing_keeps_the_vote(void **)
{
    struct core *core = voting_core();
    meet(core);
    struct record holder = quorum_record(1, 2, VIP_HOLDING);
    struct record next = quorum_record(2, 2, VIP_CLAIMING);
    assert_answer(asked(core, &holder), VOTE_GRANTED);
    holder = quorum_record(1, 3, VIP_RELEASING);
    step(core, LEASE_NS - T_NS, (struct event){.type = EVENT_FRAME});
    assert_answer(asked(core, &holder), VOTE_GRANTED);
    step(core, LEASE_NS - T_NS, (struct event){.type = EVENT_FRAME});
    assert_answer(asked(core, &next), VOTE_PROMISED);
    free(core);
}

/* Its daemon was killed; the address may be in its kernel until the lease is over. */
static void test_another_incarnation_frees_no_vote(void **)
{
    struct core *core = voting_core();
    meet(core);
    struct record holder = quorum_record(1, 2, VIP_HOLDING);
    struct record next = quorum_record(2, 2, VIP_CLAIMING);
    assert_answer(asked(core, &holder), VOTE_GRANTED);
    struct message_in *message = say(1);
    message->incarnation = 4711;
    message->record_count = 1;
    message->records[0].record = quorum_record(1, 1, VIP_STANDBY);
    message->records[0].record.incarnation = 4711;
    deliver(core);
    assert_int_equal(actions.out[1].challenge_count, 1);
    message = say(1);
    message->incarnation = 4711;
    message->response_count = 1;
    message->responses[0] = (struct response){.node = 1001,
                                              .incarnation = 4711,
                                              .seq = 1,
                                              .challenger = 1000,
                                              .challenge = core->members[1].challenge};
    deliver(core);
    assert_int_equal(core->members[1].incarnation, 4711);
    assert_answer(asked(core, &next), VOTE_PROMISED);
    free(core);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_renewal_with_a_shorter_lease_shortens_no_promise),
        cmocka_unit_test(test_a_promise_ends_by_the_slower_clock),
        cmocka_unit_test(test_an_abstention_ends_by_the_slower_clock),
        cmocka_unit_test(test_who_abstains_does_not_vote_for_itself),
        cmocka_unit_test(test_who_is_releasing_keeps_the_vote),
        cmocka_unit_test(test_another_incarnation_frees_no_vote),
    };
    return cmocka_run_group_tests_name("core_promise", tests, nullptr, nullptr);
}
