// SPDX-License-Identifier: MIT
/*
 * Other voters by reload, a rule at a time [SPEC R100..R104].
 */
#include "core_support.h"
#include "quorum/quorum.h"

#define LEASE_NS (400 * NS_PER_MS)
#define FORMER   1U /* hashes of configurations */
#define OWN      2U

static struct core_config config_of(uint8_t nodes, uint32_t hash)
{
    struct core_config config = default_config();
    config.node_count = nodes;
    for (uint8_t node = 0; node < nodes; node++) {
        config.nodes[node].id = 1000U + node;
    }
    config.config = hash;
    config.vips[0].mode = VIP_QUORUM;
    config.vips[0].lease_ns = LEASE_NS;
    config.vips[0].candidates = ~UINT64_C(1); /* this node votes only */
    return config;
}

static struct record record_with(uint8_t node, uint64_t seq, uint32_t hash)
{
    struct record record = record_of(node, seq, VIP_STANDBY);
    record.flags |= RECORD_SEES_MAJORITY;
    record.config = hash;
    record.vips[0].mode = VIP_QUORUM;
    record.vips[0].lease_ms = LEASE_NS / NS_PER_MS;
    return record;
}

/* It answers a question of now, with that record. */
static void answer(struct core *core, uint8_t node, uint64_t seq, uint32_t hash)
{
    struct record record = record_with(node, seq, hash);
    hear(core, node, &record);
    say(node)->reply = core->now.ns;
    deliver(core);
}

static struct core *core_with(uint8_t nodes)
{
    struct core_config config = config_of(nodes, FORMER);
    struct core *core = serve_core(&config);
    for (uint8_t node = 1; node < nodes; node++) {
        struct record record = record_with(node, 1, FORMER);
        hear(core, node, &record);
    }
    return core;
}

/* The first so many nodes from now on; whatever a voter promises ends within that. */
static void reload_with(struct core *core, uint8_t nodes, uint32_t hash, uint64_t lease_max_ns)
{
    struct core_config config = config_of(nodes, hash);
    const uint8_t former = core->config.node_count;
    config.lease_max_ns = lease_max_ns;
    core_reconfigure(core, &config,
                     &(struct core_reload){.nodes = (BIT(nodes) - 1) ^ (BIT(former) - 1)});
    tick(core, 0);
    tick(core, 10 * NS_PER_MS);
}

static void reload(struct core *core, uint8_t nodes, uint32_t hash)
{
    reload_with(core, nodes, hash, 0);
}

static enum voters_change may_have(const struct core *core, uint8_t nodes, uint32_t hash)
{
    struct core_config config = config_of(nodes, hash);
    return core_may_change_voters(core, &config);
}

static void wait_lease(struct core *core)
{
    tick(core, lease_with_drift_ns(LEASE_NS));
}

static void test_a_change_is_done_when_majorities_of_both_sets_have_had_it_for_a_lease(void **)
{
    struct core *core = core_with(3);
    assert_false(core->voters.changing);
    reload(core, 4, OWN);
    assert_true(core->voters.changing);
    assert_int_equal(electorate_needed(core), 3);
    answer(core, 3, 1, OWN); /* two of four, one of three */
    wait_lease(core);
    wait_lease(core);
    assert_true(core->voters.changing);
    answer(core, 1, 2, OWN);
    tick(core, lease_with_drift_ns(LEASE_NS) - 10 * NS_PER_MS);
    assert_true(core->voters.changing);
    tick(core, 10 * NS_PER_MS);
    assert_false(core->voters.changing);
    assert_int_equal(electorate_needed(core), 3);
    free(core);
}

static void test_the_view_names_the_former_voters_until_the_change_is_done(void **)
{
    struct vip_view view;
    struct core *core = core_with(3);
    reload(core, 4, OWN);
    core_view_vip(core, 0, core->now, &view);
    assert_int_equal(view.former_voters, 7);
    assert_int_equal(view.former_needed, 2);
    answer(core, 3, 1, OWN);
    answer(core, 1, 2, OWN);
    wait_lease(core);
    core_view_vip(core, 0, core->now, &view);
    assert_int_equal(view.former_voters, 0);
    assert_int_equal(view.former_needed, 0);
    free(core);
}

