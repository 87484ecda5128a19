// SPDX-License-Identifier: MIT
/* Whole clusters in which a node takes a VIP while it hears nobody [SPEC R67]. */
#include "core_steer.h"

enum {
    A,
    B,
    C,
};

#define MS(n) ((uint64_t)(n) * NS_PER_MS)

/* The node boots, and its port forwards only after a while. */
static void boot_behind_slow_port(struct cluster *cluster, uint8_t node, uint64_t span_ns)
{
    cluster_block_port(cluster, node, CLUSTER_ALL_VIPS, true);
    cluster_start(cluster, node);
    cluster_run(cluster, span_ns);
    assert_true(cluster_has_address(cluster, node, 0));
    cluster_block_port(cluster, node, CLUSTER_ALL_VIPS, false);
}

/* B holds the VIP in place of the preferred node A, which has stopped or died. */
static struct cluster *start_without_a(const struct cluster_config *config)
{
    struct cluster *cluster = start(config);
    (config->seed % 4 == 1 ? cluster_stop : cluster_crash)(cluster, A);
    settle(cluster);
    assert_int_equal(cluster_holders(cluster, 0), BIT(B));
    return cluster;
}

static void assert_b_serves_for(struct cluster *cluster, uint64_t span_ns)
{
    for (uint64_t ns = 0; ns < span_ns; ns += MS(1)) {
        cluster_run(cluster, MS(1));
        assert_int_equal(cluster_announcer(cluster, 0), B);
    }
    assert_int_equal(cluster_holders(cluster, 0), BIT(B));
}

static void test_the_node_that_served_keeps_the_vip_without_preempt(void **)
{
    for (uint64_t seed = 1; seed <= 16; seed += 2) {
        struct cluster_config config = ranked(seed);
        config.node_count = seed > 8 ? 2 : 3;
        config.preempt = false;
        struct cluster *cluster = start_without_a(&config);
        boot_behind_slow_port(cluster, A, MS(1000) * seed);
        assert_b_serves_for(cluster, MS(6000));
        cluster_free(cluster);
    }
}

static void test_the_delay_of_a_preferred_node_counts_from_the_meeting(void **)
{
    struct cluster_config config = ranked(1);
    config.preempt_delay_ns = MS(5000);
    struct cluster *cluster = start_without_a(&config);
    boot_behind_slow_port(cluster, A, MS(30000));
    assert_b_serves_for(cluster, MS(4900));
    cluster_run(cluster, MS(500));
    assert_int_equal(cluster_holders(cluster, 0), BIT(A));
    cluster_free(cluster);
}

static void test_a_node_that_started_alone_has_served_once_its_link_replies(void **)
{
    struct cluster_config config = ranked(1);
    config.preempt = false;
    struct cluster *cluster = cluster_new(&config);
    cluster_start(cluster, B);
    cluster_run(cluster, MS(5000));
    boot_behind_slow_port(cluster, A, MS(2000));
    assert_b_serves_for(cluster, MS(6000));
    cluster_free(cluster);
}

/* Returns a pair in which B serves, and A has taken the VIP behind a blocked port. */
static struct cluster *cut_off_a(bool is_alone, uint64_t blocked_ns)
{
    struct cluster_config config = ranked(1);
    config.node_count = 2;
    config.preempt = false;
    config.has_no_neighbours = is_alone;
    struct cluster *cluster = start_without_a(&config);
    cluster_start(cluster, A);
    settle(cluster);
    cluster_block_port(cluster, A, CLUSTER_ALL_VIPS, true);
    cluster_run(cluster, blocked_ns);
    assert_int_equal(cluster_holders(cluster, 0), BIT(A) | BIT(B));
    return cluster;
}

static void test_a_standby_that_was_cut_off_gives_the_vip_back(void **)
{
    for (int is_alone = 0; is_alone <= 1; is_alone++) {
        struct cluster *cluster = cut_off_a(is_alone, MS(10000));
        cluster_block_port(cluster, A, CLUSTER_ALL_VIPS, false);
        assert_b_serves_for(cluster, MS(6000));
        cluster_free(cluster);
    }
}

