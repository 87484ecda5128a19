// SPDX-License-Identifier: MIT
/*
 * Tests that the judge excuses nothing without a cause, and only for a limited time. The cluster is
 * correct, so the tests hide from the judge that A has removed its address, or hide a fault.
 */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "judge_private.h"

#define MS(count) ((count) * NS_PER_MS)
/* With a slow beat of 1 s and a lifetime of 170 ms, C is 1.68 s [SPEC S3]. */
#define T_NS MS(100)

enum {
    A,
    B,
    C,
    NODES
};

static struct journal journal;
static struct judge judge;
static struct cluster *cluster;
static bool hides;

static void watch(void *arg, const struct cluster_news *news)
{
    if (!hides || news->node != A || news->type != NEWS_REMOVED) {
        judge_watch(arg, news);
    }
}

static void run(uint64_t span_ms)
{
    cluster_run(cluster, MS(span_ms));
}

static void start(uint8_t node)
{
    cluster_start(cluster, node);
    judge_starts(&judge, node);
}

/* Starts three nodes, and waits until A has long been the holder. */
static void begin(enum vip_mode mode)
{
    const struct cluster_config config = {.node_count = NODES,
                                          .vip_count = 1,
                                          .interval_ns = T_NS,
                                          .preempt = true,
                                          .fail_open = true,
                                          .mode = mode,
                                          .priority = {200, 150, 100},
                                          .seed = 1,
                                          .watch = watch,
                                          .arg = &judge};
    memset(&journal, 0, sizeof journal);
    hides = false;
    judge_init(&judge, &journal, &config);
    judge.cluster = cluster = cluster_new(&config);
    judge_conditions_are(&judge);
    for (uint8_t node = 0; node < config.node_count; node++) {
        start(node);
    }
    run(30000);
    assert_int_equal(judge.vips[0].holders, BIT(A));
    hides = true;
}

static int end(void **)
{
    cluster_free(cluster);
    return 0;
}

static void cut(uint8_t a, uint8_t b, bool is_cut)
{
    cluster_cut(cluster, a, b, is_cut);
    cluster_cut(cluster, b, a, is_cut);
    judge_paths(&judge);
}

static void isolate(uint8_t node)
{
    cut(node, (uint8_t)((node + 1) % NODES), true);
    cut(node, (uint8_t)((node + 2) % NODES), true);
}

static void kill_a(void)
{
    judge_fault(&judge);
    cluster_kill_both(cluster, A);
    judge_fault(&judge);
}

static void assert_tolerates(uint64_t span_ms)
{
    run(span_ms);
    assert_int_equal(judge.broken, RULE_NONE);
    assert_int_equal(judge.vips[0].holders & (BIT(A) | BIT(B)), BIT(A) | BIT(B));
}

/* The limit ends a little after `span_ms`: the judge allows for drift, and needs an event. */
static void assert_limit(uint64_t span_ms, enum rule rule)
{
    assert_tolerates(span_ms);
    run(span_ms / 40 + 100);
    assert_int_equal(judge.broken, rule);
}

static void assert_counted(enum dual_excuse excuse, uint64_t least_ms, uint64_t most_ms)
{
    assert_in_range(journal.tallies[excuse].total_ns, MS(least_ms), MS(most_ms));
}

static void every_excuse_needs_a_cause_and_ends(void **)
{
    begin(VIP_AVAILABLE);
    run(10000);
    uint64_t now_ns = now_of(&judge);
    for (enum dual_excuse excuse = 0; excuse < DUAL_NONE; excuse++) {
        uint64_t old_ns = now_ns - MS(excuse == DUAL_SOLE_LEFT || excuse == DUAL_HIDDEN ? 32000U
                                      : excuse == DUAL_UNDISCOVERED                     ? 8600U
                                                                                        : 3100U);
        assert_true(judge_excuses_dual(&judge, excuse, now_ns, now_ns));
        assert_false(judge_excuses_dual(&judge, excuse, 0, now_ns));
        assert_false(judge_excuses_dual(&judge, excuse, old_ns, now_ns));
    }
}