/* This node's own leases were always shorter, but another one's may not have been. */
static void test_a_change_waits_for_the_longest_promise_that_any_voter_may_have_made(void **)
{
    struct core *core = core_with(3);
    reload_with(core, 4, OWN, 10 * NS_PER_S);
    answer(core, 3, 1, OWN);
    answer(core, 1, 2, OWN);
    tick(core, lease_with_drift_ns(10 * NS_PER_S) - 10 * NS_PER_MS);
    assert_true(core->voters.changing);
    tick(core, 10 * NS_PER_MS);
    assert_false(core->voters.changing);
    free(core);
}

static void test_what_lay_under_way_is_no_word_of_the_new_set(void **)
{
    struct core *core = core_with(3);
    struct record record = record_with(1, 2, OWN);
    reload(core, 4, OWN);
    hear(core, 1, &record);
    assert_true(sends_to(1)); /* it is asked */
    assert_int_not_equal(actions.out[1].probe.id, 0);
    record = record_with(2, 2, OWN);
    hear(core, 2, &record);
    say(2)->reply = core->voters.began.ns - 1; /* to an older question */
    deliver(core);
    wait_lease(core);
    wait_lease(core);
    assert_true(core->voters.changing);
    answer(core, 1, 3, OWN);
    answer(core, 2, 3, OWN);
    answer(core, 2, 4, FORMER); /* that it has gone on, or back, changes nothing */
    wait_lease(core);
    assert_false(core->voters.changing);
    free(core);
}

static void test_next_change_waits_and_may_only_be_taken_back(void **)
{
    struct core *core = core_with(3);
    assert_int_equal(may_have(core, 4, OWN), VOTERS_ALLOWED);
    reload(core, 4, OWN);
    assert_int_equal(may_have(core, 5, 9), VOTERS_CHANGING);
    assert_int_equal(may_have(core, 4, 9), VOTERS_ALLOWED); /* the same nodes */
    assert_int_equal(may_have(core, 3, FORMER), VOTERS_ALLOWED);
    reload(core, 3, FORMER);
    assert_true(core->voters.changing);
    assert_int_equal(electorate_set_for(core, 1), core->voters.hash);
    answer(core, 1, 2, FORMER);
    answer(core, 2, 2, FORMER); /* three of four */
    wait_lease(core);
    assert_false(core->voters.changing);
    assert_int_equal(core->voters.former_count, 0);
    free(core);
}

static void test_next_change_waits_for_a_live_node_that_lags(void **)
{
    struct core *core = core_with(3);
    struct record record = record_with(2, 2, 9);
    hear(core, 2, &record);
    assert_int_equal(may_have(core, 4, OWN), VOTERS_DIFFER);
    assert_int_equal(may_have(core, 4, 9), VOTERS_ALLOWED); /* that is what it has already */
    free(core);
}

/* What a voter says to a claim of that node. */
static struct vote vote_for(struct core *core, uint8_t node, uint64_t seq)
{
    struct record record = record_with(node, seq, OWN);
    record.vips[0].state = VIP_CLAIMING;
    hear(core, node, &record);
    say(node)->probe.id = 7;
    deliver(core);
    assert_int_equal(actions.out[node].grant.vote_count, 1);
    return actions.out[node].grant.votes[0];
}

static void test_a_vote_says_for_which_set_it_counts(void **)
{
    struct core *core = core_with(3);
    uint32_t former = core->voters.hash;
    reload(core, 4, OWN);
    uint32_t own = core->voters.hash;
    assert_int_not_equal(own, former);
    answer(core, 1, 2, OWN);
    answer(core, 3, 1, OWN);
    assert_int_equal(electorate_set_for(core, 1),
                     former); /* it has not been settled on the new one */
    (void)vote_for(core, 1, 3);
    assert_int_equal(actions.out[1].grant.voters, former);
    assert_int_equal(electorate_set_for(core, 2), former);
    wait_lease(core);
    assert_int_equal(electorate_set_for(core, 1), own);
    assert_int_equal(electorate_set_for(core, 2), former); /* who still has the former file */
    free(core);
}

static void grant(const struct core *core, struct lease *lease, uint8_t voter, uint32_t voters)
{
    struct ballot ballot = {.voter = voter, .voters = voters, .sent = {7}};
    electorate_grant(core, lease, &ballot);
}