/* B would yield to a holder that does not hear it [SPEC R68], so the link has to decide first. */
static void test_a_standby_that_was_cut_off_yields_without_a_heartbeat(void **)
{
    for (int is_alone = 0; is_alone <= 1; is_alone++) {
        for (uint64_t blocked_ns = MS(5000); blocked_ns < MS(6000); blocked_ns += MS(70)) {
            struct cluster *cluster = cut_off_a(is_alone, blocked_ns);
            cluster_cut_beats(cluster, B, A);
            cluster_block_port(cluster, A, CLUSTER_ALL_VIPS, false);
            cluster_mark(cluster);
            assert_b_serves_for(cluster, MS(6000));
            assert_int_equal(cluster_unserved_ns(cluster, 0), 0);
            cluster_free(cluster);
        }
    }
}

static void test_a_holder_waits_for_an_isolated_one_only_for_a_while(void **)
{
    struct cluster *cluster = cut_off_a(true, MS(5000));
    cluster_cut(cluster, B, A, true);
    cluster_block_port(cluster, A, CLUSTER_ALL_VIPS, false);
    cluster_run(cluster, MS(3300));
    assert_true(cluster_has_address(cluster, B, 0));
    cluster_run(cluster, MS(1200));
    assert_int_equal(cluster_holders(cluster, 0), BIT(A));
    cluster_free(cluster);
}

/* B was deaf when A last heard it. It has recovered since, and takes over from C. Only its
 * announcements reach A. */
static void test_an_old_report_of_deafness_does_not_make_an_isolated_holder_announce(void **)
{
    struct cluster_config config = ranked(1);
    config.preempt = false;
    struct cluster *cluster = cluster_new(&config);
    cluster_start(cluster, C);
    settle(cluster);
    cluster_start(cluster, A);
    cluster_start(cluster, B);
    settle(cluster);
    cluster_deafen(cluster, B, true);
    settle(cluster);
    cluster_block_port(cluster, A, CLUSTER_ALL_VIPS, true);
    cluster_deafen(cluster, B, false);
    cluster_run(cluster, MS(10000));
    cluster_stop(cluster, C);
    cluster_run(cluster, MS(20));
    cluster_cut(cluster, A, B, true);
    cluster_cut_beats(cluster, B, A);
    cluster_block_port(cluster, A, CLUSTER_ALL_VIPS, false);
    const uint64_t announcements = cluster_announcements(cluster, A);
    cluster_run(cluster, MS(2500));
    assert_int_equal(cluster_holders(cluster, 0), BIT(A) | BIT(B));
    assert_int_equal(cluster_announcements(cluster, A), announcements);
    cluster_free(cluster);
}

static void test_with_spread_the_node_returns_with_its_own_vips(void **)
{
    for (uint64_t seed = 1; seed <= 48; seed += 2) {
        const uint8_t node = (uint8_t)(seed % NODES);
        struct cluster_config config = usual(seed);
        config.spread = true;
        struct cluster *cluster = start(&config);
        const uint64_t before[] = {vips_on(cluster, A), vips_on(cluster, B), vips_on(cluster, C)};
        if (seed % 4 == 1) {
            cluster_stop(cluster, node);
            settle(cluster);
            boot_behind_slow_port(cluster, node, MS(2000 + 7 * seed));
        } else {
            cluster_block_port(cluster, node, CLUSTER_ALL_VIPS, true);
            cluster_run(cluster, MS(5000 + 7 * seed));
            cluster_block_port(cluster, node, CLUSTER_ALL_VIPS, false);
        }
        cluster_mark(cluster);
        cluster_run(cluster, MS(6000));
        for (uint8_t other = 0; other < NODES; other++) {
            assert_int_equal(vips_on(cluster, other), before[other]);
        }
        assert_in_range(cluster_takeovers(cluster), 0, VIPS / NODES);
        cluster_free(cluster);
    }
}