static void every_other_excuse_needs_a_cause_ends_and_is_counted(void **)
{
    begin(VIP_AVAILABLE);
    run(300000);
    memset(&journal, 0, sizeof journal);
    for (enum excuse excuse = 0; excuse < EXCUSE_NONE; excuse++) {
        const struct tally *tally = &journal.tallies[DUAL_NONE + (unsigned)excuse];
        const uint64_t limit_ns = judge_limit_ns(&judge, excuse);
        assert_in_range(limit_ns, 0, MS(excuse == EXCUSE_REFUSED ? 307000U : 82000U));
        assert_false(judge_excuses(&judge, excuse, 0));
        assert_false(judge_excuses(&judge, excuse, now_of(&judge) - limit_ns - 1));
        assert_int_equal(tally->episodes, 0);
        assert_true(judge_excuses(&judge, excuse, now_of(&judge) - limit_ns));
        assert_int_equal(tally->episodes, 1);
        assert_int_equal(judge_extra_ns(&judge, excuse, NEVER, 0), limit_ns);
        assert_int_equal(tally->total_ns, limit_ns);
    }
}

static void a_reported_fault_earns_a_back_off_only_with_a_cause(void **)
{
    const struct change fault = {
        .type = CHANGE_VIP, .to = VIP_FAULT, .reason = REASON_KERNEL_REFUSED};
    const struct cluster_news news = {.type = NEWS_CHANGE, .node = B, .change = &fault};
    begin(VIP_AVAILABLE);
    judge_watch(&judge, &news);
    assert_false(judge_covers(&judge, EXCUSE_BACK_OFF, judge.backoff_until_ns));
    cluster_refuse(cluster, B, EPERM);
    judge_watch(&judge, &news);
    assert_true(judge_covers(&judge, EXCUSE_BACK_OFF, judge.backoff_until_ns));
}

static void an_isolation_ends_soon_after_the_port_forwards(void **)
{
    begin(VIP_AVAILABLE);
    cluster_block_port(cluster, B, CLUSTER_ALL_VIPS, true);
    isolate(B);
    assert_tolerates(20000);
    assert_false(judge_covers(&judge, EXCUSE_ISOLATED, judge.vips[0].isolated_ns[A]));
    cluster_block_port(cluster, B, CLUSTER_ALL_VIPS, false);
    judge_paths(&judge);
    run(4000);
    assert_true(judge_covers(&judge, EXCUSE_ISOLATED, judge.vips[0].isolated_ns[B]));
    run(500);
    assert_false(judge_covers(&judge, EXCUSE_ISOLATED, judge.vips[0].isolated_ns[B]));
}

static void a_killed_holder_keeps_its_address_for_the_kernel_lease(void **)
{
    begin(VIP_AVAILABLE);
    kill_a();
    assert_limit(3000, RULE_LEFTOVER);
    assert_counted(DUAL_BOTH_STAND, 2700, 3000);
}

static void so_it_does_in_mode_quorum(void **)
{
    begin(VIP_QUORUM);
    kill_a();
    assert_limit(3000, RULE_LEFTOVER);
}

static void a_killed_sole_holder_keeps_its_address_for_30_s(void **)
{
    begin(VIP_AVAILABLE);
    isolate(A);
    run(5000);
    kill_a();
    assert_limit(31000, RULE_LEFTOVER);
    assert_counted(DUAL_SOLE_LEFT, 31000, 31700);
}

static void a_suspension_is_no_excuse_once_it_has_ended(void **)
{
    begin(VIP_QUORUM);
    cluster_suspend(cluster, A, MS(8000));
    judge_stalls(&judge, A, now_of(&judge) + MS(8000), true);
    assert_tolerates(7999);
    run(2);
    assert_int_equal(judge.broken, RULE_TWO);
}

static void only_an_earlier_cut_excuses_the_wait_for_an_isolated_holder(void **state)
{
    for (unsigned is_earlier = 0; is_earlier <= 1; is_earlier++) {
        begin(VIP_QUORUM);
        hides = false;
        cut(A, B, is_earlier);
        run(30000);
        isolate(A);
        for (unsigned ms = 0; ms < 1000 && judge.vips[0].holders != 0; ms++) {
            run(1);
        }
        assert_int_equal(judge.vips[0].holders, 0);
        assert_int_equal(judge_unproven_ns(&judge, 0) != 0, is_earlier);
        run(10000);
        assert_int_equal(judge.vips[0].holders, BIT(B));
        assert_int_equal(judge.broken, RULE_NONE);
        end(state);
    }
}

