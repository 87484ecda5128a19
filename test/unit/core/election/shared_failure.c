// SPDX-License-Identifier: MIT
/*
 * Switchovers that would gain nothing, in whole clusters: a check that fails on every node, and
 * leases that differ while a configuration is rolled out [SPEC R79, R92, R93, R98].
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "cluster_files.h"
#include "cluster_private.h"

#define MS(n)    ((uint64_t)(n) * NS_PER_MS)
#define LEASE_NS MS(1200)
/* For a planned move: the election settles for T/20, and a few round trips pass. */
#define MOVE_NS MS(13)

enum {
    A,
    B,
    C,
    NODES
};

static struct cluster *start(struct cluster_config config)
{
    config.node_count = NODES;
    config.vip_count = 1;
    config.interval_ns = MS(200);
    config.preempt = config.fail_open = config.hosts_remember = true;
    config.priority[A] = 200;
    config.priority[B] = 150;
    config.priority[C] = 100;
    struct cluster *cluster = cluster_new(&config);
    for (uint8_t node = 0; node < NODES; node++) {
        cluster_start(cluster, node);
        for (unsigned i = 0; i < 2 && config.configure != nullptr; i++) {
            cluster_check(cluster, node, true);
        }
    }
    cluster_run(cluster, MS(8000));
    assert_int_equal(cluster_holders(cluster, 0), 1U << A);
    cluster_mark(cluster);
    return cluster;
}

/* Frees the cluster. */
static void expect(struct cluster *cluster, uint8_t holder, uint64_t moves, uint64_t unserved_ns)
{
    assert_int_equal(cluster_holders(cluster, 0), 1U << holder);
    assert_int_equal(cluster_takeovers(cluster), moves);
    assert_int_equal(cluster_dual_ns(cluster), 0);
    assert_in_range(cluster_unserved_ns(cluster, 0), 0, unserved_ns);
    cluster_free(cluster);
}

/* --- checks --- */

static void configure_check(void *arg, uint8_t, struct core_config *ret)
{
    ret->check_count = 1;
    ret->first_result_ns = MS(10000);
    ret->checks[0] = (struct core_check){
        .rise = 2, .fall = 3, .is_general = true, .weight = *(const int16_t *)arg};
}

static struct cluster *start_checked(int16_t *weight)
{
    return start((struct cluster_config){.configure = configure_check, .arg = weight});
}

/* Each node runs its check once a second, beginning with `first`. */
static void run_checks(struct cluster *cluster, uint8_t first, uint64_t failing, unsigned seconds)
{
    for (unsigned i = 0; i < seconds * NODES; i++) {
        uint8_t node = (uint8_t)((first + i) % NODES);
        cluster_check(cluster, node, (failing >> node & 1) == 0);
        cluster_run(cluster, NS_PER_S / NODES);
    }
}

static void test_a_shared_backend_that_fails_and_recovers_moves_nothing(void **)
{
    int16_t weights[] = {0, -90};
    for (unsigned i = 0; i < 2 * NODES * NODES; i++) {
        struct cluster *cluster = start_checked(&weights[i % 2]);
        run_checks(cluster, (uint8_t)(i / 2 % NODES), 7, 6);
        run_checks(cluster, (uint8_t)(i / 2 / NODES), 0, 6);
        expect(cluster, A, 0, 0);
    }
}

static void test_a_shared_backend_that_fails_and_recovers_does_not_end_a_take(void **)
{
    int16_t weight = 0;
    for (unsigned i = 0; i < NODES * NODES; i++) {
        struct cluster *cluster = start_checked(&weight);
        cluster_take(cluster, C, 1, false);
        cluster_run(cluster, NS_PER_S);
        cluster_mark(cluster);
        run_checks(cluster, (uint8_t)(i % NODES), 7, 6);
        run_checks(cluster, (uint8_t)(i / NODES), 0, 6);
        expect(cluster, C, 0, 0);
    }
}

static void test_a_check_that_fails_on_the_holder_alone_moves_the_vip_at_once(void **)
{
    int16_t weight = 0;
    struct cluster *cluster = start_checked(&weight);
    run_checks(cluster, A, 1U << A, 2);
    cluster_check(cluster, A, false);
    cluster_run(cluster, MOVE_NS);
    expect(cluster, B, 1, MS(1));
}