static void count_wins(void *arg, const struct cluster_news *news)
{
    unsigned *wins = arg;
    if (news->type == NEWS_CHANGE && news->change->reason == REASON_SPLIT_BRAIN_WON) {
        wins[news->node]++;
    }
}

static void test_the_winner_learns_of_a_split_brain_that_the_link_resolved(void **)
{
    unsigned wins[2] = {};
    struct cluster_config config = ranked(1);
    config.node_count = 2;
    config.watch = count_wins;
    config.arg = wins;
    struct cluster *cluster = start(&config);
    cluster_block_port(cluster, B, CLUSTER_ALL_VIPS, true);
    cluster_run(cluster, MS(4000));
    assert_int_equal(cluster_holders(cluster, 0), BIT(A) | BIT(B));
    cluster_cut_beats(cluster, A, B);
    cluster_cut_beats(cluster, B, A);
    cluster_block_port(cluster, B, CLUSTER_ALL_VIPS, false);
    for (unsigned ms = 0; ms < 2000 && cluster_has_address(cluster, B, 0); ms++) {
        cluster_run(cluster, MS(1));
    }
    assert_int_equal(cluster_holders(cluster, 0), BIT(A));
    cluster_run(cluster, MS(10));
    cluster_cut(cluster, A, B, false);
    cluster_cut(cluster, B, A, false);
    settle(cluster);
    assert_int_equal(wins[A], 1);
    cluster_free(cluster);
}

/* The kernel of a killed daemon still answers for the VIP when the port forwards again. */
static void test_the_last_node_announces_when_its_isolation_ends(void **)
{
    for (uint64_t seed = 1; seed <= 8; seed += 2) {
        struct cluster_config config = ranked(seed);
        config.node_count = 2;
        config.is_open = seed > 4;
        config.forget_after_ns = 60 * NS_PER_M;
        struct cluster *cluster = start(&config);
        cluster_block_port(cluster, B, CLUSTER_ALL_VIPS, true);
        cluster_crash(cluster, B);
        cluster_start(cluster, B);
        cluster_run(cluster, MS(13000));
        (seed % 4 == 1 ? cluster_stop : cluster_kill_both)(cluster, A);
        cluster_run(cluster, MS(1000));
        cluster_block_port(cluster, B, CLUSTER_ALL_VIPS, false);
        cluster_run(cluster, MS(4100));
        assert_int_equal(cluster_announcer(cluster, 0), B);
        cluster_free(cluster);
    }
}

static void test_a_new_node_meets_the_holder_before_its_isolation_ends(void **)
{
    for (uint64_t seed = 1; seed <= 40; seed += 2) {
        struct cluster_config config = ranked(seed);
        config.preempt = false;
        config.is_open = true;
        config.forget_after_ns = 60 * NS_PER_M;
        struct cluster *cluster = cluster_new(&config);
        cluster_start(cluster, B);
        cluster_run(cluster, MS(10000));
        boot_behind_slow_port(cluster, A, MS(10000 + 50 * seed));
        assert_b_serves_for(cluster, MS(6000));
        cluster_free(cluster);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_node_that_served_keeps_the_vip_without_preempt),
        cmocka_unit_test(test_the_delay_of_a_preferred_node_counts_from_the_meeting),
        cmocka_unit_test(test_a_node_that_started_alone_has_served_once_its_link_replies),
        cmocka_unit_test(test_a_standby_that_was_cut_off_gives_the_vip_back),
        cmocka_unit_test(test_a_standby_that_was_cut_off_yields_without_a_heartbeat),
        cmocka_unit_test(test_a_holder_waits_for_an_isolated_one_only_for_a_while),
        cmocka_unit_test(test_an_old_report_of_deafness_does_not_make_an_isolated_holder_announce),
        cmocka_unit_test(test_with_spread_the_node_returns_with_its_own_vips),
        cmocka_unit_test(test_the_winner_learns_of_a_split_brain_that_the_link_resolved),
        cmocka_unit_test(test_the_last_node_announces_when_its_isolation_ends),
        cmocka_unit_test(test_a_new_node_meets_the_holder_before_its_isolation_ends),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