static void a_partition_counts_only_between_the_holders(void **)
{
    begin(VIP_AVAILABLE);
    isolate(C);
    isolate(B);
    assert_tolerates(60000);
    cluster_condition(cluster, A, true, true); /* so that A yields */
    cut(A, B, false);
    assert_limit(1680, RULE_MEET);
    assert_counted(DUAL_PARTITION, 60000, 62000);
    assert_in_range(journal.tallies[DUAL_PARTITION].longest_ns, MS(1600), MS(1750));
}

static void configure(uint8_t node, uint8_t other)
{
    struct cluster_file file = *cluster_file(cluster, node);
    file.nodes[0] = node;
    file.nodes[1] = other;
    file.node_count = 2;
    cluster_write_file(cluster, node, &file);
    assert_true(cluster_reload(cluster, node));
}

static void a_configuration_counts_only_between_the_holders(void **)
{
    begin(VIP_AVAILABLE);
    isolate(C);
    isolate(B);
    run(5000);
    configure(A, C);
    configure(B, C);
    cut(A, B, false);
    assert_tolerates(60000);
    cluster_condition(cluster, A, true, true);
    configure(A, B);
    configure(B, A);
    assert_limit(1680, RULE_MEET);
    assert_true(journal.tallies[DUAL_UNNAMED].total_ns > MS(60000));
}

static void stop_node(uint8_t node)
{
    judge_stops(&judge, node);
    cluster_stop(cluster, node);
    judge_fault(&judge);
    run(5000);
}

/* A cannot settle without B, which starts with the new voters and a lease that is too short. */
static void a_shorter_lease_excuses_a_change_of_voters_that_cannot_end(void **)
{
    begin(VIP_QUORUM);
    hides = false;
    stop_node(C);
    stop_node(B);
    configure(A, B);
    struct cluster_file file = *cluster_file(cluster, A);
    file.lease_ns = 3 * T_NS;
    cluster_write_file(cluster, B, &file);
    start(B);
    run(60000);
    assert_int_equal(judge.vips[0].holders, 0);
    assert_int_equal(judge.broken, RULE_NONE);
    assert_true(journal.tallies[DUAL_NONE + (unsigned)EXCUSE_LEASE_DIFFERS].total_ns > MS(50000));

    stop_node(B);
    cluster_write_file(cluster, B, cluster_file(cluster, A));
    start(B);
    run(15000);
    assert_int_equal(judge.vips[0].holders, BIT(A));
    assert_int_equal(judge.broken, RULE_NONE);
}

/* Leaves A and B settled on a set without C, and C stopped. */
static void begin_without_c(void)
{
    begin(VIP_QUORUM);
    hides = false;
    configure(A, B);
    configure(B, A);
    stop_node(C);
    run(15000);
}

static void add_c_on(uint8_t node)
{
    cluster_write_file(cluster, node, cluster_file(cluster, C));
    assert_true(cluster_reload(cluster, node));
}

static void a_changing_node_needs_contact_with_its_former_voters(void **)
{
    begin_without_c();
    start(C);
    add_c_on(A);
    run(1000);
    assert_true(judge_hears_majority(&judge, A, 0));
    cut(A, B, true);
    assert_false(judge_hears_majority(&judge, A, 0));
}

static void only_a_started_node_waits_for_its_peers_to_settle(void **)
{
    begin_without_c();
    add_c_on(A);
    add_c_on(B);
    run(100);                                        /* less than the lease that they wait out */
    assert_true(judge_hears_majority(&judge, A, 0)); /* it is back at its first set */
    start(C);
    assert_false(judge_hears_majority(&judge, C, 0));
    run(11000);
    assert_true(judge_hears_majority(&judge, C, 0));
}

static void that_wait_ends_even_if_the_peers_still_report_a_change(void **)
{
    begin_without_c();
    add_c_on(A);
    add_c_on(B);
    start(C);
    assert_false(judge_hears_majority(&judge, C, 0));
    judge.direct = true;
    judge.fault_ns = judge.indirect_ns = judge.good_since_ns = now_of(&judge) - MS(21000);
    assert_true(judge_hears_majority(&judge, C, 0));
}