static void test_a_successor_takes_over_when_its_check_passes_again(void **)
{
    int16_t weight = 0;
    struct cluster *cluster = start_checked(&weight);
    run_checks(cluster, A, 1U << A, 2);
    run_checks(cluster, B, 7, 1);
    assert_int_equal(cluster_holders(cluster, 0), 1U << A);
    cluster_check(cluster, B, true);
    cluster_run(cluster, MOVE_NS);
    expect(cluster, B, 1, MS(1));
}

static void test_a_holder_that_passes_once_and_fails_again_hands_over(void **)
{
    int16_t weight = 0;
    struct cluster *cluster = start_checked(&weight);
    run_checks(cluster, A, 7, 4);
    run_checks(cluster, A, 0, 1);
    run_checks(cluster, B, 1U << A, 1);
    expect(cluster, B, 1, MS(1));
}

static void test_one_failed_run_does_not_delay_a_failover(void **)
{
    int16_t weight = 0;
    struct cluster *cluster = start_checked(&weight);
    run_checks(cluster, A, 1U << B | 1U << C, 1);
    cluster_crash(cluster, A);
    cluster_run(cluster, MS(1000));
    expect(cluster, B, 1, MS(342));
}

/* --- a slow check beside a fast one: no test waits for its next regular run --- */

enum {
    WEB,
    SLOW,
    CHECKS
};

struct setup {
    int16_t weights[CHECKS];
    bool has_local_names; /* each node has its own names for the checks */
    bool has_group;       /* of two VIPs */
    bool is_pair;         /* C is down */
    uint64_t preempt_delay_ns;
    uint64_t rerun_ns;
};

static void configure_both(void *arg, uint8_t self, struct core_config *ret)
{
    const struct setup *setup = arg;
    ret->check_count = CHECKS;
    ret->first_result_ns = MS(10000);
    for (unsigned check = 0; check < CHECKS; check++) {
        ret->checks[check] =
            (struct core_check){.rise = 2,
                                .fall = 3,
                                .is_general = true,
                                .weight = setup->weights[check],
                                .id = 1 + check + (setup->has_local_names ? 10U * self : 0)};
    }
    for (uint8_t vip = 0; setup->has_group && vip < ret->vip_count; vip++) {
        ret->vips[vip].group = 7;
    }
}

/* Reports `results` of a check, '+' for a pass and '-' for a failure. A rerun repeats the last. */
static void report(struct cluster *cluster, uint8_t node, uint8_t check, const char *results)
{
    for (; *results != '\0'; results++) {
        struct event event = {.type = EVENT_CHECK,
                              .check = {.check = check, .passed = *results == '+'}};
        cluster_observe(cluster);
        cluster_deliver(cluster, node, event, nullptr);
        cluster_run(cluster, MOVE_NS);
    }
}

static struct cluster *start_both(struct setup *setup)
{
    const struct cluster_config config = {.node_count = NODES,
                                          .vip_count = setup->has_group ? 2 : 1,
                                          .interval_ns = MS(200),
                                          .preempt = true,
                                          .fail_open = true,
                                          .priority = {200, 150, 100},
                                          .preempt_delay_ns = setup->preempt_delay_ns,
                                          .rerun_ns = setup->rerun_ns,
                                          .configure = configure_both,
                                          .arg = setup};
    struct cluster *cluster = cluster_new(&config);
    for (unsigned node = 0; node < (setup->is_pair ? C : NODES); node++) {
        cluster_start(cluster, (uint8_t)node);
        report(cluster, (uint8_t)node, WEB, "++");
        report(cluster, (uint8_t)node, SLOW, "++");
    }
    cluster_run(cluster, MS(8000));
    assert_int_equal(cluster_holders(cluster, 0), 1U << A);
    cluster_mark(cluster);
    return cluster;
}