static void test_majorities_of_both_sets_are_needed_while_it_changes(void **)
{
    struct core *core = core_with(4);
    uint32_t former = core->voters.hash;
    reload(core, 5, OWN);
    uint32_t own = core->voters.hash;
    struct lease lease;
    memset(&lease, 0, sizeof lease);
    grant(core, &lease, 4, own);
    grant(core, &lease, 3, former);
    grant(core, &lease, 2, former);
    assert_int_equal(electorate_sent(core, &lease).ns, 0); /* three of five, but two of four */
    grant(core, &lease, 1, former);
    assert_int_equal(electorate_sent(core, &lease).ns, 7);
    assert_false(electorate_is_known(core, own + 1));
    core->voters.changing = false;
    memset(&lease, 0, sizeof lease);
    grant(core, &lease, 4, own);
    grant(core, &lease, 3, own);
    grant(core, &lease, 2, former);
    assert_int_equal(electorate_sent(core, &lease).ns, 0); /* two of five by its own set */
    grant(core, &lease, 2, own);
    assert_int_equal(electorate_sent(core, &lease).ns, 7);
    free(core);
}

static void test_what_was_promised_stays_promised(void **)
{
    struct core *core = core_with(3);
    struct claim claim = {.node = 1002, .incarnation = 502, .seq = 5, .lease_ns = LEASE_NS};
    assert_true(lease_promise(&core->leases[0].promise, &claim, core->vote_now));
    reload(core, 4, OWN);
    claim.node = 1001;
    assert_false(lease_promise(&core->leases[0].promise, &claim, core->vote_now));
    free(core);
}

/* It may be cut off, and hold the VIP for as long as it was promised. */
static void test_what_was_promised_to_a_node_that_goes_stays_promised(void **)
{
    struct core *core = core_with(4);
    assert_int_equal(vote_for(core, 3, 5).answer, VOTE_GRANTED);
    reload(core, 3, OWN);
    struct vote vote = vote_for(core, 1, 5);
    assert_int_equal(vote.answer, VOTE_PROMISED);
    assert_int_equal(vote.holder, 1003);
    tick(core, vote.rest_ms * NS_PER_MS);
    assert_int_equal(vote_for(core, 1, 6).answer, VOTE_GRANTED);
    free(core);
}

/* It went and came back, to another slot, and is the same claimant. */
static void test_a_promise_is_renewed_by_a_node_that_came_back(void **)
{
    struct core *core = core_with(4);
    assert_int_equal(vote_for(core, 3, 5).answer, VOTE_GRANTED);
    reload(core, 3, OWN);
    struct core_config config = config_of(5, FORMER);
    config.nodes[3].id = ID_NONE;
    config.nodes[4].id = 1003;
    core_reconfigure(core, &config, &(struct core_reload){.nodes = BIT(4)});
    assert_int_equal(core->leases[0].promise.holder, 1003);
    struct claim claim = {.node = 1003, .incarnation = 503, .seq = 6, .lease_ns = LEASE_NS};
    assert_true(lease_promise(&core->leases[0].promise, &claim, core->vote_now));
    claim.node = 1002;
    assert_false(lease_promise(&core->leases[0].promise, &claim, core->vote_now));
    free(core);
}

/* Its grants of before count as those of the former set. */
static void test_a_holder_holds_on_through_the_change(void **)
{
    struct core *core = core_with(3);
    struct lease *lease = &core->leases[0];
    grant(core, lease, 0, core->voters.hash);
    grant(core, lease, 1, core->voters.hash);
    grant(core, lease, 2, core->voters.hash);
    reload(core, 4, OWN);
    assert_int_equal(electorate_sent(core, &core->leases[0]).ns, 7);
    reload(core, 3, FORMER);
    assert_int_equal(electorate_sent(core, &core->leases[0]).ns, 7);
    free(core);
}

/* Four nodes; one file leaves node 3 out, and another one, at the same time, node 0. */
static void test_two_files_that_leave_out_another_node_each_make_no_two_majorities(void **)
{
    struct core *core = core_with(4);
    struct lease *lease = &core->leases[0];
    grant(core, lease, 0, core->voters.hash);
    grant(core, lease, 1, core->voters.hash);
    reload(core, 3, OWN);
    lease = &core->leases[0];
    /* Two of three; but 2 and 3 are two of the three of the other file. */
    assert_int_equal(electorate_sent(core, lease).ns, 0);
    grant(core, lease, 2, core->voters.former_hash);
    assert_int_equal(electorate_sent(core, lease).ns, 7);
    free(core);
}

