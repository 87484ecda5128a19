// SPDX-License-Identifier: MIT
/* A holder with pause_tolerance keeps its VIP through a shorter pause, and only its death takes
 * longer to notice [SPEC R2, R32]. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "cluster.h"

#define T_NS     (200 * NS_PER_MS)
#define SLACK_NS (5 * NS_PER_MS) /* for the network and the kernel */
#define PHASES   10U
#define HOLDER   0
#define NEXT     1

struct trial {
    uint8_t nodes;
    uint64_t tolerance_ns;
    unsigned phase;
    enum vip_mode mode;
};

typedef void fault(struct cluster *cluster, uint8_t node);
typedef void interruption(struct cluster *cluster, uint8_t node, uint64_t span_ns);

static void configure(void *arg, uint8_t, struct core_config *ret)
{
    const struct trial *trial = arg;
    ret->pause_tolerance_ns = trial->tolerance_ns;
}

/* Status would call the VIP unreachable until the next probe, long after the pause. */
static void forbid_unverified(void *, const struct cluster_news *news)
{
    assert_false(news->type == NEWS_CHANGE && news->change->type == CHANGE_VERIFIED);
}

static struct cluster *start(struct trial *trial)
{
    const struct cluster_config config = {.node_count = trial->nodes,
                                          .vip_count = 1,
                                          .interval_ns = T_NS,
                                          .preempt = true,
                                          .mode = trial->mode,
                                          .kernel_lease_s = 30,
                                          .is_checked = true,
                                          .hosts_remember = true,
                                          .priority = {200, 150, 100},
                                          .seed = 1 + trial->phase,
                                          .configure = configure,
                                          .watch = forbid_unverified,
                                          .arg = trial};
    struct cluster *cluster = cluster_new(&config);
    for (uint8_t node = 0; node < trial->nodes; node++) {
        cluster_start(cluster, node);
    }
    /* Whole intervals vary the phase of the standbys' slower heartbeats too. */
    cluster_run(cluster, 5 * NS_PER_S + trial->phase * (T_NS + T_NS / PHASES));
    assert_int_equal(cluster_holders(cluster, 0), 1U << HOLDER);
    cluster_mark(cluster);
    return cluster;
}

static void for_each_trial(void (*check)(struct trial *trial))
{
    static const uint8_t sizes[] = {2, 3};
    static const uint64_t tolerances_ms[] = {300, 2800, 10000};
    for (size_t size = 0; size < sizeof sizes; size++) {
        for (size_t i = 0; i < sizeof tolerances_ms / sizeof tolerances_ms[0]; i++) {
            for (unsigned phase = 0; phase < PHASES; phase++) {
                check(&(struct trial){sizes[size], tolerances_ms[i] * NS_PER_MS, phase,
                                      VIP_AVAILABLE});
            }
        }
    }
}

static void block_port(struct cluster *cluster, uint8_t node, uint64_t span_ns)
{
    cluster_block_port(cluster, node, CLUSTER_ALL_VIPS, true);
    cluster_run(cluster, span_ns);
    cluster_block_port(cluster, node, CLUSTER_ALL_VIPS, false);
}

static void check_pauses(struct trial *trial)
{
    static interruption *const pauses[] = {cluster_stall, cluster_freeze, cluster_suspend,
                                           block_port};
    for (size_t i = 0; i < 2 * (sizeof pauses / sizeof pauses[0]); i++) {
        struct cluster *cluster = start(trial);
        const uint64_t takeovers = cluster_takeovers(cluster);
        pauses[i / 2](cluster, i % 2 == 0 ? HOLDER : NEXT, trial->tolerance_ns - T_NS / 10);
        cluster_run(cluster, trial->tolerance_ns + 3 * NS_PER_S);
        if (cluster_takeovers(cluster) != takeovers ||
            cluster_holders(cluster, 0) != 1U << HOLDER) {
            fail_msg("pause %zu moved the VIP: %u nodes, %u ms, phase %u", i, trial->nodes,
                     (unsigned)(trial->tolerance_ns / NS_PER_MS), trial->phase);
        }
        cluster_free(cluster);
    }
}

static void test_a_pause_just_below_the_tolerance_moves_nothing(void **)
{
    for_each_trial(check_pauses);
}

static uint64_t failover_ns(struct trial trial, fault *cause)
{
    struct cluster *cluster = start(&trial);
    cause(cluster, HOLDER);
    uint64_t span_ns = 0;
    for (; !cluster_has_address(cluster, NEXT, 0); span_ns += NS_PER_MS) {
        assert_true(span_ns < 60 * NS_PER_S);
        cluster_run(cluster, NS_PER_MS);
    }
    cluster_free(cluster);
    return span_ns;
}

static void hang(struct cluster *cluster, uint8_t node)
{
    cluster_stall(cluster, node, 60 * NS_PER_S);
}

static void check_deaths(struct trial *trial)
{
    const uint64_t most_ns = trial->tolerance_ns + T_NS + SLACK_NS;
    assert_in_range(failover_ns(*trial, cluster_crash), trial->tolerance_ns, most_ns);
    assert_in_range(failover_ns(*trial, hang), trial->tolerance_ns, most_ns);
}

static void test_a_death_costs_at_most_the_tolerance_and_an_interval(void **)
{
    for_each_trial(check_deaths);
}

/* The first two probes, after the grace period, find the port closed. */
static void close_port(struct cluster *cluster, uint8_t node)
{
    cluster_kill(cluster, node);
    struct node_view view;
    do {
        cluster_run(cluster, NS_PER_MS);
        cluster_view_node(cluster, NEXT, node, &view);
    } while (view.state == MEMBER_ALIVE);
    for (uint8_t peer = NEXT; peer < cluster_node_count(cluster); peer++) {
        cluster_unreachable(cluster, peer, node);
        cluster_unreachable(cluster, peer, node);
    }
}