static void a_node_that_waited_for_votes_gets_the_time_for_a_claim(void **)
{
    begin_without_c();
    add_c_on(A);
    add_c_on(B);
    cluster_refuse(cluster, A, EPERM);
    cluster_refuse(cluster, B, EPERM);
    cluster_delete_address(cluster, A, 0);
    start(C);
    run(200);
    const uint64_t disturbed_ns = judge.vips[0].disturbed_ns;
    assert_false(judge_hears_majority(&judge, C, 0));
    run(1000); /* simulated voters wait out only the configured lease */
    assert_true(judge_hears_majority(&judge, C, 0));
    assert_true(judge.vips[0].disturbed_ns > disturbed_ns);
    assert_int_equal(judge.broken, RULE_NONE);
}

static void a_cut_excuses_a_late_move_only_for_one_link_test(void **)
{
    begin(VIP_AVAILABLE);
    judge.tests_links = true;
    cut(A, B, true);
    run(30000);
    judge.vips[0].cause_ns = now_of(&judge);
    cluster_run(cluster, judge_convergence_ns(&judge) + MS(1));
    judge_stillness(&judge, A, 0);
    assert_int_equal(judge.broken, RULE_NONE);
    cluster_run(cluster, judge_cut_off_ns(&judge));
    judge_stillness(&judge, A, 0);
    assert_int_equal(judge.broken, RULE_STILL);
}

static void a_duplicate_that_never_voted_is_no_excuse(void **)
{
    begin(VIP_QUORUM);
    uint8_t copy = cluster_copy(cluster, C);
    judge_copied(&judge, C, copy);
    cluster_crash(cluster, copy);
    judge_copy_ended(&judge, C);
    isolate(A);
    run(390); /* within the lease for which a duplicate's votes would last */
    assert_int_equal(judge.broken, RULE_TWO);
}

static void assert_fallback_is_checked(enum vip_mode mode)
{
    begin(mode);
    run(20000);
    assert_int_equal(judge.broken, RULE_NONE);
    /* Some event may run the arbiters first, and so hide a change. */
    for (unsigned i = 0; i < 20 && judge.broken == RULE_NONE; i++) {
        cluster_change_priority_unnoticed(cluster, A);
        run(4200);
    }
    assert_int_equal(judge.broken, RULE_FALLBACK);
}

static void a_decision_without_an_event_is_a_violation(void **)
{
    assert_fallback_is_checked(VIP_AVAILABLE);
}

static void a_decision_without_an_event_is_a_violation_in_mode_quorum(void **)
{
    assert_fallback_is_checked(VIP_QUORUM);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(every_excuse_needs_a_cause_and_ends, end),
        cmocka_unit_test_teardown(every_other_excuse_needs_a_cause_ends_and_is_counted, end),
        cmocka_unit_test_teardown(a_reported_fault_earns_a_back_off_only_with_a_cause, end),
        cmocka_unit_test_teardown(an_isolation_ends_soon_after_the_port_forwards, end),
        cmocka_unit_test_teardown(a_killed_holder_keeps_its_address_for_the_kernel_lease, end),
        cmocka_unit_test_teardown(so_it_does_in_mode_quorum, end),
        cmocka_unit_test_teardown(a_killed_sole_holder_keeps_its_address_for_30_s, end),
        cmocka_unit_test_teardown(a_suspension_is_no_excuse_once_it_has_ended, end),
        cmocka_unit_test(only_an_earlier_cut_excuses_the_wait_for_an_isolated_holder),
        cmocka_unit_test_teardown(a_partition_counts_only_between_the_holders, end),
        cmocka_unit_test_teardown(a_configuration_counts_only_between_the_holders, end),
        cmocka_unit_test_teardown(a_shorter_lease_excuses_a_change_of_voters_that_cannot_end, end),
        cmocka_unit_test_teardown(a_changing_node_needs_contact_with_its_former_voters, end),
        cmocka_unit_test_teardown(only_a_started_node_waits_for_its_peers_to_settle, end),
        cmocka_unit_test_teardown(that_wait_ends_even_if_the_peers_still_report_a_change, end),
        cmocka_unit_test_teardown(a_node_that_waited_for_votes_gets_the_time_for_a_claim, end),
        cmocka_unit_test_teardown(a_cut_excuses_a_late_move_only_for_one_link_test, end),
        cmocka_unit_test_teardown(a_duplicate_that_never_voted_is_no_excuse, end),
        cmocka_unit_test_teardown(a_decision_without_an_event_is_a_violation, end),
        cmocka_unit_test_teardown(a_decision_without_an_event_is_a_violation_in_mode_quorum, end),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