/* The slow check keeps failing on B, so a rerun would not help. */
static void test_an_unrelated_check_on_the_standby_does_not_delay_a_failover(void **)
{
    struct setup setups[] = {
        {.weights = {0, -10}},
        {.weights = {0, 0}},
        {.weights = {-90, 0}},
        {.weights = {-90, -60}},
        {.weights = {0, -10}, .has_local_names = true},
        {.weights = {-90, -10}, .has_local_names = true},
    };
    for (size_t i = 0; i < 2 * (sizeof setups / sizeof setups[0]); i++) {
        setups[i / 2].is_pair = true;
        struct cluster *cluster = start_both(&setups[i / 2]);
        report(cluster, B, SLOW, i % 2 == 0 ? "-" : "--");
        report(cluster, A, WEB, "---");
        expect(cluster, B, 1, MS(1));
    }
}

static void test_a_falling_check_on_the_standby_does_not_delay_a_drain(void **)
{
    struct setup setup = {.is_pair = true};
    struct cluster *cluster = start_both(&setup);
    report(cluster, B, SLOW, "-");
    cluster_deliver(cluster, A, (struct event){.type = EVENT_DRAIN, .drain.all = true}, nullptr);
    cluster_run(cluster, MOVE_NS);
    expect(cluster, B, 1, MS(1));
}

static void test_a_falling_check_on_the_standby_does_not_delay_a_shutdown(void **)
{
    struct setup setup = {.is_pair = true, .has_group = true};
    struct cluster *cluster = start_both(&setup);
    report(cluster, B, SLOW, "-");
    cluster_stop(cluster, A);
    cluster_run(cluster, MS(5));
    assert_int_equal(cluster_holders(cluster, 1), 1U << B);
    expect(cluster, B, 2, MS(1));
}

/* B's check is falling, or A's has yet to rise. */
static void test_a_slow_check_does_not_split_a_group(void **)
{
    for (uint8_t i = 0; i < 4; i++) {
        bool rises = i / 2 == 1;
        struct setup setup = {.weights = {0, rises ? -10 : 0}, .is_pair = true, .has_group = true};
        struct cluster *cluster = start_both(&setup);
        report(cluster, rises ? A : B, SLOW, rises ? "---+" : "-");
        cluster_link_vip(cluster, A, i % 2, false);
        cluster_run(cluster, MS(20));
        assert_int_equal(cluster_holders(cluster, 1), 1U << B);
        expect(cluster, B, 2, MS(5));
    }
}

static void test_a_rising_check_does_not_delay_a_failover(void **)
{
    struct setup setup = {.weights = {0, -10}};
    struct cluster *cluster = start_both(&setup);
    report(cluster, A, SLOW, "---+");
    report(cluster, A, WEB, "---");
    expect(cluster, B, 1, MS(1));
}

static void test_a_rising_check_does_not_hold_back_a_preferred_node(void **)
{
    struct setup setup = {.weights = {0, -10}};
    struct cluster *cluster = start_both(&setup);
    report(cluster, A, WEB, "---");
    report(cluster, B, SLOW, "---+");
    report(cluster, A, WEB, "++");
    expect(cluster, A, 2, MS(2));
}

/* The holder's failure could be shared: it is the same check, or one that B does not know. */
static void test_an_old_failure_is_rerun_once_if_it_delays_a_failover(void **)
{
    for (unsigned i = 0; i < 4; i++) {
        struct setup setup = {.is_pair = true, .has_local_names = i / 2 == 1};
        bool recovers = i % 2 == 0;
        struct check_view view;
        struct cluster *cluster = start_both(&setup);
        report(cluster, B, SLOW, "-");
        cluster->hosts[B].failing = recovers ? 0 : 1U << SLOW;
        report(cluster, A, setup.has_local_names ? WEB : SLOW, "---");
        assert_int_equal(cluster_holders(cluster, 0), 1U << A);
        cluster_run(cluster, MS(recovers ? 1010 : 10000));
        core_view_check(cluster_core(cluster, B), SLOW, (struct mono){}, &view);
        assert_int_equal(view.state, CHECK_OK);
        assert_int_equal(view.streak, recovers ? 0 : 2);
        expect(cluster, recovers ? B : A, recovers ? 1 : 0, MS(1));
    }
}