static void check_closed_port(struct trial *trial)
{
    assert_in_range(failover_ns(*trial, close_port), 0, T_NS / 2);
}

static void test_a_closed_port_ends_the_wait(void **)
{
    for_each_trial(check_closed_port);
}

static void drain(struct cluster *cluster, uint8_t node)
{
    cluster_condition(cluster, node, true, true);
}

static void fail_check(struct cluster *cluster, uint8_t node)
{
    cluster_condition(cluster, node, false, false);
}

static void assert_as_fast_as_without(struct trial trial, fault *cause)
{
    const uint64_t with_ns = failover_ns(trial, cause);
    trial.tolerance_ns = 0;
    assert_in_range(with_ns, 0, failover_ns(trial, cause) + SLACK_NS);
}

static void test_a_holder_that_gives_notice_is_replaced_as_fast_as_ever(void **)
{
    static fault *const causes[] = {drain, fail_check, cluster_stop, cluster_end_engine};
    for (size_t i = 0; i < sizeof causes / sizeof causes[0]; i++) {
        assert_as_fast_as_without((struct trial){3, 10 * NS_PER_S, 0, VIP_AVAILABLE}, causes[i]);
    }
}

static void prefer_next_for_second_vip(void *, uint8_t self, struct core_config *ret)
{
    ret->vips[1].priority = self == NEXT ? 200 : 100;
}

static void check_silent_successor(fault *cause, uint64_t silent_ns)
{
    const struct cluster_config config = {.node_count = 3,
                                          .vip_count = 2,
                                          .interval_ns = T_NS,
                                          .preempt = true,
                                          .fail_open = true,
                                          .pause_tolerance_ns = 6 * NS_PER_S,
                                          .is_checked = true,
                                          .priority = {200, 150, 100},
                                          .seed = 1,
                                          .configure = prefer_next_for_second_vip};
    struct cluster *cluster = cluster_new(&config);
    for (uint8_t node = 0; node < config.node_count; node++) {
        cluster_start(cluster, node);
    }
    cluster_run(cluster, 5 * NS_PER_S);
    cluster_freeze(cluster, NEXT, 5 * NS_PER_S);
    cluster_run(cluster, silent_ns);
    cause(cluster, HOLDER);
    cluster_run(cluster, 2 * T_NS);
    assert_int_equal(cluster_holders(cluster, 0), 1U << (NEXT + 1));
    assert_int_equal(cluster_holders(cluster, 1), 1U << NEXT);
    cluster_run(cluster, 6 * NS_PER_S);
    assert_int_equal(cluster_holders(cluster, 0), 1U << NEXT);
    cluster_free(cluster);
}

static void test_no_vip_waits_for_the_paused_holder_of_another(void **)
{
    static fault *const causes[] = {drain, fail_check, cluster_stop, cluster_end_engine};
    for (size_t i = 0; i < sizeof causes / sizeof causes[0]; i++) {
        check_silent_successor(causes[i], 1);
        check_silent_successor(causes[i], NS_PER_S);
    }
}

static void test_mode_quorum_ignores_the_tolerance(void **)
{
    assert_as_fast_as_without((struct trial){3, 10 * NS_PER_S, 0, VIP_QUORUM}, cluster_crash);
}

/* A firewall rejects one of two paths. */
static void test_a_port_that_was_closed_while_the_holder_was_heard_ends_no_wait(void **)
{
    struct trial trial = {2, 3 * NS_PER_S, 0, VIP_AVAILABLE};
    struct cluster *cluster = start(&trial);
    cluster_unreachable(cluster, NEXT, HOLDER);
    cluster_run(cluster, NS_PER_S);
    cluster_freeze(cluster, HOLDER, 2 * NS_PER_S);
    cluster_run(cluster, 2 * T_NS);
    cluster_unreachable(cluster, NEXT, HOLDER);
    cluster_unreachable(cluster, NEXT, HOLDER);
    cluster_run(cluster, 3 * NS_PER_S);
    assert_int_equal(cluster_takeovers(cluster), 0);
    cluster_free(cluster);
}

static void test_a_single_report_of_a_closed_port_ends_no_wait(void **)
{
    struct trial trial = {2, 3 * NS_PER_S, 0, VIP_AVAILABLE};
    struct cluster *cluster = start(&trial);
    cluster_stall(cluster, HOLDER, 2 * NS_PER_S);
    cluster_run(cluster, 2 * T_NS);
    cluster_unreachable(cluster, NEXT, HOLDER);
    cluster_run(cluster, 3 * NS_PER_S);
    assert_int_equal(cluster_takeovers(cluster), 0);
    cluster_free(cluster);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_pause_just_below_the_tolerance_moves_nothing),
        cmocka_unit_test(test_a_death_costs_at_most_the_tolerance_and_an_interval),
        cmocka_unit_test(test_a_closed_port_ends_the_wait),
        cmocka_unit_test(test_a_holder_that_gives_notice_is_replaced_as_fast_as_ever),
        cmocka_unit_test(test_no_vip_waits_for_the_paused_holder_of_another),
        cmocka_unit_test(test_mode_quorum_ignores_the_tolerance),
        cmocka_unit_test(test_a_port_that_was_closed_while_the_holder_was_heard_ends_no_wait),
        cmocka_unit_test(test_a_single_report_of_a_closed_port_ends_no_wait),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