static void test_who_left_is_missed_by_the_majority_that_has_to_adopt_a_change(void **)
{
    struct core *core = core_with(4);
    reload(core, 3, OWN);
    assert_int_equal(electorate_needed(core), 3);
    answer(core, 1, 2, OWN); /* two of three, but two of four */
    wait_lease(core);
    wait_lease(core);
    assert_true(core->voters.changing);
    answer(core, 2, 2, OWN);
    wait_lease(core);
    assert_false(core->voters.changing);
    free(core);
}

/* It would lose the VIP while the file is on its way to them. */
static void test_who_is_settled_may_count_those_that_lag_with_both_sets(void **)
{
    struct core *core = core_with(3);
    uint32_t former = core->voters.hash;
    reload(core, 4, OWN);
    core->voters.changing = false;
    struct lease lease;
    memset(&lease, 0, sizeof lease);
    grant(core, &lease, 0, core->voters.hash);
    grant(core, &lease, 1, former);
    assert_int_equal(electorate_sent(core, &lease).ns, 0); /* two of three, but two of four */
    grant(core, &lease, 2, former);
    assert_int_equal(electorate_sent(core, &lease).ns, 7);
    free(core);
}

static void grant_now(struct core *core, uint8_t voter, uint32_t voters)
{
    const struct ballot ballot = {.voter = voter, .voters = voters, .sent = core->claim_now};
    electorate_grant(core, &core->leases[0], &ballot);
}

static void test_next_change_waits_while_votes_for_the_former_set_are_needed(void **)
{
    struct core *core = core_with(3);
    reload(core, 4, OWN);
    answer(core, 1, 2, OWN);
    answer(core, 2, 2, OWN);
    wait_lease(core);
    grant_now(core, 1, core->voters.former_hash);
    assert_int_equal(may_have(core, 5, 9), VOTERS_LAG);
    assert_int_equal(may_have(core, 3, FORMER), VOTERS_ALLOWED);
    wait_lease(core); /* it has fallen silent */
    assert_int_equal(may_have(core, 5, 9), VOTERS_ALLOWED);
    grant_now(core, 1, core->voters.former_hash);
    grant_now(core, 0, core->voters.hash);
    grant_now(core, 2, core->voters.hash);
    assert_int_equal(may_have(core, 5, 9), VOTERS_LAG);
    grant_now(core, 3, core->voters.hash); /* three of four, and of five */
    assert_int_equal(may_have(core, 5, 9), VOTERS_ALLOWED);
    free(core);
}

static void test_next_change_waits_for_a_settled_majority_of_the_next_set_too(void **)
{
    struct core *core = core_with(2);
    reload(core, 3, OWN);
    answer(core, 1, 2, OWN);
    wait_lease(core);
    grant_now(core, 0, core->voters.hash);
    grant_now(core, 2, core->voters.hash);
    grant_now(core, 1, core->voters.former_hash);
    assert_int_equal(may_have(core, 4, 9), VOTERS_LAG); /* two of three, but two of four */
    grant_now(core, 1, core->voters.hash);
    assert_int_equal(may_have(core, 4, 9), VOTERS_ALLOWED);
    free(core);
}

static void test_each_change_is_adopted_anew(void **)
{
    struct core *core = core_with(3);
    reload(core, 4, OWN);
    answer(core, 1, 2, OWN);
    answer(core, 3, 1, OWN);
    wait_lease(core);
    assert_false(core->voters.changing);
    reload(core, 5, 3);
    wait_lease(core);
    wait_lease(core);
    assert_true(core->voters.changing);
    free(core);
}

/* Three sets that follow each other: the first one may be a neighbour of what the last is none of.
 */
static void test_what_was_granted_for_the_set_before_the_former_one_does_not_count(void **)
{
    struct core *core = core_with(3);
    uint32_t first = core->voters.hash;
    reload(core, 4, OWN);
    core->voters.changing = false;
    struct lease *lease = &core->leases[0];
    grant(core, lease, 0, core->voters.hash);
    grant(core, lease, 1, core->voters.hash);
    grant(core, lease, 2, first); /* it lags */
    assert_int_equal(electorate_sent(core, lease).ns, 7);
    reload(core, 5, 3);
    lease = &core->leases[0];
    assert_int_equal(electorate_sent(core, lease).ns, 0);
    grant(core, lease, 2, core->voters.former_hash);
    assert_int_equal(electorate_sent(core, lease).ns, 7);
    free(core);
}