static void test_a_check_that_comes_to_matter_during_the_reruns_is_rerun_too(void **)
{
    struct setup setup = {.weights = {-90, 0}, .is_pair = true};
    for (unsigned ms = 0; ms < 2000; ms += 250) { /* the two heartbeats must arrive together */
        struct cluster *cluster = start_both(&setup);
        cluster_run(cluster, MS(ms));
        report(cluster, A, WEB, "--");
        report(cluster, A, SLOW, "--");
        for (unsigned check = 0; check < CHECKS; check++) {
            cluster_deliver(cluster, A,
                            (struct event){.type = EVENT_CHECK, .check.check = (uint8_t)check},
                            nullptr);
        }
        cluster_run(cluster, MOVE_NS);
        expect(cluster, B, 1, MS(1));
    }
}

static void test_slow_reruns_delay_a_claim_by_one_second_at_most(void **)
{
    struct setup setup = {.preempt_delay_ns = MS(1000), .rerun_ns = MS(3000)};
    struct cluster *cluster = start_both(&setup);
    report(cluster, B, SLOW, "-");
    report(cluster, A, WEB, "---");
    cluster_run(cluster, MS(1050));
    expect(cluster, C, 1, MS(1));
}

static void test_a_standby_without_a_falling_check_is_preferred(void **)
{
    struct setup setup = {};
    struct cluster *cluster = start_both(&setup);
    report(cluster, B, SLOW, "-");
    report(cluster, A, WEB, "---");
    cluster_run(cluster, MS(5000));
    expect(cluster, C, 1, MS(1));
}

static void test_standbys_with_a_falling_check_do_not_wait_for_each_other(void **)
{
    struct setup setup = {};
    struct cluster *cluster = start_both(&setup);
    report(cluster, B, SLOW, "-");
    report(cluster, C, SLOW, "-");
    report(cluster, A, WEB, "---");
    assert_int_equal(cluster_holders(cluster, 0) & 1U << A, 0);
    cluster_run(cluster, MS(5000));
    expect(cluster, cluster_holders(cluster, 0) == 1U << B ? B : C, 1, MS(1));
}

static void test_a_backend_that_two_checks_share_moves_nothing(void **)
{
    for (unsigned i = 0; i < 8 * NODES; i++) {
        struct setup setup = {.weights = {i % 2 == 0 ? 0 : -60, i / 2 % 2 == 0 ? 0 : -30},
                              .has_local_names = i / 4 % 2 == 1};
        struct cluster *cluster = start_both(&setup);
        for (unsigned run = 0; run < 8 * NODES; run++) {
            uint8_t node = (uint8_t)((i / 8 + run) % NODES);
            report(cluster, node, WEB, run < 4 * NODES ? "-" : "+");
            report(cluster, node, SLOW, run < 4 * NODES ? "-" : "+");
            cluster_run(cluster, MS(300));
        }
        expect(cluster, A, 0, 0);
    }
}

/* --- leases --- */

static struct cluster *start_quorum(void)
{
    return start(
        (struct cluster_config){.mode = VIP_QUORUM, .lease_ns = LEASE_NS, .witnesses = 1U << C});
}

static void write_lease(struct cluster *cluster, uint8_t node, uint64_t lease_ns)
{
    struct cluster_file file = *cluster_file(cluster, node);
    file.lease_ns = lease_ns;
    cluster_write_file(cluster, node, &file);
}

static void restart(struct cluster *cluster, uint8_t node, uint64_t lease_ns)
{
    cluster_stop(cluster, node);
    cluster_run(cluster, MS(1000));
    write_lease(cluster, node, lease_ns);
    cluster_start(cluster, node);
    cluster_run(cluster, MS(5000));
}

static void test_a_shorter_lease_can_be_reloaded_in_any_order(void **)
{
    for (unsigned first = 0; first < NODES; first++) {
        struct cluster *cluster = start_quorum();
        for (unsigned i = 0; i < NODES; i++) {
            uint8_t node = (uint8_t)((first + i) % NODES);
            write_lease(cluster, node, LEASE_NS / 2);
            assert_true(cluster_reload(cluster, node));
            cluster_run(cluster, MS(30000));
        }
        expect(cluster, A, 0, 0);
    }
}

static void test_restarts_with_a_shorter_lease_move_the_vip_once(void **)
{
    struct cluster *cluster = start_quorum();
    restart(cluster, C, LEASE_NS / 2);
    restart(cluster, B, LEASE_NS / 2);
    cluster_run(cluster, MS(60000));
    expect(cluster, B, 1, LEASE_NS);
}

