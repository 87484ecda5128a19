// SPDX-License-Identifier: MIT
/* Whole clusters beside the kernel of a killed holder [SPEC R49]. */
#include "cluster_pools.h"
#include "core_steer.h"

enum {
    A,
    B,
    C,
};

#define MS(n) ((uint64_t)(n) * NS_PER_MS)

static struct cluster *start_with_leftover(uint64_t seed)
{
    struct cluster_config config = ranked(seed);
    config.kernel_lease_s = 20;
    config.paths = seed % 4 == 0 ? PATHS_SHARED : PATHS_BOTH;
    struct cluster *cluster = start(&config);
    cluster_mark(cluster);
    cluster_kill_both(cluster, A);
    cluster_run(cluster, MS(50) * seed);
    return cluster;
}

/* Frees the cluster. */
static void expect_successor_only_after_the_lifetime(struct cluster *cluster)
{
    for (unsigned step = 0; step < 3000; step++) {
        cluster_run(cluster, MS(10));
        assert_in_range(__builtin_popcountll(cluster_holders(cluster, 0)), 0, 1);
    }
    assert_int_equal(cluster_holders(cluster, 0), BIT(B));
    cluster_free(cluster);
}

static void test_the_restart_of_a_standby_clears_no_mark(void **)
{
    for (uint64_t seed = 2; seed <= 20; seed += 2) {
        struct cluster *cluster = start_with_leftover(seed);
        cluster_stop(cluster, B);
        cluster_run(cluster, MS(100));
        cluster_start(cluster, B);
        expect_successor_only_after_the_lifetime(cluster);
    }
}

static void test_probes_from_behind_a_blocked_port_clear_no_mark(void **)
{
    for (uint64_t seed = 0; seed <= 20; seed += 2) {
        struct cluster *cluster = start_with_leftover(seed);
        cluster_block_port(cluster, B, CLUSTER_ALL_VIPS, true);
        cluster_run(cluster, seed % 3 == 0 ? SETTLE_NS : MS(700));
        cluster_block_port(cluster, B, CLUSTER_ALL_VIPS, false);
        expect_successor_only_after_the_lifetime(cluster);
    }
}

static void test_a_drained_voter_notices_that_a_frozen_host_dies(void **)
{
    struct cluster_config config = ranked(2);
    config.kernel_lease_s = 20;
    config.witnesses = BIT(C);
    struct cluster *cluster = start(&config);
    cluster_condition(cluster, B, true, true);
    cluster_freeze(cluster, A, NS_PER_M);
    settle(cluster);
    assert_int_equal(cluster_holders(cluster, 0), BIT(A));
    cluster_crash(cluster, A);
    cluster_run(cluster, MS(500) + T_NS);
    assert_int_equal(cluster_holders(cluster, 0), BIT(B));
    cluster_free(cluster);
}

/* The old kernel replies to clients too, so the successor announces every second. */
static void test_the_mark_covers_the_pool_address_of_a_killed_holder(void **)
{
    struct cluster_config config = ranked(1);
    config.pooled = 1;
    config.kernel_lease_s = 20;
    struct cluster *cluster = start(&config);
    cluster_set_container(cluster, A, 0, 1, CONTAINER_HEALTHY);
    cluster_set_container(cluster, B, 0, 1, CONTAINER_HEALTHY);
    settle(cluster);
    cluster_kill_both(cluster, A);
    settle(cluster);
    assert_int_equal(cluster_holders(cluster, 0), BIT(A) | BIT(B));
    const uint64_t before = cluster_announcements(cluster, B);
    cluster_run(cluster, MS(10000));
    assert_true(cluster_announcements(cluster, B) - before >= 10);
    cluster_free(cluster);
}

static void test_a_rescheduled_container_does_not_wait_for_a_killed_holder(void **)
{
    struct cluster_config config = ranked(1);
    config.pooled = 1;
    config.kernel_lease_s = 20;
    struct cluster *cluster = start(&config);
    cluster_set_container(cluster, A, 0, 1, CONTAINER_HEALTHY);
    settle(cluster);
    cluster_kill_both(cluster, A);
    cluster_run(cluster, MS(5000));
    cluster_set_container(cluster, B, 0, 1, CONTAINER_HEALTHY);
    cluster_run(cluster, MS(200));
    assert_true(cluster_has_address(cluster, B, 0));
    cluster_free(cluster);
}

static void test_filtered_ports_hide_no_kernel_and_delay_no_failover(void **)
{
    for (uint64_t seed = 2; seed <= 6; seed += 2) {
        struct cluster_config config = ranked(seed);
        config.filtered = BIT(A) | BIT(B) | BIT(C);
        struct cluster *cluster = start(&config);
        if (seed == 2) {
            cluster_kill_both(cluster, A);
        } else if (seed == 4) {
            cluster_freeze(cluster, A, NS_PER_M);
        } else {
            cluster_crash(cluster, A);
            cluster_run(cluster, 3 * T_NS);
            assert_int_equal(cluster_holders(cluster, 0), BIT(B));
        }
        expect_successor_only_after_the_lifetime(cluster);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_restart_of_a_standby_clears_no_mark),
        cmocka_unit_test(test_probes_from_behind_a_blocked_port_clear_no_mark),
        cmocka_unit_test(test_a_drained_voter_notices_that_a_frozen_host_dies),
        cmocka_unit_test(test_the_mark_covers_the_pool_address_of_a_killed_holder),
        cmocka_unit_test(test_a_rescheduled_container_does_not_wait_for_a_killed_holder),
        cmocka_unit_test(test_filtered_ports_hide_no_kernel_and_delay_no_failover),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