/* The record with it may have been signed that long before. */
static void test_an_answer_just_after_the_change_may_tell_of_before(void **)
{
    struct core *core = core_with(3);
    uint64_t changed_ns = core->now.ns;
    reload(core, 4, OWN);
    for (uint8_t node = 1; node < 4; node++) {
        struct record record = record_with(node, 2, OWN);
        hear(core, node, &record);
        say(node)->reply = changed_ns + T_NS / 32 - 1;
        deliver(core);
    }
    wait_lease(core);
    wait_lease(core);
    assert_true(core->voters.changing);
    free(core);
}

static void test_a_change_waits_by_the_slower_clock(void **)
{
    struct core *core = core_with(3);
    reload(core, 4, OWN);
    answer(core, 1, 2, OWN);
    answer(core, 3, 1, OWN);
    struct event event = {.type = EVENT_TIMER,
                          .now = mono_add(core->now, lease_with_drift_ns(LEASE_NS)),
                          .raw = mono_add(core->raw, LEASE_NS)};
    core_step(core, &event, &actions);
    assert_true(core->voters.changing);
    wait_lease(core);
    assert_false(core->voters.changing);
    free(core);
}

/* Two clocks may be 1 % wrong each: who promised for a lease may go on for longer than that. */
static void test_a_lease_of_another_clock_lasts_longer_than_its_own(void **)
{
    assert_in_range(lease_with_drift_ns(10 * NS_PER_S), 10202 * NS_PER_MS, 10203 * NS_PER_MS);
}

static void test_without_a_vip_in_mode_quorum_nodes_come_together(void **)
{
    struct core_config config = default_config();
    struct core_config two = config;
    two.node_count = 2;
    struct core *core = serve_core(&two);
    core_reconfigure(core, &config,
                     &(struct core_reload){.nodes = (BIT(NODES) - 1) & ~UINT64_C(3)});
    assert_false(core->voters.changing);
    free(core);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(
            test_a_change_is_done_when_majorities_of_both_sets_have_had_it_for_a_lease),
        cmocka_unit_test(test_the_view_names_the_former_voters_until_the_change_is_done),
        cmocka_unit_test(test_a_change_waits_for_the_longest_promise_that_any_voter_may_have_made),
        cmocka_unit_test(test_what_lay_under_way_is_no_word_of_the_new_set),
        cmocka_unit_test(test_next_change_waits_and_may_only_be_taken_back),
        cmocka_unit_test(test_next_change_waits_for_a_live_node_that_lags),
        cmocka_unit_test(test_a_vote_says_for_which_set_it_counts),
        cmocka_unit_test(test_majorities_of_both_sets_are_needed_while_it_changes),
        cmocka_unit_test(test_what_was_promised_stays_promised),
        cmocka_unit_test(test_what_was_promised_to_a_node_that_goes_stays_promised),
        cmocka_unit_test(test_a_promise_is_renewed_by_a_node_that_came_back),
        cmocka_unit_test(test_a_holder_holds_on_through_the_change),
        cmocka_unit_test(test_two_files_that_leave_out_another_node_each_make_no_two_majorities),
        cmocka_unit_test(test_who_left_is_missed_by_the_majority_that_has_to_adopt_a_change),
        cmocka_unit_test(test_who_is_settled_may_count_those_that_lag_with_both_sets),
        cmocka_unit_test(test_next_change_waits_while_votes_for_the_former_set_are_needed),
        cmocka_unit_test(test_next_change_waits_for_a_settled_majority_of_the_next_set_too),
        cmocka_unit_test(test_each_change_is_adopted_anew),
        cmocka_unit_test(test_what_was_granted_for_the_set_before_the_former_one_does_not_count),
        cmocka_unit_test(test_an_answer_just_after_the_change_may_tell_of_before),
        cmocka_unit_test(test_a_change_waits_by_the_slower_clock),
        cmocka_unit_test(test_a_lease_of_another_clock_lasts_longer_than_its_own),
        cmocka_unit_test(test_without_a_vip_in_mode_quorum_nodes_come_together),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