static void test_a_node_with_a_longer_lease_does_not_preempt(void **)
{
    struct cluster *cluster = start_quorum();
    restart(cluster, A, 2 * LEASE_NS);
    cluster_run(cluster, MS(60000));
    expect(cluster, B, 1, MS(2));
}

static void test_a_node_with_a_longer_lease_does_not_block_a_vacant_vip(void **)
{
    struct cluster *cluster =
        start((struct cluster_config){.mode = VIP_QUORUM, .lease_ns = LEASE_NS});
    restart(cluster, A, 2 * LEASE_NS);
    cluster_mark(cluster);
    cluster_link_vip(cluster, B, 0, false);
    cluster_run(cluster, MS(60000));
    expect(cluster, C, 1, MS(5));
}

static void test_a_longer_lease_takes_effect_once_a_majority_has_it(void **)
{
    struct cluster *cluster = start_quorum();
    restart(cluster, A, 2 * LEASE_NS);
    restart(cluster, C, 2 * LEASE_NS);
    cluster_run(cluster, MS(30000));
    expect(cluster, A, 2, LEASE_NS + MS(5));
}

/* A and B hear a majority, and a majority accepts their lease, but not the same one. */
static void test_a_node_that_reaches_only_a_refusing_voter_does_not_preempt(void **)
{
    for (unsigned is_reversed = 0; is_reversed < 2; is_reversed++) {
        struct cluster *cluster =
            start((struct cluster_config){.mode = VIP_QUORUM, .lease_ns = LEASE_NS});
        restart(cluster, C, LEASE_NS / 2);
        cluster_cut_beats(cluster, is_reversed ? A : B, is_reversed ? B : A);
        cluster_run(cluster, MS(10000));
        assert_int_equal(cluster_holders(cluster, 0), 1U << C);
        cluster_mark(cluster);
        cluster_run(cluster, MS(60000));
        cluster_cut(cluster, is_reversed ? A : B, is_reversed ? B : A, false);
        cluster_run(cluster, MS(10000));
        assert_int_equal(cluster_holders(cluster, 0), 1U << A);
        assert_in_range(cluster_unserved_ns(cluster, 0), 0, MS(4));
        cluster_free(cluster);
    }
}

static void test_a_cut_path_does_not_block_a_drain_while_leases_differ(void **)
{
    struct cluster *cluster = start_quorum();
    write_lease(cluster, A, LEASE_NS / 2);
    assert_true(cluster_reload(cluster, A));
    cluster_cut_beats(cluster, B, C);
    cluster_run(cluster, MS(10000));
    cluster_condition(cluster, A, true, true);
    cluster_run(cluster, MOVE_NS);
    expect(cluster, B, 1, MS(2));
}

static void test_a_voter_that_has_reloaded_a_shorter_lease_still_counts(void **)
{
    struct cluster *cluster = start_quorum();
    cluster_condition(cluster, A, true, true);
    write_lease(cluster, C, LEASE_NS / 2);
    assert_true(cluster_reload(cluster, C));
    cluster_run(cluster, MS(1000));
    cluster_cut_beats(cluster, A, B);
    cluster_run(cluster, MS(10000));
    cluster_condition(cluster, A, true, false);
    cluster_run(cluster, MS(5000));
    expect(cluster, A, 2, MS(10));
}

static void test_a_holder_whose_check_fails_yields_even_to_a_futile_claim(void **)
{
    int16_t weight = -50;
    struct cluster *cluster = start((struct cluster_config){
        .mode = VIP_QUORUM, .lease_ns = LEASE_NS, .configure = configure_check, .arg = &weight});
    cluster_stop(cluster, C);
    run_checks(cluster, A, 0, 1);
    write_lease(cluster, C, LEASE_NS / 2);
    cluster_start(cluster, C);
    run_checks(cluster, A, 0, 5);
    cluster_cut_beats(cluster, A, B);
    run_checks(cluster, A, 0, 10);
    assert_int_equal(cluster_holders(cluster, 0), 1U << C);
    cluster_mark(cluster);
    run_checks(cluster, A, 1U << C, 10);
    assert_int_not_equal(cluster_unserved_ns(cluster, 0), 0); /* C has let the others try */
    cluster_free(cluster);
}

/* --- voters --- */

/* A is restarted with a configuration from which C was removed; the others still list C. */
static struct cluster *start_with_other_voters(void)
{
    struct cluster *cluster =
        start((struct cluster_config){.mode = VIP_QUORUM, .lease_ns = LEASE_NS});
    cluster_know(cluster, A, 2);
    restart(cluster, A, LEASE_NS);
    cluster_run(cluster, MS(60000));
    return cluster;
}

static void test_a_node_that_cannot_count_the_votes_does_not_preempt(void **)
{
    expect(start_with_other_voters(), B, 1, MS(2));
}

static void test_a_node_preempts_once_the_others_have_its_voters(void **)
{
    struct cluster *cluster = start_with_other_voters();
    assert_true(cluster_change_voters(cluster, B, 2));
    cluster_run(cluster, MS(60000));
    expect(cluster, A, 2, MS(4));
}

static void test_a_node_that_cannot_count_the_votes_does_not_block_a_drain(void **)
{
    struct cluster *cluster = start_with_other_voters();
    cluster_condition(cluster, B, true, true);
    cluster_run(cluster, MS(60000));
    expect(cluster, C, 2, LEASE_NS);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_shared_backend_that_fails_and_recovers_moves_nothing),
        cmocka_unit_test(test_a_shared_backend_that_fails_and_recovers_does_not_end_a_take),
        cmocka_unit_test(test_a_check_that_fails_on_the_holder_alone_moves_the_vip_at_once),
        cmocka_unit_test(test_a_successor_takes_over_when_its_check_passes_again),
        cmocka_unit_test(test_a_holder_that_passes_once_and_fails_again_hands_over),
        cmocka_unit_test(test_one_failed_run_does_not_delay_a_failover),
        cmocka_unit_test(test_an_unrelated_check_on_the_standby_does_not_delay_a_failover),
        cmocka_unit_test(test_a_falling_check_on_the_standby_does_not_delay_a_drain),
        cmocka_unit_test(test_a_falling_check_on_the_standby_does_not_delay_a_shutdown),
        cmocka_unit_test(test_a_slow_check_does_not_split_a_group),
        cmocka_unit_test(test_a_rising_check_does_not_delay_a_failover),
        cmocka_unit_test(test_a_rising_check_does_not_hold_back_a_preferred_node),
        cmocka_unit_test(test_an_old_failure_is_rerun_once_if_it_delays_a_failover),
        cmocka_unit_test(test_a_check_that_comes_to_matter_during_the_reruns_is_rerun_too),
        cmocka_unit_test(test_slow_reruns_delay_a_claim_by_one_second_at_most),
        cmocka_unit_test(test_a_standby_without_a_falling_check_is_preferred),
        cmocka_unit_test(test_standbys_with_a_falling_check_do_not_wait_for_each_other),
        cmocka_unit_test(test_a_backend_that_two_checks_share_moves_nothing),
        cmocka_unit_test(test_a_shorter_lease_can_be_reloaded_in_any_order),
        cmocka_unit_test(test_restarts_with_a_shorter_lease_move_the_vip_once),
        cmocka_unit_test(test_a_node_with_a_longer_lease_does_not_preempt),
        cmocka_unit_test(test_a_node_with_a_longer_lease_does_not_block_a_vacant_vip),
        cmocka_unit_test(test_a_longer_lease_takes_effect_once_a_majority_has_it),
        cmocka_unit_test(test_a_node_that_reaches_only_a_refusing_voter_does_not_preempt),
        cmocka_unit_test(test_a_cut_path_does_not_block_a_drain_while_leases_differ),
        cmocka_unit_test(test_a_voter_that_has_reloaded_a_shorter_lease_still_counts),
        cmocka_unit_test(test_a_holder_whose_check_fails_yields_even_to_a_futile_claim),
        cmocka_unit_test(test_a_node_that_cannot_count_the_votes_does_not_preempt),
        cmocka_unit_test(test_a_node_preempts_once_the_others_have_its_voters),
        cmocka_unit_test(test_a_node_that_cannot_count_the_votes_does_not_block_a_drain),
    };
    return cmocka_run_group_tests_name("core_needless", tests, nullptr, nullptr);
}
